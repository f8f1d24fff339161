package filter

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/itchyny/gojq"

	"kdrill/internal/lazy"
)

// Almost every text is a regular expression, and many are valid jq, too: error, 2026-05-04, .*.log. So a condition is jq only if it
// parses, and also examines the record.

// syntax is the way in which a condition is read.
type syntax struct {
	isJQ        bool
	isAmbiguous bool  // the user may have meant the other way
	whyNoJQ     error // of an ambiguous text; nil if it is valid jq
}

var (
	// jqStart matches .name, ."name", .[, . |, $name and select(.
	jqStart = lazy.Regexp(`^(\.[\pL_"\[]|\.\s*\||\$[A-Za-z_]|select\(\s*[.$])`)
	// jqPart matches the parts of an expression that are unusual in a pattern.
	jqPart = lazy.Regexp(strings.Join([]string{
		`\w\(\s*(["'“”‘’]|[.$][\pL_])`,                               // has('id')
		`\b(has|select|contains|startswith|endswith)\([^?]`,          // has(id)
		`(^|[\s(!])[.$][\pL_].*([=<>]|\s(and|or|\|)(\s|$)|\|\s*not)`, // not .id == 2
		`([=<>]|\b(and|or|not))\s+\(?[.$][\pL_]`,                     // 2 = .id
		`\w\s*(==|!=)\s*["'“‘\w]|\w\s+[<>]=?\s+["'\d]`,               // id == 2
	}, "|"))
)

// syntaxOf returns the syntax of a condition without its leading !.
func syntaxOf(text string, inverse bool) syntax {
	if fieldPrefix().MatchString(text) {
		return syntax{}
	}
	if beginsAsJQ(text, inverse) {
		return syntax{isJQ: true}
	}
	if _, err := ParseExpr(text); err != nil {
		return syntax{isAmbiguous: jqStart().MatchString(text) || jqPart().MatchString(text), whyNoJQ: err}
	}
	query, _ := parseQuery(text) // ParseExpr has accepted it
	var parts queryParts
	visit(reflect.ValueOf(query), parts.add)
	if err := checkFilterExpr(text); err != nil && !parts.hasComparison {
		return syntax{isAmbiguous: jqPart().MatchString(text), whyNoJQ: err}
	}
	if s := parts.syntax(strings.ContainsAny(text, ` "`)); s.isJQ || s.isAmbiguous {
		return s
	}
	return syntax{isAmbiguous: jqPart().MatchString(text), whyNoJQ: fmt.Errorf("expression %s: it examines no field of the record", text)}
}

// beginsAsJQ reports whether a condition is jq even if it has a mistake. After ! or (, it must also compare or call something,
// because !.log$ and (.jpg|.png)$ are patterns.
func beginsAsJQ(text string, inverse bool) bool {
	switch {
	case !jqStart().MatchString(strings.TrimLeft(text, "( ")):
		return false
	case inverse:
		return strings.ContainsAny(text, "=<>(")
	}
	return jqStart().MatchString(text) || strings.ContainsAny(text, "=<>")
}

// queryParts describes the parts of a valid expression.
type queryParts struct {
	hasField, hasVariable, hasIdentity bool
	hasComparison                      bool
	hasCall                            bool // of a function with arguments
	hasWord                            bool // a function without arguments, such as type or error
	hasSelect                          bool
}

func (p *queryParts) add(node any) {
	switch node := node.(type) {
	case *gojq.Query:
		comparisons := []gojq.Operator{gojq.OpEq, gojq.OpNe, gojq.OpLt, gojq.OpLe, gojq.OpGt, gojq.OpGe}
		p.hasComparison = p.hasComparison || slices.Contains(comparisons, node.Op)
	case *gojq.Term:
		p.hasField = p.hasField || node.Type == gojq.TermTypeIndex
		p.hasIdentity = p.hasIdentity || node.Type == gojq.TermTypeIdentity
	case *gojq.Func:
		isVariable := strings.HasPrefix(node.Name, "$")
		p.hasVariable = p.hasVariable || isVariable
		p.hasCall = p.hasCall || len(node.Args) > 0
		p.hasWord = p.hasWord || len(node.Args) == 0 && !isVariable
		p.hasSelect = p.hasSelect || node.Name == "select"
	}
}

// syntax decides for a valid expression. A pattern that is also valid jq rarely has a space or a quote.
func (p *queryParts) syntax(hasSpaceOrQuote bool) syntax {
	switch {
	case p.hasVariable, p.hasSelect:
		return syntax{isJQ: true}
	case p.hasField: // (.jpg|.png) may be a pattern
		isClear := hasSpaceOrQuote || p.hasComparison || p.hasCall
		return syntax{isJQ: true, isAmbiguous: !isClear}
	case p.hasCall: // has("id") is jq, error(404) is not
		isClear := hasSpaceOrQuote || p.hasComparison
		return syntax{isJQ: isClear, isAmbiguous: !isClear}
	case p.hasComparison && p.hasIdentity:
		return syntax{isJQ: hasSpaceOrQuote, isAmbiguous: !hasSpaceOrQuote}
	case p.hasComparison && p.hasWord: // in type != "order", the user may mean .type
		return syntax{isJQ: hasSpaceOrQuote, isAmbiguous: true}
	}
	return syntax{}
}

// ambiguity describes a condition that the user may have meant in another way than it is read.
type ambiguity struct {
	syntax
	text string // with its !
}

// note returns a sentence about the way in which a search reads the condition.
func (a ambiguity) note() string {
	way := "text"
	if a.isJQ {
		way = "jq"
	}
	return fmt.Sprintf("filter %s is read as %s: %s", a.text, way, a.advice())
}

// mayWiden reports whether the wrong reading could select many records. A plain text only selects the records that contain it.
func (a ambiguity) mayWiden() bool {
	return a.isJQ || strings.HasPrefix(a.text, "!") || strings.Contains(a.text, "|")
}

func (a ambiguity) refusal() error {
	return fmt.Errorf("filter %s may be jq or text, and a copy does not guess: %s", a.text, a.advice())
}

// advice returns the forms of the condition that leave no doubt.
func (a ambiguity) advice() string {
	positive := strings.TrimPrefix(a.text, "!")
	not := strings.TrimSuffix(a.text, positive)
	forText := fmt.Sprintf("write %svalue:%s for text", not, positive)
	if a.whyNoJQ != nil {
		return fmt.Sprintf("%s, or correct the %v", forText, a.whyNoJQ)
	}
	return fmt.Sprintf("%s, or %sselect(%s) for jq, where a field begins with a dot", forText, not, positive)
}
