package client

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/apps/library"
	"kdrill/admin/records/samples"
	"kdrill/admin/security"
	"kdrill/internal/lazy"
	"kdrill/node/config"
)

// settings are the configuration of a client. In its file, they have Apache's names where Apache has such a setting.
type settings struct {
	id            string
	connection    []kgo.Opt // options for the connection to the brokers
	options       []kgo.Opt
	produce       []string // topics; set for a writer
	consume       []string // topics; set for a reader
	to            string   // topic to which a copier writes the consumed records
	transactional bool
	group         string
	acks          string
	rate          *liveRate // 0 for a reader without a limit
	keys          int64     // number of different keys, 0 for a new one in each record
	probes        bool      // run a probe beside the client
	until         int64     // the end of the measurement in milliseconds since 1970, 0 for none
	count         int64     // records after which the client ends, 0 for no limit

	sample    *samples.Sample // nil for test records
	encodings samples.Encodings

	weights map[partition]float64 // nil if all partitions get the same share
}

// The default and maximum rate of a writer, in records per second.
const (
	DefaultRate = 50
	MostRate    = 1000
)

// MaxCount is the largest number of records after which a client can end.
const MaxCount = 10_000_000

func load(path string) (settings, error) {
	f, err := config.Load(path)
	if err != nil {
		return settings{}, err
	}
	f.Require("bootstrap.servers")
	return readSettings(f)
}

