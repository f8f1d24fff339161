package ask

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// MovePartition opens a form to choose the brokers for the replicas of a partition.
func MovePartition(d contract.Data, at admin.TopicPartition) []ui.Request {
	p, ok := d.Snapshot.Partition(at)
	if !ok {
		return nil
	}
	read := func(v form.Values) (o reassign.Request, err error) {
		o = reassign.Request{Topics: []string{at.Topic}, Partitions: []int32{at.Partition}}
		if o.To, err = reassign.ReadBrokers(v.Raw("to brokers")); err == nil {
			o.Throttle, err = reassign.ReadThrottle(v.Raw("throttle"))
		}
		return o, err
	}
	return askMove(d, "Move the replicas of "+at.String(), read, form.Field{
		Name: "to brokers", Value: admin.IDs(p.Replicas), Completions: brokerNames(d), Check: checkBrokers,
		Help: "the first one becomes leader; brokers: " + brokers(d),
	})
}

// MoveTopics opens a form to spread topics, or some partitions of one, over brokers.
func MoveTopics(d contract.Data, topics []string, partitions []int32) []ui.Request {
	all, factor := brokers(d), commonFactor(d, topics, partitions)
	read := func(v form.Values) (o reassign.Request, err error) {
		o = reassign.Request{Topics: topics, Partitions: partitions}
		if o.Brokers, err = reassign.ReadBrokers(v.Raw("over brokers")); err != nil {
			return o, err
		}
		if o.Factor, err = readFactor(v.Raw("replicas of each")); err != nil {
			return o, err
		}
		if v.Raw("replicas of each") == factor {
			o.Factor = 0
		}
		if o.Factor > 0 && v.Raw("over brokers") == all { // move as few replicas as possible
			o.Brokers = nil
		}
		o.Throttle, err = reassign.ReadThrottle(v.Raw("throttle"))
		return o, err
	}
	what := human.And(topics)
	if len(partitions) > 0 {
		what = human.Plural(len(partitions), "partition") + " of " + what
	}
	return askMove(d, "Spread the replicas of "+what, read, form.Field{
		Name: "over brokers", Value: all, Completions: brokerNames(d), Check: checkBrokers,
		Help: "moves as little as possible; spreads leaders, too",
	}, form.Field{
		Name: "replicas of each", Value: factor, Proposed: true, Width: form.QuantityWidth, Placeholder: "unchanged", Check: checkFactor,
		Help: "empty: each partition keeps its number",
	})
}

// commonFactor returns the number of replicas that all partitions have, or "" if they differ.
func commonFactor(d contract.Data, topics []string, partitions []int32) string {
	var factors []int
	for _, name := range topics {
		t, exists := d.Snapshot.Topic(name)
		if !exists {
			continue
		}
		for _, p := range t.Partitions {
			if len(partitions) == 0 || slices.Contains(partitions, p.ID) {
				factors = append(factors, len(p.Replicas))
			}
		}
	}
	if len(slices.Compact(factors)) != 1 {
		return ""
	}
	return strconv.Itoa(factors[0])
}

func readFactor(text string) (int, error) {
	if strings.TrimSpace(text) == "" {
		return 0, nil
	}
	return whole("replicas", text)
}

func checkFactor(text string) error {
	_, err := readFactor(text)
	return err
}

// askMove adds a field for a throttle to a form. The form leads to a preview.
func askMove(d contract.Data, title string, read func(form.Values) (reassign.Request, error), fields ...form.Field) []ui.Request {
	fields = append(fields, form.Field{
		Name: "throttle", Width: form.QuantityWidth, Placeholder: "no limit", Help: "limit per broker and second, such as 50MB",
		Check: func(v string) error { _, err := reassign.ReadThrottle(v); return err },
	})
	var dialog *form.Form
	dialog = form.New(form.Form{
		Title: title, Verb: "preview", Fields: fields,
		Line: func(v form.Values) string {
			o, err := read(v)
			if err != nil {
				return ""
			}
			return d.Line(operate.Mover{Work: o})
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			o, err := read(v)
			return []ui.Request{contract.Preview{Of: operate.Mover{Work: o}, Form: dialog}}, err
		},
	})
	return verbs.AskIfPermitted(operate.Mover{Work: reassign.Request{}}, dialog)
}

func checkBrokers(v string) error {
	ids, err := reassign.ReadBrokers(v)
	if err == nil && len(ids) == 0 {
		err = errors.New("name at least one broker")
	}
	return err
}

// brokers returns the ids of the registered brokers: 1,2,3.
func brokers(d contract.Data) string {
	var ids []int32
	for _, b := range d.Snapshot.Brokers {
		if b.Registered {
			ids = append(ids, b.ID)
		}
	}
	return admin.IDs(ids)
}
