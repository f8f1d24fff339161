package e2e

import (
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

	"kdrill/cluster"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/need"
)

// The commands in README.md and in every page below docs run in order, as if a reader typed them. Each page has its own
// home directory and starts its own clusters.
//
// Commands are indented, or fenced as sh. In a block that is fenced as console, each command follows "$ ", and the lines
// below it are compared like those of the mark "output". A hidden comment above a block marks special cases:
//
//	<!-- not played: WHY -->           needs another host or program
//	<!-- file: NAME -->                the content of a file for later commands
//	<!-- output: REMARK -->            lines that the block before prints in this order, with any numbers; … is any text
//	<!-- status: N -->                 the expected exit status of the last command
//	<!-- later: STATE -->              the last command of a console block is repeated until this state gives its output
//	<!-- later: STATE; status N -->    the same, with that exit status
//	<!-- terminal: TEXT => KEYS; … --> run on a terminal, and press the keys after each text
//
// These comments stand alone, after the sentences that they play:
//
//	<!-- keys: TEXT => KEYS; … -->     the same in a console that stays open until the end of the page
//	<!-- setup: COMMANDS -->           restores a state, so that the console can repeat what the shell has done
func TestPagesCanBePlayed(t *testing.T) {
	t.Parallel()
	pages, _ := filepath.Glob("../../docs/*.md")
	for _, path := range append(pages, "../../README.md") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if blocks := blocksOf(string(text)); len(blocks) > 0 {
			t.Run(strings.TrimSuffix(filepath.Base(path), ".md"), func(t *testing.T) {
				t.Parallel()
				if filepath.Base(path) != "README.md" {
					need.Long(t, "playing the whole manual")
				}
				newReader(t, blocks).play(t, blocks)
			})
		}
	}
}

// pageBlock is a block of a page with the comment above it.
type pageBlock struct{ kind, value, text string }

var (
	remark = regexp.MustCompile(`^<!-- ([a-z ]+): (.*) -->$`)
	fence  = regexp.MustCompile("^```([a-z]*)$")
)

// blocksOf returns the blocks of a page with commands or files.
func blocksOf(page string) (all []pageBlock) {
	var mark []string // by the comment above
	lines := strings.Split(page, "\n")
	for i := 0; i < len(lines); i++ {
		line := lines[i]
		if m := remark.FindStringSubmatch(line); m != nil {
			mark = m[1:]
			if mark[0] == "keys" || mark[0] == "setup" {
				all, mark = append(all, pageBlock{kind: mark[0], value: mark[1]}), nil
			}
			continue
		}
		var text []string
		opened, blank := fence.FindStringSubmatch(line), i == 0 || lines[i-1] == "" || mark != nil
		switch {
		case opened != nil:
			text = lines[i+1:]
			text = text[:slices.Index(append(slices.Clip(text), "```"), "```")]
			i += len(text) + 1
		case strings.HasPrefix(line, "    ") && blank:
			for ; i < len(lines) && (lines[i] == "" || strings.HasPrefix(lines[i], "    ")); i++ {
				text = append(text, strings.TrimPrefix(lines[i], "    "))
			}
			i--
		case line == "":
			continue
		}
		if len(text) > 0 {
			all = append(all, playedBlocks(opened, mark, strings.Join(text, "\n")+"\n")...)
		}
		mark = nil
	}
	return all
}

// playedBlocks returns the steps for one block of a page. opened is the match of its fence and mark its comment, or nil.
func playedBlocks(opened, mark []string, text string) []pageBlock {
	b := pageBlock{text: text}
	if mark != nil {
		b.kind, b.value = mark[0], mark[1]
	}
	language := "sh"
	if opened != nil {
		language = opened[1]
	}
	switch {
	case language == "console" && b.kind != "not played":
		return splitSession(b)
	case language == "sh" || mark != nil:
		return []pageBlock{b}
	}
	return nil
}

