package e2e

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/cmd"
	"kdrill/cmd/cli"
	"kdrill/internal/testkit/need"
)

// The commands, flags, fields and exit statuses of the last release must keep working. It has written two files in testdata/releases:
//
//	commands.txt   each command and flag of its help
//	session.txt    commands on a cluster, each with its exit status and the fields of its JSON
//
// cmd/dev/RELEASE.md has the command that records the next release.
const released = storedReleases + "/"

var releasedProgram = flag.String("released", "", "record this released program, named kdrill-COMMIT, in testdata")

// Every released command and flag still exists, and each flag takes the same kind of value.
func TestReleasedCommands(t *testing.T) {
	t.Parallel()
	file := released + "commands.txt"
	lines := readLines(t, file)
	if *releasedProgram != "" {
		lines = slices.Compact(slices.Sorted(slices.Values(commandsOf(t, *releasedProgram))))
		writeLines(t, file, lines)
	}
	checkOffered(t, lines)
}

// checkOffered checks that this program has the commands and flags in lines of the format of commands.txt.
func checkOffered(t *testing.T, lines []string) {
	t.Helper()
	root := cmd.Commands()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, line := range lines {
		path, wanted, isFlag := strings.Cut(line, " --")
		c, rest, err := root.Find(strings.Fields(path)[1:])
		if err != nil || len(rest) > 0 {
			t.Errorf("the command %s is missing", path)
			continue
		}
		if !isFlag {
			continue
		}
		if err := checkFlag(c, wanted); err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
}

// releasedFlag matches the name, the type, the value when none is given, and the letter: last int (-n), or strict string[="all"].
var releasedFlag = regexp.MustCompile(`^([\w-]+)(?: ([^\s[(]+))?(?:\[="?(.*?)"?\])?(?: \(-(\w)\))?$`)

// checkFlag returns an error if a command does not accept a released flag. A flag that was true or false may accept more values now.
func checkFlag(c *cobra.Command, line string) error {
	c.InitDefaultHelpFlag()
	c.InitDefaultVersionFlag()
	match := releasedFlag.FindStringSubmatch(line)
	name, kind, implied, short := match[1], match[2], match[3], match[4]
	f := c.Flag(name)
	if f == nil {
		return errors.New("the flag is missing")
	}
	if short != "" && f.Shorthand != short {
		return errors.New("its letter is missing")
	}
	if kind == "" {
		return checkBoolean(c, name)
	}
	if now, _ := pflag.UnquoteUsage(f); cmp.Or(now, untyped) != kind || f.NoOptDefVal != implied {
		return fmt.Errorf("its type is now %q, and without a value it means %q", now, f.NoOptDefVal)
	}
	return nil
}

func checkBoolean(c *cobra.Command, name string) error {
	for _, value := range []string{"", "=true", "=false", "=1", "=0"} {
		if err := errors.Join(c.ParseFlags([]string{"--" + name + value}), cli.RefuseEmpty(c, nil)); err != nil {
			return fmt.Errorf("--%s%s: %w", name, value, err)
		}
	}
	return nil
}

func flagLine(name, kind, short string) string {
	line := strings.TrimSpace("--" + name + " " + kind)
	if short != "" {
		line += " (-" + short + ")"
	}
	return line
}

var (
	helpSection = regexp.MustCompile(`(?m)^(\S.*):\n((?: .*\n?)+)`)
	helpCommand = regexp.MustCompile(`(?m)^  ([a-z-]+) `)
	helpFlag    = regexp.MustCompile(`(?m)^ {2,6}(?:-(\w), )?--([\w-]+)(?: (\S+))?(?:  |$)`)
)

// commandsOf parses a program's help.
func commandsOf(t *testing.T, program string, path ...string) []string {
	t.Helper()
	args := append(path, "--help")
	if len(path) == 0 {
		args = []string{"help", "all"}
	}
	out, err := exec.Command(program, args...).Output()
	if err != nil {
		t.Fatalf("%s %s: %v", program, strings.Join(args, " "), err)
	}
	name := strings.Join(append([]string{"kdrill"}, path...), " ")
	all := []string{name}
	_, usage, _ := strings.Cut(string(out), "Usage:")
	for _, section := range helpSection.FindAllStringSubmatch(usage, -1) {
		switch section[1] {
		case "Examples", "Aliases", "Global Flags":
		case "Flags":
			for _, f := range helpFlag.FindAllStringSubmatch(section[2], -1) {
				all = append(all, name+" "+flagLine(f[2], typeOfFlag(program, path, f[2], f[3]), f[1]))
			}
		default:
			for _, c := range helpCommand.FindAllStringSubmatch(section[2], -1) {
				if c[1] != "help" {
					all = append(all, commandsOf(t, program, append(slices.Clone(path), c[1])...)...)
				}
			}
		}
	}
	return all
}

// untyped is the type of a flag that takes a value, but has no type in the help.
const untyped = "value"

// typeOfFlag returns the type that the help shows. Without one, it asks the program whether the flag needs a value.
func typeOfFlag(program string, path []string, name, shown string) string {
	if shown != "" || name == "help" {
		return shown
	}
	if exec.Command(program, slices.Concat(path, []string{"--help", "--" + name})...).Run() != nil {
		return untyped
	}
	return ""
}

// step is a command in session.txt: a shell line after "$ ", or after "~ " if it may be repeated until it has printed
// all fields. Its exit status and the fields of its JSON follow, such as [].partitions[].leader number.
type step struct {
	head   []string // comments
	line   string
	again  bool
	status string
	fields []string
}

// Every command of session.txt has the same exit status as before, and prints all earlier fields.
func TestReleasedSession(t *testing.T) {
	need.Long(t, "a session with every released command")
	t.Parallel()
	need.Program(t, "kcat", "kcat")
	c := prepare(t)
	home := t.TempDir()
	c.Env = append(c.Env, "HOME="+home, "XDG_CONFIG_HOME="+home, "JAVA_HOME=")
	if *releasedProgram != "" {
		bin := t.TempDir()
		if err := os.Symlink(*releasedProgram, filepath.Join(bin, "kdrill")); err != nil {
			t.Fatal(err)
		}
		c.Env = append(c.Env, "PATH="+bin+":"+os.Getenv("PATH"))
	}
	file := released + "session.txt"
	steps := parseSession(readLines(t, file))
	for i := range steps {
		if *releasedProgram != "" {
			steps[i].record(t, c.Env, home)
			writeLines(t, file, sessionLines(steps))
		} else {
			steps[i].check(t, c.Env, home)
		}
	}
}

func parseSession(lines []string) (steps []step) {
	var head []string
	for _, line := range lines {
		mark, rest, _ := strings.Cut(line, " ")
		switch {
		case mark == "$" || mark == "~":
			steps, head = append(steps, step{head: head, line: rest, again: mark == "~"}), nil
		case line == "" || mark == "#":
			head = append(head, line)
		case mark == "status":
			steps[len(steps)-1].status = rest
		default:
			steps[len(steps)-1].fields = append(steps[len(steps)-1].fields, line)
		}
	}
	return steps
}

func sessionLines(steps []step) (lines []string) {
	for _, s := range steps {
		mark := "$ "
		if s.again {
			mark = "~ "
		}
		lines = append(append(lines, s.head...), mark+s.line)
		if s.status != "" {
			lines = append(lines, "status "+s.status)
		}
		lines = append(lines, s.fields...)
	}
	return lines
}

func (s *step) run(t *testing.T, env []string, dir string) (status string, fields []string, output string) {
	t.Helper()
	command := exec.Command("sh", "-c", s.line)
	var out, errText bytes.Buffer
	command.Env, command.Dir, command.Stdout, command.Stderr = env, dir, &out, &errText
	err := command.Run()
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited {
		t.Fatal(err)
	}
	for line := range strings.Lines(out.String()) {
		var value any
		if json.Unmarshal([]byte(line), &value) == nil {
			fields = fieldsOf(fields, "", value)
		}
	}
	slices.Sort(fields)
	return strconv.Itoa(command.ProcessState.ExitCode()), slices.Compact(fields), out.String() + errText.String()
}

// fieldsOf adds the paths of all fields with the kinds of their values. For null, the kind is unknown.
func fieldsOf(all []string, at string, value any) []string {
	switch v := value.(type) {
	case map[string]any:
		for name, inner := range v {
			all = fieldsOf(all, at+"."+name, inner)
		}
		return append(all, at+" object")
	case []any:
		for _, inner := range v {
			all = fieldsOf(all, at+"[]", inner)
		}
		return append(all, at+" array")
	case nil:
		if strings.HasSuffix(at, "_at") { // earlier releases printed an unknown time as the year 1
			return append(all, at+" string")
		}
		return all
	case float64:
		return append(all, at+" number")
	}
	return append(all, fmt.Sprintf("%s %T", at, value))
}

// record records the result of the released program.
func (s *step) record(t *testing.T, env []string, home string) {
	t.Helper()
	s.fields = nil
	times := 1
	if s.again {
		times = 10
	}
	for tick := time.NewTicker(500 * time.Millisecond); times > 0; times-- {
		status, fields, output := s.run(t, env, home)
		t.Logf("%s: status %s\n%.300s", s.line, status, output)
		s.status = status
		s.fields = append(s.fields, fields...)
		slices.Sort(s.fields)
		s.fields = slices.Compact(s.fields)
		if times > 1 {
			<-tick.C
		}
	}
}

func (s *step) check(t *testing.T, env []string, home string) {
	t.Helper()
	deadline := time.Now().Add(ample)
	seen := map[string]bool{}
	for tick := time.NewTicker(200 * time.Millisecond); ; <-tick.C {
		status, fields, output := s.run(t, env, home)
		for _, f := range fields {
			seen[f] = true
		}
		missing := slices.DeleteFunc(slices.Clone(s.fields), func(f string) bool { return seen[f] })
		if status == s.status && len(missing) == 0 {
			return
		}
		if !s.again || time.Now().After(deadline) {
			t.Errorf("%s: exit status %s, want %s; missing fields: %q; output:\n%s", s.line, status, s.status, missing, output)
			return
		}
	}
}

func readLines(t *testing.T, file string) []string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSuffix(string(data), "\n"), "\n")
}

func writeLines(t *testing.T, file string, lines []string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
}

// flagsOf returns the flags of a command in the format of commands.txt: --last int (-n).
func flagsOf(c *cobra.Command) (all []string) {
	c.InitDefaultHelpFlag()
	c.InitDefaultVersionFlag()
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		kind, _ := pflag.UnquoteUsage(f)
		all = append(all, flagLine(f.Name, kind, f.Shorthand))
	})
	return all
}
