package e2e

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kdrill/cmd"
)

// mention matches the name of the program with the words that follow, up to the next punctuation.
var mention = regexp.MustCompile(`\bkdrill((?: [\w%/=-]+)+)`)

// Advice is part of a sentence, so no compiler notices if its command or flag is renamed.
func TestAdviceNamesOnlyCommandsAndFlagsThatExist(t *testing.T) {
	t.Parallel()
	root := cmd.Commands()
	sources := os.DirFS("../..")
	checked := 0

	err := fs.WalkDir(sources, ".", func(path string, _ fs.DirEntry, err error) error {
		if path == "cmd/dev" || path == "testdata" {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		texts, err := textsIn(sources, path)
		for _, text := range texts {
			for _, found := range mention.FindAllStringSubmatch(text, -1) {
				checked++
				if err := checkMention(root, strings.Fields(found[1])); err != nil {
					t.Errorf("%s: %s: %v", path, found[0], err)
				}
			}
		}
		return err
	})
	if err != nil || checked < 500 {
		t.Fatalf("%d commands are checked: %v", checked, err)
	}
}

// textsIn returns the constant texts of a file, and its command lines with their flags.
func textsIn(sources fs.FS, path string) (texts []string, err error) {
	source, err := fs.ReadFile(sources, path)
	if err != nil || !strings.Contains(string(source), "kdrill ") {
		return nil, err
	}
	file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}

	ast.Inspect(file, func(n ast.Node) bool {
		texts = append(texts, textOf(n))
		_, isSum := n.(*ast.BinaryExpr)
		return !isSum || strings.Contains(texts[len(texts)-1], unknownText)
	})
	return texts, nil
}

// unknownText stands for a part that is not constant. It ends a [mention].
const unknownText = "…"

func textOf(n ast.Node) string {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(n.Value) // a number has no text
		return text
	case *ast.BinaryExpr:
		return textOf(n.X) + textOf(n.Y)
	case *ast.CallExpr:
		method, isMethod := n.Fun.(*ast.SelectorExpr)
		switch {
		case !isMethod || len(n.Args) == 0:
		case method.Sel.Name == "Command":
			return textOf(n.Args[0]) + strings.Repeat(" ARGUMENT", len(n.Args)-1)
		case method.Sel.Name == "With" || method.Sel.Name == "Add":
			return textOf(method.X) + " " + textOf(n.Args[0])
		}
	}
	return unknownText
}

// checkMention returns an error if words begin with a command, but continue with a subcommand or a flag that it lacks. Other words
// are prose, as in "kdrill did not start it". Two lowercase words in a row after the command are prose, too, and end the check.
func checkMention(root *cobra.Command, words []string) error {
	c, rest, _ := root.Find(words) // an unknown word is left in the rest
	if mayNameSubcommand := c.HasSubCommands() && slices.Contains(rest, "ARGUMENT"); c == root || mayNameSubcommand {
		return nil
	}
	if !c.Runnable() && len(rest) > 0 && isLowercase(rest[0]) {
		return fmt.Errorf("%s has no command %s", c.CommandPath(), rest[0])
	}

	c.InitDefaultHelpFlag() // also adds the global flags
	for i, word := range rest {
		if i > 0 && isLowercase(word) && isLowercase(rest[i-1]) {
			return nil
		}
		name, _, _ := strings.Cut(word, "=")
		if name, isFlag := strings.CutPrefix(name, "--"); isFlag && name != "" && c.Flags().Lookup(name) == nil {
			return fmt.Errorf("%s has no flag --%s", c.CommandPath(), name)
		}
	}
	return nil
}

func isLowercase(word string) bool { return word[0] >= 'a' && word[0] <= 'z' }
