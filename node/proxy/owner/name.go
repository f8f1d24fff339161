package owner

import (
	"path"
	"slices"
	"strings"
)

// nameOf returns a short name for a command line, without its other arguments. For an interpreter or a JVM it includes
// the program that runs there: java Billing, python app.py.
func nameOf(words []string) string {
	if len(words) == 0 || words[0] == "" {
		return ""
	}
	program := path.Base(words[0])
	runs := func(of string) bool { return strings.HasPrefix(program, of) }
	if !slices.ContainsFunc([]string{"java", "python", "node", "ruby"}, runs) {
		return program
	}
	takesValue := []string{"-cp", "-classpath", "--class-path", "-p", "--module-path", "--add-modules", "--add-opens", "--add-exports", "--add-reads", "-W", "-X", "-r", "--require"}
	for i := 1; i < len(words); i++ {
		switch word := words[i]; {
		case slices.Contains(takesValue, word):
			i++
		case word == "-c" || word == "-e": // the program is on the command line
			return program
		case word != "" && !strings.HasPrefix(word, "-") && !strings.HasPrefix(word, "@"):
			return program + " " + path.Base(word)
		}
	}
	return program
}
