package parts

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/tui/ui"
)

// MovePartition opens a form to choose the brokers for the replicas of a partition.
func MovePartition(d Data, at admin.TopicPartition) []ui.Request {
	p, ok := d.Snapshot.Partition(at)
	if !ok {
		return nil
	}
	read := func(v []string) (o reassign.Request, err error) {
		o = reassign.Request{Topics: []string{at.Topic}, Partitions: []int32{at.Partition}}
		if o.To, err = reassign.ReadBrokers(v[0]); err == nil {
			o.Throttle, err = reassign.ReadThrottle(v[1])
		}
		return o, err
	}
	return askMove(d, "Move the replicas of "+at.String(), read,
		ui.Field{Name: "to brokers", Value: admin.IDs(p.Replicas), Help: "the first one becomes leader; brokers: " + brokers(d), Check: checkBrokers})
}

// MoveTopics opens a form to spread topics, or some partitions of one, over brokers.
func MoveTopics(d Data, topics []string, partitions []int32) []ui.Request {
	all, factor := brokers(d), commonFactor(d, topics, partitions)
	read := func(v []string) (o reassign.Request, err error) {
		o = reassign.Request{Topics: topics, Partitions: partitions}
		if o.Brokers, err = reassign.ReadBrokers(v[0]); err != nil {
			return o, err
		}
		if o.Factor, err = readFactor(v[1]); err != nil {
			return o, err
		}
		if v[1] == factor {
			o.Factor = 0
		}
		if o.Factor > 0 && v[0] == all { // move as few replicas as possible
			o.Brokers = nil
		}
		o.Throttle, err = reassign.ReadThrottle(v[2])
		return o, err
	}
	what := human.And(topics)
	if len(partitions) > 0 {
		what = human.Plural(len(partitions), "partition") + " of " + what
	}
	return askMove(d, "Spread the replicas of "+what, read,
		ui.Field{Name: "over brokers", Value: all, Help: "moves as little as possible; spreads leaders, too", Check: checkBrokers},
		ui.Field{Name: "replicas of each", Value: factor, Proposed: true, Help: "empty: each keeps its number", Check: checkFactor})
}

// commonFactor returns the number of replicas that all partitions have, or "" if they differ.
func commonFactor(d Data, topics []string, partitions []int32) string {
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
func askMove(d Data, title string, read func([]string) (reassign.Request, error), fields ...ui.Field) []ui.Request {
	fields = append(fields, ui.Field{Name: "throttle", Help: "limit per broker and second, such as 50MB; empty: no limit", Check: func(v string) error {
		_, err := reassign.ReadThrottle(v)
		return err
	}})
	var form *ui.Form
	form = ui.NewForm(ui.Form{
		Title: title, Verb: "preview", Fields: fields,
		Line: func(v []string) string {
			o, err := read(v)
			if err != nil {
				return ""
			}
			return d.Line(operate.Mover{Work: o})
		},
		Submit: func(v []string) ([]ui.Request, error) {
			o, err := read(v)
			return []ui.Request{Preview{Of: operate.Mover{Work: o}, Form: form}}, err
		},
	})
	return AskIfPermitted(operate.Mover{Work: reassign.Request{}}, form)
}

// MoveOff plans to move all replicas away from brokers.
func MoveOff(nodes []string) []ui.Request {
	ids, err := reassign.ReadBrokers(strings.Join(nodes, " "))
	if err != nil {
		return []ui.Request{ui.Toast{Text: human.Sentence("Not possible: " + err.Error())}}
	}
	return PlanMoves(reassign.Request{Off: ids})
}

func checkBrokers(v string) error {
	ids, err := reassign.ReadBrokers(v)
	if err == nil && len(ids) == 0 {
		err = fmt.Errorf("name at least one broker")
	}
	return err
}

// brokers returns the ids of the registered brokers: 1,2,3.
func brokers(d Data) string {
	var ids []int32
	for _, b := range d.Snapshot.Brokers {
		if b.Registered {
			ids = append(ids, b.ID)
		}
	}
	return admin.IDs(ids)
}
