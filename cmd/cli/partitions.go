package cli

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"kdrill/admin/operate"
)

// PartitionFlag is the value of --partition. It takes numbers, and names such as orders/1.
type PartitionFlag struct {
	Several bool // it takes a list, and may be repeated

	topic string // of the names, empty if there are only numbers
	ids   []int32
}

// Set implements pflag.Value.
func (p *PartitionFlag) Set(text string) error {
	words := strings.Split(text, ",")
	if !p.Several {
		p.topic, p.ids, words = "", nil, []string{text}
	}
	for _, word := range words {
		topic, number, isName := strings.Cut(word, "/")
		if !isName {
			topic, number = p.topic, word
		}
		id, err := strconv.ParseInt(number, 10, 32)
		switch {
		case err != nil || isName && (topic == "" || id < 0):
			return errors.New("write a number, or a name such as orders/1")
		case p.topic != "" && topic != p.topic:
			return fmt.Errorf("the partitions must belong to one topic, not to %s and %s", p.topic, topic)
		}
		p.topic, p.ids = topic, append(p.ids, int32(id))
	}
	return nil
}

func (p *PartitionFlag) String() string {
	if len(p.ids) == 0 {
		return ""
	}
	return strings.TrimPrefix(operate.Place{Topic: p.topic, Partitions: p.ids}.String(), "/")
}

// Type implements pflag.Value. The help shows pflag's names for a number and a list of numbers.
func (p *PartitionFlag) Type() string {
	if p.Several {
		return "int32Slice"
	}
	return "int32"
}

// Of joins the flag with the topic of the command line. That may be empty, or name partitions itself: orders/1.
func (p *PartitionFlag) Of(topic string) (operate.Place, error) {
	switch {
	case strings.Contains(topic, "/"):
		place, err := operate.ReadPlace(topic)
		switch {
		case err != nil:
			return place, Usage(err)
		case len(p.ids) > 0:
			return place, Usagef("%s already names a partition: use either that form or --partition", topic)
		case len(place.Partitions) > 1 && !p.Several:
			return place, Usagef("%s: name one partition", topic)
		}
		return place, nil
	case topic == "":
		topic = p.topic
	case p.topic != "" && p.topic != topic:
		return operate.Place{}, Usagef("--partition %s is not a partition of %s", p, topic)
	}
	return operate.Place{Topic: topic, Partitions: p.ids}, nil
}

// One is [PartitionFlag.Of] for a single partition. It is -1 if the command line names none.
func (p *PartitionFlag) One(topic string) (_ string, partition int32, _ error) {
	place, err := p.Of(topic)
	if len(place.Partitions) == 0 {
		return place.Topic, -1, err
	}
	return place.Topic, place.Partitions[0], err
}

// OfTopics is [PartitionFlag.Of] for the arguments of a command that takes several topics.
func (p *PartitionFlag) OfTopics(args []string) (topics []string, partitions []int32, err error) {
	if len(args) > 1 {
		for _, arg := range args {
			if strings.Contains(arg, "/") {
				return nil, nil, Usagef("%s: a partition needs a single topic, such as orders/0,2", arg)
			}
		}
		return args, p.ids, nil
	}
	place, err := p.Of(strings.Join(args, ""))
	if len(args) == 0 && place.Topic == "" {
		return args, p.ids, err
	}
	return []string{place.Topic}, place.Partitions, err
}
