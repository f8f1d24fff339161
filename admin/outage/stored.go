package outage

import (
	"encoding/json"
	"errors"
	"time"

	"kdrill/admin"
)

// storedHistory is the form of a history in JSON. It lacks the end, which changes with each snapshot, and names each topic once.
type storedHistory struct {
	From      time.Time       `json:"from,omitzero"`
	Gaps      []admin.Gap     `json:"gaps,omitempty"`
	Topics    []string        `json:"topics,omitempty"`
	Spans     []storedSpan    `json:"spans,omitempty"`
	Sizes     []Step          `json:"sizes,omitempty"`
	Elections []riskyElection `json:"elections,omitempty"`
}

type storedSpan struct {
	Span
	Members [][2]int32 `json:"partitions"` // the index of the topic, and the number of the partition
}

// MarshalJSON returns all that [History.With] needs to continue, except History.To.
func (h History) MarshalJSON() ([]byte, error) {
	out := storedHistory{From: h.From, Gaps: h.Gaps, Sizes: h.sizes, Elections: h.elections}
	indexes := map[string]int32{}
	for _, s := range h.Spans {
		members := make([][2]int32, len(s.Partitions))
		for i, at := range s.Partitions {
			index, isNamed := indexes[at.Topic]
			if !isNamed {
				index = int32(len(out.Topics))
				indexes[at.Topic], out.Topics = index, append(out.Topics, at.Topic)
			}
			members[i] = [2]int32{index, at.Partition}
		}
		out.Spans = append(out.Spans, storedSpan{s, members})
	}
	return json.Marshal(out)
}

// UnmarshalJSON reads the result of [History.MarshalJSON].
func (h *History) UnmarshalJSON(data []byte) error {
	var in storedHistory
	if err := json.Unmarshal(data, &in); err != nil {
		return err
	}

	*h = History{From: in.From, Gaps: in.Gaps, sizes: in.Sizes, elections: in.Elections}
	for _, s := range in.Spans {
		s.Partitions = make([]admin.TopicPartition, len(s.Members))
		for i, member := range s.Members {
			if member[0] < 0 || int(member[0]) >= len(in.Topics) {
				return errors.New("an outage has a partition of an unknown topic")
			}
			s.Partitions[i] = admin.TopicPartition{Topic: in.Topics[member[0]], Partition: member[1]}
		}
		h.Spans = append(h.Spans, s.Span)
	}
	return nil
}
