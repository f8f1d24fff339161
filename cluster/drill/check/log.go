package check

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"

	"kdrill/internal/lazy"
	"kdrill/internal/plain"
	"kdrill/internal/secret"
)

// programLog is the file to which all processes of the program print.
type programLog struct {
	file    *os.File
	secrets *secret.Set
	start   int64 // earlier stages have printed what precedes it
}

func openProgramLog(folder string, secrets *secret.Set) (*programLog, error) {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return nil, err
	}
	file, err := os.OpenFile(filepath.Join(folder, "output.log"), os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	start, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &programLog{file, secrets, start}, nil
}

// tail returns the last bytes that the program has printed in this session.
func (l *programLog) tail(most int64) []byte { return l.tailAfter(l.start, most) }

func (l *programLog) tailAfter(start, most int64) []byte {
	info, err := l.file.Stat()
	if err != nil {
		return nil
	}
	text, _ := io.ReadAll(io.NewSectionReader(l.file, max(start, info.Size()-most), most))
	return text
}

// linesFrom returns the complete lines that follow a position, up to a limit.
func (l *programLog) linesFrom(position int64) ([]byte, error) {
	text, err := io.ReadAll(io.NewSectionReader(l.file, l.start+position, mostResults))
	if end := bytes.LastIndexByte(text, '\n') + 1; end > 0 || len(text) < mostResults {
		text = text[:end]
	}
	return text, err
}

// lastLines returns the end of the output for a report.
func (l *programLog) lastLines() []string { return lastLines(l.tail(64<<10), 6, l.secrets) }

// keepAndClose copies the end of the output to a path, unless that is empty.
func (l *programLog) keepAndClose(path string) error {
	var err error
	if path != "" {
		text := escapeSequence().ReplaceAll(l.tailAfter(0, 1<<20), nil)
		err = errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, text, 0o600))
	}
	return errors.Join(err, l.file.Close())
}

var (
	// escapeSequence matches colour codes, and other commands for a terminal.
	escapeSequence = lazy.Regexp(`\x1b(\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b\n]*(\x07|\x1b\\)|\([0-9A-Z])`)
	// stackFrame matches the lines that follow the message of an exception in Java, JavaScript and .NET.
	stackFrame = lazy.Regexp(`^\s+(at \S.*|\.\.\. \d+ (more|common frames omitted))$`)
)

// lastLines returns the last lines of a text for a terminal. It leaves out secrets, colours, empty lines and the frames of stack traces.
func lastLines(text []byte, most int, secrets *secret.Set) (lines []string) {
	const width = 300
	for line := range strings.Lines(secrets.Hide(string(escapeSequence().ReplaceAll(text, nil)))) {
		line = strings.TrimRight(line, " \r\n")
		if line == "" || stackFrame().MatchString(line) {
			continue
		}
		line = strings.ReplaceAll(line[:min(len(line), width)], "\t", "  ")
		lines = append(lines, plain.Line(strings.ToValidUTF8(line, "")))
	}
	return lines[max(0, len(lines)-most):]
}
