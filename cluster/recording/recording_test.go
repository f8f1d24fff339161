package recording

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/zkstate"
	"kdrill/cluster"
	"kdrill/internal/testkit/need"
)

// record writes a simulated hour with a fault, and returns the stored moments and the exported file.
func record(t testing.TB, seed uint64) (stored []Moment, exported string) {
	t.Helper()
	dir := t.TempDir()
	s := simulate(seed, 4, 3, 3)
	w := NewWriter(filepath.Join(dir, Folder))
	defer w.Close()
	for second := range 400 {
		s.busy = s.IntN(3) > 0
		s.pass(time.Second + time.Duration(s.IntN(50))*time.Millisecond)
		switch {
		case second%200 == 50:
			s.stop(int32(s.IntN(3)) + 1)
		case second%200 == 90:
			s.stop(0)
		case s.IntN(40) == 0 && len(s.topics) > 2:
			s.topics = append(s.topics[:1:1], s.topics[2:]...) // deleted
			s.groups = s.groups[:1]
		case s.IntN(40) == 0:
			more := simulate(s.Uint64(), 6, s.IntN(5)+1, 2)
			s.topics, s.groups = more.topics, more.groups
		}
		m := s.moment()
		if err := w.Add(m); err != nil {
			t.Fatal(err)
		}
		if w.last == m {
			stored = append(stored, m)
		}
	}
	timeline(t, dir, admin.Event{At: start.Add(50 * time.Second), Subject: "broker-1", Detail: admin.Faulted{Verb: "kill"}},
		admin.Event{At: start.Add(250 * time.Second), Subject: "broker-2", Detail: admin.Faulted{Verb: "kill"}})
	exported = filepath.Join(dir, "exported")
	file, err := os.Create(exported)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	r := Of(dir)
	defer r.Close()
	if err := r.Export(file); err != nil {
		t.Fatal(err)
	}
	return stored, exported
}

