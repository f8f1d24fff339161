package e2e

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/contexts"
	"kdrill/cluster"
	"kdrill/cluster/recording"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/disk"
)

// storedReleases has a home folder of each format, with a stopped cluster. [TestRecordRelease] writes them. At the top of each are the
// answers of its own release: content.txt for what clients saw, and the JSON of some commands. Early releases lack some.
const storedReleases = "../../testdata/releases"

func TestHomesOfAllReleasesOpenWhole(t *testing.T) {
	t.Parallel()
	archives, err := filepath.Glob(filepath.Join(storedReleases, "*.tar.gz"))
	if err != nil || len(archives) == 0 {
		t.Fatalf("found no home folders: %v", err)
	}
	for _, archive := range archives {
		t.Run(strings.TrimSuffix(filepath.Base(archive), ".tar.gz"), func(t *testing.T) {
			h := storedHome{prepare(t, disk.NoSync+"=1"), t}
			if out, err := exec.Command("tar", "-xzf", archive, "--no-same-owner", "-C", h.path()).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}

			// A supervisor removes a past that is older than a day, so this comes first.
			if h.read("faults.json") != "" {
				checkAnswer[[]faultMeaning](h, "faults.json", "faults", "--recording", h.path("exported.kdrill"))
				h.checkRecordings()
			}
			checkAnswer[[]faultFigures](h, "open-faults.json", "faults", "--recording", h.path("open.kdrill"))
			checkAnswer[[]faultFigures](h, "folder-faults.json", "faults")
			checkAnswer[runMeaning](h, "run.json", "drill", "show")
			checkAnswer[[]contextMeaning](h, "contexts.json", "context", "list")
			h.checkAddresses()
			h.checkLayouts()

			h.up()
			unchanged(t, h.Cluster, h.read("content.txt"))
			checkAnswer[planMeaning](h, "plan.json", "topic", "move", "--status")
			h.checkClients()
		})
	}
}

// These are the fields of JSON that are no sentences, and that all releases have.
type (
	faultMeaning struct {
		ID, What, By, State string
		At                  time.Time
		Took                int64 `json:"took_ms"`
		Longest             int64 `json:"longest_ms"`
		Clients             []string
	}
	runMeaning struct {
		ID, Title, Verdict string
		Cases              []struct {
			Name, Verdict                        string
			Sent, Acknowledged, Refused, Unknown int
			Timeline                             []struct{ Kind, Subject, Old, New string }
		}
	}
	contextMeaning struct {
		Name       string
		Route      struct{ SSH string }
		ReadOnly   bool `json:"read_only"`
		Production bool
	}
	planMeaning struct {
		Command, State string
		Began          time.Time
		DiskLimit      int `json:"disk_limit"`
		Moves          []struct {
			Topic, State string
			From, To     []int
		}
	}
)

// faultFigures adds the figures that a fault has since format 12.
type faultFigures struct {
	faultMeaning
	Failed, Leaderless int
	LongestOutage      int64 `json:"longest_outage_ms"`
	Outages            []struct {
		State      string
		Partitions int
		Shortest   int64 `json:"shortest_ms"`
		Longest    int64 `json:"longest_ms"`
	}
}

// checkClients expects the release's nodes, and the records of its finished writer.
func (h storedHome) checkClients() {
	if h.read("nodes.json") == "" {
		return
	}
	checkAnswer[struct{ Nodes []struct{ Name, Role string } }](h, "nodes.json", "ps")
	verdict, errText, _ := h.Try("client", "stop") // a sample makes it inconclusive
	if want := "sent 5, acknowledged 5"; !strings.Contains(verdict, want) {
		h.t.Errorf("client stop prints %q and %q, want %q", verdict, errText, want)
	}
}

// checkAnswer compares the fields of T in the answers of both releases.
func checkAnswer[T any](h storedHome, file string, args ...string) {
	h.t.Helper()
	old := h.read(file)
	if old == "" {
		return
	}

	old = strings.ReplaceAll(old, `"what":"drill drill: held"`, `"what":"drill drill: passed"`) // the word changed after format 12
	var want, got T
	now := h.Run(append(args, "-o", "json")...)
	if err := errors.Join(json.Unmarshal([]byte(old), &want), json.Unmarshal([]byte(now), &got)); err != nil {
		h.t.Fatalf("%s: %v", file, err)
	}
	if !reflect.DeepEqual(got, want) || reflect.ValueOf(want).IsZero() {
		h.t.Errorf("%s:\ngot  %+v\nwant %+v", file, got, want)
	}
}

// storedHome is an unpacked home folder.
type storedHome struct {
	*stage.Cluster
	t *testing.T
}

func (h storedHome) path(names ...string) string {
	return filepath.Join(filepath.Dir(h.State), filepath.Join(names...))
}

