package waits

import (
	"slices"
	"strings"
	"time"
)

// Library is a client library of Kafka.
type Library struct {
	Name  string // the value of --like
	Title string // for a sentence: Java waits …
	// Announces are parts of the software names that the library and its wrappers send to brokers.
	Announces []string
	// Settings are the settings that decide how long each cause lasts.
	Settings map[Cause]string
	// DatesRecords is true if a record gets its timestamp when the application hands it over. Other libraries, such as kafka-go, set it when they
	// send the record, and again when they repeat that.
	DatesRecords bool
	Defaults     // zero if kdrill's clients cannot imitate the library
}

// Defaults are the times that a library waits with its default settings.
type Defaults struct {
	// MetadataAge is the longest pause between two requests for metadata while the leader is unknown.
	MetadataAge time.Duration
	// RequestTimeout is how long the library waits for a response of a broker that hangs.
	RequestTimeout time.Duration
	// LongestTimeout is how long it waits if it also asks that broker for metadata, 0 if it chooses another one.
	LongestTimeout time.Duration
	// Backoff is the pause before the first repetition. It doubles up to MaxBackoff.
	Backoff, MaxBackoff time.Duration
	// SessionTimeout is how long a member of a group keeps its partitions after it has died.
	SessionTimeout time.Duration
}

// OwnClient is the software of kdrill's measuring clients. Their settings have Java's names, whichever library they imitate.
const OwnClient = "kdrill client"

// libraries are the known libraries. The first one is the default.
//
// Sources: ProducerConfig, ConsumerConfig and Metadata.timeToAllowUpdate of Apache's kafka-clients 4.1.1,
// CONFIGURATION.md of librdkafka (July 2026), and config.go of franz-go 1.22.4. The pause between requests for metadata
// grows up to retry.backoff.max.ms in the first two, and is MetadataMinAge in franz-go, where a write may take
// ProduceRequestTimeout and RequestTimeoutOverhead together. Its longest wait was measured: see docs/clients.md.
var libraries = []Library{
	{
		Name: "java", Title: "Java", Announces: []string{"apache-kafka-java", OwnClient}, DatesRecords: true,
		Settings: settings("request.timeout.ms", "retry.backoff.ms, metadata.max.age.ms", "retry.backoff.ms", "session.timeout.ms"),
		Defaults: Defaults{time.Second, 30 * time.Second, 0, 100 * time.Millisecond, time.Second, 45 * time.Second},
	},
	{
		// Confluent's clients for Go and .NET name neither librdkafka nor its version.
		Name: "librdkafka", Title: "librdkafka", Announces: []string{"rdkafka", "confluent-kafka-"}, DatesRecords: true,
		Settings: settings("socket.timeout.ms", "retry.backoff.ms, topic.metadata.refresh.interval.ms", "retry.backoff.ms", "session.timeout.ms"),
		Defaults: Defaults{time.Second, time.Minute, 0, 100 * time.Millisecond, time.Second, 45 * time.Second},
	},
	{
		Name: "franz-go", Title: "franz-go", Announces: []string{"kgo"}, DatesRecords: true,
		Settings: settings("RequestTimeoutOverhead", "MetadataMinAge", "RetryBackoffFn", "SessionTimeout"),
		Defaults: Defaults{5 * time.Second, 20 * time.Second, 50 * time.Second, 250 * time.Millisecond, 5 * time.Second, 45 * time.Second},
	},
	{
		Announces: []string{"sarama"},
		Settings:  settings("Net.ReadTimeout", "Producer.Retry.Backoff, Consumer.Retry.Backoff", "Producer.Retry.Backoff, Consumer.Retry.Backoff", "Consumer.Group.Session.Timeout"),
	},
	{
		Announces: []string{"kafka-python"},
		Settings:  settings("request_timeout_ms", "retry_backoff_ms, metadata_max_age_ms", "retry_backoff_ms", "session_timeout_ms"),
	},
}

func settings(response, metadata, retry, session string) map[Cause]string {
	return map[Cause]string{RequestTimeout: response, MetadataAge: metadata, RetryBackoff: retry, SessionTimeout: session}
}

// Imitated returns the libraries whose waits kdrill's clients can imitate. The first one is the default.
func Imitated() []Library {
	return slices.DeleteFunc(slices.Clone(libraries), func(l Library) bool { return l.Defaults == Defaults{} })
}

// LibraryNames returns the values of --like.
func LibraryNames() (names []string) {
	for _, l := range Imitated() {
		names = append(names, l.Name)
	}
	return names
}

// LibraryNamed returns a library by the value of --like. The default has no name.
func LibraryNamed(name string) Library {
	return Imitated()[max(0, slices.Index(LibraryNames(), name))]
}

// LibraryOf returns the library of a client by the software that it has announced. An unknown one has no settings.
func LibraryOf(software string) Library {
	for _, l := range libraries {
		if slices.ContainsFunc(l.Announces, func(name string) bool { return strings.Contains(software, name) }) {
			return l
		}
	}
	return Library{}
}
