package history

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
)

// released has recordings of real clusters from release a19e18e1, and the figures of its "faults -o json" on the running cluster.
const released = "testdata/released"

// stories has the same from release bf136e94, which stored its failures in format 12. client.json has the times in which an independent
// producer got no acknowledgement.
const stories = "testdata/stories"

func readJSON[T any](t *testing.T, path string) (byStory map[string]T) {
	t.Helper()
	contents, err := os.ReadFile(path)
	if err != nil || json.Unmarshal(contents, &byStory) != nil || len(byStory) < 30 {
		t.Fatalf("%d stories: %v", len(byStory), err)
	}
	return byStory
}

func TestTheFaultsOfEarlierReleasesKeepTheirFigures(t *testing.T) {
	for _, folder := range []string{released, stories} {
		compareFigures(t, folder)
	}
}

// withoutFiles is a recording whose failures must be found again from its events and moments.
type withoutFiles struct{ *recording.Recording }

func (withoutFiles) Failures() ([][]byte, error) { return nil, nil }

// In these stories, a client waits on its open connection to a broker, even while the partition takes the writes of others.
var withOpenConnections = []string{"pause", "cutquorum", "slow", "proxy"}

// The ledger gets the evidence of each story. A client cannot have written during an outage, and one outage explains its longest wait.
func TestTheOutagesInRecordedEvidenceAgreeWithAClient(t *testing.T) {
	const tolerance, retry = 300 * time.Millisecond, 1500 * time.Millisecond
	for name, gaps := range readJSON[map[string][][2]time.Time](t, filepath.Join(stories, "client.json")) {
		r, latest, err := recording.OpenAtEnd(filepath.Join(stories, name+".kdrill"))
		if err != nil {
			t.Fatal(err)
		}
		events, _ := r.Events() // without them, no outage is found
		all, _ := recovery.Load(withoutFiles{r}, events, latest.Status)
		r.Close()

		f := failure.Join(all, time.Time{}, time.Time{})
		spans := f.Spans.OfPartitions(func(at admin.TopicPartition) bool { return at.Topic == "orders" })
		for _, o := range spans.Outages(f.AsOf).Worst() {
			if waited := longestWait(gaps[o.Partition.String()]); o.Length().Min > waited+tolerance {
				t.Errorf("%s: %s failed for %s, but the client waited for only %s", name, o.Partition, o.Length(), waited)
			}
		}
		if _, story, _ := strings.Cut(name, "-"); slices.Contains(withOpenConnections, story) {
			continue
		}

		explained := longestFelt(f.Spans.Outages(f.AsOf), retry)
		for partition := range gaps {
			if waited := longestWait(gaps[partition]); explained[partition] < waited-retry {
				t.Errorf("%s: the client waited for %s on %s, and its outage took %s", name, waited, partition, explained[partition])
			}
		}
	}
}

// longestFelt returns the longest outage of each partition. A client that retries only now and then can miss a short break between two.
func longestFelt(all failure.Outages, retry time.Duration) map[string]time.Duration {
	longest := map[string]time.Duration{}
	var sum time.Duration
	for i, o := range all {
		if i == 0 || all[i-1].Partition != o.Partition || all[i-1].To.Until(o.From).Min > retry {
			sum = 0
		}
		sum += min(o.Length().Max, time.Hour)
		longest[o.Partition.String()] = max(longest[o.Partition.String()], sum)
	}
	return longest
}

// longestWait joins gaps that touch: a write that a broker stored before an outage can be acknowledged during it.
func longestWait(gaps [][2]time.Time) (longest time.Duration) {
	var from, to time.Time
	for _, gap := range gaps {
		if gap[0].Sub(to) > time.Millisecond {
			from = gap[0]
		}
		to = gap[1]
		longest = max(longest, to.Sub(from))
	}
	return longest
}

func compareFigures(t *testing.T, folder string) {
	t.Helper()
	figures := readJSON[[]Entry](t, filepath.Join(folder, "figures.json"))
	withWholeOutages(t, folder, figures)
	for name, wanted := range figures {
		all := faultsIn(t, filepath.Join(folder, name+".kdrill"))
		if len(all) != len(wanted) {
			t.Errorf("%s has %d faults, want %d", name, len(all), len(wanted))
			continue
		}
		for i, want := range wanted {
			if got := figuresOf(all[i], want); !reflect.DeepEqual(got, want) {
				gotText, _ := json.Marshal(got)
				wantText, _ := json.Marshal(want)
				t.Errorf("%s:\n got %s\nwant %s", name, gotText, wantText)
			}
		}
	}
}

// withWholeOutages corrects the figures of faults that overlap. Those releases gave each of them only its own share of an outage.
// whole.json has the fields that differ, by story and fault.
func withWholeOutages(t *testing.T, folder string, figures map[string][]Entry) {
	t.Helper()
	var corrections map[string]map[string]json.RawMessage
	contents, err := os.ReadFile(filepath.Join(folder, "whole.json"))
	if err = cmp.Or(err, json.Unmarshal(contents, &corrections)); err != nil {
		t.Fatal(err)
	}

	for name, byID := range corrections {
		for id, fields := range byID {
			i := slices.IndexFunc(figures[name], func(f Entry) bool { return f.ID == id })
			if i < 0 || json.Unmarshal(fields, &figures[name][i]) != nil {
				t.Fatalf("%s %s: cannot apply %s", name, id, fields)
			}
		}
	}
}

func faultsIn(t *testing.T, path string) []Entry {
	t.Helper()
	r, latest, err := recording.OpenAtEnd(path)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()

	events, err := r.Events()
	failures, unread := recovery.Load(r, events, latest.Status)
	if err != nil || unread != nil {
		t.Fatal(err, unread)
	}
	return Of(Source{Events: events, Failures: failures, Now: latest.To})
}

// figuresOf leaves out the words of a fault, and takes the durations of another one where they agree to 0.1 s.
func figuresOf(f, other Entry) Entry {
	near := func(got, want int64) int64 {
		if max(got-want, want-got) <= 100 {
			return want
		}
		return got
	}
	for i := range min(len(f.Outages), len(other.Outages)) {
		o := &f.Outages[i]
		o.Shortest, o.Longest = near(o.Shortest, other.Outages[i].Shortest), near(o.Longest, other.Outages[i].Longest)
	}
	return Entry{
		ID: f.ID, What: f.What, State: f.State, EndedBy: f.EndedBy, Command: f.Command, Clients: f.Clients, Unobserved: f.Unobserved,
		Leaderless: f.Leaderless, Failed: f.Failed, Outages: f.Outages,
		Took: near(f.Took, other.Took), Longest: near(f.Longest, other.Longest), LongestOutage: near(f.LongestOutage, other.LongestOutage),
	}
}
