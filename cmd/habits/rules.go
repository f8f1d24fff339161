package habits

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
	"sync"

	"kdrill/internal/lazy"
	"kdrill/internal/shell"
)

//go:embed habits.txt
var table string

// A rule is a line of habits.txt, which explains the syntax.
type rule struct {
	commands    []string
	typed       []pattern
	absent      []string // flags
	needsNoArgs bool

	command     string // replaces the typed one, unless it is empty
	replacement []string
	remark      string
	explanation string // why there is no equivalent

	isListed bool
}

// A pattern matches one flag.
type pattern struct {
	names []string
	value string // empty for a flag without a value
}

var rules = sync.OnceValue(func() (all []rule) {
	var commands []string
	for text := range strings.Lines(table) {
		switch text = strings.TrimSpace(text); {
		case text == "" || text[0] == '#':
		case text[0] == '[':
			commands = strings.Split(strings.Trim(text, "[]"), ", ")
		default:
			all = append(all, parseRule(commands, text))
		}
	}
	return all
})

func parseRule(commands []string, text string) rule {
	r := rule{commands: commands}
	text, r.isListed = strings.CutPrefix(text, "+")
	typed, instead, _ := strings.Cut(text, "=>")

	for word := range strings.FieldsSeq(typed) {
		switch {
		case word == "()":
			r.needsNoArgs = true
		case word[0] == '!':
			r.absent = append(r.absent, word[1:])
		case isFlag(word) && word != "-N":
			r.typed = append(r.typed, pattern{names: strings.Split(word, "|")})
		default:
			r.typed[len(r.typed)-1].value = word
		}
	}

	if explanation, hasNone := strings.CutPrefix(strings.TrimSpace(instead), "!"); hasNone {
		r.explanation = strings.TrimSpace(explanation)
		return r
	}
	instead, remark, _ := strings.Cut(instead, ";")
	r.remark = strings.TrimSpace(remark)
	r.replacement = strings.Fields(instead)
	if i := slices.IndexFunc(r.replacement, func(word string) bool { return strings.HasSuffix(word, ":") }); i >= 0 {
		r.command = strings.TrimSuffix(strings.Join(r.replacement[:i+1], " "), ":")
		r.replacement = r.replacement[i+1:]
	}
	return r
}

var placeholder = lazy.Regexp(`[A-Z]+`)

// match reports whether a flag fits, and adds its placeholders to values.
func (p pattern) match(f flag, values map[string]string) bool {
	if !slices.Contains(p.names, f.name) || f.hasValue != (p.value != "") {
		return false
	}
	expression := placeholder().ReplaceAllStringFunc(p.value, func(name string) string {
		if name == "N" {
			return `(?P<N>\d+)`
		}
		return "(?P<" + name + ">.+?)"
	})
	form := regexp.MustCompile("(?is)^(?:" + expression + ")$")
	parts := form.FindStringSubmatch(f.value)
	if parts == nil {
		return false
	}

	for i, name := range form.SubexpNames()[1:] {
		values[name] = parts[i+1]
	}
	return true
}

// appliesTo reports whether the rule is for a command. A flag that selects a command is also dropped from that command.
func (r rule) appliesTo(command string) bool {
	isMode := r.command == command && len(r.typed) == 1 && r.typed[0].value == ""
	return isMode || r.commands[0] == "*" || slices.Contains(r.commands, command)
}

// match returns the positions of the flags that the rule replaces. It ignores the flags that it has added itself.
func (r *rule) match(l *line) (positions []int, values map[string]string, isMatch bool) {
	if !r.appliesTo(l.command) || (r.needsNoArgs && len(l.args) > 0) || slices.ContainsFunc(r.absent, l.has) {
		return nil, nil, false
	}
	values = map[string]string{}
	for _, p := range r.typed {
		i := slices.IndexFunc(l.flags, func(f flag) bool { return f.addedBy != r && !r.spares(l, f) && p.match(f, values) })
		if i < 0 {
			return nil, nil, false
		}
		positions = append(positions, i)
	}
	return positions, values, true
}

