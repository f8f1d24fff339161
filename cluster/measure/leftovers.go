package measure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin/kclient"
	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/node/shop"
)

// A mark is a harmless config that a topic gets in the request that creates it, so the mark is right however the command ends.
// A group gets its value as the metadata of its first offsets. Topics and groups of the same name without it belong to the user.
type mark struct{ key, value string }

var shopMark = mark{key: "segment.jitter.ms", value: "4217"}

// twinMarkKey is a config that differs between a twin and its original anyway.
const twinMarkKey = "retention.bytes"

const exabyte = 1_000_000_000_000_000_000

// IsMark reports whether a config of a topic only marks it as a twin or as a part of the demo.
func IsMark(topic, name, value string) bool {
	if strings.HasSuffix(topic, twin) && name == twinMarkKey {
		return isMarkValue(value)
	}
	return slices.Contains(shop.Topics, strings.TrimSuffix(topic, twin)) && shopMark == mark{name, value}
}

// newMarkValue returns a size that no partition reaches. It is random, because other computers may measure on the same cluster.
func newMarkValue() string {
	return strconv.FormatInt(exabyte+rand.Int64N(exabyte), 10)
}

func isMarkValue(value string) bool {
	size, err := strconv.ParseInt(value, 10, 64)
	return err == nil && size/exabyte == 1
}

// mark returns the mark of the measuring clients' twins and groups.
func (n *startNote) mark() mark {
	return mark{key: twinMarkKey, value: cmp.Or(n.values(markKey)...)}
}

// ErrUnfinishedStart is the error of [Team.Stop] if it has found and removed only the leftovers of a start.
var ErrUnfinishedStart = errors.New("inconclusive: the start of the clients did not finish, and its leftovers are now removed: " +
	"start again with kdrill client start TOPIC")

// removeUnfinishedStart waits for a start of measuring clients that is under way, or removes the leftovers of one that was killed.
func (t Team) removeUnfinishedStart(ctx context.Context) (removed bool, err error) {
	if host.Missing(t.notePath()) {
		return false, nil
	}
	note, err := t.lockNote(ctx)
	if err != nil {
		return false, err
	}
	defer note.unlock()
	return t.removeLeftovers(ctx, note)
}

// removeLeftovers removes everything that the note of measuring clients lists.
func (t Team) removeLeftovers(ctx context.Context, note *startNote) (removed bool, err error) {
	if note.text == "" {
		return false, nil
	}
	return true, t.removeAll(ctx, note)
}

// removeAll removes everything that exists of the clients, also after a start or a stop that was killed.
func (t Team) removeAll(ctx context.Context, note *startNote) error {
	if err := t.removeClients(ctx); err != nil {
		return err
	}
	if err := t.removeProxy(ctx, note); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()
	connection, err := dialTeam(ctx, t)
	if err != nil {
		return err
	}
	defer connection.Close()
	if err := removeMarked(ctx, t, connection, note); err != nil {
		return fmt.Errorf("%w: if brokers are down, kdrill heal starts them; then repeat the command", err)
	}
	return note.clear()
}

// removeClients removes the clients with their groups.
func (t Team) removeClients(ctx context.Context) error {
	status, all, err := t.finish(ctx, false)
	if errors.Is(err, ErrNoClients) {
		return nil
	}
	if err != nil {
		return err
	}
	for i := range all {
		settings := maps.Clone(all[i].Settings)
		if !t.demo { // after a killed start, the user may have taken a twin's name, so only the mark decides
			delete(settings, cluster.TwinsSetting)
		}
		if _, exists := status.Node(settings[openedSetting]); !exists {
			delete(settings, openedSetting)
		}
		all[i].Settings = settings
	}
	_, err = t.remove(ctx, status, all)
	return err
}

// removeProxy removes the proxy if it was started for the clients.
func (t Team) removeProxy(ctx context.Context, note *startNote) error {
	if !note.has(opensProxy) {
		return nil
	}
	status, err := t.Cluster.Status(ctx)
	if err != nil {
		return err
	}
	proxy, exists := status.Proxy()
	if !exists {
		return nil
	}
	return t.dismiss(ctx, []Running{{Settings: map[string]string{openedSetting: proxy.Name}}})
}

func removeMarked(ctx context.Context, t Team, connection *brokers, note *startNote) error {
	if t.demo {
		return removeMarkedTopics(ctx, connection, shop.Topics, shopMark)
	}
	for _, group := range note.values(groupKey) { // first, because the deletion of a topic deletes the offsets with the mark
		if err := removeMarkedGroup(ctx, connection, group, note.mark()); err != nil {
			return fmt.Errorf("delete group %s: %w", group, err)
		}
	}
	return removeMarkedTopics(ctx, connection, note.values(topicKey), note.mark())
}

// removeMarkedGroup deletes a group if it has no members and all its offsets have the mark.
func removeMarkedGroup(ctx context.Context, connection *brokers, name string, m mark) error {
	admin := kadm.NewClient(connection.Client)
	offsets, err := admin.FetchOffsets(ctx, name)
	if isOutOfReach(err) {
		return nil
	}
	if err := cmp.Or(err, offsets.Error()); err != nil {
		return err
	}
	all := offsets.Sorted()
	isUnmarked := func(o kadm.OffsetResponse) bool { return o.Metadata != m.value }
	if len(all) == 0 || slices.ContainsFunc(all, isUnmarked) {
		return nil
	}
	deleted, err := admin.DeleteGroup(ctx, name)
	err = cmp.Or(err, deleted.Err)
	if err == nil {
		connection.gated.NoteDeletedGroups(ctx, name)
	}
	if errors.Is(err, kerr.NonEmptyGroup) || errors.Is(err, kerr.GroupIDNotFound) {
		return nil
	}
	return err
}

// isOutOfReach reports whether an error means that a topic or a group does not exist for this user. A start that was refused for this
// reason must not block later ones.
func isOutOfReach(err error) bool {
	reasons := []error{
		kerr.UnknownTopicOrPartition, kerr.InvalidTopicException, kerr.TopicAuthorizationFailed,
		kerr.GroupIDNotFound, kerr.InvalidGroupID, kerr.GroupAuthorizationFailed,
	}
	return slices.ContainsFunc(reasons, func(reason error) bool { return errors.Is(err, reason) })
}

// removeMarkedTopics deletes the named topics that have the mark, and waits until they are no longer listed.
func removeMarkedTopics(ctx context.Context, connection *brokers, names []string, m mark) error {
	admin := kadm.NewClient(connection.Client)
	var marked []string
	for _, name := range names {
		isMarked, err := hasMark(ctx, connection, name, m)
		if err != nil {
			return err
		}
		if isMarked {
			marked = append(marked, name)
		}
	}
	if err := removeTopics(ctx, connection, marked); err != nil {
		return err
	}
	for len(marked) > 0 {
		topics, err := admin.ListTopics(ctx)
		if err != nil {
			return fmt.Errorf("wait for the deletion of %s: %w", strings.Join(marked, " and "), err)
		}
		if marked = slices.DeleteFunc(marked, func(name string) bool { return !topics.Has(name) }); len(marked) > 0 {
			host.Wait(ctx, 50*time.Millisecond)
		}
	}
	return nil
}

func hasMark(ctx context.Context, connection *brokers, name string, m mark) (bool, error) {
	configs, err := connection.configsOf(ctx, name)
	if isOutOfReach(err) {
		return false, nil
	}
	isMark := func(c kclient.ConfigEntry) bool { return c.Name == m.key && c.Value == m.value }
	return slices.ContainsFunc(configs, isMark), err
}
