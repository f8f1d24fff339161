package history

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
)

// released has recordings of real clusters from release a19e18e1, and the figures of its "faults -o json" on the running cluster.
const released = "testdata/released"

func TestTheFaultsOfTheLastReleaseKeepTheirFigures(t *testing.T) {
	var figures map[string][]Entry
	contents, err := os.ReadFile(filepath.Join(released, "figures.json"))
	if err != nil || json.Unmarshal(contents, &figures) != nil || len(figures) < 30 {
		t.Fatalf("%d stories: %v", len(figures), err)
	}

	for name, wanted := range figures {
		all := faultsIn(t, filepath.Join(released, name+".kdrill"))
		if len(all) != len(wanted) {
			t.Errorf("%s has %d faults, want %d", name, len(all), len(wanted))
			continue
		}
		for i, want := range wanted {
			if got := figuresOf(all[i], want); !reflect.DeepEqual(got, want) {
				t.Errorf("%s:\n got %+v\nwant %+v", name, got, want)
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
	stories, unread := recovery.Load(r, events, latest.Status)
	if err != nil || unread != nil {
		t.Fatal(err, unread)
	}
	return Of(Source{Events: events, Stories: stories, Now: latest.To})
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
