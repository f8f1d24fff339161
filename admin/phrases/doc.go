// Package phrases words the values of a snapshot for commands and screens: configs, features, events, groups and the recent past.
// It also reads those words back from a user.
package phrases
