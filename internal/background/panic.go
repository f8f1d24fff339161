package background

import (
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kdrill/internal/plain"
)

// ModeVariable is "crash" if no panic may be contained, which is the default in tests, or "contain".
const ModeVariable = "KDRILL_PANIC"

func mayContain() bool {
	mode := os.Getenv(ModeVariable)
	return mode == "contain" || mode != "crash" && !testing.Testing()
}

// Panic is a bug that has stopped some work.
type Panic struct {
	part    string
	value   string
	stack   string
	origin  uint32   // a checksum of the calls that led to it
	file    string   // empty if the stack could not be saved
	remains []string // see [Changing]
}

// Error returns one line.
func (p *Panic) Error() string {
	text := "a bug in kdrill stopped " + p.part + " (" + p.value + ")"
	if p.file != "" {
		text += "; the stack is in " + p.file
	}
	for _, sentence := range p.remains {
		text += ". " + sentence
	}
	return text
}

func catch(f func()) (p *Panic) {
	hasReturned := false
	defer func() {
		if !hasReturned && mayContain() {
			p = asPanic(recover())
		}
	}()
	f()
	hasReturned = true
	return nil
}

// asPanic must run in a deferred function, where the stack still has the calls that led to the panic.
func asPanic(value any) *Panic {
	const maxCalls, maxLetters = 12, 200
	if p, isCaught := value.(*Panic); isCaught || value == nil {
		return p
	}
	calls := make([]uintptr, maxCalls)
	runtime.Callers(0, calls)
	text := fmt.Sprintf("%.*s", maxLetters, fmt.Sprint(value))
	return &Panic{value: plain.Line(text), stack: string(debug.Stack()), origin: crc32.ChecksumIEEE(fmt.Append(nil, calls))}
}

func (p *Panic) addRemains(sentences ...string) {
	for _, sentence := range sentences {
		if !slices.Contains(p.remains, sentence) {
			p.remains = append(p.remains, sentence)
		}
	}
}

// report names the work, and saves the stack. A bug that recurs has one file.
func (p *Panic) report(part string) {
	p.part = plain.Line(part)
	path, err := StackFile(fmt.Sprintf("%08x", p.origin))
	if err != nil {
		return
	}
	if info, err := os.Stat(path); err == nil && time.Since(info.ModTime()) < time.Minute { // a rule may fail for each group
		p.file = path
		return
	}
	lines := []string{time.Now().Format(time.RFC3339), p.Error(), "", p.stack}
	if os.WriteFile(path, []byte(strings.Join(lines, "\n")), 0o600) == nil {
		p.file = path
	}
}

// StackFile returns a path for the stack of a panic, in a folder that exists.
func StackFile(name string) (string, error) {
	folder, err := stackFolder()
	return filepath.Join(folder, "panic-"+name+".txt"), err
}

func stackFolder() (string, error) {
	if cache, err := os.UserCacheDir(); err == nil && os.MkdirAll(filepath.Join(cache, "kdrill"), 0o700) == nil {
		return filepath.Join(cache, "kdrill"), nil
	}
	return temporaryFolder()
}

var temporaryFolder = sync.OnceValues(func() (string, error) { return os.MkdirTemp("", "kdrill-panic-") })

var contained struct {
	sync.Mutex
	all []*Panic
}

func remember(p *Panic) {
	contained.Lock()
	defer contained.Unlock()
	if !slices.ContainsFunc(contained.all, func(known *Panic) bool { return known.origin == p.origin }) {
		contained.all = append(contained.all, p)
	}
}

// Watch returns a function that returns the bugs that were contained since its last call, each only once. Unlike the rest of this
// package, that function belongs to one goroutine.
func Watch() func() []*Panic {
	seen := 0
	news := func() []*Panic {
		contained.Lock()
		defer contained.Unlock()
		unseen := slices.Clone(contained.all[seen:])
		seen = len(contained.all)
		return unseen
	}
	news()
	return news
}