// read returns "" for a missing file.
func (h storedHome) read(name string) string {
	data, err := os.ReadFile(h.path(name))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		h.t.Fatal(err)
	}
	return string(data)
}

// checkRecordings reads the recording in the cluster's folder, the exported one, and the last reading of status.
func (h storedHome) checkRecordings() {
	inFolder := recording.Of(filepath.Join(h.State, cluster.DefaultName))
	defer inFolder.Close()
	exported, err := recording.Open(h.path("exported.kdrill"))
	if err != nil {
		h.t.Fatal(err)
	}
	defer exported.Close()
	h.checkKill(inFolder)
	h.checkKill(exported)

	readings, _ := filepath.Glob(filepath.Join(h.State, ".readings", "*.kdrill")) // the pattern is valid
	for _, path := range readings {
		r, past, err := recording.OpenAtEnd(path)
		if err != nil {
			h.t.Fatal(err)
		}
		r.Close()
		h.checkOffsets(past.Snapshot)
	}
}

// checkKill finds the kill of broker-2 in the events, and its effect in the moments.
func (h storedHome) checkKill(r *recording.Recording) {
	events, err := r.Events()
	kill := slices.IndexFunc(events, func(e admin.Event) bool { return e.Kind() == admin.KindFault && e.Subject == "broker-2" })
	if err != nil || kill < 0 {
		h.t.Fatalf("found no kill in %d events: %v", len(events), err)
	}

	for after, members := range map[time.Duration]int{-time.Second: 2, 3900 * time.Millisecond: 1} {
		past, err := r.Look(events[kill].At.Add(after), 0)
		if err != nil || past.Damage != "" {
			h.t.Fatalf("%v %s", err, past.Damage)
		}
		if n, _ := past.Status.Node("broker-2"); past.Snapshot.Members() != members || (n.State == cluster.Serving) != (members == 2) {
			h.t.Errorf("%s after the kill: %d brokers, and broker-2 is %s", after, past.Snapshot.Members(), n.State)
		}
		if after < 0 {
			h.checkOffsets(past.Snapshot)
		}
	}
}

// checkOffsets compares a snapshot with what [fill] has written.
func (h storedHome) checkOffsets(s *admin.Snapshot) {
	orders, hasTopic := s.Topic("orders")
	billing, hasGroup := s.Group("billing")
	if !hasTopic || !hasGroup || len(orders.Partitions) != 2 || len(billing.Partitions) != 2 {
		h.t.Fatalf("got the topic %+v, and the group %+v", orders, billing)
	}
	got := []int64{orders.Partitions[0].End, orders.Partitions[1].End, billing.Partitions[0].Committed, billing.Partitions[1].Committed}
	if want := []int64{78, 78, 17, 4}; !slices.Equal(got, want) {
		h.t.Errorf("got the ends and commits %v, want %v", got, want)
	}
}

// checkAddresses is no part of [contextMeaning], because the list has no addresses for the stopped cluster.
func (h storedHome) checkAddresses() {
	file, err := contexts.Load(h.path("config", "kdrill"))
	if err != nil {
		h.t.Fatal(err)
	}
	for name, c := range file.Contexts {
		if want := `"bootstrap":["` + strings.Join(c.Bootstrap, `","`) + `"]`; !strings.Contains(h.read("contexts.json"), want) {
			h.t.Errorf("%s has the addresses %q", name, c.Bootstrap)
		}
	}
}

func (h storedHome) checkLayouts() {
	text := h.read("config/kdrill/layouts.json")
	layouts, err := contexts.LoadLayouts(h.path("config", "kdrill"))
	if err != nil {
		h.t.Fatal(err)
	}

	topics := layouts.Of(contexts.Place{Cluster: cluster.DefaultName, Screen: "topics"})
	for stored, isKept := range map[string]bool{
		`"ord"`:            topics.Filter == "ord",
		`"topic"`:          slices.Contains(topics.Sort, "topic"),
		`"fragile:single"`: slices.Contains(layouts.Muted("shop"), "fragile:single"),
	} {
		if strings.Contains(text, stored) != isKept {
			h.t.Errorf("%s is lost: got %+v and %q from %s", stored, topics, layouts.Muted("shop"), text)
		}
	}
}

// up starts the cluster on other ports. Its plan follows, because it belongs to the addresses of its brokers.
func (h storedHome) up() {
	choosePorts(h.t, h.Cluster)
	h.Run("up")

	plans, _ := filepath.Glob(filepath.Join(h.State, ".throttles", "plans", "*.json")) // the pattern is valid
	for _, path := range plans {
		plan, err := os.ReadFile(path)
		if err == nil {
			moved := strings.Replace(string(plan), `"addresses":[`, `"addresses":["`+h.Status().Bootstrap[0]+`",`, 1)
			err = os.WriteFile(path, []byte(moved), 0o600)
		}
		if err != nil {
			h.t.Fatal(err)
		}
	}
}
