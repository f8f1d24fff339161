package client

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/apps/library"

	"kdrill/node/config"
)

// A client waits as long as its library, unless a setting says otherwise.
func TestTimes(t *testing.T) {
	const reads, copies = "consume=orders\ngroup.id=g\n", "consume=orders\ngroup.id=g\nto=copies\ntransactional=true\n"
	for name, test := range map[string]struct {
		text              string
		age, write, fetch time.Duration
	}{
		"the default is Java":            {"produce=orders\n", time.Second, 30 * time.Second, 0},
		"a reader like Java":             {reads, time.Second, 0, 30 * time.Second},
		"librdkafka waits for a minute":  {"produce=orders\nlike=librdkafka\n", time.Second, time.Minute, 0},
		"franz-go has its own defaults":  {"produce=orders\nlike=franz-go\n", 5 * time.Second, 20 * time.Second, 0},
		"a reader like franz-go":         {reads + "like=franz-go\n", 5 * time.Second, 0, 15 * time.Second},
		"a setting counts more":          {"produce=orders\nrequest.timeout.ms=5000\nmetadata.min.age.ms=3000\n", 3 * time.Second, 5 * time.Second, 0},
		"also with franz-go":             {"produce=orders\nlike=franz-go\nrequest.timeout.ms=300\n", 5 * time.Second, 300 * time.Millisecond, 0},
		"transactions need new metadata": {copies, Pulse, 0, 30 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			f, err := config.Parse("client", []byte("bootstrap.servers=127.0.0.1:9092\n"+test.text))
			if err != nil {
				t.Fatal(err)
			}
			s, err := readSettings(f)
			if err != nil {
				t.Fatal(err)
			}
			c, err := kgo.NewClient(s.options...)
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			value := func(option any) time.Duration { return c.OptValue(option).(time.Duration) }
			if got := value(kgo.MetadataMinAge); got != test.age {
				t.Errorf("metadata after %v", got)
			}
			if got := value(kgo.RequestTimeoutOverhead) + value(kgo.ProduceRequestTimeout); test.write > 0 && got != test.write {
				t.Errorf("a write waits %v", got)
			}
			if got := value(kgo.RequestTimeoutOverhead) + value(kgo.FetchMaxWait); test.fetch > 0 && got != test.fetch {
				t.Errorf("a fetch waits %v", got)
			}
		})
	}
}

func TestPausesGrow(t *testing.T) {
	java := imitation(library.Named("java"))
	for fails, want := range map[int]time.Duration{0: 100 * time.Millisecond, 1: 100 * time.Millisecond, 3: 400 * time.Millisecond, 1000: time.Second} {
		if got := java.pause(fails); got < want*8/10 || got > want*12/10 {
			t.Errorf("%v after %d failures, want about %v", got, fails, want)
		}
	}
}
