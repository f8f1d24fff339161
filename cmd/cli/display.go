package cli

import (
	"io"
	"os"
	"strings"
	"sync"
	"unicode/utf8"

	"golang.org/x/term"

	"kdrill/internal/plain"
)

// Display is the standard output or standard error of every command. It replaces control characters, because names, records and errors come
// from other people, and the text of a pipe or a file reaches a terminal, too. kdrill's own control sequences go through [Control], and
// data that programs read through [Verbatim].
type Display struct {
	file     *os.File
	terminal bool
	ascii    bool        // the terminal does not understand UTF-8
	failed   func(error) // called for each failed write, because most commands ignore these errors

	mu   sync.Mutex
	rest string // an incomplete rune or line end, completed by the next write
}

// NewDisplay returns the output stream for commands.
func NewDisplay(f *os.File, failed func(error)) *Display {
	terminal := term.IsTerminal(int(f.Fd()))
	return &Display{file: f, terminal: terminal, ascii: terminal && plain.NeedsASCII(os.Environ()), failed: failed}
}

// Write implements [io.Writer].
func (d *Display) Write(p []byte) (int, error) {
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

// Flush writes the text that waits for the next write.
func (d *Display) Flush() {
	d.mu.Lock()
	defer d.mu.Unlock()
	_ = d.print(d.rest) // d.failed gets the error
	d.rest = ""
}

func (d *Display) print(text string) error {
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
type rawDisplay struct{ *Display }

// Write implements [io.Writer].
func (u rawDisplay) Write(p []byte) (int, error) {
	n, err := u.file.Write(p)
	if err != nil {
		u.failed(err)
	}
	return n, err
}

// Verbatim returns a writer for data, such as the values of records. Files and pipes receive all bytes unchanged, terminals do not.
func Verbatim(w io.Writer) io.Writer {
	if d, ok := w.(*Display); ok && !d.terminal {
		return rawDisplay{d}
	}
	return w
}

// Control sends a control sequence to a terminal, and nothing to other streams.
func Control(w io.Writer, sequence string) {
	if d, ok := w.(*Display); ok && d.terminal {
		if IsDumb() {
			sequence = strings.ReplaceAll(sequence, "\x1b[K", "")
		}
		_, _ = d.file.WriteString(sequence)
	}
}

// IsDumb reports whether the terminal ignores control sequences, as in editors and some build servers.
func IsDumb() bool { return os.Getenv("TERM") == "dumb" }

// Environment returns the environment of the program. NO_COLOR has an effect with any value (no-color.org).
func Environment() []string {
	all := os.Environ()
	if os.Getenv("NO_COLOR") != "" {
		all = append(all, "NO_COLOR=1")
	}
	return all
}

// FileOf returns the file behind a display, for programs that the user starts.
func FileOf(w io.Writer) io.Writer {
	if d, ok := w.(*Display); ok {
		return d.file
	}
	return w
}

// IsTerminal reports whether a stream is a terminal.
func IsTerminal(s any) bool {
	if d, ok := s.(*Display); ok {
		return d.terminal
	}
	f, ok := s.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// ColumnsOf returns the width of a terminal, 0 if w is not one or cannot move its cursor.
func ColumnsOf(w io.Writer) int {
	columns, _ := SizeOf(w)
	return columns
}

// SizeOf is [ColumnsOf] with the height.
func SizeOf(w io.Writer) (columns, rows int) {
	d, ok := w.(*Display)
	if !ok || !d.terminal || IsDumb() {
		return 0, 0
	}
	columns, rows, _ = term.GetSize(int(d.file.Fd()))
	return columns, rows
}
