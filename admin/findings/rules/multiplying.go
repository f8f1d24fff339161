package rules

import (
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// manyProducers is the number of brief producers within ten minutes that short jobs rarely reach.
const manyProducers = 300

var multiplying = Rule{
	Kind: admin.Multiplying, writes: findMultiplying, needsSurvey: true,
	When: when("A topic is `multiplying` if an application seems to create a new producer for every few records. The sign is that "+
		"%d producers wrote at most ten records each within ten minutes. kdrill checks a sample of eight partitions.", manyProducers),
	Twin: "short jobs",
}

func findMultiplying(out *Report, _ *admin.Snapshot, _ *admin.Topic, w *admin.Writes) {
	p := w.Producers
	if p.Error != "" {
		out.doubtBecause(admin.Multiplying, w.Topic, p.Error)
	}
	if p.Count < manyProducers {
		return
	}
	out.add(admin.Finding{
		Kind: admin.Multiplying, Subject: w.Topic,
		Summary: fmt.Sprintf("%s producers in %s, each with a few records",
			human.Count(int64(p.Count)), human.Age(max(p.Over, time.Second))),
		Evidence: []string{
			fmt.Sprintf("The examined partitions remember %s producer ids.", human.Count(int64(p.All))),
			"Brokers keep each id in memory until producer.id.expiration.ms has passed, by default for a day.",
		},
		Advice: "An application probably creates a producer for each request. Let it keep one. " + listProducers(w.Topic),
	})
}
