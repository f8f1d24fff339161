package contexts

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
)

func TestNoConfirmedChangeIsLost(t *testing.T) {
	const writers = 16
	dir := t.TempDir()
	start := make(chan struct{})
	var all sync.WaitGroup
	for i := range writers {
		name := fmt.Sprint("name-", i)
		layouts := load(t, dir)
		file, err := Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		add := func() error { return file.Take(name, Found{Context: Context{Bootstrap: []string{"localhost:1"}}}) }
		all.Go(func() {
			<-start
			if err := errors.Join(layouts.Mute("prod", name, true), file.Update(add)); err != nil {
				t.Error(err)
			}
		})
	}
	close(start)
	all.Wait()
	if muted := load(t, dir).Muted("prod"); len(muted) != writers {
		t.Error(muted)
	}
	if file, err := Load(dir); err != nil || len(file.Contexts) != writers {
		t.Error(file, err)
	}
}

func TestMutesStayWhenTheFileIsFull(t *testing.T) {
	l := load(t, t.TempDir())
	err := l.Mute("prod", "hot:orders", true)
	l.Set(Place{"prod", "orders", "records"}, Layout{Filter: strings.Repeat("x", mostLayouts)})
	if err := errors.Join(err, l.Save()); err != nil {
		t.Fatal(err)
	}
	if l.Mute("prod", strings.Repeat("x", mostLayouts), true) == nil {
		t.Error("a mute that does not fit is confirmed")
	}
	if muted := load(t, l.dir).Muted("prod"); !slices.Equal(muted, []string{"hot:orders"}) {
		t.Error(muted)
	}
}

func TestAnUnmutedFindingDoesNotReturn(t *testing.T) {
	console := load(t, t.TempDir())
	err := errors.Join(console.Mute("prod", "a", true), load(t, console.dir).Mute("prod", "a", false), console.Mute("prod", "b", true))
	if muted := load(t, console.dir).Muted("prod"); err != nil || !slices.Equal(muted, []string{"b"}) {
		t.Error(muted, err)
	}
}
