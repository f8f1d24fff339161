package measure

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"kdrill/cluster/host"
)

// startNote is a file that lists what a start has begun to create. Its lock keeps other commands from cleaning up meanwhile.
// The note of the demo lasts until its stop, and the note of measuring clients until all of them are added.
type startNote struct {
	lock *host.LockFile
	text string
}

// The lines of a startNote without a value.
const (
	createsTopics = "topics\n"
	opensProxy    = "proxy\n"
)

// The keys of the lines with a quoted value.
const (
	markKey  = "mark"
	topicKey = "topic"
	groupKey = "group"
)

func (t Team) notePath() string {
	if t.demo {
		return filepath.Join(t.Cluster.Directory(), "demo")
	}
	return filepath.Join(t.Cluster.Directory(), "client-start")
}

func (t Team) describe() string {
	if t.demo {
		return "the demo"
	}
	return "the clients"
}

// lockNote waits until no other command starts the clients or removes their leftovers.
func (t Team) lockNote(ctx context.Context) (*startNote, error) {
	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()
	for ctx.Err() == nil {
		lock, err := host.TryLock(t.notePath())
		if err != nil {
			return nil, err
		}
		if lock == nil {
			host.Wait(ctx, 50*time.Millisecond)
			continue
		}
		text, err := io.ReadAll(lock)
		if err != nil {
			return nil, errors.Join(err, lock.Close())
		}
		return &startNote{lock: lock, text: string(text)}, nil
	}
	return nil, fmt.Errorf("another command is starting or stopping %s: %w", t.describe(), ctx.Err())
}

func (n *startNote) has(line string) bool { return strings.Contains(n.text, line) }

func (n *startNote) add(line string) error {
	_, err := n.lock.WriteAt([]byte(line), int64(len(n.text)))
	n.text += line
	return err
}

func (n *startNote) clear() error {
	n.text = ""
	return n.lock.Truncate(0)
}

func (n *startNote) unlock() {
	if n.text == "" {
		n.lock.Remove()
		return
	}
	_ = n.lock.Close() // its writes are not buffered
}

func (n *startNote) addValues(key string, values ...string) error {
	var lines strings.Builder
	for _, value := range values {
		fmt.Fprintf(&lines, "%s %q\n", key, value)
	}
	return n.add(lines.String())
}

// values returns the values of a key. It skips a line that was cut off.
func (n *startNote) values(key string) []string {
	var values []string
	for line := range strings.SplitSeq(n.text, "\n") {
		quoted, found := strings.CutPrefix(line, key+" ")
		value, err := strconv.Unquote(quoted)
		if found && err == nil {
			values = append(values, value)
		}
	}
	return values
}
