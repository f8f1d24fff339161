// Package habits finds the command line that a user meant: one in the habits of kcat or Apache's tools, or one with a typing error.
//
// A line that kdrill has refused is split into command, arguments and flags. Its words are put in order, the rules in habits.txt are
// applied, and the result is parsed like a real command line. It is only printed, never run. Nothing that the user typed is dropped,
// unless a rule says so, and nothing that skips a question is added. If a word is not understood, the advice is a page of the help.
//
// The package has no state.
package habits
