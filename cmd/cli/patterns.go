package cli

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/operate"
	"kdrill/internal/glob"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/shell"
)

// Purpose is what a command does with the topics or groups that it names.
type Purpose int

// The purposes.
const (
	ToRead Purpose = iota
	ToChange
	ToDelete
)

// Matcher replaces the patterns among the arguments of a command with names. It does so once, before the plan, so a confirmed change
// never includes a topic or group that was created meanwhile.
//
// Its methods return no names and no error if --if-exists has left nothing to do. They have then printed the result.
type Matcher struct {
	App     *App
	Purpose Purpose
	Flags   ChangeFlags
	// Reading limits the matches of a pattern for groups to the readers of some partitions. It may be empty.
	Reading []operate.Place

	sparesNone bool // see [Matcher.expand]
}

// IsGroupPattern reports whether a word may be a pattern for groups. Brackets alone make none: once the group job[1] is deleted, its
// name must not select job1.
func IsGroupPattern(word string) bool { return strings.ContainsAny(word, "*?") }

// Topics returns the topics that words stand for. No pattern matches Kafka's internal topics.
func (m Matcher) Topics(ctx context.Context, client *kclient.Client, words []string) ([]string, error) {
	var listed []string
	if slices.ContainsFunc(words, glob.HasWildcard) {
		all, err := client.ConfirmedMetadata(ctx)
		if err != nil {
			return nil, err
		}
		for _, t := range all.Topics {
			if t.Topic != nil && !t.IsInternal && !admin.IsInternalTopic(*t.Topic) {
				listed = append(listed, *t.Topic)
			}
		}
	}
	lacks := func(string) bool { return false }
	if named := slices.DeleteFunc(slices.Clone(words), glob.HasWildcard); m.Flags.SkipsDone && len(named) > 0 {
		s, err := observe.Once(ctx, client, interests.Interest{Only: named})
		if err != nil {
			return nil, err
		}
		lacks = func(name string) bool {
			_, exists := s.Topic(name)
			return !exists && s.Unread[admin.UnreadTopics] == ""
		}
	}
	return m.match("topic", words, listed, glob.HasWildcard, lacks)
}

// Groups returns the groups that words stand for. A word that is the name of a group is no pattern. If the brokers have not listed all
// groups, a change gets an error, and a read gets the names with an [Incomplete].
func (m Matcher) Groups(ctx context.Context, client *kclient.Client, words []string) ([]string, error) {
	if !m.Flags.SkipsDone && !slices.ContainsFunc(words, glob.HasWildcard) && !slices.Contains(words, "") {
		return words, nil
	}
	s, err := observe.Once(ctx, client, interests.Interest{Groups: true, NamesOnly: len(m.Reading) == 0})
	if err != nil {
		return nil, err
	}
	isListed := func(word string) bool {
		_, exists := s.Group(word)
		return exists || s.OtherGroups[word] != ""
	}
	var listed []string
	for i := range s.Groups {
		if m.mayRead(&s.Groups[i]) {
			listed = append(listed, s.Groups[i].ID)
		}
	}
	isPattern := func(word string) bool { return IsGroupPattern(word) && !isListed(word) }
	if err := cmp.Or(refuseBrackets(words, listed, isListed), m.checkReading(s)); err != nil {
		return nil, err
	}
	if slices.Contains(words, "") && !isListed("") && !m.Flags.SkipsDone {
		return nil, Usagef("GROUP is empty, and no group with the empty name is listed (is a variable unset?)")
	}

	var incomplete error
	if err := operate.CheckGroupList(s); err != nil && slices.ContainsFunc(words, isPattern) {
		if incomplete = (Incomplete{"a pattern may match more groups: " + err.Error()}); m.Purpose != ToRead {
			return nil, fmt.Errorf("nothing was changed, because a pattern may match more groups: %w", err)
		}
	}
	names, err := m.match("group", words, listed, isPattern, func(name string) bool { return operate.LacksGroup(ctx, client, s, name) })
	if incomplete != nil && ExitStatus(err) != ExitUsage {
		err = incomplete
	}
	return names, err
}

// checkReading returns an error for a mistyped topic. No group reads it, so --if-exists would skip every pattern.
func (m Matcher) checkReading(s *admin.Snapshot) error {
	for _, place := range m.Reading {
		if _, exists := s.Topic(place.Topic); !exists {
			return kclient.NoTopic(s, place.Topic)
		}
	}
	return nil
}

// mayRead is true for a group that cannot be read. The plan then reports it, where a pattern would leave it out in silence.
func (m Matcher) mayRead(g *admin.Group) bool {
	isWanted := func(p admin.GroupLag) bool { return operate.AnyHas(m.Reading, p.At()) }
	return len(m.Reading) == 0 || g.Error != "" || slices.ContainsFunc(g.Partitions, isWanted)
}

// refuseBrackets returns an error for a word such as ci-[12] if no group has this name, and it would match some as a pattern.
func refuseBrackets(words, listed []string, isName func(string) bool) error {
	for _, word := range words {
		if !glob.HasWildcard(word) || IsGroupPattern(word) || isName(word) {
			continue
		}
		asPattern, _ := glob.Compile(word) // a malformed pattern matches nothing
		if slices.ContainsFunc(listed, asPattern.Match) {
			const text = "there is no group %q, and only a word with * or ? is a pattern here: to see its matches, run: %s"
			return Usagef(text, word, shell.Command("kdrill groups", word))
		}
	}
	return nil
}