// prompted matches a command with its continuation lines, and then its output.
var prompted = regexp.MustCompile(`(?s)^((?:[^\n]*\\\n)*[^\n]*)\n?(.*)$`)

// splitSession returns each command of a console block, followed by its output. The last command gets the block's mark.
func splitSession(session pageBlock) (all []pageBlock) {
	commands := strings.Split("\n"+session.text, "\n$ ")[1:]
	for i, text := range commands {
		parts := prompted.FindStringSubmatch(text)
		command := pageBlock{text: parts[1]}
		if i == len(commands)-1 {
			command.kind, command.value = session.kind, session.value
		}
		all = append(all, command, pageBlock{kind: "output", text: strings.TrimSpace(parts[2])})
	}
	return all
}

func TestConsoleBlocksAreSplitIntoCommandsAndOutput(t *testing.T) {
	t.Parallel()
	const page = "<!-- status: 1 -->\n```console\n$ one \\\n  --flag\n$ two\nfirst\n\nsecond\n```\n\n" +
		"<!-- not played: why -->\n```console\n$ three\n```\n\n```text\n$ four\n```\n"
	want := []pageBlock{
		{text: "one \\\n  --flag"},
		{kind: "output"},
		{kind: "status", value: "1", text: "two"},
		{kind: "output", text: "first\n\nsecond"},
		{kind: "not played", value: "why", text: "$ three\n"},
	}
	if got := blocksOf(page); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// pageReader follows the instructions on a page.
type pageReader struct {
	home, bootstrap string
	environment     []string
	output          string // of the last commands
	postponed       string // the commands with the mark "later", until their output follows
	postponedStatus int
	console         *terminalConsole
}

var fixedPort = regexp.MustCompile(`kdrill up .*--port (\d+)`)

// reservePorts reserves the ports that the commands of a page name, and returns the shift for its other clusters.
func reservePorts(t *testing.T, blocks []pageBlock) int {
	shifts := stage.UsualShifts
	var fixed []int
	for _, b := range blocks {
		if strings.Contains(b.text, "--listen") {
			shifts = stage.LowShifts
		}
		for _, match := range fixedPort.FindAllStringSubmatch(b.text, -1) {
			port, _ := strconv.Atoi(match[1]) // the pattern only matches digits
			fixed = append(fixed, port-cluster.BrokerPort)
		}
	}
	for _, shift := range slices.Compact(fixed) {
		stage.Shifts{First: shift, Last: shift}.Reserve(t.Cleanup)
	}
	return shifts.Reserve(t.Cleanup)
}

func newReader(t *testing.T, blocks []pageBlock) *pageReader {
	home := t.TempDir()
	r := &pageReader{home: home, environment: append(os.Environ(), portShift+"="+strconv.Itoa(reservePorts(t, blocks)),
		"HOME="+home, "XDG_STATE_HOME="+home+"/.state", "XDG_CONFIG_HOME="+home+"/.config", "EDITOR=true", "TERM=xterm-256color")}
	t.Cleanup(func() {
		specs, _ := filepath.Glob(home + "/.state/kdrill/*/cluster.yaml")
		for _, spec := range specs {
			_, _ = r.command("kdrill", "down", "--purge", "--yes", "--cluster", filepath.Base(filepath.Dir(spec))).CombinedOutput()
		}
	})
	return r
}

func (r *pageReader) command(name string, args ...string) *exec.Cmd {
	c := exec.Command(name, args...)
	c.Dir, c.Env = r.home, r.environment
	return c
}

// defaultAddress is the address in the pages. If the reader's cluster has another one, the reader finds it in the
// output of kdrill up.
const defaultAddress = "127.0.0.1:9092"

var printed = regexp.MustCompile(`(?m)^bootstrap +([0-9.:]+)`)

// play follows one page. Its clusters and files stay for the next one.
func (r *pageReader) play(t *testing.T, blocks []pageBlock) {
	t.Helper()
	r.bootstrap, r.console = "", nil
	for _, b := range blocks {
		r.follow(t, b)
	}
}

func (r *pageReader) follow(t *testing.T, b pageBlock) {
	t.Helper()
	text := b.text
	if r.bootstrap != "" {
		text = strings.ReplaceAll(text, defaultAddress, r.bootstrap)
	}
	status := 0
	switch b.kind {
	case "not played":
		return
	case "file":
		if err := os.WriteFile(filepath.Join(r.home, b.value), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return
	case "output":
		r.expectOutput(t, text)
		return
	case "terminal":
		r.atTerminal(t, text, b.value)
		return
	case "keys":
		r.inConsole(t, b.value)
		return
	case "setup":
		text = b.value
	case "status":
		status = int(b.value[0] - '0')
	case "later":
		r.postponed, r.postponedStatus = text, 0
		if _, digit, hasStatus := strings.Cut(b.value, "; status "); hasStatus {
			r.postponedStatus = int(digit[0] - '0')
		}
		return
	case "":
	default:
		t.Fatalf("unknown kind of comment: %q", b.kind)
	}
	for _, program := range []string{"kcat", "jq"} {
		if strings.Contains(text, program+" ") {
			need.Program(t, program, program)
		}
	}
	if err := r.run(text, status); err != nil {
		t.Fatal(err)
	}
}

// run runs commands that must end with this status, and keeps their output.
func (r *pageReader) run(text string, status int) error {
	c := r.command("bash", "-euo", "pipefail", "-c", text)
	out, err := c.CombinedOutput()
	if c.ProcessState == nil {
		return err
	}
	if c.ProcessState.ExitCode() != status {
		return fmt.Errorf("%v, want exit status %d:\n%s\n%s", c.ProcessState, status, text, out)
	}
	r.output = string(out)
	if m := printed.FindSubmatch(out); m != nil && r.bootstrap == "" { // later ones belong to other clusters
		r.bootstrap = string(m[1])
	}
	return nil
}

var shownNumber = regexp.MustCompile(`(\d+([.,]\d+)*( ?(ms|s)\b|m)?)+`)

// expectOutput compares the output of the last commands with the lines that a page shows.
func (r *pageReader) expectOutput(t *testing.T, shown string) {
	t.Helper()
	var err error
	if r.postponed == "" {
		err = r.compareOutput(shown)
	} else {
		err = r.awaitOutput(r.postponed, shown)
		r.postponed = ""
	}
	if err != nil {
		t.Fatal(err)
	}
}

// awaitOutput repeats commands until they end with the expected status, and print the shown lines.
func (r *pageReader) awaitOutput(commands, shown string) error {
	deadline := time.Now().Add(ample)
	for {
		began := time.Now()
		err := r.run(commands, r.postponedStatus)
		if err == nil {
			err = r.compareOutput(shown)
		}
		if err == nil || began.After(deadline) {
			return err
		}
		stage.Breathe(began)
	}
}

// compareOutput returns an error unless the last output has all shown lines, in this order.
func (r *pageReader) compareOutput(shown string) error {
	withoutNumbers := func(line string) string {
		return shownNumber.ReplaceAllString(strings.Join(strings.Fields(line), " "), "0")
	}
	rest := strings.Split(r.output, "\n")
	for line := range strings.Lines(shown) {
		if trimmed := strings.TrimSpace(line); trimmed == "…" || trimmed == "" {
			continue
		}
		pattern := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(withoutNumbers(line)), "…", ".*") + "$")
		i := slices.IndexFunc(rest, func(got string) bool { return pattern.MatchString(withoutNumbers(got)) })
		if i < 0 {
			return fmt.Errorf("the page shows\n%s\nbut the output is\n%s", strings.TrimSpace(line), r.output)
		}
		rest = rest[i+1:]
	}
	return nil
}
