// Package screen emulates a terminal, so that tests can read what a program shows.
package screen

import (
	"io"
	"strings"
	"sync"

	uv "github.com/charmbracelet/ultraviolet"
	"github.com/charmbracelet/x/vt"
)

// Screen is an emulated terminal. The console sends only the characters that have changed, so a visible word may have
// arrived in pieces. Screen is safe for concurrent use.
type Screen struct {
	mu       sync.Mutex
	terminal *vt.Emulator
	sent     strings.Builder
	more     chan struct{} // closed and replaced by every write
}

// New returns an empty screen.
func New(cols, rows int) *Screen {
	s := &Screen{terminal: vt.NewEmulator(cols, rows), more: make(chan struct{})}
	go io.Copy(io.Discard, s.terminal) // it ignores queries, like many terminals
	return s
}

// Write implements [io.Writer].
func (s *Screen) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sent.Write(p)
	close(s.more)
	s.more = make(chan struct{})
	return s.terminal.Write(p)
}

// Resize changes the size of the screen.
func (s *Screen) Resize(cols, rows int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.terminal.Resize(cols, rows)
}

// Shows reports whether a text without line breaks is on the screen. A text that was sent in one piece counts even if
// it has scrolled away.
func (s *Screen) Shows(text string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Contains(s.terminal.String(), text) || strings.Contains(s.sent.String(), text)
}

// More returns a channel that is closed at the next write.
func (s *Screen) More() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.more
}

// Sent returns everything that was written, with all escape sequences.
func (s *Screen) Sent() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sent.String()
}

// String returns the text on the screen.
func (s *Screen) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.terminal.String()
}

// Lines returns a copy of the cells on the screen, with their colours.
func (s *Screen) Lines() []uv.Line {
	s.mu.Lock()
	defer s.mu.Unlock()
	lines := make([]uv.Line, s.terminal.Height())
	for y := range lines {
		for x := range s.terminal.Width() {
			lines[y] = append(lines[y], *s.terminal.CellAt(x, y))
		}
	}
	return lines
}
