package cmd

import (
	"io"
	"os"
	"strings"
	"sync"
	"unicode/utf8"

	"golang.org/x/term"

	"kdrill/internal/plain"
)

// display is the standard output or standard error of every command. It replaces control characters, because names, records and errors come
// from other people, and the text of a pipe or a file reaches a terminal, too. kdrill's own control sequences go through [control], and data that
// programs read through [verbatim].
type display struct {
	file     *os.File
	terminal bool
	ascii    bool        // the terminal does not understand UTF-8
	failed   func(error) // called for each failed write, because most commands ignore these errors

	mu   sync.Mutex
	rest string // an incomplete rune or line end, completed by the next write
}

// shown returns the output stream for commands.
func shown(f *os.File, failed func(error)) *display {
	terminal := term.IsTerminal(int(f.Fd()))
	return &display{file: f, terminal: terminal, ascii: terminal && plain.NeedsASCII(os.Environ()), failed: failed}
}

// Write implements [io.Writer].
func (d *display) Write(p []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	text := d.rest + string(p)
	end := max(0, len(text)-utf8.UTFMax)
	for utf8.FullRuneInString(text[end:]) && text[end:] != "\r" {
		end++
	}
	d.rest = text[end:]
	if err := d.print(text[:end]); err != nil {
		return 0, err
	}
	return len(p), nil
}

// flush writes the text that waits for the next write.
func (d *display) flush() {
	d.mu.Lock()
	defer d.mu.Unlock()
	_ = d.print(d.rest) // d.failed gets the error
	d.rest = ""
}

func (d *display) print(text string) error {
	if text == "" {
		return nil
	}
	lines := strings.Split(text, "\r\n")
	for i, line := range lines {
		lines[i] = plain.Text(line)
	}
	if text = strings.Join(lines, "\r\n"); d.ascii {
		text = plain.ASCII(text)
	}
	_, err := rawDisplay{d}.Write([]byte(text))
	return err
}

// rawDisplay writes to the file of a display.
type rawDisplay struct{ *display }

// Write implements [io.Writer].
func (u rawDisplay) Write(p []byte) (int, error) {
	n, err := u.file.Write(p)
	if err != nil {
		u.failed(err)
	}
	return n, err
}

// verbatim returns a writer for data, such as the values of records. Files and pipes receive all bytes unchanged, terminals do not.
func verbatim(w io.Writer) io.Writer {
	if d, ok := w.(*display); ok && !d.terminal {
		return rawDisplay{d}
	}
	return w
}

// control sends a control sequence to a terminal, and nothing to other streams.
func control(w io.Writer, sequence string) {
	if d, ok := w.(*display); ok && d.terminal {
		if dumb() {
			sequence = strings.ReplaceAll(sequence, "\x1b[K", "")
		}
		_, _ = d.file.WriteString(sequence)
	}
}

// dumb reports whether the terminal ignores control sequences, as in editors and some build servers.
func dumb() bool { return os.Getenv("TERM") == "dumb" }

// environment returns the environment of the program. NO_COLOR has an effect with any value (no-color.org).
func environment() []string {
	all := os.Environ()
	if os.Getenv("NO_COLOR") != "" {
		all = append(all, "NO_COLOR=1")
	}
	return all
}

// stream returns the file behind a display, for programs that the user starts.
func stream(w io.Writer) io.Writer {
	if d, ok := w.(*display); ok {
		return d.file
	}
	return w
}

// terminal reports whether a stream is a terminal.
func terminal(s any) bool {
	if d, ok := s.(*display); ok {
		return d.terminal
	}
	f, ok := s.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// columnsOf returns the width of a terminal, 0 if w is not one or cannot move its cursor.
func columnsOf(w io.Writer) int {
	d, ok := w.(*display)
	if !ok || !d.terminal || dumb() {
		return 0
	}
	width, _, _ := term.GetSize(int(d.file.Fd()))
	return width
}
