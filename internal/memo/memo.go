// Package memo keeps a small value that the processes of one user share.
//
// The value is a JSON object in a file, with the number of its format. If the file cannot be written, or is of a newer release,
// the value lasts as long as the process. A [Memo] is safe for concurrent use.
package memo

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"sync"
	"time"

	"kdrill/internal/atomicfile"
	"kdrill/internal/stored"
)

// Memo is one shared value.
type Memo[T any] struct{ file *file }

// In returns the memo of a kind for a subject, which may be any text. With an empty folder, no other process shares it.
func In[T any](folder, kind, subject string) *Memo[T] {
	return &Memo[T]{newFile(folder, kind, subject)}
}

// Load returns the value. A missing or damaged file gives the zero value.
func (m *Memo[T]) Load() (value T) {
	m.file.load(&value)
	return value
}

// Update calls change once, while no other process changes the value. An error means that only this process sees the result.
func (m *Memo[T]) Update(change func(*T)) error {
	var value T
	return m.file.update(&value, func() { change(&value) })
}

// file does the work of a [Memo]. It is not generic, because each package that reaches a memo compiles its methods again.
type file struct {
	path string // empty without a folder

	mu      sync.Mutex
	unsaved []byte // the value, while the file cannot be written
}

func newFile(folder, kind, subject string) *file {
	if folder == "" {
		return &file{}
	}
	sum := sha256.Sum256([]byte(subject))
	return &file{path: filepath.Join(folder, kind+"-"+hex.EncodeToString(sum[:16])+".json")}
}

func (m *file) load(pointer any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	decode(m.read(), pointer)
}

func (m *file) read() []byte {
	if m.unsaved != nil {
		return m.unsaved
	}
	data, _ := os.ReadFile(m.path)
	return data
}

// decode leaves the zero value if the data is damaged.
func decode(data []byte, pointer any) {
	if json.Unmarshal(data, pointer) != nil {
		reflect.ValueOf(pointer).Elem().SetZero()
	}
}

func (m *file) update(pointer any, change func()) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	unlock, lockErr := m.lock()
	if lockErr == nil {
		defer unlock()
	}
	before := m.read()
	if lockErr == nil {
		lockErr = m.checkFormat()
	}
	decode(before, pointer)
	change()
	after, err := stored.EncodeJSON(pointer)
	if err != nil {
		return err
	}
	if m.unsaved == nil && bytes.Equal(before, after) {
		return lockErr
	}
	m.unsaved = after
	if lockErr != nil {
		return lockErr
	}
	if err := atomicfile.Write(m.path, after, 0o600, false); err != nil {
		return err
	}
	m.unsaved = nil
	return nil
}

func (m *file) checkFormat() error {
	data, _ := os.ReadFile(m.path)
	if err := stored.DecodeJSON(data, &struct{}{}); stored.IsNewer(err) {
		return err
	}
	return nil
}

// lockTimeout limits the wait for a process that was suspended during an update.
const lockTimeout = 2 * time.Second

func (m *file) lock() (unlock func(), err error) {
	if m.path == "" {
		return nil, errors.New("there is no state folder")
	}
	return atomicfile.LockFolderWithin(filepath.Dir(m.path), lockTimeout)
}
