package script

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"kdrill/admin"
	"kdrill/admin/selector"
	"kdrill/cluster/clone/fidelity"
	"kdrill/internal/lazy"
	"kdrill/internal/secret"
	"kdrill/internal/shell"
	"kdrill/internal/spelling"
)

// Operations lists the commands that a step can run. The commands themselves parse their arguments.
var Operations = []string{
	"topic move", "topic alter", "topic create", "elect", "log-dirs --balance",
	addBroker, "add coordinator", "add controller", "broker retire", "broker alter", "features upgrade",
}

const (
	addBroker = "add broker"
	emptyDisk = "--empty-disk"

	brokerPrefix = "broker-"

	// Added stands for the broker that the case has added last.
	Added = "$added"
)

// Operation is a command line without "kdrill". Healing does not undo its change.
type Operation []string

// Runs reports whether the operation begins with the words of a command.
func (o Operation) Runs(command string) bool {
	words := strings.Fields(command)
	return len(o) >= len(words) && slices.Equal(o[:len(words)], words)
}

// AddsBroker reports whether the operation gives [Added] its meaning.
func (o Operation) AddsBroker() bool { return o.Runs(addBroker) }

// ElectsUnclean reports whether the operation may elect a leader that lacks records.
func (o Operation) ElectsUnclean() bool {
	return o.Runs("elect") && slices.ContainsFunc(o, func(word string) bool { return strings.HasPrefix(word, "--unclean") })
}

// MovesReplicas reports whether the operation may copy records.
func (o Operation) MovesReplicas() bool {
	return o.Runs("topic move") || o.Runs("broker retire") || o.Runs("log-dirs")
}

var configName = lazy.Regexp(`(?:^|,)\s*([a-z][\w-]*(?:\.[\w-]+)+|preallocate|listeners)=`)

// ChangedConfigs returns the names of the configs that topic alter or broker alter sets or deletes.
func (o Operation) ChangedConfigs() (names []string) {
	if !o.Runs("topic alter") && !o.Runs("broker alter") {
		return nil
	}
	for i, word := range o {
		flag, value, hasValue := strings.Cut(word, "=")
		if !hasValue && i+1 < len(o) {
			value = o[i+1]
		}
		switch flag {
		case "--config":
			name, _, _ := strings.Cut(value, "=")
			names = append(names, name)
		case "--add-config":
			for _, match := range configName().FindAllStringSubmatch(value, -1) {
				names = append(names, match[1])
			}
		case "--delete-config":
			names = append(names, strings.Split(value, ",")...)
		case "--add-config-file":
			names = append(names, fidelity.AnyConfig)
		}
	}
	return names
}

// HideSecrets returns a message of the operation without the secrets among its arguments.
func (o Operation) HideSecrets(text string) string {
	return secret.HideInOutput(shell.Command("kdrill", o...).String(), text)
}

// StandsForBrokers reports whether the player replaces an argument with ids. A role without a colon could be the name of a topic.
func StandsForBrokers(word string) bool {
	isVariable := word == Added || slices.ContainsFunc(Units, func(u Unit) bool { return word == u.variable() })
	return isVariable || strings.Contains(word, ":") && selector.IsRole(word)
}

// Milestone is a state that a step waits for.
type Milestone string

// The milestones, in the words of a drill.
const (
	FailoverEnded   Milestone = "wait for failover"
	InSync          Milestone = "wait for isr"
	MovesBegun      Milestone = "wait for moves"
	OperationsEnded Milestone = "wait for operations"
)

var milestones = []Milestone{FailoverEnded, InSync, MovesBegun, OperationsEnded}

const argumentPartPattern = `"[^"]*"|'[^']*'|\\.|[^\s"'\\]+`

var (
	argumentPart = lazy.Regexp(argumentPartPattern)
	argument     = lazy.Regexp(`(?:` + argumentPartPattern + `)+`)
)

