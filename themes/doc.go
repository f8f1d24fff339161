// Package themes defines the look of the console: a palette has a style for every role of text.
//
// Screens ask a [Theme] for the style of a [Role]. No other package contains colours. [New] returns the theme for a
// dark or a light background, or one without colours. [Theme.Selected] and [Theme.Panel] return the same roles on
// another background. So each piece of text has one style, and styles are never nested.
//
// Colours and glyphs are data. [Parse] reads the files in builtin, users' files and base16 schemes; a [Catalog] finds them by name.
//
// A Theme is immutable and safe to share.
package themes
