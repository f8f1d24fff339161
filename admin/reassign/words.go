package reassign

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"kdrill/admin"
	"kdrill/internal/human"
)

// sentences joins the texts that are not empty.
func sentences(all ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(all), func(text string) bool { return text == "" }), " ")
}

// withSentences appends sentences to an error.
func withSentences(err error, all ...string) error {
	text := sentences(all...)
	switch {
	case text == "":
		return err
	case strings.HasSuffix(err.Error(), "."):
		return fmt.Errorf("%w %s", err, text)
	}
	return fmt.Errorf("%w. %s", err, text)
}

func withoutDigits(text string) string {
	return strings.Join(strings.FieldsFunc(text, unicode.IsDigit), "")
}

// BrokerNames returns "broker-1 and broker-2".
func BrokerNames(ids []int32) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = admin.NodeName(id)
	}
	return human.And(names)
}

func someTopics(names []string) string { return human.Some(names, 5) }

// Rate formats bytes per second.
func Rate(bytes int64) string { return human.Bytes(bytes) + "/s" }

// DescribeOutage returns a warning if the quorum that has to store a move or an election is lost or suspected.
func DescribeOutage(s *admin.Snapshot) string {
	failover := s.Failover()
	if !failover.IsOutage() {
		return ""
	}
	return fmt.Sprintf("Leaders and replicas cannot change without %s: %s.", s.MetadataStore(), failover.Why)
}

// describeAbsence returns the state of a broker that does not serve.
func describeAbsence(s *admin.Snapshot, broker int32) string {
	if s.IsSilent(broker) {
		return admin.NodeName(broker) + " does not answer"
	}
	return admin.NodeName(broker) + " is down"
}

func notServing(s *admin.Snapshot, broker int32) error {
	if b, _ := s.Broker(broker); s.IsSilent(broker) {
		return fmt.Errorf("%s %s: wait until it answers, or name another broker", admin.NodeName(broker), b.Error)
	}
	return fmt.Errorf("%s is currently not a member of the cluster: start it, or name another broker", admin.NodeName(broker))
}
