package journal_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"kdrill/admin/journal"
)

func of(folder, id string) *journal.Journal {
	return &journal.Journal{Folder: folder, ClusterID: func() string { return id }, Address: "localhost:9092"}
}

func add(t *testing.T, j *journal.Journal, e journal.Entry) int {
	t.Helper()
	pending, err := j.Begin(e)
	if err == nil {
		err = pending.End()
	}
	if err != nil {
		t.Fatal(err)
	}
	return pending.ID
}

func change(command string) journal.Entry {
	return journal.Entry{Command: command, Values: []journal.Value{{Key: journal.Key{Kind: journal.Config}, New: new("1")}}}
}

func read(t *testing.T, j *journal.Journal) journal.Entries {
	t.Helper()
	all, err := j.Read()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func wantLast(t *testing.T, j *journal.Journal, command string) journal.Entry {
	t.Helper()
	last, _ := read(t, j).Last()
	if last.Command != command {
		t.Fatalf("the last change is %q, want %q", last.Command, command)
	}
	return last
}

func TestUndosGoBackOneChangeEach(t *testing.T) {
	j := of(t.TempDir(), "a")
	add(t, j, change("first"))
	second := add(t, j, change("second"))
	add(t, j, journal.Entry{Command: "second"}) // a repetition that has changed nothing
	wantLast(t, j, "second")

	add(t, j, journal.Entry{Undoes: second, Failed: true})
	wantLast(t, j, "second")
	undo := add(t, j, journal.Entry{Undoes: second})
	wantLast(t, j, "first")
	add(t, j, journal.Entry{Undoes: undo})
	wantLast(t, j, "second")
}

func TestClustersAtOneAddressShareOnlyChangesWithoutAnID(t *testing.T) {
	folder := t.TempDir()
	id := add(t, of(folder, "../a"), change("of a"))
	if _, err := read(t, of(folder, "b")).Find(id); err == nil {
		t.Error("another cluster has the change")
	}
	add(t, of(folder, ""), journal.Entry{Command: "of a connector", Lasting: "It stays."})
	wantLast(t, of(folder, "../a"), "of a connector")
}

func TestAnUndoDoesNotReachPastADamagedOrNewerEntry(t *testing.T) {
	for _, content := range []string{"", `{"id":2,"values":[{"kind":"config"}],"format":999}`} {
		j := of(t.TempDir(), "a")
		add(t, j, change("first"))
		add(t, j, change("second"))
		files, _ := filepath.Glob(filepath.Join(j.Folder, "2-*"))
		if err := os.WriteFile(files[0], []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if last := wantLast(t, j, "an unknown command"); !last.IsFinal() {
			t.Errorf("%q can be undone: %+v", content, last)
		}
	}
}

func TestTheJournalIsBounded(t *testing.T) {
	j := of(t.TempDir(), "a")
	other := of(j.Folder, "b")
	add(t, other, change("old"))
	files, _ := filepath.Glob(filepath.Join(j.Folder, "1-*"))
	if err := os.Chtimes(files[0], time.Time{}, time.Now().Add(-journal.MaxAge-time.Hour)); err != nil {
		t.Fatal(err)
	}
	add(t, other, change("recent"))
	for range journal.MaxEntries + 5 {
		add(t, j, change("busy"))
	}
	if busy, quiet := len(read(t, j)), len(read(t, other)); busy != journal.MaxEntries || quiet != 1 {
		t.Errorf("the clusters have %d and %d entries, want %d and 1", busy, quiet, journal.MaxEntries)
	}
}
