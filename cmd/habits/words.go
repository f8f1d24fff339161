package habits

import (
	"slices"
	"strings"

	"kdrill/internal/lazy"
	"kdrill/internal/shell"
	"kdrill/internal/spelling"
)

// verbs has other words for the subcommands of nouns such as topic. "list" stands for the plural, such as topics.
var verbs = map[string]string{
	"ls": "list", "get": "describe", "show": "describe", "info": "describe", "add": "create", "new": "create", "create": "add",
	"remove": "delete", "rm": "delete", "update": "alter", "edit": "alter",
}

var (
	toolName = lazy.Regexp(`^(?:.*/)?(?:kafka-)?(.+?)(?:\.sh|\.bat)?$`)
	address  = lazy.Regexp(`^[\w.-]+:\d+(,[\w.-]+:\d+)*$`)
	nodeName = lazy.Regexp(`^(broker|coordinator|controller)(s|-\d+)$`)
	number   = lazy.Regexp(`^\d+$`)
)

// toolOf returns topics for bin/kafka-topics.sh.
func toolOf(word string) string { return toolName().ReplaceAllString(word, "$1") }

func singular(noun string) string {
	return strings.TrimSuffix(strings.TrimPrefix(noun, "consumer-"), "s")
}

func isConfig(word string) bool { return strings.Contains(word, "=") }

// isCommand reports whether kdrill or a rule knows a command.
func (l *line) isCommand(name string) bool {
	return findCommand(l.root, name) != nil || slices.ContainsFunc(rules(), func(r rule) bool { return slices.Contains(r.commands, name) })
}

// beginsWithArgument reports whether the first word is no command: an address, or one of kcat's topics or files.
func (l *line) beginsWithArgument() bool {
	isKcat := l.has("-G") || l.has("-P")
	return address().MatchString(l.args[0]) || (isKcat && !l.isCommand(l.args[0]))
}

// takeCommand moves the words of the command out of the arguments.
func (l *line) takeCommand() {
	if len(l.args) == 0 || l.beginsWithArgument() {
		return
	}
	first := toolOf(l.args[0])
	words := append([]string{first}, l.args[1:]...)
	if !l.isCommand(first) {
		words = append(l.respell(first), l.args[1:]...)
	}

	l.command, l.args = words[0], words[1:]
	if len(words) == 1 {
		return
	}
	for _, pair := range [][2]string{{words[0], words[1]}, {words[1], words[0]}} {
		isVerbFirst := pair[0] != words[0]
		if isVerbFirst && l.find() != nil {
			return
		}
		if command := l.combine(pair[0], pair[1]); command != "" {
			l.command, l.args = command, words[2:]
			return
		}
	}
}

// respell returns the words that an unknown command stands for: create and topic for create-topic, or topics for topcs.
func (l *line) respell(word string) []string {
	if verb, noun, isPair := strings.Cut(word, "-"); isPair && (l.combine(noun, verb) != "" || l.combine(verb, noun) != "") {
		return []string{verb, noun}
	}
	var known []string
	for _, c := range l.root.Commands() {
		known = append(known, c.Name())
	}
	for _, r := range rules() {
		known = append(known, r.commands...)
	}
	if near := spelling.Nearest(word, known, min(2, len(word)/3)); near != "" {
		l.origin.isRespelt = true
		return strings.Fields(near)
	}
	return []string{word}
}

// combine returns the command for a noun and a verb, or "". The noun may be a plural.
func (l *line) combine(noun, verb string) string {
	if l.isCommand(noun + " " + verb) {
		return noun + " " + verb
	}
	noun = singular(noun)
	for _, verb := range []string{verb, verbs[verb]} {
		switch {
		case verb == "":
		case verb == "list" && findCommand(l.root, noun+"s") != nil:
			return noun + "s"
		case l.isCommand(noun + " " + verb):
			return noun + " " + verb
		}
	}
	if near := l.nearestSubcommand(noun, verb); near != "" {
		l.origin.isRespelt = true
		return noun + " " + near
	}
	return ""
}