// GroupsAmong is [Matcher.Groups] for the groups in a file. It spares none, so that a restore has all that was saved.
func (m Matcher) GroupsAmong(saved operate.SavedOffsets, words []string) ([]string, error) {
	m.sparesNone = true
	listed := saved.Groups(m.Reading)
	if err := refuseBrackets(words, listed, saved.Has); err != nil {
		return nil, err
	}
	isPattern := func(word string) bool { return IsGroupPattern(word) && !saved.Has(word) }
	return m.match("group", words, listed, isPattern, func(name string) bool { return !saved.Has(name) })
}

// match returns the names without duplicates. lacks reports whether a name certainly does not exist.
func (m Matcher) match(kind string, words, listed []string, isPattern, lacks func(string) bool) (names []string, err error) {
	slices.Sort(listed)
	if err := refuseForeign(kind, words, isPattern, func(word string) bool { return slices.Contains(listed, word) }); err != nil {
		return nil, err
	}
	for _, word := range words {
		found, missing := []string{word}, fmt.Errorf("there is no %s %s", kind, shell.Quote(word))
		if isPattern(word) {
			found, err = m.expand(kind, word, listed)
			missing = m.noMatch(kind, word, listed)
		} else if m.Flags.SkipsDone && lacks(word) {
			found = nil
		}
		switch {
		case err != nil:
			return nil, err
		case len(found) == 0 && m.Flags.SkipsDone:
			printSkipped(m.App, missing)
		case len(found) == 0:
			return nil, shell.Suggest(missing, "list all "+kind+"s with", shell.Command("kdrill "+kind+"s"))
		case isPattern(word) || word == "":
			if err := m.checkUnattended(kind, word, found); err != nil {
				return nil, err
			}
		}
		names = append(names, slices.DeleteFunc(found, func(name string) bool { return slices.Contains(names, name) })...)
	}
	if len(names) == 0 && m.Purpose != ToRead {
		return nil, ReportNoChange(m.App, m.Flags)
	}
	return names, nil
}

// refuseForeign returns an error for an argument in the syntax of another tool. In 'env-*' '!env-prod*', the second word would match
// nothing, and the first one would select the topics that were to be spared.
func refuseForeign(kind string, words []string, isPattern, isName func(string) bool) error {
	for _, word := range words {
		switch err := glob.CheckSigns(word); {
		case isName(word):
		case strings.HasPrefix(word, "!"):
			return Usagef("%q leaves nothing out: select with kdrill %ss --filter 'name!=PATTERN' -o name", word, kind)
		case !isPattern(word):
		case err != nil:
			return Usagef("%q: %v; give each pattern as an argument of its own", word, err)
		case kind == "topic" && strings.Contains(word, " "):
			return Usagef("%q has a space, which no topic has: give each pattern as an argument of its own", word)
		}
	}
	return nil
}

func (m Matcher) noMatch(kind, pattern string, listed []string) error {
	if len(m.Reading) > 0 {
		kind += " with offsets in " + operate.PlaceNames(m.Reading)
	}
	return fmt.Errorf("no %s matches %q%s", kind, pattern, explainRegexp(pattern, listed))
}

// explainRegexp returns a hint if a pattern without a match would have one in Apache's tools, which take regular expressions.
func explainRegexp(pattern string, listed []string) string {
	if asRegexp, err := regexp.Compile("^(" + pattern + ")$"); err != nil || !slices.ContainsFunc(listed, asRegexp.MatchString) {
		return ""
	}
	return ", which is no regular expression here: * matches any text, and a dot only a dot"
}

// expand returns the matches of a pattern. As a shell spares files that begin with a dot, a change spares names that begin with an
// underscore, which belong to services, and the empty name.
func (m Matcher) expand(kind, pattern string, listed []string) (found []string, err error) {
	compiled, err := glob.Compile(pattern)
	if err != nil {
		return nil, Usage(err)
	}
	spares := m.Purpose != ToRead && !m.sparesNone
	var spared []string
	for _, name := range listed {
		switch {
		case !compiled.Match(name):
		case spares && name == "", spares && name[0] == '_' && pattern[0] != '_':
			spared = append(spared, shell.Quote(name))
		default:
			found = append(found, name)
		}
	}
	if len(spared) > 0 {
		m.App.PrintWarning(plain.Line(fmt.Sprintf("%q leaves out %s: to change such a %s, name it", pattern, human.Some(spared, 5), kind)))
	}
	if len(found) > 0 && m.Purpose != ToRead {
		m.App.PrintWarning(plain.Line(fmt.Sprintf("%q matches %s: %s", pattern, human.Plural(len(found), kind), human.Some(found, 20))))
	}
	return found, nil
}

// AllNames is the pattern with which a script selects everything on purpose.
const AllNames = "?*"

// checkUnattended refuses a word that may select more than a script means. An unset variable turns "$PREFIX*" into *, "*$BRANCH*" into **,
// "$TEAM.*" into .*, and "$GROUP" into the empty name. Any pattern for groups may be the name of a group that no longer exists.
func (m Matcher) checkUnattended(kind, word string, found []string) error {
	mayBeUnset := !glob.HasText(word) && word != "" && word != AllNames
	switch {
	case m.Purpose == ToRead || (m.Flags.Dry && !m.Flags.Yes) || m.App.Asks(m.Flags.Yes):
	case mayBeUnset && m.Purpose == ToDelete:
		const text = "nothing was deleted, because %q has no letter or digit outside brackets, and may come from an unset variable: " +
			"name the %ss, or, if you mean all of them, write '%s'"
		return Usagef(text, word, kind, AllNames)
	case !m.Flags.Yes && (mayBeUnset || kind == "group"):
		return Usagef("nothing was changed: %q selects %s: add --yes to confirm", word, human.Plural(len(found), kind))
	}
	return nil
}
