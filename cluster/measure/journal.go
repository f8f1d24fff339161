package measure

import (
	"bufio"
	"encoding/json"
	"iter"
	"os"
	"path/filepath"

	"kdrill/node/client"
)

// journal reads the notes of one client, which may still write more.
type journal struct {
	client string // the name of its node
	file   *os.File
	lines  *bufio.Reader
	part   []byte // the beginning of an incomplete line
	ahead  *client.Note
}

func openJournal(name, folder string) (*journal, error) {
	f, err := os.Open(filepath.Join(folder, client.NotesFile))
	if err != nil {
		return nil, err
	}
	return &journal{client: name, file: f, lines: bufio.NewReader(f)}, nil
}

// peek returns the next note, nil if there is none yet. It skips a line that was cut off when the client exited.
func (j *journal) peek() *client.Note {
	for j.ahead == nil {
		line, err := j.lines.ReadBytes('\n')
		j.part = append(j.part, line...)
		if err != nil {
			return nil
		}
		var n client.Note
		if json.Unmarshal(j.part, &n) == nil && n.Run != 0 {
			j.ahead = &n
		}
		j.part = j.part[:0]
	}
	return j.ahead
}

// merged yields the current notes of all journals in the order of their times.
func merged(journals []*journal) iter.Seq2[*journal, client.Note] {
	return func(yield func(*journal, client.Note) bool) {
		for {
			var first *journal
			for _, j := range journals {
				if n := j.peek(); n != nil && (first == nil || n.At.Before(first.ahead.At)) {
					first = j
				}
			}
			if first == nil {
				return
			}
			note := *first.ahead
			first.ahead = nil
			if !yield(first, note) {
				return
			}
		}
	}
}
