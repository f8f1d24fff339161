package lookback

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/internal/testkit/synctest"
)

func encodeBatch(offset int64, at time.Time, key, value []byte) []byte {
	record := kmsg.Record{Key: key, Value: value}
	record.Length = int32(len(record.AppendTo(nil)) - 1)
	batch := kmsg.RecordBatch{FirstOffset: offset, Magic: 2, NumRecords: 1, FirstTimestamp: at.UnixMilli(), MaxTimestamp: at.UnixMilli()}
	batch.Records = record.AppendTo(nil)
	batch.Length = 49 + int32(len(batch.Records))
	data := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(data[17:], crc32.Checksum(data[21:], crc32.MakeTable(crc32.Castagnoli)))
	return data
}

// coordinator has an hour of commits by one group, with 1 kB each.
type coordinator struct {
	every, ahead time.Duration
	compacted    time.Duration // from this age on; 0 for nothing
}

func (c coordinator) end() int64 { return int64(time.Hour / c.every) }

func (c coordinator) ageOf(offset int64) time.Duration {
	return time.Duration(c.end()-offset) * c.every
}

func (c coordinator) firstKept(offset int64) int64 {
	if c.compacted == 0 {
		return max(offset, 0)
	}
	return max(offset, c.end()-int64(c.compacted/c.every))
}

func (c coordinator) answer(_ string, req kmsg.Request) kmsg.Response {
	switch req := req.(type) {
	case *kmsg.MetadataRequest:
		return &kmsg.MetadataResponse{Brokers: []kmsg.MetadataResponseBroker{{NodeID: 1, Host: "broker.invalid", Port: 9092}}}
	case *kmsg.ListOffsetsRequest:
		found := []kmsg.ListOffsetsResponseTopicPartition{{Offset: c.end()}}
		if at := req.Topics[0].Partitions[0].Timestamp; at > 0 {
			found[0].Offset = c.firstKept(c.end() - int64(time.Since(time.UnixMilli(at))/c.every))
		} else if at == listoffsets.Earliest {
			found[0].Offset = 0
		}
		return &kmsg.ListOffsetsResponse{Topics: []kmsg.ListOffsetsResponseTopic{{Topic: OffsetsTopic, Partitions: found}}}
	case *kmsg.FetchRequest:
		sent := []kmsg.FetchResponseTopicPartition{{RecordBatches: c.encode(req.Topics[0].Partitions[0].FetchOffset, int(req.MaxBytes))}}
		return &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{Partitions: sent}}}
	}
	return req.ResponseKind()
}

func (c coordinator) encode(from int64, limit int) (data []byte) {
	key := kmsg.OffsetCommitKey{Version: 1, Group: "g", Topic: "orders"}
	for offset := c.firstKept(from); offset < c.end() && len(data) < limit; offset++ {
		value := kmsg.OffsetCommitValue{Version: 3, Offset: offset, Metadata: strings.Repeat("x", 900)}
		data = append(data, encodeBatch(offset, time.Now().Add(c.ahead-c.ageOf(offset)), key.AppendTo(nil), value.AppendTo(nil))...)
	}
	return data[:min(len(data), limit)]
}

