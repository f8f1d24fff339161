package e2e

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/internal/testkit/need"
	"kdrill/tui/widgets/ui"
)

var keyNames = map[string]string{
	"enter": "\r", "esc": "\x1b", "space": " ", "tab": "\t", "ctrl+c": "\x03", "ctrl+o": "\x0f", "ctrl+s": "\x13", "ctrl+t": "\x14",
	"up": "\x1b[A", "down": "\x1b[B", "right": "\x1b[C", "left": "\x1b[D",
}

// typingGap is the pace of a quick typist, who does not look at the screen between the keys of a step.
const typingGap = 30 * time.Millisecond

// atTerminal runs commands on a terminal, until the steps have ended them.
func (r *pageReader) atTerminal(t *testing.T, text, steps string) {
	t.Helper()
	c := r.command("bash", "-euo", "pipefail", "-c", text)
	startInTerminal(t, c).play(steps)
	overdue := time.AfterFunc(ample, func() { _ = c.Process.Kill() })
	defer overdue.Stop()
	if err := c.Wait(); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
}

// inConsole plays steps in the console of the page, and opens it for the first ones.
func (r *pageReader) inConsole(t *testing.T, steps string) {
	t.Helper()
	if r.console == nil {
		r.console = startInTerminal(t, r.command("kdrill"))
	}
	r.console.play(steps)
}

// play waits for the text of each step, and then presses its keys. "answer NAME" selects the answer to a question. The short run omits
// steps that begin with "[full]".
func (s *terminalConsole) play(steps string) {
	s.t.Helper()
	lastAnswer := ""
	for step := range strings.SplitSeq(steps, "; ") {
		step, isLong := strings.CutPrefix(step, "[full] ")
		if isLong && !need.Full() {
			continue
		}
		if answer, isAnswer := strings.CutPrefix(step, "answer "); isAnswer {
			s.answer(answer)
			lastAnswer = answer
			continue
		}
		wanted, keys, _ := strings.Cut(step, " => ")
		s.waitAfter(lastAnswer, wanted)
		for key := range strings.FieldsSeq(keys) {
			s.press(cmp.Or(keyNames[key], key))
			time.Sleep(typingGap)
			if key == "y" {
				lastAnswer = ""
			}
		}
	}
}

// waitAfter waits for a text, or one of "A | B". It repeats the last answer if kdrill asks again, as after an election while the question
// was open.
func (s *terminalConsole) waitAfter(answer, text string) {
	s.t.Helper()
	eventually(s.t, "the console shows "+text, func() bool {
		shown := s.String()
		if strings.Contains(shown, "changed while the question was open") && strings.Contains(shown, "Cancel") {
			s.answer(answer)
		}
		return slices.ContainsFunc(strings.Split(text, " | "), func(one string) bool { return strings.Contains(shown, one) })
	})
}

var inlineCode = regexp.MustCompile("`([^` \n]+)`")

// namedKeys returns the keys and the console's commands that a page quotes.
func namedKeys(page string) (keys []string) {
	const emptyCell = "-" // also a key
	for _, match := range inlineCode.FindAllStringSubmatch(page, -1) {
		word := match[1]
		isKey := slices.ContainsFunc(ui.Actions, func(a ui.Action) bool {
			return a.Default == word || slices.Contains(strings.Fields(a.Fixed), word)
		})
		if isKey && word != emptyCell || len(word) > 1 && word[0] == ':' {
			keys = append(keys, word)
		}
	}
	return keys
}

// pressedKeys returns the keys in the marks of a page.
func pressedKeys(blocks []pageBlock) (keys []string) {
	for _, b := range blocks {
		if b.kind != "terminal" && b.kind != "keys" {
			continue
		}
		for step := range strings.SplitSeq(b.value, "; ") {
			_, pressed, _ := strings.Cut(step, " => ")
			if strings.HasPrefix(strings.TrimPrefix(step, "[full] "), "answer ") {
				pressed = "y enter"
			}
			keys = append(keys, strings.Fields(pressed)...)
		}
	}
	return keys
}

func TestGuidesPressEveryKeyThatTheyName(t *testing.T) {
	t.Parallel()
	for _, path := range readingOrder(t) {
		page := readPage(t, path)
		pressed := pressedKeys(blocksOf(page))
		for _, key := range namedKeys(page) {
			if !slices.Contains(pressed, key) {
				t.Errorf("%s names the key %s, but no mark presses it", path, key)
			}
		}
	}
}
