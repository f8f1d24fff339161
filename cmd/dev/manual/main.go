// Manual writes the reference of kdrill from its code: manual pages for a release, or the Markdown pages of commands and keys.
//
//	go run ./cmd/dev/manual FOLDER              a manual page for each command
//	go run ./cmd/dev/manual -markdown docs      commands.md, keys.md, thresholds.md, json.md and the table in coming-from.md
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra/doc"

	"kdrill/cmd"
)

func main() {
	markdown := flag.Bool("markdown", false, "write commands.md, keys.md, thresholds.md and json.md")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: go run ./cmd/dev/manual [-markdown] FOLDER")
		os.Exit(2)
	}
	write := manualPages
	if *markdown {
		write = markdownPages
	}
	if err := write(flag.Arg(0)); err != nil {
		fmt.Fprintln(os.Stderr, "manual:", err)
		os.Exit(1)
	}
}

func manualPages(folder string) error {
	root := cmd.Commands()
	root.DisableAutoGenTag = true // no date, so that the same source gives the same pages
	return doc.GenManTree(root, &doc.GenManHeader{Title: "KDRILL", Section: "1", Source: "kdrill", Manual: "kdrill"}, folder)
}

// pages are the generated files in docs.
var pages = map[string]func() string{
	"commands.md": commandsPage, "keys.md": keysPage, "thresholds.md": thresholdsPage, "json.md": fieldsPage,
}

func markdownPages(folder string) error {
	for name, text := range pages {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text()), 0o644); err != nil {
			return err
		}
	}
	return updateHabits(folder)
}
