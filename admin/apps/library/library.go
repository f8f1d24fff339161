// Package library describes the client libraries of Kafka: how the proxy recognises them, how long they wait, and which of their
// settings correct the usual mistakes.
//
// The proxy calls [Recognize] for a client that announces no software. Drills, checks and the explanations of waits look up the
// software of a client with [Of].
//
// The table never changes, so all functions may be called concurrently.
package library

import (
	"slices"
	"strings"
	"time"
)

// Library is a client library of Kafka, or a framework with its own names for the settings of one.
type Library struct {
	Name  string // the value of --like; empty if kdrill's clients cannot imitate the library
	Title string // for a sentence: Java waits …

	// Announces are parts of the software names that the library and its wrappers send to brokers. The first one is also the software
	// of a client that [Recognize] has identified.
	Announces []string
	clientIDs []string  // parts of its default client ids
	openings  []Opening // of its connections, if no other known library has them

	Settings Settings
	Advice   map[Mistake]string // the setting or call that corrects a mistake
	// DatesRecords is true if a record gets its timestamp when the application hands it over. Other libraries, such as kafka-go, set it
	// when they send the record, and again when they repeat that.
	DatesRecords bool
	Defaults     // zero if kdrill's clients cannot imitate the library
}

// Settings are the names of the settings that decide how long a library waits.
type Settings struct {
	RequestTimeout string
	MetadataAge    string
	RetryBackoff   string
	SessionTimeout string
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

// Mistake is a usual cause of lost, duplicated, reordered or stalled records.
type Mistake int

// The mistakes for which a library may have advice.
const (
	EarlyCommit Mistake = iota
	ResetToLatest
	NoFlush
	IgnoredError
	EarlyAnswer
	WeakAcks
	NoIdempotence
	OutsideTransaction
	UncommittedWork
	DeadConsumer
	NoReset
)

// OwnClient is the software of kdrill's measuring clients. Their settings have Java's names, whichever library they imitate.
const OwnClient = "kdrill client"

// Imitated returns the libraries whose waits kdrill's clients can imitate. The first one is the default.
func Imitated() []Library {
	return slices.DeleteFunc(slices.Clone(table), func(l Library) bool { return l.Name == "" })
}

// Names returns the values of --like.
func Names() (names []string) {
	for _, l := range Imitated() {
		names = append(names, l.Name)
	}
	return names
}

// Named returns a library by the value of --like. The default has no name.
func Named(name string) Library {
	return Imitated()[max(0, slices.Index(Names(), name))]
}

// Of returns the library of a client by its software. An unknown one has no title, settings or advice.
func Of(software string) Library {
	for _, l := range table {
		if containsAny(software, l.Announces) {
			return l
		}
	}
	return Library{}
}

// Opening describes a connection that begins with an ApiVersions request and a Metadata request.
type Opening struct {
	APIVersions   int16 // the version of the first request
	CorrelationID int32 // of the first request
	Metadata      int16 // the version of the second request
}

// Recognize returns the software of a client that announces none, empty if it is unknown. The opening is zero for a connection that
// begins with other requests.
func Recognize(clientID string, opening Opening) string {
	clientID = strings.ToLower(clientID)
	i := slices.IndexFunc(table, func(l Library) bool { return containsAny(clientID, l.clientIDs) })
	if i < 0 {
		i = slices.IndexFunc(table, func(l Library) bool { return slices.Contains(l.openings, opening) })
	}
	if i < 0 {
		return ""
	}
	return table[i].Announces[0]
}

func containsAny(text string, parts []string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}