// splitArguments removes quotes like a shell, and expands nothing.
func splitArguments(line string) (words []string, isComplete bool) {
	for _, quoted := range argument().FindAllString(line, -1) {
		words = append(words, argumentPart().ReplaceAllStringFunc(quoted, unquote))
	}
	return words, strings.TrimSpace(argument().ReplaceAllString(line, "")) == ""
}

func unquote(part string) string {
	switch part[0] {
	case '"', '\'':
		return part[1 : len(part)-1]
	case '\\':
		return part[1:]
	}
	return part
}

// runbookStep parses an operation or a milestone. is reports whether the text was meant as one.
func (r *reader) runbookStep(n *yaml.Node, text string) (s Step, is bool) {
	line, inBackground := strings.CutSuffix(strings.TrimSpace(text), "&")
	words, isComplete := splitArguments(line)
	if len(words) == 0 || words[0] == string(Command) || words[0] == string(Send) {
		return s, false
	}
	s = Step{Text: secret.HideInCommand(text), Line: n.Line, InBackground: inBackground}
	joined := strings.Join(words, " ")
	related := slices.DeleteFunc(slices.Clone(Operations), func(o string) bool { return !strings.HasPrefix(o, words[0]+" ") })
	switch {
	case slices.ContainsFunc(Operations, Operation(words).Runs):
		s.Operation = words
		r.findInputs(n, &s)
		if !isComplete {
			r.Wrong(n, "%s: a closing quote is missing", s.Text)
		}
	case words[0] == "kdrill":
		r.Wrong(n, "%s: leave out kdrill", s.Text)
	case len(related) > 0 && !strings.HasPrefix(joined, string(AddPartition)):
		command := strings.Join(words[:min(2, len(words))], " ")
		r.Wrong(n, "there is no step %q: %s", command, spelling.Meant(command, related))
	case inBackground:
		r.Wrong(n, "%s: only an operation, such as topic move, can run in the background: leave out &", s.Text)
	case slices.Contains(milestones, Milestone(joined)):
		s.Until = Milestone(joined)
	case strings.Trim(words[0], "0123456789") == "":
		r.Wrong(n, "there is no step %q: a comma ends a step in [], so put a step with commas in quotes", s.Text)
	default:
		return s, false
	}
	return s, true
}

// IsPermanent reports whether the effect of the step remains after heal.
func (s Step) IsPermanent() bool { return s.Operation != nil || s.EmptyDisk || !s.Change.IsZero() }

// HasPermanentSteps reports whether the case leaves the cluster changed.
func (c Case) HasPermanentSteps() bool { return slices.ContainsFunc(c.Steps, Step.IsPermanent) }

