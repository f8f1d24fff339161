package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// claim is bad news from the console or from "kdrill status".
type claim struct {
	Kind    string `json:"kind"` // empty if the screen does not show it
	Subject string `json:"subject"`
	Urgent  bool   `json:"urgent"`
	Summary string `json:"summary"`
}

// String returns the kind and the subject, in capitals if the claim is urgent.
func (c claim) String() string {
	if c.Urgent {
		return strings.ToUpper(c.Kind) + ":" + c.Subject
	}
	return c.Kind + ":" + c.Subject
}

// endingKinds are the kinds that must end with their cause even as risks.
var endingKinds = []string{"health", "unreachable", "unavailable", "down", "isolated", "offline", "refused", "stuck", "unread", "behind"}

// countingKinds describe the last minutes, so they outlive their causes on purpose. So may any finding that the header only counts.
var countingKinds = []string{"flapping", "restless", "slow", "count"}

// mayLast returns how long a claim may outlive its cause. It is false for a claim that a healthy cluster may have.
func (c claim) mayLast() (limit time.Duration, isLimited bool) {
	switch {
	case c.Kind == "full": // the disk belongs to the computer
		return 0, false
	case slices.Contains(countingKinds, c.Kind):
		return 10*time.Minute + grace, c.Urgent
	}
	return grace, c.Urgent || slices.Contains(endingKinds, c.Kind)
}

// verdictDelay gives the witness time to see a trouble that kdrill has seen first.
const verdictDelay = 5 * time.Second

// judge compares claims with the truth.
type judge struct {
	truth *truth

	mu      sync.Mutex
	pending []sighting
}

type sighting struct {
	claim
	at     time.Time
	source string
}

// add notes a claim that a source has made at a time or later.
func (j *judge) add(c claim, at time.Time, source string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.pending = append(j.pending, sighting{c, at, source})
}

// decide returns an error for the first claim that is old enough for a verdict, and has no cause.
func (j *judge) decide(now time.Time) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	for len(j.pending) > 0 && now.Sub(j.pending[0].at) >= verdictDelay {
		s := j.pending[0]
		j.pending = j.pending[1:]
		limit, isLimited := s.mayLast()
		wrongAt := j.truth.lastWrong(s.Subject)
		hasCause := s.at.Sub(wrongAt) <= limit || j.truth.isDelayed(s.at)
		if !isLimited || hasCause {
			continue
		}
		what := fmt.Sprintf("%s %q at %s,", s.claim, s.Summary, s.at.Format("15:04:05.0"))
		if wrongAt.IsZero() {
			return fmt.Errorf("a false finding while nothing was wrong: %s in %s", what, s.source)
		}
		return fmt.Errorf("a finding %s after its last possible cause: %s in %s", s.at.Sub(wrongAt).Round(time.Second), what, s.source)
	}
	return nil
}

var (
	// notCurrent matches the header of a console that does not claim to show the present.
	notCurrent   = regexp.MustCompile(`\b(past|frozen|preview|old|read every)\b`)
	badHealth    = regexp.MustCompile(`\b(degraded|broken|unreachable|login refused|another cluster answers)\b.*`)
	urgentCount  = regexp.MustCompile(`\d+ urgent.*`)
	findingLine  = regexp.MustCompile(`[┃│|#][ >]+(URGENT|risk) +(\S+) +(?:([A-Za-z]+): )?([^┃│|#]*?)(?:  |[┃│|#])`)
	overviewPane = regexp.MustCompile(`(?m)^\S+ (Problems|All problems)`)
)

// readClaims returns the claims on a screen of the console about the named cluster.
func readClaims(screen, cluster string) (claims []claim) {
	header, body, _ := strings.Cut(screen, "\n")
	if !strings.HasPrefix(header, " kdrill  "+cluster+" ") || notCurrent.MatchString(header) {
		return nil
	}
	if text := badHealth.FindString(header); text != "" {
		claims = append(claims, claim{Kind: "health", Subject: theNodes, Summary: strings.TrimSpace(text)})
	}
	if text := urgentCount.FindString(header); text != "" {
		claims = append(claims, claim{Kind: "count", Subject: anything, Urgent: true, Summary: strings.TrimSpace(text)})
	}
	if !overviewPane.MatchString(body) {
		return claims
	}
	for _, m := range findingLine.FindAllStringSubmatch(body, -1) {
		claims = append(claims, claim{Kind: strings.ToLower(m[3]), Subject: m[2], Urgent: m[1] == "URGENT", Summary: m[4]})
	}
	return claims
}

// watchClaims gives the judge each claim that stays on the screen, until the console ends. One look may fall into the middle of a frame.
func (d *day) watchClaims(c *console) {
	var before []claim
	for !c.hasEnded() && d.pause(300*time.Millisecond) {
		screen := c.screen.String()
		claims := readClaims(screen, d.shownName())
		for _, current := range claims {
			isSame := func(b claim) bool { return b.Kind == current.Kind && b.Subject == current.Subject }
			if slices.ContainsFunc(before, isSame) && !c.isSuspended.Load() {
				d.judge.add(current, time.Now(), "the console:\n"+screen)
			}
		}
		before = claims
	}
}

// inspect looks at all findings, in the console and with "kdrill status".
func (d *day) inspect() {
	d.journal.add("day", "looks at all findings")
	if d.isCalm.Load() {
		d.truth.countInspection()
	}
	d.showFindings()
	d.readStatus()
}
