package script

import (
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"kdrill/admin/selector"
	"kdrill/internal/lazy"
	"kdrill/internal/spelling"
	"kdrill/internal/strict"
)

// Lesson has the words of a case that is played step by step. It has no answer, because that is measured.
type Lesson struct {
	Title    string // replaces a name that reveals the answer
	Text     string
	Question string
	About    Aspect
}

// Aspect is what a question is about. It selects the possible answers.
type Aspect string

// The aspects.
const (
	AboutWrites     Aspect = "writes"
	AboutReads      Aspect = "reads"
	AboutRecords    Aspect = "records"
	AboutDeliveries Aspect = "deliveries"
)

// The longest texts, in characters. Together, they fit a terminal of 80x24.
const (
	longestText     = 400
	longestQuestion = 140
)

var inBraces = lazy.Regexp(`\{[^{}\s]+\}`)

// WithNodes returns the lesson with the names of nodes for roles in braces, such as {leader:orders/0}.
func (l Lesson) WithNodes(nodesOf func(role string) string) Lesson {
	replace := func(text string) string {
		if role := strings.Trim(text, "{}"); selector.IsRole(role) {
			return nodesOf(role)
		}
		return text
	}
	l.Text = inBraces().ReplaceAllStringFunc(l.Text, replace)
	l.Question = inBraces().ReplaceAllStringFunc(l.Question, replace)
	return l
}

// caseKeys returns the keys that only a case has.
func (r *reader) caseKeys(c *Case) []strict.Field {
	return []strict.Field{
		strict.Key("do", func(n *yaml.Node) { c.Steps = r.steps(n) }),
		strict.Key("title", func(n *yaml.Node) { c.Lesson.Title = r.paragraph(n, "title", longestQuestion) }),
		strict.Key("text", func(n *yaml.Node) { c.Lesson.Text = r.paragraph(n, "text", longestText) }),
		strict.Key("question", func(n *yaml.Node) { c.Lesson.Question = r.paragraph(n, "question", longestQuestion) }),
		strict.Key("about", func(n *yaml.Node) { c.Lesson.About = r.aspect(n) }),
	}
}

func (r *reader) paragraph(n *yaml.Node, key string, longest int) string {
	text := strings.Join(strings.Fields(r.Text(n, key)), " ")
	if length := utf8.RuneCountInString(text); length > longest {
		r.Wrong(n, "%s: it has %d characters: shorten it to %d", key, length, longest)
	}
	return text
}

func (r *reader) aspect(n *yaml.Node) Aspect {
	known := []string{string(AboutWrites), string(AboutReads), string(AboutRecords), string(AboutDeliveries)}
	word := r.Text(n, "about")
	if !slices.Contains(known, word) {
		r.Wrong(n, "about: kdrill cannot measure %q: %s", word, spelling.Meant(word, known))
	}
	return Aspect(word)
}

// checkLesson checks the roles in the texts of a case.
func (r *reader) checkLesson(n *yaml.Node, c *Case) {
	c.Lesson.WithNodes(func(role string) string {
		r.means(Step{Text: "{" + role + "}", Nodes: []string{role}, Line: n.Line}, c)
		return role
	})
}
