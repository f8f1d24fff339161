package query

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/sahilm/fuzzy"

	"kdrill/internal/glob"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// Parse parses the filter of a script. Its words match only the first column, which has the names. An error is an [*Error].
func Parse(filter string, columns []tabular.Column) (Query, error) {
	p := parser{columns: columns, isStrict: true}
	return p.parse(filter)
}

// Search parses the filter of a search box. Its words match the column with the names, and all others except figures. If the filter is
// wrong, the query searches for its text, and problem says why.
func Search(filter string, columns []tabular.Column, name int) (q Query, problem error) {
	filter = strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(filter), "!")) // the user is about to type what to leave out
	if filter != "" {
		p := parser{columns: columns}
		if q, problem = p.parse(filter); problem != nil {
			q.alternatives = [][]term{{textTerm(filter)}}
		}
	}

	q.name = name
	for i, c := range columns {
		if c.Kind != tabular.Figure {
			q.searched = append(q.searched, i)
		}
	}
	return q, problem
}

type parser struct {
	columns  []tabular.Column
	isStrict bool // see habits.go
	tokens   []token
	next     int
}

// peek returns a token without taking it. Beyond the end, it returns the end.
func (p *parser) peek(ahead int) token { return p.tokens[min(p.next+ahead, len(p.tokens)-1)] }

func (p *parser) take() token {
	t := p.peek(0)
	p.next++
	return t
}

func (p *parser) skip(kind tokenKind) bool {
	isFound := p.peek(0).kind == kind
	if isFound {
		p.next++
	}
	return isFound
}

func (p *parser) parse(filter string) (q Query, err error) {
	if p.tokens, err = split(filter); err != nil {
		return Query{}, err
	}
	// A user who types orders has typed "or" on the way.
	if last := len(p.tokens) - 2; !p.isStrict && last >= 0 && isWordOperator(p.tokens[last]) {
		p.tokens[last].kind = wordToken
	}

	for {
		all, err := p.parseAll()
		if err != nil {
			return Query{}, err
		}
		q.alternatives = append(q.alternatives, all)
		if !p.skip(orToken) {
			return q, nil
		}
	}
}

func (p *parser) parseAll() (all []term, _ error) {
	for {
		t, err := p.parseTerm()
		if err != nil {
			return nil, err
		}
		all = append(all, t)
		if next := p.peek(0).kind; next == endToken || next == orToken {
			// Comparisons come first, because they cost far less than a regular expression.
			slices.SortStableFunc(all, func(a, b term) int { return cmp.Compare(b.column, a.column) })
			return all, nil
		}
		p.skip(andToken)
	}
}

func (p *parser) parseTerm() (t term, err error) {
	if sign := p.peek(0); sign.kind == notToken && sign.text == "!" && !sign.touches(p.peek(1)) {
		// In "!$KEEP write>30d", an unset variable would negate the comparison.
		return t, sign.errorf("a word or a comparison must follow ! without a space (is a variable unset?)")
	}
	isNegated := p.skip(notToken)
	switch column, first := p.takeColumn(), p.peek(0); {
	case column >= 0:
		t, err = p.parseComparison(column)
	case first.kind == wordToken && p.peek(1).kind == operatorToken:
		err = first.errorf("there is no column %q; this list has %s", first.text, describeColumns(p.columns))
	case first.kind == wordToken && first.text == "-f":
		t, err = p.parseLetters()
	case first.kind == wordToken:
		t, err = p.parseRegexp()
	case first.kind == quotedToken:
		t = textTerm(p.take().text)
		if p.checks(first) {
			err = checkText(first)
		}
	case first.kind == endToken:
		err = first.errorf("a word or a comparison is missing at the end (is a variable unset?)")
	default:
		err = first.errorf("a word or a comparison is missing before %q", first.text)
	}
	t.isNegated = isNegated
	return t, err
}

// checks reports whether the habits of other tools are refused in a word. A user sees that a search finds nothing, but can overlook that
// an exclusion has left nothing out.
func (p *parser) checks(word token) bool { return p.isStrict || word.isNegated }

// maxNameWords is the greatest number of words in the name of a column.
const maxNameWords = 4

// takeColumn takes the name of a column if an operator follows it. Otherwise it returns -1.
func (p *parser) takeColumn() int {
	var words []string
	for len(words) < maxNameWords && p.peek(len(words)).kind == wordToken {
		words = append(words, p.peek(len(words)).text)
	}
	if len(words) == 0 || p.peek(len(words)).kind != operatorToken {
		return -1
	}

	column := slices.IndexFunc(p.columns, func(c tabular.Column) bool { return c.HasName(strings.Join(words, " ")) })
	if column >= 0 {
		p.next += len(words)
	}
	return column
}

func describeColumns(columns []tabular.Column) string {
	var names []string
	for _, c := range columns {
		if title := strings.TrimSpace(c.Title); title != "" {
			names = append(names, title)
		}
	}
	return cmp.Or(human.And(names), "none")
}