// Check returns an error if the settings of a client are invalid.
func Check(values map[string]string) error {
	var text strings.Builder
	for key, value := range values {
		fmt.Fprintf(&text, "%s=%s\n", key, strings.ReplaceAll(value, `\`, `\\`))
	}
	f, err := config.Parse("", []byte(text.String()))
	if err == nil {
		_, err = readSettings(f)
	}
	if err != nil {
		return errors.New(place().ReplaceAllString(err.Error(), ""))
	}
	return nil
}

// place matches the position in the errors of a file without a name.
var place = lazy.Regexp(`(?m)^(:\d+)?: `)

func readSettings(f *config.File) (settings, error) {
	s := settings{
		id: f.String("client.id", "client"), produce: f.List("produce"), consume: f.List("consume"), to: f.String("to", ""), group: f.String("group.id", ""),
		acks: f.OneOf("acks", "all", "1", "0"), rate: newLiveRate(f.Float("rate", DefaultRate, 1, MostRate)),
		keys:   f.Int("keys", 0, 0, 1_000_000),
		probes: f.Bool("probe", false), transactional: f.Bool("transactional", false),
	}
	s.until = f.Int("until", 0, 0, 1<<53)
	f.List("twins") // twins and since are for the program that starts the client
	f.Int("since", 0, 0, 1<<53)
	f.String("opened", "")
	f.String("start.offsets", "")
	f.Bool("keep.group", false)
	over, login := security.OfNode(f)
	s.connection = append(s.connectionOptions(f), security.Options(login, over)...)
	like := imitation(library.Named(f.OneOf("like", library.Names()...)))
	s.options = append(slices.Clone(s.connection), like.options(f, len(s.consume) > 0)...)
	dial := security.Dial(login, over, security.DialTimeout)
	if login.IsPlain(over) {
		dial = security.Dial(login, over, like.connectTimeout())
	}
	if proxy := f.List("proxy"); len(proxy) > 0 { // it sees what the client feels; the probe measures the cluster itself
		s.options = append(s.options, kgo.SeedBrokers(proxy...))
		dial = security.Dial(security.Settings{Identity: login.Identity}, nil, like.connectTimeout())
	}
	if len(s.consume) > 0 && s.to == "" && like.Name != ownLibrary {
		dial = withPassingRefusals(dial)
	}
	s.options = append(s.options, kgo.Dialer(dial))
	switch {
	case len(s.consume) > 0:
		f.Require("group.id")
		s.options = append(s.options, s.groupOptions(f, like)...)
		s.readLimits(f)
		if s.transactional { // if a client is killed, its open transaction blocks readers until this timeout
			s.options = append(s.options, kgo.TransactionTimeout(f.Millis("transaction.timeout.ms", 10*time.Second)))
			if !f.Has("metadata.min.age.ms") { // else franz-go would wait for new metadata if the last transaction is still ending, as happens with Kafka 4
				s.options = append(s.options, kgo.MetadataMinAge(Pulse))
			}
		}
		if f.OneOf("isolation.level", "read_uncommitted", "read_committed") == "read_committed" || s.transactional {
			s.options = append(s.options, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		}
	case len(s.produce) > 0:
		s.options = append(s.options, s.ackOptions(f)...)
		s.weights = readWeights(f, s.produce)
		s.readContent(f)
	default:
		f.Require("produce")
	}
	for _, unknown := range f.Unused() {
		f.Reject(unknown.Key, "is not a setting of this kind of client")
	}
	return s, f.Err()
}

// readLimits reads the settings that make a reader slow, or end it.
func (s *settings) readLimits(f *config.File) {
	if s.to != "" {
		return
	}
	s.count = f.Int("count", 0, 1, MaxCount)
	s.rate = newLiveRate(f.Float("max.rate", 0, 1, MostRate))
	if s.rate.get() > 0 { // frequent commits make the lag change smoothly
		s.options = append(s.options, kgo.AutoCommitInterval(time.Second), kgo.FetchMaxPartitionBytes(fetchBytes(s.rate.get())))
	}
}

// fetchBytes returns the size of a fetch for one partition. Small fetches let all partitions of a slow reader advance together.
func fetchBytes(maxRate float64) int32 {
	const usualRecordBytes, defaultBytes = 100, 1 << 20
	return cmp.Or(int32(maxRate)*usualRecordBytes, defaultBytes)
}

// readContent reads what a writer sends.
func (s *settings) readContent(f *config.File) {
	s.count = f.Int("count", 0, 1, MaxCount)
	if s.count > 0 && s.acks == "0" {
		f.Reject("count", "needs acknowledgements, which acks=0 does not give")
	}
	if !f.Has("sample") {
		return
	}
	if err := json.Unmarshal([]byte(f.String("sample", "")), &s.sample); err != nil {
		f.Reject("sample", "%v", err)
	}
	if err := json.Unmarshal([]byte(f.String("sample.encodings", "{}")), &s.encodings); err != nil {
		f.Reject("sample.encodings", "%v", err)
	}
	if len(s.produce) > 1 {
		f.Reject("sample", "is for one topic")
	}
}

// isLimited reports whether a reader leaves records unread on purpose.
func (s settings) isLimited() bool { return s.count > 0 || s.rate.get() > 0 }

// connectionOptions returns the options for connections to the brokers.
func (s settings) connectionOptions(f *config.File) []kgo.Opt {
	brokers := f.List("bootstrap.servers")
	// If a broker is killed during the first request, franz-go assumes that it requires a login, and would drop the
	// records.
	return []kgo.Opt{kgo.ClientID(s.id), kgo.SeedBrokers(brokers...), kgo.AlwaysRetryEOF()}
}

// Brokers returns the bootstrap.servers in a client.properties, or "" if there are none or the file cannot be read.
func Brokers(path string) string {
	if f, err := config.Load(path); err == nil {
		return f.String("bootstrap.servers", "")
	}
	return ""
}

// ackOptions returns the options of a writer: acknowledgements, idempotence, partitions, buffer and linger.
func (s settings) ackOptions(f *config.File) []kgo.Opt {
	opts := []kgo.Opt{kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MaxBufferedRecords(100_000)}
	idempotent := f.Bool("enable.idempotence", s.acks == "all")
	if idempotent && s.acks != "all" {
		f.Reject("enable.idempotence", "needs acks=all")
	}
	if !idempotent {
		opts = append(opts, kgo.DisableIdempotentWrite())
	}
	acks := map[string]kgo.Acks{"all": kgo.AllISRAcks(), "1": kgo.LeaderAck(), "0": kgo.NoAck()}
	if f.Has("linger.ms") {
		opts = append(opts, kgo.ProducerLinger(f.Millis("linger.ms", 0)))
	}
	return append(opts, kgo.RequiredAcks(acks[s.acks]))
}

func (s settings) groupOptions(f *config.File, like imitation) []kgo.Opt {
	session := f.Millis("session.timeout.ms", like.SessionTimeout)
	return []kgo.Opt{
		kgo.ConsumerGroup(s.group), kgo.ConsumeTopics(s.consume...), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.SessionTimeout(session), kgo.HeartbeatInterval(f.Millis("heartbeat.interval.ms", min(time.Second, session/6))),
	}
}
