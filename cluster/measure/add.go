package measure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kdrill/cluster"
	"kdrill/internal/shell"
)

// Addition is one more consumer or writer on a topic itself.
type Addition struct {
	Topic    string
	IsWriter bool
	Rate     Rate   // of a writer, which then writes no probes; 0 for the default
	Group    string // of kdrill's own consumers, which a consumer joins; empty for the first group of the topic
}

// Add starts a client, and describes it. If such a client has ended, it is started again instead.
func (h ByHand) Add(ctx context.Context, a Addition) (string, error) {
	if a.Group != "" {
		return h.addMember(ctx, a)
	}

	topic := a.Topic
	c := Client{Name: "consumer", Consume: []string{topic}, Group: topic + ".readers"}
	if a.IsWriter {
		c = Client{Name: "writer", Produce: []string{topic}, Rate: a.Rate, skipsProbes: a.Rate > 0}
	}
	added, err := h.join(ctx, c)
	if err == nil && len(added) == 0 {
		added, err = h.StartTwin(ctx, topic, h.withLimit(c)...)
	}
	if err != nil {
		return "", err
	}
	return Doing(added) + ".", nil
}

// join adds a client to the existing ones. Without any, it does nothing.
func (t Team) join(ctx context.Context, c Client) ([]Running, error) {
	note, err := t.lockNote(ctx)
	if err != nil {
		return nil, err
	}
	defer note.unlock()
	if _, err := t.removeLeftovers(ctx, note); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()
	all, err := t.Look(ctx)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	if cluster.HasExpired(all[0].Settings, time.Now()) {
		problem := errors.New("the last measurement has reached its time limit")
		return nil, shell.Suggest(problem, "first get its result with", shell.Command("kdrill client stop"))
	}
	added, err := t.startBeside(ctx, c, all)
	if err != nil {
		return nil, err
	}
	return []Running{added}, t.await(ctx, added.Name)
}

func (t Team) startBeside(ctx context.Context, c Client, all []Running) (added Running, err error) {
	added.Settings = c.configuration()
	added.Settings["since"] = all[0].Settings["since"]
	if until := all[0].Settings[cluster.UntilSetting]; until != "" {
		added.Settings[cluster.UntilSetting] = until
	}
	peers := slices.DeleteFunc(slices.Clone(all), func(r Running) bool { return r.task() != added.task() })
	ended := slices.IndexFunc(peers, func(r Running) bool {
		hasRate := c.Rate == 0 || r.Settings["rate"] == added.Settings["rate"]
		return hasRate && (r.State == cluster.Stopped || r.State == cluster.Exited)
	})
	switch {
	case ended >= 0:
		return peers[ended], t.Cluster.Do(ctx, peers[ended].Name, cluster.Order{Verb: cluster.Restart, By: t.By})
	case len(peers) > 0:
		added.Settings = peers[0].sharedSettings()
		if c.Rate > 0 {
			added.Settings["rate"] = strconv.Itoa(int(c.Rate))
		}
	case len(c.Produce) > 0 && !c.skipsProbes:
		added.Settings["probe"] = "true"
		fallthrough
	default:
		if err := t.prepareFirst(ctx, c, added.Settings["since"]); err != nil {
			return added, err
		}
	}
	added.Name, err = t.Cluster.AddClient(context.WithoutCancel(ctx), c.Name, added.Settings, t.By)
	return added, err
}

// sharedSettings returns the settings for a further client with the same task.
func (r Running) sharedSettings() map[string]string {
	settings := maps.Clone(r.Settings)
	for _, ofFirst := range []string{"twins", "probe", "group.instance.id", openedSetting} {
		delete(settings, ofFirst)
	}
	return settings
}

// addMember starts a further member in a group of measuring clients, or of the demo.
func (t Team) addMember(ctx context.Context, a Addition) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()
	status, err := t.Cluster.Status(ctx)
	if err != nil {
		return "", err
	}
	t.demo = slices.ContainsFunc(status.Nodes, func(n cluster.NodeStatus) bool { return n.Group == a.Group && n.Demo })

	note, err := t.lockNote(ctx)
	if err != nil {
		return "", err
	}
	defer note.unlock()
	all, err := t.Look(ctx)
	if err != nil {
		return "", err
	}
	i := slices.IndexFunc(all, func(r Running) bool {
		return r.Group == a.Group && slices.Contains(strings.Split(r.Settings["consume"], ","), a.Topic)
	})
	if i < 0 {
		return "", fmt.Errorf("kdrill runs no consumer of topic %s in group %s: leave out --group to start a new group", a.Topic, a.Group)
	}

	kind := strings.TrimSuffix(strings.TrimRight(all[i].Name, "0123456789"), "-")
	name, err := t.Cluster.AddClient(context.WithoutCancel(ctx), kind, all[i].sharedSettings(), t.By)
	if err != nil {
		return "", err
	}
	return name + " joins " + a.Group + ".", t.await(ctx, name)
}

// task is the same for clients that read and write the same topics.
func (r Running) task() [3]string {
	return [3]string{r.Settings["produce"], r.Settings["consume"], r.Settings["to"]}
}

// prepareFirst checks the topic of a client without peers. A new group begins at the start of the measurement, because the
// verdict expects it to read all records since then.
func (t Team) prepareFirst(ctx context.Context, c Client, since string) error {
	millis, err := strconv.ParseInt(since, 10, 64)
	if err != nil {
		return fmt.Errorf("read the start time of the clients: %w", err)
	}
	connection, err := dialTeam(ctx, t)
	if err != nil {
		return err
	}
	defer connection.Close()
	topic := slices.Concat(c.Produce, c.Consume)[0]
	if err := createTwins(ctx, connection, topic, nil, mark{}); err != nil { // without names, it only checks the topic
		return err
	}
	admin := kadm.NewClient(connection.Client)
	starts, err := admin.ListOffsetsAfterMilli(ctx, millis, topic)
	if err = cmp.Or(err, starts.Error()); err != nil {
		return fmt.Errorf("read the offsets of topic %s: %w", topic, err)
	}
	if c.Joins() == "" {
		return nil
	}
	if err := vacant(ctx, connection, []Client{c}); err != nil {
		return err
	}
	return settled(ctx, func() error { return admin.CommitAllOffsets(ctx, c.Joins(), starts.Offsets()) })
}