func newClient(t *testing.T, answer func(string, kmsg.Request) kmsg.Response, changes ...func(*kclient.Config)) *kclient.Client {
	config := kclient.Config{Bootstrap: []string{"broker.invalid:9092"}, Shortcut: answer}
	for _, change := range changes {
		change(&config)
	}
	client, err := kclient.NewClient(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

func (c coordinator) read(t *testing.T) *Result {
	client := newClient(t, c.answer)
	s := &admin.Snapshot{
		Topics:  []*admin.Topic{{Name: OffsetsTopic, Partitions: []admin.Partition{{Leader: 1}}}},
		Brokers: []admin.Broker{{ID: 1, Registered: true}},
	}
	return Read(t.Context(), client, s, []*admin.Group{{ID: "g"}}, nil)
}

func TestALogIsWholeAsFarAsItReaches(t *testing.T) {
	for _, c := range []struct {
		coordinator
		least, most time.Duration
		err         error
	}{
		{coordinator{every: 5 * time.Second}, admin.PastWindow, admin.PastWindow, nil},
		{coordinator{every: 10 * time.Minute}, 2 * admin.PastWindow, admin.PastAtMost, nil},
		{coordinator{every: 100 * time.Millisecond}, 2 * time.Minute, 4 * time.Minute, errBudget},
		{coordinator{every: 5 * time.Second, compacted: time.Minute}, time.Minute, time.Minute, errCompacted},
	} {
		synctest.Test(t, func(t *testing.T) {
			found := c.read(t)
			log := found.Logs["g"]
			reach := time.Since(log.From)
			if reach < c.least || reach > c.most || !errors.Is(log.Err, c.err) {
				t.Errorf("%+v: reaches back %s: %v", c.coordinator, reach, log.Err)
			}
			if len(log.Entries) != int(reach/c.every) || found.Bytes > mostLogBytes {
				t.Errorf("%+v: %d commits in %s, for %d bytes", c.coordinator, len(log.Entries), reach, found.Bytes)
			}
		})
	}
}

func TestCommitsFromTheFutureAreUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := coordinator{every: time.Second, ahead: time.Minute}.read(t).Logs["g"]
		if !errors.Is(log.Err, ErrClock) || len(log.Entries) > 0 {
			t.Errorf("%d commits: %v", len(log.Entries), log.Err)
		}
	})
}

// A member of the consumer protocol without an instance id, in the rack r, with the client id app.
const memberKey, memberValue = "\x00\x05\x00\x01g\x00\x02m1", "\x00\x00\x00\x02r\x04app\x02h"

func TestMembersOfTheConsumerProtocolJoinAndLeave(t *testing.T) {
	join, joinErr := decode([]byte(memberKey), []byte(memberValue))
	leave, leaveErr := decode([]byte(memberKey), nil)
	if err := errors.Join(joinErr, leaveErr); err != nil {
		t.Fatal(err)
	}
	log := Log{Entries: []Entry{leave, join, join, leave}}
	members := log.FirstMembers([]admin.Member{{ID: "stays"}})
	var changes []string
	for _, e := range log.Entries {
		left, joined := admin.MemberChanges(members, e.Apply(members))
		changes = append(changes, fmt.Sprint(admin.Labels(left), admin.Labels(joined)))
		members = e.Apply(members)
	}
	if !slices.Equal(changes, []string{"[a member] []", "[] [app]", "[] []", "[app] []"}) {
		t.Errorf("%q", changes)
	}
}

func TestAClassicMemberOfAConsumerGroupHasItsOwnSessionTimeout(t *testing.T) {
	// The instance i reads the topic t. Tag 0 follows.
	const static = "\x00\x00\x02i\x00\x04app\x02h\x02\x02t\x00\x00\x04\x93\xe0\x00"
	for tags, want := range map[string]time.Duration{
		"\x01\x00\x07\x01\x00\x09\x27\xc0\x01\x00": 10 * time.Minute,
		"\x01\x00\x01\xff\x00\x00\x00\x01":         0, // null
		"\x01\x01\x05\x01\x00\x09\x27\xc0":         0, // another tag
		"\x00\x00\x07\x01\x00\x09\x27\xc0":         0, // no tag
	} {
		e, err := decode([]byte(memberKey), []byte(static+tags))
		log := Log{Entries: []Entry{{sessionTimeouts: map[string]time.Duration{"i": time.Second}}, e}}
		if got := log.sessionTimeouts()["i"]; got != want || err != nil {
			t.Errorf("%q: got %s, %v, want %s", tags, got, err, want)
		}
	}
}

func FuzzChunk(f *testing.F) {
	f.Add([]byte(memberKey), []byte(memberValue), []byte{})
	f.Add([]byte("\x00\x02\x00\x01g"), (&kmsg.GroupMetadataValue{Version: 4}).AppendTo(nil), encodeBatch(7, noon, nil, nil))
	f.Fuzz(func(t *testing.T, key, value, rest []byte) {
		c := &chunk{end: 10, wanted: map[string]*Log{"g": {}}, entries: map[string][]Entry{}}
		err := c.add(&kmsg.FetchResponseTopicPartition{RecordBatches: append(encodeBatch(0, noon, key, value), rest...)})
		if err == nil && c.next <= 0 {
			t.Error("the next fetch would be the same")
		}
		addMembers(&admin.GroupPast{}, &Log{Entries: c.entries["g"]}, nil)
	})
}
