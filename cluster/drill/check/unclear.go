package check

import (
	"fmt"
	"regexp"
	"slices"

	"kdrill/internal/human"
	"kdrill/internal/lazy"
)

// symptom is a line that a program prints when the sample lacks something, with the flag that supplies it.
type symptom struct {
	line   func() *regexp.Regexp
	advice string
}

var symptoms = []symptom{
	{
		lazy.Regexp(`received by LongDeserializer|requires a buffer of 8 bytes`),
		"it seems to expect a key of eight bytes: add --key long:1001",
	},
	{lazy.Regexp(`(?i)(unknown|unexpected|invalid) magic byte`), "it seems to expect a value with a schema: add --schema FILE"},
	{
		lazy.Regexp(`No type information in headers`),
		`it seems to expect the header __TypeId__: write the sample as {"headers": {"__TypeId__": "CLASS"}, "value": "TEXT"}`,
	},
}

// adviseOnSample returns the advice for the first symptom in the output of a program, or "".
func adviseOnSample(printed []byte) string {
	for _, s := range symptoms {
		if s.line().Match(printed) {
			return s.advice
		}
	}
	return ""
}

// explainFailure returns why no attempt has succeeded, and the flag that may help.
func (c *calmRun) explainFailure() string {
	printed := c.program.log.tail(64 << 10)
	name := c.state.subject.Name
	best := slices.MaxFunc(c.attempts, func(a, b *attempt) int { return a.arrived() - b.arrived() })
	if best.arrived() > 0 {
		return c.explainPartialArrival(best)
	}
	if advice := adviseOnSample(printed); advice != "" {
		return name + " could not read the sample: " + advice
	}
	return c.explainNoArrival()
}

func (c *calmRun) explainPartialArrival(best *attempt) string {
	s := c.state
	name := s.subject.Name
	counted := fmt.Sprintf("only %d of %d records arrived without any fault, followed by %s", best.arrived(), len(best.records), best.place)
	switch {
	case s.reading.problem != nil:
		return fmt.Sprintf("%v: check the command of --results", s.reading.problem)
	case len(s.subject.Outputs) > 0 && best.arrived() == len(best.records):
		const text = "%s writes %s, and not every record to %s: correct --outputs"
		return fmt.Sprintf(text, name, human.And(s.writtenTopics()), human.And(s.subject.Outputs))
	case best.arrived() <= s.lanes() && !s.subject.Source() && best.place.oldMark == "":
		return fmt.Sprintf("%s: if %s keeps one record for each key, add --key %s, so that all keys differ; "+
			"if it is slow, raise --timeout", counted, name, best.place.name)
	}
	const text = "%s: if %s filters, merges or batches records, use a sample and a --field that it passes on one by one; " +
		"if it is slow, raise --timeout"
	return fmt.Sprintf(text, counted, name)
}

func (c *calmRun) explainNoArrival() string {
	s := c.state
	name := s.subject.Name
	missingTopics := s.adviseOnMissingTopics()
	switch {
	case missingTopics != "" && s.subject.Source():
		return name + " wrote nothing: " + missingTopics
	case missingTopics != "" && !s.subject.Sink() && c.keepsExiting():
		const text = "%s exited %d times when it got the sample, and wrote nothing: " +
			"if it misses a topic, name it with --outputs, so that kdrill creates it; otherwise check the sample, --key and --field"
		return fmt.Sprintf(text, name, s.exits)
	case c.keepsExiting():
		const text = "%s exited %d times when it got the sample, with a tag in %s: " +
			"check the sample and --key, or choose another field with --field"
		return fmt.Sprintf(text, name, s.exits, c.triedPlaces())
	case len(c.attempts[0].owed()) < calmRecords/2:
		return fmt.Sprintf("%s rejected the sample (%s): check the sample and --post", name, s.rejection)
	case s.reading.problem != nil:
		return fmt.Sprintf("%v: check the command of --results, and that %s accepts the sample", s.reading.problem, name)
	case s.mainProcess().lastRequest.IsZero():
		return name + " did not connect: " + adviseOnAddress(s.subject)
	case !s.subject.Sink() && !s.subject.Source() && len(s.writtenTopics()) == 0:
		return name + " read the sample, but wrote to no topic: if it stores records elsewhere, add --results COMMAND; " +
			"if its topic is missing, add --outputs TOPIC; otherwise use a sample and a --key that it accepts"
	case s.reading.size == 0:
		return name + " delivered nothing for the sample: use a sample and a --key that it accepts, or allow more time with --timeout"
	}
	const text = "no tag in %s reached the output, which ends with %q: " +
		"use a sample that %s accepts, and name a field that it passes on unchanged with --field"
	return fmt.Sprintf(text, c.triedPlaces(), s.reading.example, name)
}

func (c *calmRun) triedPlaces() string {
	var names []string
	for _, a := range c.attempts {
		if name := a.place.String(); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return human.And(names)
}
