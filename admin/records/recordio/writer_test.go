package recordio

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
)

// alreadyRead returns a sample of the topic orders that sends no request for its records.
func alreadyRead(t *testing.T, registry string, all []records.Record, unread error) *Sample {
	t.Helper()
	c, err := kclient.Open(kclient.Config{Registry: registry})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	s := FormSample(c, "orders")
	s.reading.Do(func() { s.records, s.unread = all, unread })
	return s
}

func TestTombstonesDoNotDisplaceTheLatestValues(t *testing.T) {
	for count, want := range map[int]int{10: 10, 100: 40} {
		all := make([]records.Record, count)
		for i := 0; i < count; i += 2 {
			all[i].Value = []byte("v")
		}
		if got := len(alreadyRead(t, "", all, nil).latest(t.Context())); got != want {
			t.Errorf("got %d of %d records, want %d", got, count, want)
		}
	}
}

func TestAWriterWarnsIfItCannotCompareItsFrame(t *testing.T) {
	registry := srfake.New()
	defer registry.Close()
	registry.SeedSchema("orders-value", 1, 1, sr.Schema{Schema: `"int"`})
	for subject, want := range map[string]bool{"orders-value": true, "": false} {
		var warning string
		of := schemas.Subjects{Value: schemas.SubjectRef{Name: subject}}
		_, err := alreadyRead(t, registry.URL(), nil, errors.New("denied")).Writer(t.Context(), of, func(text string) { warning = text })
		if err != nil || strings.HasSuffix(warning, "could not be compared: denied") != want {
			t.Errorf("the subject %q: got %q and %v, want a warning: %t", subject, warning, err, want)
		}
	}
	if with, without := alreadyRead(t, registry.URL(), nil, nil), alreadyRead(t, "", nil, nil); with.timeout <= without.timeout {
		t.Errorf("a form waits %v with a registry and %v without one, want less without", with.timeout, without.timeout)
	}
}

func TestNewKeysFollowTheHashOfTheTopic(t *testing.T) {
	const partitions = 5
	fake, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(partitions, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer fake.Close()
	c, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: fake.ListenAddrs(), Deadline: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	write := func(spec records.Produce, from, to int) {
		spec.Topic, spec.Partition = "orders", -1
		producer, err := Producer(t.Context(), c, spec)
		if err != nil {
			t.Fatal(err)
		}
		for i := from; i < to; i++ {
			producer.Send(t.Context(), &records.Record{Key: fmt.Append(nil, "user-", i)})
		}
		if _, err := producer.Close(t.Context()); err != nil {
			t.Fatal(err)
		}
	}

	byCRC := func(context.Context, string) records.Partitioner { return records.Partitioner{Hash: records.CRC32} }
	write(records.Produce{PartitionerOf: byCRC}, 0, 30)
	write(records.Produce{}, 30, 60)
	all, err := NewSample(c, "orders", time.Minute).Records(t.Context())
	if err != nil || len(all) != 60 || !records.CRC32.Explains(all, partitions) {
		t.Errorf("got %d records and %v, want 60 that crc32 has placed", len(all), err)
	}
}