func (l *line) nearestSubcommand(noun, word string) string {
	var known []string
	if c := findCommand(l.root, noun); c != nil {
		for _, child := range c.Commands() {
			known = append(known, child.Name())
		}
	}
	return spelling.Nearest(word, known, min(2, len(word)/3))
}

// pairEntities turns kafka-configs' --entity-type topics --entity-name orders into --topic orders. As in that tool, the nth type
// belongs to the nth name.
func (l *line) pairEntities() {
	for {
		kind := slices.IndexFunc(l.flags, func(f flag) bool { return f.name == "--entity-type" })
		name := slices.IndexFunc(l.flags, func(f flag) bool { return f.name == "--entity-name" || f.name == "--entity-default" })
		if kind < 0 || name < 0 {
			return
		}
		paired := "--" + strings.TrimSuffix(l.flags[kind].value, "s")
		if !l.flags[name].hasValue {
			paired += "-defaults"
		}
		l.flags[name].name = paired
		l.flags = slices.Delete(l.flags, kind, kind+1)
	}
}

// placeArguments finds the place of the arguments that the command does not take.
func (l *line) placeArguments() {
	c := l.find()
	if c == nil || len(l.args) == 0 {
		return
	}
	if lookUp(c, "--config") != nil {
		l.placeConfigs()
	}
	listsAtAddress := (l.command == "topics" || l.command == "groups") && len(l.args) == 1 && address().MatchString(l.args[0])
	if takesNone := !strings.ContainsAny(c.Use, " "); !listsAtAddress && (!takesNone || len(l.args) != 1) {
		return
	}

	word := l.args[0]
	describe := strings.TrimSuffix(l.command, "s") + " describe"
	switch {
	case address().MatchString(word):
		l.moveToFlag("--bootstrap-server")
	case findCommand(l.root, describe) != nil:
		l.command = describe
	case l.command == "down" && nodeName().MatchString(word):
		l.command = "stop"
	case l.command == "up" && nodeName().MatchString(word):
		l.command = "start"
	case l.command == "up" && number().MatchString(word):
		l.moveToFlag("--brokers")
	case slices.Contains([]string{"up", "down", "ps", "status"}, l.command) && !nodeName().MatchString(word):
		l.moveToFlag("--cluster")
	}
}

func (l *line) moveToFlag(name string) {
	if !l.has(name) {
		l.flags = slices.Insert(l.flags, 0, flag{name: name, value: l.args[0], hasValue: true})
		l.args = nil
	}
}

// placeConfigs turns arguments such as retention.ms=1d into flags.
func (l *line) placeConfigs() {
	for _, word := range l.args {
		if isConfig(word) {
			l.flags = append(l.flags, flag{name: "--config", value: word, hasValue: true})
		}
	}
	l.args = slices.DeleteFunc(l.args, isConfig)
}

// placeRecords turns a value or a file into the standard input, if the user has named it as one: with a flag such as --value, or as the
// file that kcat sends as one record. Any other word may be a second topic or an address, so it is never written.
func (l *line) placeRecords(isKcat bool) (explanation string) {
	const usage = "produce reads the records for one topic from standard input"
	values := l.origin.values
	switch words := l.args[1:]; {
	case len(words)+len(values) == 0:
		return ""
	case len(words) != 1:
		return usage
	case slices.Equal(words, values):
		l.pipe = pipeOf(words[0])
	case isKcat && len(values) == 0:
		l.flags = append(l.flags, flag{name: "--input", value: "whole", hasValue: true})
		l.redirect = "< " + shell.Quote(words[0])
	default:
		return usage
	}

	l.args = l.args[:1]
	l.remarks = append(l.remarks, usage+".")
	return ""
}

// pipeOf returns the beginning of a pipeline that prints a line.
func pipeOf(text string) string {
	if strings.ContainsAny(text, `\`) || isFlag(text) { // echo would interpret it
		return `printf '%s\n' ` + shell.Quote(text) + " |"
	}
	return "echo " + shell.Quote(text) + " |"
}
