package e2e

import (
	"encoding/base64"
	"encoding/json"
	"math/rand/v2"
	"regexp"
	"strconv"
	"testing"
	"time"

	"kdrill/cluster/fault/history"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
	"kdrill/node/shop"
)

// TestAFaultHasOneHeadlineEverywhere plays each kind of fault on the demo, in a random order and on random brokers. While the fault is
// active, each screen and each command must have the headline of "faults -o json".
func TestAFaultHasOneHeadlineEverywhere(t *testing.T) {
	need.Long(t, "a series of faults on the demo")
	chance := rand.New(rand.NewPCG(seed.New(t), 0))
	broker := func() string { return "broker-" + strconv.Itoa(1+chance.IntN(3)) }
	faults := [][]string{
		{"kill", broker()},
		{"pause", broker()},
		{"stop", broker()},
		{"pause", "follower:" + shop.Orders + "/0", "--replication"}, // the topic's page opens with this partition
	}
	chance.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })

	trial := newHeadlineTrial(t)
	for _, words := range faults {
		trial.Run(append(words, "--yes")...)
		trial.compareAll()
		trial.Run("heal")
		eventually(t, "the cluster has recovered", func() bool { return trial.latest().State == history.Recovered })
	}
}

type headlineTrial struct {
	*localCluster
	console *terminalConsole
}

func newHeadlineTrial(t *testing.T) *headlineTrial {
	r := &headlineTrial{localCluster: &localCluster{prepare(t, "SSH_CONNECTION=test", "TMUX=")}} // spares the user's clipboard
	r.Run("demo")
	r.console = r.openTerminalConsole()
	r.console.resize(240, 70) // so that the headlines are whole
	r.console.waitFor("broker-3")
	return r
}

func (r *headlineTrial) latest() history.Entry {
	var all []history.Entry
	if err := json.Unmarshal([]byte(r.Run("faults", "-o", "json")), &all); err != nil || len(all) == 0 {
		r.T.Fatal(all, err)
	}
	return all[0]
}

// provisionalCost matches the answers that precede the end of a failover.
var provisionalCost = regexp.MustCompile(`so far|not known yet|until the next write`)

// compareAll visits all places again if a late reading has revised the answer meanwhile.
func (r *headlineTrial) compareAll() {
	eventually(r.T, "the answer has not changed during a visit to all places", func() bool {
		f := r.latest()
		if provisionalCost.MatchString(f.Answer) {
			return false
		}
		r.T.Logf("%s %s: %s", f.ID, f.What, f.Answer)
		r.compareConsole(f)
		r.compareCommands(f)
		return r.latest().Answer == f.Answer
	})
}

func (r *headlineTrial) compareConsole(f history.Entry) {
	headline := regexp.QuoteMeta(f.What + ": " + f.Answer)
	asTitle := `(?m)^.─ ` + headline + ` ─`
	for _, place := range []struct{ name, keys, screen, pattern string }{
		{
			"the Failover pane", "1", "Leaders and ISR",
			`(?m)─ (?:Failover|Follower fault) .*\n(?:.*\n){0,3}?. (?:\S+ )?` + headline + `(?:  | .$)`,
		},
		{"the status line", "3", "Topics[", `(?m)^ ` + headline + `(?:  |$)`},
		{"the topic's page", ":topic " + shop.Orders + "\r", "Topics > " + shop.Orders, asTitle},
		{"the lanes above a tail", ":tail " + shop.Orders + "\r", "rows: partitions", asTitle},
		{"the Timeline", "6", "Faults[", `(?m)^.*\b` + f.ID + `  .*  ` + regexp.QuoteMeta(f.Answer) + `(?:  | .$)`},
		{"the report in the console", "g\r", "What happened", headline + `\.`},
	} {
		r.console.press(place.keys)
		r.console.waitFor(place.screen)
		r.expect(f, place.name, place.pattern, r.console.String)
	}

	r.console.press("\x1b")
	r.console.waitFor("Faults[")
	r.expect(f, "the copied paragraph", `^`+headline+`\.`, r.copy)
}

func (r *headlineTrial) compareCommands(f history.Entry) {
	row := `(?m)^` + f.ID + `  .*  ` + regexp.QuoteMeta(f.Answer) + `  `
	r.expect(f, "the table of faults", row, func() string { return r.Run("faults") })
	r.expect(f, "the report", `^`+regexp.QuoteMeta(f.What+": "+f.Answer+"."), func() string { return r.Run("faults", f.ID) })
}

// expect waits until the text of a place matches, unless the answer is revised before that.
func (r *headlineTrial) expect(f history.Entry, place, pattern string, read func() string) {
	r.T.Helper()
	const statusDelay = 10 * time.Second // on a busy computer
	wanted, deadline := regexp.MustCompile(pattern), time.Now().Add(statusDelay)
	for {
		began := time.Now()
		text := read()
		if wanted.MatchString(text) || r.latest().Answer != f.Answer {
			return
		}
		if began.After(deadline) {
			r.T.Errorf("%s lacks the headline \"%s: %s\":\n%s", place, f.What, f.Answer, text)
			return
		}
		stage.Breathe(began)
	}
}

// clipboardRequest is the sequence OSC 52, with which a program asks its terminal to copy a text.
var clipboardRequest = regexp.MustCompile(`\x1b\]52;c;([A-Za-z0-9+/=]*)(?:\x07|\x1b\\)`)

// copy presses the key that copies, and returns the text that the terminal gets.
func (r *headlineTrial) copy() string {
	before := len(r.console.Sent())
	r.console.press("c")
	var request []string
	eventually(r.T, "the console has copied a text", func() bool {
		request = clipboardRequest.FindStringSubmatch(r.console.Sent()[before:])
		return request != nil
	})
	text, err := base64.StdEncoding.DecodeString(request[1])
	if err != nil {
		r.T.Fatal(err)
	}
	return string(text)
}
