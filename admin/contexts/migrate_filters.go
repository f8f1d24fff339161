package contexts

import (
	"regexp"
	"slices"
	"strings"

	"kdrill/internal/lazy"
)

// Before format 14, a filter had comparisons of figures, whose titles could be cut anywhere. All other words formed one regular
// expression, with their spaces.

// formerFigures has the titles of the figures by screen.
var formerFigures = map[string][]string{
	"topics": {"partitions", "rf", "min isr", "records", "replica size", "rate", "last write", "read by", "lag", "retention"},
	"groups": {"members", "partitions", "lag", "behind", "inactive for", "read rate"},
}

// formerWords has, by screen, the comparison for a word that used to match the cell of a figure.
var formerWords = map[string]map[string]string{
	"topics": {"none": "read by=0", "!none": "!read by=0"},
}

var (
	formerComparison = lazy.Regexp(`(?i)(?:^|\s)(!?)((?:min|replica|last|read|inactive)\s+(?:isr|size|write|by|for|rate)|\pL[\w-]*)\s*` +
		`((?:[<>=!]=|[<>=])\s*[\d.-]\S*(?:\s+(?:[kmgt]?b|ms|[smhd]|min|(?:second|minute|hour|day|year)s?)\b)?)`)
	// wordBreak matches what ends a word today, and the escapes that already prevent that.
	wordBreak = lazy.Regexp(`\\.|[ <>=&]`)
)

func (f *layoutsFile) rewriteFilters() {
	for i, layout := range f.Layouts {
		if figures := formerFigures[layout.Screen]; figures != nil {
			f.Layouts[i].Filter = rewriteFilter(layout.Filter, figures, formerWords[layout.Screen])
		}
	}
}

func rewriteFilter(filter string, figures []string, words map[string]string) string {
	var terms []string
	rest := formerComparison().ReplaceAllStringFunc(filter, func(comparison string) string {
		parts := formerComparison().FindStringSubmatch(comparison)
		title := findFormerFigure(parts[2], figures)
		if title == "" {
			return comparison
		}
		terms = append(terms, parts[1]+title+parts[3])
		return ""
	})

	rest = strings.TrimSpace(rest)
	if comparison, ok := words[strings.ToLower(rest)]; ok {
		return strings.Join(append(terms, comparison), " ")
	}

	// A wrong expression was searched as text, and still is.
	if _, err := regexp.Compile(rest); err == nil && !strings.HasPrefix(rest, "-f ") {
		rest = wordBreak().ReplaceAllStringFunc(rest, func(sign string) string { return `\` + strings.TrimPrefix(sign, `\`) })
	}
	return strings.TrimSpace(rest + " " + strings.Join(terms, " "))
}

// findFormerFigure returns the title that equals a name, or else the only one with such a word or such a beginning of a word, or "".
func findFormerFigure(name string, figures []string) string {
	name = strings.NewReplacer("_", " ", "-", " ").Replace(strings.ToLower(name))
	for _, fits := range []func(title string) bool{
		func(title string) bool { return title == name },
		func(title string) bool { return slices.Contains(strings.Fields(title), name) },
		func(title string) bool { return strings.Contains(" "+title, " "+name) },
	} {
		if i := slices.IndexFunc(figures, fits); i >= 0 && !slices.ContainsFunc(figures[i+1:], fits) {
			return figures[i]
		}
	}
	return ""
}
