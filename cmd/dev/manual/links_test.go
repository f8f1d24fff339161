package main

import (
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
)

const repository = "../../.."

// markdown has the destinations of a file's links and pictures, and the anchors of its headings.
type markdown struct{ links, anchors []string }

// notInAnchor matches the characters that GitHub removes from a heading to make its anchor.
var notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)

func parseMarkdown(source []byte) markdown {
	var page markdown
	repeats := map[string]int{}
	document := goldmark.New(goldmark.WithExtensions(extension.Table)).Parser().Parse(text.NewReader(source))
	_ = ast.Walk(document, func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch node := node.(type) {
		case *ast.Link:
			page.links = append(page.links, string(node.Destination))
		case *ast.Image:
			page.links = append(page.links, string(node.Destination))
		case *ast.Heading:
			title := strings.ToLower(string(node.Lines().Value(source)))
			anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(title, ""), " ", "-")
			repeats[anchor]++
			if earlier := repeats[anchor] - 1; earlier > 0 {
				anchor = fmt.Sprintf("%s-%d", anchor, earlier)
			}
			page.anchors = append(page.anchors, anchor)
		}
		return ast.WalkContinue, nil
	})
	return page
}

// checkLink returns an error if a link in the file from leads to no file or heading. It does not follow links to the web.
func checkLink(from, link string) error {
	address, err := url.Parse(link)
	if err != nil || address.IsAbs() {
		return err
	}
	target := from
	if address.Path != "" {
		target = filepath.Join(filepath.Dir(from), address.Path)
	}
	if address.Fragment == "" {
		_, err := os.Stat(target)
		return err
	}
	anchors, err := readAnchors(target)
	if err != nil {
		return err
	}
	if !slices.Contains(anchors, address.Fragment) {
		return fmt.Errorf("%s has no such heading", target)
	}
	return nil
}

var anchorsByPath sync.Map

func readAnchors(path string) ([]string, error) {
	if known, ok := anchorsByPath.Load(path); ok {
		return known.([]string), nil
	}
	source, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	anchors := parseMarkdown(source).anchors
	anchorsByPath.Store(path, anchors)
	return anchors, nil
}

// filesOf returns the repository's files with one of these extensions, without those that builds create.
func filesOf(t *testing.T, extensions ...string) []string {
	t.Helper()
	var all []string
	err := filepath.WalkDir(repository, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && slices.Contains([]string{".git", ".venv", "dist", "node_modules", "target"}, entry.Name()) {
			return filepath.SkipDir
		}
		if slices.Contains(extensions, filepath.Ext(path)) {
			all = append(all, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestLinksLeadSomewhere(t *testing.T) {
	t.Parallel()
	for _, path := range filesOf(t, ".md") {
		if filepath.Base(path) == "page.md" { // a template, whose links are checked in the generated page
			continue
		}
		for _, link := range parseMarkdown([]byte(read(t, path))).links {
			if err := checkLink(path, link); err != nil {
				t.Errorf("%s: the link %s is broken: %v", path, link, err)
			}
		}
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "page.md")
	const headings = "# Run Apache's `brokers`\n\n## Twice\n\n## Twice\n\n```\n# Comment\n```\n"
	if err := os.WriteFile(path, []byte(headings), 0o600); err != nil {
		t.Fatal(err)
	}
	for source, isBroken := range map[string]bool{
		"[a](#run-apaches-brokers)":          false,
		"[a](page.md#twice-1)":               false,
		"[a](https://example.com/none.md)":   false,
		"[a](page.md#twice-2)":               true,
		"[a](#comment)":                      true,
		"![a](none.svg)":                     true,
		"| a |\n| --- |\n| [a](none.md#a) |": true,
	} {
		links := parseMarkdown([]byte(source)).links
		if len(links) != 1 {
			t.Fatalf("%q has the links %q, want one", source, links)
		}
		if err := checkLink(path, links[0]); (err != nil) != isBroken {
			t.Errorf("%q: got %v, want broken: %t", source, err, isBroken)
		}
	}
}

var pageName = regexp.MustCompile(`\bdocs/[a-z-]+\.md(#[a-z0-9-]+)?`)

// Help texts, errors, comments and the packages in sdk name pages without linking to them.
func TestNamedPagesExist(t *testing.T) {
	t.Parallel()
	readme := filepath.Join(repository, "README.md")
	for _, path := range filesOf(t, ".go", ".py", ".java", ".js", ".ts", ".md", ".yml", ".yaml") {
		text := read(t, path)
		if !strings.Contains(text, "docs/") { // much faster than the pattern
			continue
		}
		for _, name := range pageName.FindAllString(text, -1) {
			if err := checkLink(readme, name); err != nil {
				t.Errorf("%s names %s: %v", path, name, err)
			}
		}
	}
}

func TestIndexLinksToEveryPage(t *testing.T) {
	t.Parallel()
	links := parseMarkdown([]byte(read(t, filepath.Join(repository, "docs", "index.md")))).links
	paths, _ := filepath.Glob(filepath.Join(repository, "docs", "*.md"))
	for _, path := range paths {
		if page := filepath.Base(path); page != "index.md" && !slices.Contains(links, page) {
			t.Errorf("docs/index.md has no link to %s", page)
		}
	}
}

func TestReadmeLinksToTheGuidesAndTheIndex(t *testing.T) {
	t.Parallel()
	_, section, _ := strings.Cut(read(t, filepath.Join(repository, "docs", "index.md")), "\n## Guides\n")
	section, _, _ = strings.Cut(section, "\n## ")
	guides := parseMarkdown([]byte(section)).links
	if len(guides) == 0 {
		t.Fatal("docs/index.md lists no guides")
	}
	links := parseMarkdown([]byte(read(t, filepath.Join(repository, "README.md")))).links
	for _, page := range append(guides, "index.md") {
		if !slices.Contains(links, "docs/"+page) {
			t.Errorf("README.md has no link to docs/%s", page)
		}
	}
}