func (p *parser) parseComparison(column int) (t term, err error) {
	name, operator, value := p.peek(-1), p.take(), p.take()
	t = term{column: column, of: p.columns[column], accepts: operators[operator.text]}
	isValue := value.kind == wordToken || value.kind == quotedToken
	isDetached := name.touches(operator) && !operator.touches(value) // in "name!=$KEEP tmp", tmp is not the value
	switch {
	case value.kind == notToken, value.kind == operatorToken:
		err = value.errorf("%q is no operator: use =, !=, <, <=, > or >=", operator.text+value.text)
	case !isValue, isDetached && p.isStrict:
		err = value.errorf("a value is missing after %q (is a variable unset?)", name.text+operator.text)
	case p.peek(0).kind == operatorToken: // in "state = lag>0", lag is no state
		err = value.errorf("%q needs one value, and a space before the next comparison", name.text+operator.text)
	case t.of.Kind == tabular.Figure:
		t.number, err = p.parseNumber(t.of.Unit, value)
	case strings.ContainsAny(operator.text, "<>"):
		err = operator.errorf("%s is a text: compare it with = or !=", t.of.Title)
	default:
		t.matches, err = p.parsePattern(t.of, value)
	}
	return t, err
}

// parseNumber reads a value, and takes its units from the next words if it is written as in a cell: 1.5 GB, 4 min 12 s.
func (p *parser) parseNumber(unit tabular.Unit, value token) (float64, error) {
	const maxUnitWords = 3
	isWord := func(ahead int) bool { return p.peek(ahead).kind == wordToken && p.peek(ahead+1).kind != operatorToken }
	number, err := unit.Parse(value.text)
	text, taken := value.text, 0
	for i := 0; i < maxUnitWords && isWord(i); i++ {
		next := p.peek(i).text
		text += " " + next
		isUnit := i%2 == 0 && !strings.ContainsAny(next, "0123456789")
		if withUnit, wrong := unit.Parse(text); wrong == nil && isUnit {
			number, err, taken = withUnit, nil, i+1
		}
	}
	p.next += taken

	switch {
	case err != nil:
		return 0, value.errorf("%v", err)
	case p.isStrict && isWord(0):
		return number, checkAfterNumber(p.peek(0))
	}
	return number, nil
}

// parsePattern returns the test for the texts of a column. Case counts only in names, because Orders and orders are two topics.
func (p *parser) parsePattern(c tabular.Column, value token) (func(string) bool, error) {
	fold := strings.ToLower
	if c.Kind == tabular.Name {
		fold = func(name string) string { return name }
	}
	if strings.Trim(value.text, "0123456789") == "" {
		value.text = c.Prefix + value.text
	}
	if synonym, shown, ok := strings.Cut(c.Synonym, "="); ok && fold(value.text) == synonym {
		value.text = shown
	}
	list, err := glob.Compile(fold(value.text))
	if err != nil {
		return nil, value.errorf("%v", err)
	}
	matches := func(text string) bool { return list.Match(fold(text)) }

	// A misspelt value in state!=Stabel would select every row.
	switch values := strings.Fields(c.Values); {
	case len(values) > 0 && !slices.ContainsFunc(values, matches):
		return nil, value.errorf("%s is never %q; its values are %s", c.Title, value.text, strings.Join(values, ", "))
	case len(values) == 0 && p.isStrict:
		return matches, checkPattern(value)
	}
	return matches, nil
}

func (p *parser) parseLetters() (term, error) {
	p.next++
	letters := p.take()
	if letters.kind != wordToken || p.peek(0).kind == operatorToken {
		return term{}, letters.errorf("the letters are missing after -f")
	}
	matches := func(text string) bool { return len(fuzzy.FindNoSort(letters.text, []string{text})) > 0 }
	return term{column: -1, word: "-f " + letters.text, matches: matches, isFuzzy: true}, nil
}

func (p *parser) parseRegexp() (term, error) {
	before := p.next - 1
	if before >= 0 && p.tokens[before].kind == notToken { // as in "name not like prod"
		before--
	}
	followsWord := before >= 0 && (p.tokens[before].kind == wordToken || p.tokens[before].kind == quotedToken)
	word := p.take()
	expression, err := regexp.Compile("(?i)" + word.text)
	if err != nil {
		return term{}, explainRegexp(word)
	}
	if p.checks(word) {
		err = checkRegexp(word, expression, followsWord && p.isStrict)
	}
	if p.isStrict && err == nil {
		err = checkNoValue(word, p.columns)
	}
	return term{column: -1, word: word.text, matches: expression.MatchString}, err
}

func textTerm(text string) term {
	lower := strings.ToLower(text)
	return term{column: -1, word: text, matches: func(cell string) bool { return strings.Contains(strings.ToLower(cell), lower) }}
}