// PermanentSteps returns the command lines of the steps that heal does not undo, each once.
func (d Drill) PermanentSteps() (lines []string) {
	for _, c := range d.Cases {
		for _, s := range c.Steps {
			if line := "kdrill " + s.Command(); s.IsPermanent() && !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// Warnings returns a sentence for each case that names a broker which an earlier case retires. That is no mistake, because each case
// can also run alone.
func (d Drill) Warnings() (all []string) {
	retiredBy := map[string]string{} // the case, by broker
	for _, c := range d.Cases {
		warning := ""
		for _, s := range c.Steps {
			for _, name := range s.namedBrokers() {
				if by, isRetired := retiredBy[name]; isRetired && by != c.Name {
					const text = "case %q names %s, but the earlier case %q retires it. All cases share one cluster: " +
						"run them separately with --case"
					warning = cmp.Or(warning, fmt.Sprintf(text, c.Name, name, by))
				}
			}
			s.Operation.trackRetirements(retiredBy, c.Name)
		}
		if warning != "" {
			all = append(all, warning)
		}
	}
	return all
}

// trackRetirements updates the brokers that are known to be retired after the operation.
func (o Operation) trackRetirements(retiredBy map[string]string, caseName string) {
	if o.AddsBroker() { // it may get the id of a retired one
		clear(retiredBy)
	}
	for _, name := range o.retiredBrokers() {
		switch {
		case slices.Contains(o, "--dry-run"):
		case slices.Contains(o, "--cancel"):
			delete(retiredBy, name)
		default:
			retiredBy[name] = cmp.Or(retiredBy[name], caseName)
		}
	}
}

// retiredBrokers returns the brokers that broker retire names. A number after a flag may be its value, so it does not count.
func (o Operation) retiredBrokers() (names []string) {
	if !o.Runs("broker retire") {
		return nil
	}
	for i, word := range o[1:] {
		if strings.HasPrefix(o[i], "-") && !strings.HasPrefix(word, brokerPrefix) {
			continue
		}
		for part := range strings.SplitSeq(word, ",") {
			if id, err := strconv.ParseUint(strings.TrimPrefix(part, brokerPrefix), 10, 31); err == nil {
				names = append(names, admin.NodeName(int32(id)))
			}
		}
	}
	return names
}

// namedBrokers returns the names of brokers in a step. What a role stands for is unknown until the drill runs.
func (s Step) namedBrokers() []string {
	words := strings.Split(strings.Join(slices.Concat(s.Nodes, s.Extent.Peers, s.Operation, s.Operation.retiredBrokers()), ","), ",")
	return slices.DeleteFunc(words, func(word string) bool { return !strings.HasPrefix(word, brokerPrefix) })
}

// Command returns the text of the step without its &.
func (s Step) Command() string { return strings.TrimRight(s.Text, "& \t\n") }

// checkRunbook checks the variables of a case, and that a drill with a subject uses no part of a runbook.
func (r *reader) checkRunbook(at *yaml.Node, c *Case) {
	defined := map[string]bool{c.Each.variable(): true}
	usesUnit := false
	for _, s := range c.Steps {
		for _, w := range slices.Concat(s.Nodes, s.Extent.Peers, []string(s.Operation)) {
			usesUnit = usesUnit || w == c.Each.variable()
			switch line := (&yaml.Node{Line: s.Line}); {
			case defined[w], !strings.HasPrefix(w, "$"), !StandsForBrokers(w):
			case w == Added:
				r.Wrong(line, "%s: %s needs an earlier step add broker, without &", s.Text, w)
			default:
				r.Wrong(line, "%s: %s needs the key each: %s in its case", s.Text, w, w[1:])
			}
		}
		if s.Operation.AddsBroker() && !s.InBackground {
			defined[Added] = true
		}
	}
	if c.Each != "" && !usesUnit {
		r.Wrong(at, "case %q is for each %s, but no step names it: write for example kill %s", c.Name, c.Each, c.Each.variable())
	}
	if r.subject.Name != "" && (r.like != "" || c.isRunbook()) {
		r.Wrong(at, "case %q: a drill with a sample has no operations, limits for partitions, each or like: use a second drill", c.Name)
	}
}

func (c *Case) isRunbook() bool {
	waits := slices.ContainsFunc(c.Steps, func(s Step) bool { return s.Until != "" })
	return waits || c.Each != "" || c.HasPermanentSteps() || c.WatchesPartitions()
}

// WatchesPartitions reports whether the case needs the states of all partitions.
func (c Case) WatchesPartitions() bool {
	if len(c.Clients) == 0 && c.HasPermanentSteps() { // nothing else would show their effect
		return true
	}
	return c.HasPartitionLimits() ||
		slices.ContainsFunc(c.Steps, func(s Step) bool { return s.Until == FailoverEnded || s.Until == InSync })
}

// LimitsSeconds reports whether the case limits a wait or a failover by a fixed time, and not by a multiple of the session timeout.
func (c Case) LimitsSeconds() bool {
	if c.FailoverTimeout > 0 && c.WatchesPartitions() {
		return true
	}
	return slices.ContainsFunc(c.Expect, func(l Limit) bool { return l.What.Timed() && l.Sessions == 0 })
}

// HasPartitionLimits reports whether the case has a limit for all partitions.
func (c Case) HasPartitionLimits() bool {
	return slices.ContainsFunc(c.Expect, func(l Limit) bool { return l.What.OfPartitions() })
}
