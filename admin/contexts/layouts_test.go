package contexts

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
)

func load(t *testing.T, dir string) *Layouts {
	t.Helper()
	l, err := LoadLayouts(dir)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestLayoutsAreReadAgain(t *testing.T) {
	dir := t.TempDir() + "/kdrill"
	orders, topics := Place{"prod", "orders", "records"}, Place{Cluster: "prod", Screen: "topics"}
	fraud := Layout{Filter: `.status == "fraud"`, Columns: []string{".status", ".amount"}}
	l := load(t, dir)
	l.Set(orders, fraud)
	l.Set(topics, Layout{Sort: []string{"-size"}})
	if err := l.Save(); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(LayoutsPath(dir)); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v %v: others can read the file", info, err)
	}
	if got := load(t, dir).Of(orders); !got.Equal(fraud) {
		t.Errorf("got %+v", got)
	}
	if got := load(t, dir).Of(Place{"other", "orders", "records"}); !got.Equal(Layout{}) {
		t.Errorf("another cluster has %+v", got)
	}

	l.Set(topics, Layout{Sort: []string{""}})
	if err := l.Save(); err != nil {
		t.Fatal(err)
	}
	if text, _ := os.ReadFile(LayoutsPath(dir)); strings.Contains(string(text), "topics") {
		t.Errorf("an unsorted table is remembered:\n%s", text)
	}
	if err := ForgetLayouts(dir, "prod"); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(LayoutsPath(dir)); err == nil {
		t.Error("the file is still there without any layouts")
	}
}

func TestConsolesWriteLayoutsAtTheSameTime(t *testing.T) {
	dir := t.TempDir()
	const consoles, each = 8, 20
	place := func(i, j int) Place { return Place{"prod", fmt.Sprintf("topic-%d-%d", i, j), "records"} }
	var all sync.WaitGroup
	for i := range consoles {
		l := load(t, dir)
		all.Go(func() {
			for j := range each {
				l.Set(place(i, j), Layout{Filter: fmt.Sprint(i, j)})
				if err := l.Save(); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	l := load(t, dir)
	for i := range consoles {
		for j := range each {
			if got := l.Of(place(i, j)).Filter; got != fmt.Sprint(i, j) {
				t.Errorf("%v has the filter %q", place(i, j), got)
			}
		}
	}
}

func TestOldLayoutsAreRemoved(t *testing.T) {
	l := load(t, t.TempDir())
	first, last := Place{"prod", "first", "records"}, Place{"prod", "last", "records"}
	l.Set(first, Layout{Filter: "first"})
	for i := range 300 {
		l.Set(Place{"prod", fmt.Sprint(i), "records"}, Layout{Filter: strings.Repeat("x", 1000)})
	}
	l.Set(last, Layout{Filter: "last"})
	if err := l.Save(); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(LayoutsPath(l.dir)); err != nil || info.Size() > mostLayouts+1 {
		t.Errorf("%v, %v", info.Size(), err)
	}
	l = load(t, l.dir)
	if l.Of(first).Filter != "" || l.Of(last).Filter != "last" {
		t.Errorf("first: %+v, last: %+v", l.Of(first), l.Of(last))
	}
}

func TestUnusableLayouts(t *testing.T) {
	tests := []struct {
		name, file string
		problem    string
		replaced   bool
	}{
		{"damaged", `{"format": 1, "layouts": [{"clus`, "the file is damaged", true},
		{"empty", "", "the file is damaged", true},
		{"another file", `{"layouts": 3}`, "the file is damaged", true},
		{"newer", `{"format": 99, "layouts": {}}`, "a newer version of kdrill wrote this file", false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			if err := os.WriteFile(LayoutsPath(dir), []byte(tt.file), 0o600); err != nil {
				t.Fatal(err)
			}
			l, err := LoadLayouts(dir)
			if err == nil || !strings.Contains(err.Error(), tt.problem) || strings.Contains(err.Error(), "\n") {
				t.Errorf("got %v", err)
			}
			p := Place{"prod", "orders", "records"}
			l.Set(p, Layout{Filter: "x"})
			if err := l.Save(); err != nil {
				t.Error(err)
			}
			if l.Of(p).Filter != "x" {
				t.Error("the open console has forgotten the filter")
			}
			text, _ := os.ReadFile(LayoutsPath(dir))
			if replaced := string(text) != tt.file; replaced != tt.replaced {
				t.Errorf("the file has now\n%s", text)
			}
		})
	}
}

func TestEachPartOfALayoutCounts(t *testing.T) {
	some := []string{"a"}
	for _, l := range []Layout{{Filter: "a"}, {Columns: some}, {Sort: some}, {Muted: some}, {View: "a"}, {History: some}} {
		if l.Equal(Layout{}) || l.empty() {
			t.Errorf("%+v counts as no layout", l)
		}
	}
}

func TestJSONWithoutAFormatHasNoLayouts(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(LayoutsPath(dir), []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := readLayouts(dir); !errors.Is(err, errDamaged) {
		t.Errorf("got %v, want %v", err, errDamaged)
	}
}
