package reassign

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"kdrill/internal/atomicfile"
)

// throttleNote has the settings that a move has changed. It is a file, because another command may see the end of the move.
type throttleNote struct {
	fileHead
	Changes []throttleChange `json:"changes"`

	path   string // empty if the user has no writable folder
	unlock func()
}

type throttleChange struct {
	throttleKey
	Before string `json:"before"`
	After  string `json:"after"`
}

// damagedNoteError is the error for a file that cannot be read.
type damagedNoteError struct{ error }

// lockThrottleNote returns the note for a cluster, which is empty if there is no file. The caller must unlock it.
func (e Executor) lockThrottleNote(ctx context.Context, key clusterKey) (*throttleNote, error) {
	_ = os.MkdirAll(e.Folder, 0o700) // the lock then fails, too
	lock := flock.New(e.Folder, flock.SetFlag(os.O_RDONLY))
	if isLocked, _ := lock.TryLockContext(ctx, 50*time.Millisecond); !isLocked { // its holder sends requests, which takes time
		return &throttleNote{unlock: func() {}}, ctx.Err()
	}
	note := &throttleNote{path: key.pathIn(e.Folder), unlock: func() { _ = lock.Unlock() }}
	if err := readClusterFile(note.path, note); err != nil {
		note.unlock()
		return nil, damagedNoteError{fmt.Errorf("%s: %w; delete the file to forget the throttle of the last move", note.path, err)}
	}
	note.fileHead = key.head()
	return note, nil
}

// peekThrottleNote returns the settings that this user's moves have changed, or none if the note cannot be read.
func (e Executor) peekThrottleNote(key clusterKey) []throttleChange {
	var note throttleNote
	if e.Folder != "" {
		_ = readClusterFile(key.pathIn(e.Folder), &note) // the next change of a throttle reports it
	}
	return note.Changes
}

// replace stores other changes.
func (n *throttleNote) replace(changes []throttleChange) error {
	n.Changes = changes
	if n.path == "" {
		return nil
	}
	if len(changes) == 0 {
		return os.RemoveAll(n.path)
	}
	data, err := json.Marshal(n)
	if err != nil {
		return err
	}
	return atomicfile.Write(n.path, data, 0o600, true)
}

// undone returns the noted changes that a new throttle only takes back.
func (n *throttleNote) undone(next []throttleChange) []throttleChange {
	isReplaced := map[throttleChange]bool{}
	for _, change := range next {
		isReplaced[change] = true
	}
	return slices.DeleteFunc(slices.Clone(n.Changes), func(change throttleChange) bool { return isReplaced[change] })
}

// undo returns the values that take back the noted changes. It postpones those of brokers that do not answer, and those that a move
// still uses. Later changes by others stay.
func (n *throttleNote) undo(now throttleSettings, use throttleUse) (values throttleSettings, postponed []throttleChange) {
	values = throttleSettings{}
	ownsHiddenRates := n.isInForce(now) || len(now.topics()) == 0
	for _, change := range n.Changes {
		value, known := now[change.throttleKey]
		isOwnRate := value == change.After || value == hiddenRate && ownsHiddenRates
		switch {
		case change.isRate() && (!known || use.needsRate(change.throttleKey)):
			postponed = append(postponed, change)
		case !known: // the topic was deleted
		case !change.isRate():
			added := withoutReplicas(change.After, change.Before)
			needed := use.neededReplicas(change.Topic, added)
			if earlier, isChanged := values[change.throttleKey]; isChanged {
				value = earlier
			}
			values[change.throttleKey] = withoutReplicas(value, withoutReplicas(added, needed))
			if needed != "" {
				postponed = append(postponed, throttleChange{throttleKey: change.throttleKey, After: needed})
			}
		case isOwnRate || value == change.Before: // a broker may not have applied the change yet
			values[change.throttleKey] = change.Before
		case value == hiddenRate: // it may belong to the throttle of another topic, until that is removed
			postponed = append(postponed, change)
		}
	}
	return values, postponed
}

// isInForce reports whether a topic still has a noted list. A colleague may have removed the throttle long ago.
func (n *throttleNote) isInForce(now throttleSettings) bool {
	return slices.ContainsFunc(n.Changes, func(c throttleChange) bool { return !c.isRate() && now[c.throttleKey] == c.After })
}

// withoutReplicas returns the entries of a list of throttled replicas that another list lacks.
func withoutReplicas(list, other string) string {
	removed := map[string]bool{}
	for entry := range strings.FieldsFuncSeq(other, isSeparator) {
		removed[entry] = true
	}
	kept := slices.DeleteFunc(strings.FieldsFunc(list, isSeparator), func(entry string) bool { return removed[entry] })
	return strings.Join(kept, ",")
}

func isSeparator(r rune) bool { return r == ',' || r == ' ' }
