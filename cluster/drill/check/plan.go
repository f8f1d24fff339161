package check

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"kdrill/cluster/drill/script"
	"kdrill/internal/plain"
	"kdrill/internal/secret"
	"kdrill/internal/shell"
)

// The kinds of programs, as a set.
const (
	source = 1 << iota
	sink
	processor

	reads  = sink | processor
	writes = source | processor
)

// plannedCase is a case of kdrill check. In its texts, @ stands for the name of the program.
type plannedCase struct {
	name  string
	kinds int
	when  string // completes: 3 records were lost, when …
	steps string
}

// planned are the cases. A timer for automatic commits starts again with the program, so the two cases that wait for it follow cases that need no
// restart, and that use this time. Cases that change the topics come late.
var planned = []plannedCase{
	{"response-lost", writes, "the response to a write is lost", "fail produce --topic $output --after --once, send 30, wait for fault"},
	{"write-overtaken", writes, "a write is overtaken by the next one", "keep sending, overtake write"},
	{"unreadable-record", reads, "a record is unreadable", "send 30 --unreadable"},
	{"tombstone", reads, "a record has no value", "send 30 --tombstone"},
	{"fetch-error", reads, "a fetch gets an unexpected error", "fail fetch --topic $input --error UNKNOWN_SERVER_ERROR --once, send 30, wait for fault"},
	{"killed-after-commit", reads, "@ is killed right after a commit", "keep sending, wait for commit, kill @-1"},
	{"leader-dies", sink, "the leader of a partition dies", "keep sending, wait for fetch, kill leader:$input/0"},
	{"leader-dies", writes, "the leader of a partition dies", "keep sending, wait for write, kill leader:$output/0"},
	{"killed-while-writing", source, "@ is killed while its writes are unconfirmed", "hold writes, send 30, wait for write, wait 300ms, kill @-1"},
	{"killed-while-writing", processor, "@ is killed while its writes are unconfirmed", "hold writes, send 30, wait for write, wait for early commit, kill @-1"},
	{"killed-before-commit", reads, "@ is killed right before a commit", "hold commits, send 30, wait for commit, kill @-1"},
	// A program that keeps its position outside of Kafka shows no commit, so the kills come at different times after a fetch.
	{
		"killed-while-reading", sink, "@ is killed with a backlog",
		"keep sending, wait for fetch, wait 150ms, kill @-1, start @-1, wait for fetch, kill @-1, " +
			"start @-1, wait for fetch, wait 50ms, kill @-1",
	},
	{"stopped-while-reading", sink, "@ gets SIGTERM with a backlog", "keep sending, wait for fetch, stop @-1"},
	{"stopped-while-writing", writes, "@ gets SIGTERM while its writes are unconfirmed", "hold writes, send 30, wait for write, stop @-1"},
	{"write-refused", writes, "a write is refused for good", "refuse write, send 30, wait for retries"},
	{outageCase, reads | writes, "its store is unavailable", "keep sending"},
	{"second-instance", reads, "a second instance joins", "keep sending, start @-2, wait for rebalance"},
	{"offset-out-of-range", reads, "its offset is out of range", "stop @-1, send 6, delete records, send 30, start @-1"},
	{"partition-added", reads, "a partition is added", "stop @-1, add partition, send 30, start @-1"},
	{"coordinator-dies", reads, "the coordinator of its group dies", "keep sending, wait for fetch, kill group-coordinator:$group"},
}

// outageCase is planned only with a command, which is its last step.
const outageCase = "store-fails"

// Cases returns the names of all cases, for any kind of program.
func Cases() (names []string) {
	for _, c := range planned {
		names = append(names, c.name)
	}
	return slices.Compact(names)
}

// situation describes a case, as a clause after "when".
func situation(name, program string) string {
	if i := slices.IndexFunc(planned, func(c plannedCase) bool { return c.name == name }); i >= 0 {
		return "when " + strings.ReplaceAll(planned[i].when, "@", program)
	}
	return fmt.Sprintf("in the case %q", name)
}

// Request is a check that a user has asked for.
type Request struct {
	script.Subject
	ExactlyOnce bool   // every duplicate breaks its case
	AnyOrder    bool   // reordered records break no case
	Outage      string // the command that makes the store unavailable while it runs
	Typed       string // the command as it follows "--"; empty if the user has given Run itself
}

// settings returns the names and values of the settings that are texts. Flags and the keys of a drill have the same names.
func (s Request) settings() [][2]string {
	timeout := ""
	if s.Timeout > 0 {
		timeout = s.Timeout.String()
	}
	all := [][2]string{
		{"sample", s.Sample}, {"key", s.Key}, {"schema", s.Schema}, {"field", s.Field}, {"input", s.Input}, {"group", s.Group}, {"results", s.Results}, {"post", s.Post}, {"append", s.Append}, {"timeout", timeout},
	}
	if s.Late > 0 {
		all = append(all, [2]string{"late", s.Late.String()})
	}
	if s.RefuseFor > 0 {
		all = append(all, [2]string{"refuse-for", s.RefuseFor.String()})
	}
	all = append(all, [2]string{"message", s.Message})
	if s.Port != 0 {
		all = append(all, [2]string{"port", strconv.Itoa(s.Port)})
	}
	return slices.DeleteFunc(all, func(setting [2]string) bool { return setting[1] == "" })
}

