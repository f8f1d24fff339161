package phrases

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestTheEvidenceOfAnEpochEnd(t *testing.T) {
	ends := []admin.EpochEnd{{Epoch: 4, NextEpoch: 5, Last: afternoon, First: afternoon.Add(2 * time.Second)}}

	const records = "last record of leader epoch 4 at 16:34:14.0; a record of epoch 5 has the timestamp 16:34:16.0"
	for want, replicas := range map[string][]int32{records: nil, records + "; replicas [2 1]": {2, 1}} {
		ends[0].Replicas = replicas
		if got := EpochEnd(ends[0], time.UTC); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestALookBackStatesItsReach(t *testing.T) {
	now, one := afternoon.Add(time.Minute), make([]admin.Absence, 1)
	for want, found := range map[string]admin.Absences{
		"From the logs of 3 written partitions since 16:34:14.":                 {Sampled: 3, To: now, All: one},
		"From the logs of 3 written partitions since 16:34:14, until 16:34:14.": {Sampled: 3, To: afternoon, All: one},
		"No earlier failure found in 3 written partitions since 16:34:14.":      {Sampled: 3, To: now},
		"No earlier failure found in 3 written partitions since 16:34:14; pay is denied.": {
			Sampled: 3, To: now, Unseen: []string{"pay is denied"},
		},
		"From the logs of 3 written partitions since 16:34:14; leaders changed for an unknown reason about 16:34:14.": {
			Sampled: 3, To: now, Unexplained: []admin.Beginning{admin.InferredBetween(afternoon, afternoon)},
		},
		"The past is unknown; pay is denied.":                                           {To: now, Unseen: []string{"pay is denied"}},
		"The past is unknown: no partition has recent records that can date a failure.": {To: now},
	} {
		found.From = afternoon
		if found.Sampled > 0 {
			want += " A broker that leads nothing can fail unseen."
		}
		if got := AbsencesReach(&found, now); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAFailureNamesTheSourceOfItsTime(t *testing.T) {
	const inferred = "The time of its failure is inferred from "
	for want, f := range map[string]admin.Absence{
		"Kafka's logs do not date its failure: nothing was written.": {Unknown: "nothing was written"},
		inferred + "its last fetch from the controller.":             {LastFetch: afternoon},
		inferred + "the ends of leader epochs in 2 partitions.":      {Ends: make([]admin.EpochEnd, 2), HasBrokerTime: true},
	} {
		if got := AbsenceSource(&f); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheRemarksOnAnAbsenceNameItsDoubts(t *testing.T) {
	inferred, bound := admin.InferredBetween(afternoon, afternoon), admin.BeganBefore(afternoon)
	failed := make([]admin.FailedPartitions, 1)
	for _, test := range []struct {
		absence admin.Absence
		want    string
	}{
		{admin.Absence{Broker: 2, Began: inferred, HasBrokerTime: true, Unknown: "nothing was written"}, "broker-2"},
		{admin.Absence{Broker: 2, Began: inferred}, "broker-2; dated by producers' timestamps"},
		{admin.Absence{Broker: 2, Began: bound}, "broker-2"},
		{admin.Absence{Broker: 2, Began: bound, Unknown: "nothing was written"}, "broker-2; nothing was written"},
		{admin.Absence{Broker: 2, AlsoOut: []int32{3}}, "broker-2; together with broker-3"},
		{admin.Absence{Broker: 2, InTurnWith: []int32{1, 3}}, "broker-2; in turn with 2 others"},
		{admin.Absence{Broker: 2, Failed: failed}, "broker-2"},
		{admin.Absence{Broker: 2, Failed: failed, End: admin.LedAgain}, "broker-2; assumes that no replica has moved since"},
		{admin.Absence{Broker: -1, Suspects: []int32{2, 3}, End: admin.EndUnknown}, "broker-2 or broker-3"},
	} {
		if got := strings.Join(append([]string{Absent(&test.absence)}, AbsenceRemarks(&test.absence)...), "; "); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
