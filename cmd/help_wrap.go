package cmd

import (
	"cmp"
	"io"
	"strings"
	"unicode/utf8"

	"kdrill/internal/lazy"

	"github.com/spf13/cobra"
)

// helpWidth is the width of all help texts. Their sources have longer lines, which the manual uses.
const helpWidth = 80

var (
	// helpRow matches the beginning of a row of a table or list, up to its description.
	helpRow = lazy.Regexp(`^ +\S.*?  +|^ *(?:\d\.|-) |^ +`)
	// helpCommandRow matches the same in a list of commands, where one space follows the longest name.
	helpCommandRow = lazy.Regexp(`^  [a-z-]+ +`)
	helpComment    = lazy.Regexp(`^(\s+)(\S.*?) +# (.*)$`)
	shellWord      = lazy.Regexp(`(?:'[^']*'|"[^"]*"|\S)+`)
)

// wrappedHelp fits the output of a help function into [helpWidth], and leaves out the global flags.
func wrappedHelp(help func(*cobra.Command, []string)) func(*cobra.Command, []string) {
	return func(c *cobra.Command, args []string) {
		out := c.OutOrStdout()
		var text strings.Builder
		c.SetOut(&text)
		help(c, args)
		c.SetOut(out)
		_, _ = io.WriteString(out, wrapHelp(withoutGlobalFlags(text.String())))
	}
}

func wrapHelp(text string) string {
	var wrapped []string
	section := "" // empty in the description
	for _, line := range joinParagraphs(strings.Split(text, "\n")) {
		isHeading := line != "" && !strings.HasPrefix(line, " ")
		if line == "Usage:" || section != "" && isHeading {
			section = line
		}
		wrapped = append(wrapped, wrapHelpLine(strings.ReplaceAll(line, "\t", "  "), section))
	}
	return strings.Join(wrapped, "\n")
}

// joinParagraphs undoes the line breaks in the paragraphs and rows that are too wide.
func joinParagraphs(lines []string) (joined []string) {
	for _, line := range lines {
		last := len(joined) - 1
		if last >= 0 && continuesWideLine(joined[last], line) {
			joined[last] += " " + strings.TrimSpace(line)
		} else {
			joined = append(joined, line)
		}
	}
	return joined
}

func continuesWideLine(before, line string) bool {
	isCommand := strings.HasPrefix(before, "  ") && len(helpRow().FindString(before)) == 2 || strings.HasPrefix(before, "\t")
	if line == "" || isCommand || fitsHelp(before) {
		return false
	}
	return helpRow().FindString(line) == blanksFor(helpRow().FindString(before))
}

func wrapHelpLine(line, section string) string {
	if fitsHelp(line) {
		return line
	}
	if m := helpComment().FindStringSubmatch(line); m != nil {
		start := m[1] + "# "
		return fillLines(start, start, "", strings.Fields(m[3])) + "\n" + wrapHelpLine(m[1]+m[2], section)
	}
	start := helpRow().FindString(line)
	switch {
	case section == "Examples:", strings.HasPrefix(line, "  kdrill ") && start == "  ":
		return fillLines("  ", "    ", ` \`, shellWord().FindAllString(line, -1))
	case section != "":
		start = cmp.Or(helpCommandRow().FindString(line), start)
	}
	return fillLines(start, blanksFor(start), "", strings.Fields(line[len(start):]))
}

// fillLines distributes words over lines. The first begins with start, the others with indent, and all but the last have an ending.
func fillLines(start, indent, ending string, words []string) string {
	var text strings.Builder
	line := start
	for i, word := range words {
		switch {
		case i == 0:
			line += word
		case fitsHelp(line + " " + word + ending):
			line += " " + word
		default:
			text.WriteString(line + ending + "\n")
			room := max(0, helpWidth-utf8.RuneCountInString(word+ending))
			line = indent[:min(len(indent), max(room, 2))] + word
		}
	}
	return text.String() + line
}

func fitsHelp(line string) bool { return utf8.RuneCountInString(line) <= helpWidth }

func blanksFor(text string) string { return strings.Repeat(" ", utf8.RuneCountInString(text)) }
