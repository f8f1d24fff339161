package backend

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

func TestASecondSaveGetsANameOfItsOwn(t *testing.T) {
	t.Chdir(t.TempDir())
	c := New(Services{})
	for i, want := range []string{"broker-1.log", "broker-1-2.log", "broker-1-3.log"} {
		toast := c.save(ui.Save{Name: "broker-1.log", Text: want})().(ui.Toast)
		text, err := os.ReadFile(want)
		if err != nil || string(text) != want || !strings.HasSuffix(toast.Text, "/"+want) {
			t.Errorf("save %d: %q, %v, %q", i, text, err, toast.Text)
		}
	}
}

// TestWhatIsSavedStaysHere checks that files are in the working directory, and that only the user can read them.
func TestWhatIsSavedStaysHere(t *testing.T) {
	t.Chdir(t.TempDir())
	c := New(Services{})
	for name, want := range map[string]string{
		"../../.bashrc": "_.._.._.bashrc", "/etc/passwd": "_etc_passwd", ".profile": "_.profile", "-rf": "_-rf", "a\x1b\n": "a__",
		strings.Repeat("o", 249) + ".jsonl": strings.Repeat("o", 194) + ".jsonl",
	} {
		toast := c.save(ui.Save{Name: name, Text: "x"})().(ui.Toast)
		info, err := os.Stat(want)
		if err != nil || info.Mode() != 0o600 || filepath.Dir(strings.TrimPrefix(toast.Text, "Saved to ")) != here(t) {
			t.Errorf("%q: %v, %v, %s", name, info, err, toast.Text)
		}
	}
}

func TestWhatCannotBeSavedLeavesNoFile(t *testing.T) {
	t.Chdir(t.TempDir())
	toast := New(Services{}).toFile("", "orders", func(w io.Writer) error {
		fmt.Fprint(w, strings.Repeat("half of it", 1000))
		return errors.New("the broker died")
	})().(ui.Toast)
	if files, err := os.ReadDir("."); len(files) > 0 || err != nil || toast.Text != "Not saved: the broker died" {
		t.Errorf("%v, %v, %q", files, err, toast.Text)
	}
}

func here(t *testing.T) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// The list may have the last copy of a lost record.
func TestListedRecordsAreSavedWithoutTheCluster(t *testing.T) {
	t.Chdir(t.TempDir())
	listed := []records.Record{{Offset: 3, Value: []byte("lost")}, {Cut: records.Cut{Value: 1}}, {Offset: 3, Value: []byte("new")}}
	result := fmt.Sprint(New(Services{}).SaveRecords(contract.SaveRecords{Name: "pay.csv", Only: listed, CSV: true})())
	if !strings.Contains(result, "Saved 2 records to") || !strings.Contains(result, "Left out 1 large record") {
		t.Errorf("got %s, want both numbers", result)
	}
	const want = records.CSVTitles + "\n0,3,,,lost\n0,3,,,new\n"
	if got, err := os.ReadFile("pay.csv"); string(got) != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestCSVLeavesOutRecordsThatAreNotCommitted(t *testing.T) {
	t.Chdir(t.TempDir())
	listed := []records.Record{{Value: []byte("paid")}, {Value: []byte("never"), Transaction: records.Aborted}}
	saved := New(Services{}).SaveRecords(contract.SaveRecords{Name: "a.csv", CSV: true, Only: listed})()
	text, err := os.ReadFile("a.csv")
	if err != nil || !strings.Contains(string(text), "paid") || strings.Contains(string(text), "never") {
		t.Errorf("got %q, %v, want only the committed record", text, err)
	}
	if got := fmt.Sprint(saved); !strings.Contains(got, "Left out 1 aborted") {
		t.Errorf("got %s, want the number of omitted records", got)
	}

	saved = New(Services{}).SaveRecords(contract.SaveRecords{Name: "a.jsonl", Only: listed})()
	if got := fmt.Sprint(saved); !strings.Contains(got, "Saved 2 records") {
		t.Errorf("JSON marks an aborted record, but got %s", got)
	}
}