// Line returns the command line of the check without its secrets, for some cases or for all.
func (s Request) Line(cases ...string) string {
	line := shell.Command("kdrill check")
	s.Post = plain.URLs(s.Post)
	for _, setting := range s.settings() {
		line = line.With("--"+setting[0], setting[1])
	}
	if s.Outage != "" {
		line = line.With("--outage", s.Outage)
	}
	if s.NoRegistry {
		line = line.Add("--no-registry")
	}
	if s.AnyOrder {
		line = line.Add("--any-order")
	}
	if s.ExactlyOnce {
		line = line.Add("--exactly-once")
	}
	return secret.HideInCommand(line.With("--outputs", s.Outputs...).With("--case", cases...).Add("--", s.command()).String())
}

// command returns the words that follow "--".
func (s Request) command() string {
	if s.Typed == "" && strings.ContainsAny(s.Run, "$;&|<>`") { // the user's shell would interpret them
		return "sh -c " + shell.Quote(s.Run)
	}
	return cmp.Or(s.Typed, s.Run)
}

// HasSecrets reports whether [Request.Plan] contains a password or a token.
func (s Request) HasSecrets() bool {
	commands := []string{s.Run, s.Results, s.Post, s.Outage}
	return slices.ContainsFunc(commands, func(text string) bool { return secret.HideInCommand(text) != text })
}

// Plan returns the file of a drill with all cases that apply to the program.
func (s Request) Plan() []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "# Written by kdrill check. Run it with kdrill drill run.\ndrill: does %s lose records?\nclients:\n  %s:\n", s.Name, quoted(s.Name))
	for _, setting := range append([][2]string{{"run", s.Run}, {"folder", s.Folder}}, s.settings()...) {
		if setting[1] != "" {
			fmt.Fprintf(&b, "    %s: %s\n", setting[0], quoted(setting[1]))
		}
	}
	if len(s.Outputs) > 0 {
		fmt.Fprintf(&b, "    outputs: %s\n", quoted(s.Outputs))
	}
	if s.NoRegistry {
		b.WriteString("    no-registry: true\n")
	}
	kind := processor
	if s.Source() {
		kind = source
	} else if s.Sink() {
		kind = sink
	}
	fmt.Fprintf(&b, "expect: {%s}\ncases:\n", s.limits())
	for _, c := range planned {
		if c.kinds&kind == 0 || c.name == outageCase && s.Outage == "" {
			continue
		}
		steps := strings.ReplaceAll(c.steps, "@", s.Name)
		if c.name == outageCase {
			steps += ", " + quoted("run "+s.Outage)
		}
		fmt.Fprintf(&b, "  %s: # %s\n    do: [%s]\n", c.name, strings.ReplaceAll(c.when, "@", s.Name), steps)
	}
	return b.Bytes()
}

func (s Request) limits() string {
	limits := "lost: 0"
	if !s.Sink() && !s.AnyOrder {
		limits += ", reordered: 0"
	}
	if s.ExactlyOnce {
		limits += ", duplicated: 0"
	}
	return limits
}

// sinkCases has the cases that replace those for writes if a program only prints its records.
var sinkCases = map[string]string{
	"leader-dies":           "leader-dies",
	"killed-while-writing":  "killed-while-reading",
	"stopped-while-writing": "stopped-while-reading",
}

// CasesForPrinter adapts the cases of a drill to a program that has turned out to write no topic. plannedAs has the original name of
// each case that was replaced.
func CasesForPrinter(d script.Drill) (cases []script.Case, plannedAs map[string]string, err error) {
	sink := script.Subject{Name: d.Subject.Name, Run: "-", Sample: "-", Results: "-"}
	forSink, err := script.Parse("check", Request{Subject: sink}.Plan())
	if err != nil {
		return nil, nil, err
	}
	plannedAs = map[string]string{}
	for _, c := range d.Cases {
		replacement := slices.IndexFunc(forSink.Cases, func(other script.Case) bool { return other.Name == sinkCases[c.Name] })
		switch {
		case !slices.ContainsFunc(c.Steps, needsOutput):
		case replacement >= 0:
			plannedAs[sinkCases[c.Name]] = c.Name
			c.Name = sinkCases[c.Name]
			c.Steps = forSink.Cases[replacement].Steps
		case slices.Contains(Cases(), c.Name):
			continue
		}
		cases = append(cases, c)
	}
	if len(cases) == 0 { // they are reported as not tested
		return d.Cases, nil, nil
	}
	return cases, plannedAs, nil
}

// quoted returns a value as JSON, which is YAML, too.
func quoted(value any) string {
	var b strings.Builder
	out := json.NewEncoder(&b)
	out.SetEscapeHTML(false)
	_ = out.Encode(value) // texts cannot fail
	return strings.TrimSpace(b.String())
}

// inFolder returns the path of a file that the user has named.
func inFolder(s *script.Subject, path string) string {
	if filepath.IsAbs(path) || s.Folder == "" {
		return path
	}
	return filepath.Join(s.Folder, path)
}

// Warning says what a check does to a program.
func Warning(name string) string {
	return "kdrill will kill and restart " + name + " on a temporary cluster. The program will write test records wherever it writes, also outside of Kafka."
}