func timeline(t testing.TB, dir string, events ...admin.Event) {
	t.Helper()
	var lines bytes.Buffer
	for _, e := range events {
		_ = json.NewEncoder(&lines).Encode(e)
	}
	if err := os.WriteFile(filepath.Join(dir, cluster.TimelineFile), lines.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestEveryMomentIsReadAsItWasWritten(t *testing.T) {
	for seed := range need.Rounds[uint64](1, 4) {
		stored, exported := record(t, seed)
		if len(stored) < 80 {
			t.Fatalf("only %d moments are stored", len(stored))
		}
		opened, err := Open(exported)
		if err != nil {
			t.Fatal(err)
		}
		for name, r := range map[string]*Recording{"folder": Of(filepath.Dir(exported)), "file": opened} {
			for i, want := range stored {
				p, err := r.Look(want.At().Add(time.Millisecond), 0)
				if err != nil {
					t.Fatal(err)
				}
				if !reflect.DeepEqual(p.Moment, want) {
					was, _ := json.Marshal(want)
					got, _ := json.Marshal(p.Moment)
					t.Fatalf("seed %d, moment %d of the %s: read\n…%s\nwant\n…%s", seed, i, name, from(got, was), from(was, got))
				}
				if begun := i > 0 && want.At().After(start.Add(50*time.Second)); begun != (len(p.Events) > 0) || len(p.Faults) != 2 {
					t.Errorf("moment %d has %d events and %d faults", i, len(p.Events), len(p.Faults))
				}
			}
			r.Close()
		}
	}
}

// from returns the start of the difference between two texts.
func from(text, other []byte) []byte {
	at := 0
	for at < min(len(text), len(other)) && text[at] == other[at] {
		at++
	}
	return text[max(0, at-100):min(at+100, len(text))]
}

func TestAChangeKeepsItsTime(t *testing.T) {
	const ms = time.Millisecond
	dir := t.TempDir()
	s := simulate(1, 4, 3, 3)
	w := NewWriter(filepath.Join(dir, Folder))
	defer w.Close()
	var want, got []time.Time
	for _, step := range []struct {
		after    time.Duration
		cuts     int
		isStored bool
	}{
		{0, 0, true},
		{60 * ms, 1, true}, // close to the moment before, and the only one for a while
		{900 * ms, 1, false},
		{50 * ms, 2, true},
		{40 * ms, 3, false}, // a burst
		{40 * ms, 4, false},
		{40 * ms, 5, true},
	} {
		s.pass(step.after)
		m := s.moment()
		m.Status = &cluster.Status{Links: slices.Repeat([]cluster.Link{{Cut: true}}, step.cuts)}
		if err := w.Add(m); err != nil {
			t.Fatal(err)
		}
		if step.isStored {
			want = append(want, m.At())
		}
	}
	r := Of(dir)
	defer r.Close()
	err := r.Moments(start, start.Add(time.Minute), func(m Moment) { got = append(got, m.At()) })
	if err != nil || !slices.EqualFunc(got, want, time.Time.Equal) {
		t.Errorf("got  %v, %v\nwant %v", got, err, want)
	}
}

func TestLook(t *testing.T) {
	stored, exported := record(t, 1)
	r, err := Open(exported)
	if err != nil {
		t.Fatal(err)
	}
	last := len(stored) - 1
	for _, c := range []struct {
		name  string
		at    time.Time
		steps int
		want  int
	}{
		{"before the first", start.Add(-time.Hour), 0, 0},
		{"after the last", start.Add(time.Hour), 0, last},
		{"between two", stored[7].At().Add(-time.Millisecond), 0, 6},
		{"the one before", stored[7].At(), -1, 6},
		{"the next", stored[7].At(), 1, 8},
		{"beyond the first", stored[7].At(), -20, 0},
		{"beyond the last", stored[last].At(), 3, last},
	} {
		if p, err := r.Look(c.at, c.steps); err != nil || !p.At().Equal(stored[c.want].At()) {
			t.Errorf("%s: got %v and %v, want moment %d at %v", c.name, p.At(), err, c.want, stored[c.want].At())
		}
	}
}

// TestDamage changes and removes single bytes of a file.
func TestDamage(t *testing.T) {
	stored, exported := record(t, 2)
	data, err := os.ReadFile(exported)
	if err != nil {
		t.Fatal(err)
	}
	intact, _ := Open(exported)
	known := map[int64]Moment{}
	for _, m := range stored {
		known[m.At().UnixMilli()] = m
	}
	path := filepath.Join(t.TempDir(), "damaged")
	open := func(data []byte, at int) {
		t.Helper()
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		r, err := Open(path)
		if err != nil {
			if at > int(intact.files[0].blocks[0].offset)+intact.files[0].blocks[0].size {
				t.Errorf("damage at byte %d: %v", at, err)
			}
			return
		}
		p, err := r.Look(start.Add(time.Hour), 0)
		if err != nil || p.Damage == "" {
			t.Errorf("damage at byte %d is not reported: %v", at, err)
		}
		if !reflect.DeepEqual(p.Moment, known[p.At().UnixMilli()]) {
			t.Errorf("damage at byte %d changes the moment %v", at, p.At())
		}
		if readable := len(r.moments); readable < len(stored) && intact.files[0].blocks[readable].offset+int64(intact.files[0].blocks[readable].size) <= int64(at) {
			t.Errorf("damage at byte %d of %d leaves only %d moments", at, len(data), readable)
		}
	}
	for at := 0; at < len(data); at += 1 + at/need.Rounds(8, 30) {
		changed := bytes.Clone(data)
		changed[at] ^= 0x11
		open(changed, at)
		open(append(data[:at:at], data[at+1:]...), at)
		if at > 0 {
			open(data[:at], at)
		}
	}
	for _, at := range []int{bytes.Index(data, checkedTitle()), bytes.LastIndex(data, checkedTitle())} { // a digit of the format
		at += len(titleWords)
		open(append(data[:at:at], data[at+1:]...), at)
	}
	for _, b := range intact.files[0].blocks[:10] { // only whole blocks remain
		open(data[:b.offset+int64(b.size)], int(b.offset)+b.size)
	}
}

func TestSmallFilesNeedLittleMemory(t *testing.T) {
	s := simulate(1, 1, 1, 1)
	m := s.moment()
	intact := appendBlock([]byte(title), columns, start, []byte(strings.Join(codec().Columns(), "\n")))
	intact = appendBlock(intact, whole, start, codec().Diff(&Moment{}, &m))
	block := func(k kind, contents []byte) []byte { return appendBlock(nil, k, start, contents) }
	named := Moment{Snapshot: &admin.Snapshot{Topics: []*admin.Topic{{Name: strings.Repeat("x", 30<<20)}}}}
	for name, rest := range map[string][]byte{
		"events":           bytes.Repeat(block(events, bytes.Repeat([]byte("{}\n"), 2<<20)), 40),
		"columns":          block(columns, bytes.Repeat([]byte("\n"), 4<<20)),
		"large moments":    bytes.Repeat(block(change, codec().Diff(&m, &named)), 40),
		"many differences": bytes.Repeat(block(change, codec().Diff(&m, &m)), 2*mostChain),
	} {
		path := filepath.Join(t.TempDir(), "small")
		if err := os.WriteFile(path, slices.Concat(intact, rest), 0o600); err != nil {
			t.Fatal(err)
		}
		r, err := Open(path)
		if err != nil {
			t.Fatal(err)
		}
		p, err := r.Look(start.Add(time.Hour), 0)
		if err == nil && p.Damage == "" || err != nil && !strings.Contains(err.Error(), "memory") || len(r.events) > 0 {
			t.Errorf("%s: %d events, damage %q, error %v", name, len(r.events), p.Damage, err)
		}
	}
}

func TestFailedWritesLeaveNoFiles(t *testing.T) {
	dir := t.TempDir()
	s := simulate(1, 1, 1, 1)
	w := NewWriter(dir)
	defer w.Close()
	w.open = func(name string, flag int, perm os.FileMode) (*os.File, error) {
		return os.OpenFile(name, flag&^os.O_WRONLY, perm)
	}
	for range 5 {
		if s.pass(time.Second); w.Add(s.moment()) == nil {
			t.Fatal("the write did not fail")
		}
	}
	w.open = os.OpenFile
	s.pass(time.Second)
	err := w.Add(s.moment())
	if files, _ := filesIn(dir); err != nil || len(files) != 1 {
		t.Errorf("files: %v, error %v", files, err)
	}
}

func TestOtherFilesAreRefused(t *testing.T) {
	for content, want := range map[string]string{
		"":                                "damaged before its first moment",
		"PK\x03\x04 and so on":            "no recording of kdrill",
		"kdrill recording 99\nanything":   "a newer version of kdrill wrote this file (format 99",
		"kdrill recording 1\n":            "damaged before its first moment",
		"kdrill rec":                      "the end of the file is missing",
		"kdrill recording 1\nD9999999999": "damaged",
	} {
		path := filepath.Join(t.TempDir(), "other")
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Open(path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got the error %v, want %q", content, err, want)
		}
	}
	if _, err := Of(t.TempDir()).Look(start, 0); !errors.Is(err, ErrEmpty) {
		t.Errorf("without a recording: %v", err)
	}
}

func TestOldFilesAreRemoved(t *testing.T) {
	dir := t.TempDir()
	s := simulate(1, 3, 2, 1)
	w := NewWriter(dir)
	defer w.Close()
	for range 30 * 60 {
		s.pass(time.Minute)
		if err := w.Add(s.moment()); err != nil {
			t.Fatal(err)
		}
	}
	files, err := filesIn(dir)
	if err != nil || len(files) > 26 {
		t.Errorf("after 30 hours there are %d files: %v", len(files), err)
	}
	if kept := s.now.Sub(files[0].began); kept < 24*time.Hour || kept > 26*time.Hour {
		t.Errorf("%v are kept", kept)
	}
	w.limit = files[0].size * 10
	for range 5 * 60 {
		s.pass(time.Minute)
		if err := w.Add(s.moment()); err != nil {
			t.Fatal(err)
		}
	}
	total := int64(0)
	if files, err = filesIn(dir); err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		total += f.size
	}
	if total > w.limit*11/10 {
		t.Errorf("%d bytes are kept, the limit is %d", total, w.limit)
	}
}

// TestClockSetBack records on after the clock was set back.
func TestClockSetBack(t *testing.T) {
	dir := t.TempDir()
	s := simulate(1, 3, 2, 1)
	w := NewWriter(filepath.Join(dir, Folder))
	defer w.Close()
	for i := range 40 {
		if s.pass(time.Minute); i == 20 {
			s.now = s.now.Add(-10 * time.Minute)
		}
		if err := w.Add(s.moment()); err != nil {
			t.Fatal(err)
		}
	}
	r := Of(dir)
	var last time.Time
	for i := range 40 {
		p, err := r.Look(start.Add(time.Minute), i)
		if err != nil || p.At().Before(last) {
			t.Fatalf("step %d is at %v after %v: %v", i, p.At(), last, err)
		}
		last = p.At()
	}
	if !last.Equal(s.now) {
		t.Errorf("the last moment is at %v, want %v", last, s.now)
	}
}

// TestNoSecrets checks the fields that may contain a secret of the machine.
func TestNoSecrets(t *testing.T) {
	s := simulate(1, 1, 1, 1)
	m := s.moment()
	m.Status.Nodes[0].Reason, m.Status.Nodes[0].Log = "password=xyzzy", "/home/xyzzy/log"
	m.Status.Attached = &cluster.Attached{Name: "shop", Flags: "--command-config xyzzy", Properties: "xyzzy"}
	m.Snapshot.Sessions = zkstate.Sessions{List: []zkstate.Session{{Owner: "xyzzy"}}}
	if diff := codec().Diff(&Moment{}, &m); bytes.Contains(diff, []byte("xyzzy")) || !bytes.Contains(diff, []byte("shop")) {
		t.Errorf("recorded: %q", diff)
	}
}

func FuzzOpen(f *testing.F) {
	_, exported := record(f, 3)
	data, err := os.ReadFile(exported)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(data[:len(data)/10])
	f.Add([]byte(title))
	f.Fuzz(func(t *testing.T, data []byte) {
		path := filepath.Join(t.TempDir(), "f")
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		if r, err := Open(path); err == nil {
			_, _ = r.Look(start, 5)
		}
	})
}

// The spans of a paused follower follow from the comparisons of two moments, which no event shows.
func TestANotedChangeIsStoredBesideTheComparisonsBeforeIt(t *testing.T) {
	dir := t.TempDir()
	w := NewWriter(filepath.Join(dir, Folder))
	m := simulate(1, 4, 3, 3).moment()
	for end := range int64(4) {
		s := *m.Snapshot
		s.At = start.Add(time.Duration(end) * 200 * time.Millisecond)
		s.Comparisons = admin.ReplicaComparisons{{LeaderEnd: end, Followers: []admin.FollowerEnd{{End: end}}}}
		if end == 2 {
			w.NoteChange(s.At)
		}
		if err := w.Add(Moment{Snapshot: &s, Status: m.Status}); err != nil {
			t.Fatal(err)
		}
	}
	w.Close()

	r := Of(dir)
	defer r.Close()
	var kept []admin.ReplicaComparisons
	err := r.Moments(start, start.Add(time.Second), func(m Moment) { kept = append(kept, m.Snapshot.Comparisons) })
	read := slices.Concat(kept...)
	if err != nil || len(read) != 2 {
		t.Fatalf("got %v, %v; want the first moment and the noted one", read, err)
	}
	if read[0].LeaderEnd != 0 || read[0].Followers[0].End != 0 || read[1].LeaderEnd != 2 {
		t.Errorf("got %+v", read)
	}
}