// spares reports whether a rule for all commands must leave a flag alone, because this command has it.
func (r rule) spares(l *line, f flag) bool {
	isAddress := strings.Contains(f.value, ":") && strings.HasPrefix(f.name, "--brokers")
	return r.commands[0] == "*" && lookUp(l.find(), f.name) != nil && !isAddress
}

// consumesMode reports whether the rule replaces a switch, such as --delete, with a command.
func (r rule) consumesMode() bool {
	hasSwitch := len(r.typed) > 0 && r.typed[0].value == ""
	return hasSwitch && r.command != "" && !slices.Contains(r.replacement, r.typed[0].names[0])
}

// apply replaces the flags at some positions.
func (r *rule) apply(l *line, positions []int, values map[string]string) {
	at := len(l.flags)
	for _, at = range slices.Backward(slices.Sorted(slices.Values(positions))) {
		l.flags = slices.Delete(l.flags, at, at+1)
	}
	if r.command != "" {
		l.command = r.command
	}
	if r.consumesMode() {
		l.origin.modes++
	}
	if r.remark != "" && !slices.Contains(l.remarks, r.remark) {
		l.remarks = append(l.remarks, r.remark)
	}

	var added []flag
	for i, word := range r.replacement {
		switch {
		case isFlag(word):
			added = append(added, flag{name: word, addedBy: r})
		case i > 0 && isFlag(r.replacement[i-1]):
			added = added[:len(added)-1]
			for _, value := range expand(word, values) {
				added = append(added, flag{name: r.replacement[i-1], value: value, hasValue: true, addedBy: r})
			}
		case word == "<FILE":
			l.redirect = "< " + shell.Quote(values["FILE"])
		case word == "TOPIC": // the first argument of every command that takes one
			l.args = slices.Insert(l.args, 0, values[word])
		default:
			l.args = append(l.args, expand(word, values)...)
			l.origin.values = append(l.origin.values, expand(word, values)...)
		}
	}
	l.flags = slices.Insert(l.flags, at, added...)
}

// listItem matches one item of a list of kafka-configs, such as a=1 in a=1,b=[x,y].
var listItem = lazy.Regexp(`(\[[^\]]*\]|[^,])+`)

// expand fills in the placeholders of a word. A LIST has a result for each item.
func expand(word string, values map[string]string) []string {
	if word == "LIST" {
		items := listItem().FindAllString(values[word], -1)
		for i, item := range items {
			items[i] = strings.NewReplacer("[", "", "]", "").Replace(item)
		}
		return items
	}
	return []string{placeholder().ReplaceAllStringFunc(word, func(name string) string {
		if value, isKnown := values[name]; isKnown {
			return value
		}
		return name
	})}
}

// translate applies all rules. It returns the explanation of the first one without an equivalent.
func translate(l *line) (explanation string) {
	for i := range rules() {
		r := &rules()[i]
		for {
			positions, values, isMatch := r.match(l)
			if !isMatch {
				break
			}
			if r.explanation != "" {
				return r.explanation
			}
			r.apply(l, positions, values)
			if len(positions) == 0 {
				break
			}
		}
	}
	return ""
}

// An Equivalent is a row of the manual.
type Equivalent struct{ Command, Typed, Instead string }

// Equivalents returns the rules that the manual lists, with the first spelling of each flag.
func Equivalents() (all []Equivalent) {
	for _, r := range rules() {
		if !r.isListed {
			continue
		}
		var typed []string
		for _, p := range r.typed {
			value, _, _ := strings.Cut(p.value, "|")
			typed = append(typed, strings.TrimSpace(p.names[0]+" "+value))
		}
		command := r.commands[0]
		if command == "*" || command == noCommand {
			command = "any command"
		}
		instead := strings.TrimSpace(r.command + " " + strings.Join(r.replacement, " "))
		all = append(all, Equivalent{Command: command, Typed: strings.Join(typed, " "), Instead: instead})
	}
	return all
}
