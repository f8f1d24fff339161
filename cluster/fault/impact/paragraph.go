package impact

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// MaxWords limits a paragraph.
const MaxWords = 70

// Place is where and when something happened.
type Place struct {
	Cluster string
	Setup   *admin.Setup // may be nil
	At      time.Time    // in the reader's zone
}

func (p Place) String() string {
	when := p.At.Format("2 January 2006, 15:04 MST.")
	switch {
	case p.Setup == nil || p.Setup.Engine == "":
		return "Cluster " + p.Cluster + ", " + when
	case p.Setup.Engine == cluster.Embedded:
		return "Local cluster " + p.Cluster + ", kdrill's own brokers, " + when
	}
	return "Local cluster " + p.Cluster + ", engine " + p.Setup.Engine + ", " + when
}

// A sentence gets the room of a paragraph by its rank, the lowest first.
type sentence struct {
	text string
	rank int
}

const (
	rankOfHeadline = iota
	rankOfClients
	rankOfCause
	rankOfRest
)

// Paragraph says what happened, what it cost, and why, in at most [MaxWords] words. The faults overlap, the oldest first. It ends with
// some sentences, such as the state of the cluster, and with a line for the place.
func Paragraph(faults []Impact, place Place, ending ...string) string {
	const maxFaults = 3
	var all []sentence
	if earlier := len(faults) - maxFaults; earlier > 0 {
		faults = faults[earlier:]
		all = append(all, sentence{"After " + human.Plural(earlier, "earlier fault") + ":", rankOfHeadline})
	}
	for i := range faults {
		for _, s := range sentencesOf(&faults[i]) {
			if i > 0 && s.rank == rankOfHeadline {
				s.text = "Then " + s.text
			}
			if s.text != "" && !slices.Contains(all, s) { // faults share their timeout
				all = append(all, s)
			}
		}
	}
	for i, text := range ending {
		all = append(all, sentence{text, min(rankOfClients+i, rankOfRest)})
	}

	place.Cluster = firstWords(place.Cluster, MaxWords/4)
	return fitSentences(all, MaxWords-countWords(place.String())) + "\n" + place.String()
}

// sentencesOf returns all that a paragraph could say about a fault.
func sentencesOf(i *Impact) []sentence {
	const maxName = 12 // words; the note of a mark may be long
	name := i.Names[max(slices.IndexFunc(i.Names, func(name string) bool { return countWords(name) <= maxName }), 0)]
	all := []sentence{{name + ": " + i.Cost() + ".", rankOfHeadline}, {i.Clients(), rankOfClients}}
	groups := i.Groups()
	hasLostCoordinator, isMeasured := len(groups) > 0 && len(groups[0].Nodes) > 0, len(i.Spans.In(failure.Waiting...)) > 0
	if commits := describeNoCommit(i.Groups(), i.AsOf); commits != i.Clients() && (hasLostCoordinator || !isMeasured) {
		all = append(all, sentence{commits, rankOfRest})
	}
	all = append(all, sentence{i.Hang(), rankOfClients})
	for _, why := range i.Why() {
		all = append(all, sentence{why, rankOfCause})
	}

	if Hindrance(i.Fault) != "" || i.Fault.End().Unmeasured != "" || wasUnnoticed(i.whole, i.Fault.Main()) {
		all = append(all, sentence{i.Course(i.AsOf).Sentence, rankOfCause})
	}
	if awaitedNode := i.Outage.Reason == failure.Offline || i.Outage.Reason == failure.TooFewInSync; !awaitedNode && i.Absence == nil {
		all = append(all, sentence{i.Timeout().Sentence(), rankOfCause})
	}
	return all
}

// Account is the beginning of a report on a fault.
type Account struct {
	Result []string // the headline, and the clients
	Causes []string

	// The result has the figures of these, so that the report need not repeat them.
	Wait         *waits.Wait // may be nil
	Group        string
	HasNoRecords bool
}

// Account returns the result and the causes. A wait that was as long as the outage gets no figure of its own.
func (i *Impact) Account() (a Account) {
	clients := i.Clients()
	switch slowest, groups := i.Spans.In(failure.Waiting...).Longest(i.AsOf), i.Groups(); {
	case slowest != nil:
		a.Wait = slowest.Wait
		isAsLong := !i.Outage.IsZero() && slowest.Length(i.AsOf).String() == i.Outage.Worst.Length()
		if clients != "" && isAsLong {
			clients = describeSlowest(i.Spans.In(failure.Waiting...), i.AsOf, "the same time")
		}
	case clients == "":
	case i.NoRecords() != "":
		a.HasNoRecords = true
	case len(groups) > 0:
		a.Group = groups[0].Name
	}
	if stranded := i.StrandedGroups(); len(stranded) == 1 {
		a.Group = stranded[0].Name
	}

	all := sentencesOf(i)
	a.Result = withoutEmpty([]string{all[0].text, clients, i.Hang()})
	for _, s := range all {
		if s.rank == rankOfCause && s.text != "" {
			a.Causes = append(a.Causes, s.text)
		}
	}
	return a
}

// fitSentences joins the most important sentences that fit, in their order.
func fitSentences(all []sentence, words int) string {
	texts, free := make([]string, len(all)), words
	for rank := range rankOfRest + 1 {
		for i, s := range slices.Backward(all) { // the latest fault matters most
			if n := countWords(s.text); s.rank == rank && n <= free {
				texts[i], free = s.text, free-n
			}
		}
	}
	if free == words && len(all) > 0 { // a stored cost can have any length
		return firstWords(all[0].text, words)
	}
	return strings.Join(withoutEmpty(texts), " ")
}

func countWords(text string) int { return len(strings.Fields(text)) }

func firstWords(text string, n int) string {
	if words := strings.Fields(text); len(words) > n {
		return strings.Join(words[:n], " ") + "..."
	}
	return text
}
