// Package logfile writes a node's log to a file of limited size.
//
// A full log is renamed, and a new file begins. Only one full log is kept. A write is never split between the two
// files. A log is safe for concurrent use.
package logfile

import (
	"errors"
	"io/fs"
	"os"
	"sync"
)

// maxSize is the maximum size of a log in bytes.
const maxSize = 16 << 20

// suffix is added to the path of a full log.
const suffix = ".1"

// File is an open log.
type File struct {
	path    string
	maxSize int64

	mu   sync.Mutex
	file *os.File
	size int64
}

// Open opens the log at path and appends to it.
func Open(path string) (*File, error) { return open(path, maxSize) }

func open(path string, maxSize int64) (*File, error) {
	l := &File{path: path, maxSize: maxSize}
	return l, l.openFile()
}

func (l *File) openFile() error {
	file, err := os.OpenFile(l.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err != nil {
		return errors.Join(err, file.Close())
	}
	if l.file != nil {
		l.file.Close()
	}
	l.file, l.size = file, info.Size()
	return nil
}

// Write appends to the log. If it cannot create a new file, it continues the full one.
func (l *File) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.size > 0 && l.size+int64(len(p)) > l.maxSize {
		if err := os.Rename(l.path, l.path+suffix); err == nil || errors.Is(err, fs.ErrNotExist) {
			_ = l.openFile()
		}
	}
	n, err := l.file.Write(p)
	l.size += int64(n)
	return n, err
}
