package measure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"

	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/internal/shell"
	"kdrill/node/shop"
)

// Demo starts and stops the shop of the demo. Its services are clients of the cluster like those of a [Team], but they
// measure nothing, and run beside measurements and drills. They use the proxy, which reports their waits.
type Demo struct {
	team Team
	// Scene names the incident that the caller stages after Start. The shop then has no broken order of its own.
	Scene string
}

// RunningScene returns the Scene with which the shop was started, or "" if there is none or the cluster is down.
func (d Demo) RunningScene(ctx context.Context) string {
	_, services, err := d.look(ctx)
	if err != nil || len(services) == 0 {
		return ""
	}
	return services[0].Settings[shop.SceneSetting]
}

// Demo returns the demo on the cluster of the team.
func (t Team) Demo() Demo {
	t.demo = true
	return Demo{team: t}
}

// ErrDemoRuns and ErrNoDemo are the errors for a start or a stop that has nothing to do.
var (
	ErrDemoRuns = errors.New("the demo is already running: kdrill demo stop removes it")
	ErrNoDemo   = errors.New("the demo is not running: kdrill demo starts it")
)

// Start creates the topics of the shop and starts its services. It returns when they work. After an error, it removes
// them again. It first removes the leftovers of a start that was killed.
func (d Demo) Start(ctx context.Context) ([]Running, error) {
	note, err := d.team.lockNote(ctx)
	if err != nil {
		return nil, err
	}
	defer note.unlock()
	status, before, err := d.look(ctx)
	switch {
	case err != nil:
		return nil, err
	case status.Attached != nil:
		return nil, fmt.Errorf("kdrill did not start cluster %s: the demo runs only on local clusters", status.Name)
	case hasAllServices(before):
		return before, ErrDemoRuns
	}
	if err := d.team.removeAll(ctx, note); err != nil {
		return nil, err
	}
	err = d.create(ctx, note)
	if err == nil {
		return d.team.Look(ctx)
	}
	if note.has(createsTopics) {
		cleanup, cancel := context.WithTimeout(context.WithoutCancel(ctx), d.team.Timeout)
		defer cancel()
		err = errors.Join(err, d.team.removeAll(cleanup, note))
	}
	return nil, err
}

func (d Demo) look(ctx context.Context) (cluster.Status, []Running, error) {
	ctx, cancel := context.WithTimeout(ctx, d.team.Timeout)
	defer cancel()
	return d.team.look(ctx)
}

// create creates the shop on a cluster that has nothing of it.
func (d Demo) create(ctx context.Context, note *startNote) error {
	limited, cancel := context.WithTimeout(ctx, d.team.Timeout)
	defer cancel()
	status, err := d.team.Cluster.Status(limited)
	if err != nil {
		return err
	}
	connection, err := dial(status)
	if err != nil {
		return err
	}
	defer connection.Close()
	if err := vacantForShop(limited, connection); err != nil {
		return err
	}
	if err := note.add(createsTopics); err != nil {
		return err
	}
	whole, stop := context.WithTimeout(context.WithoutCancel(ctx), d.team.Timeout) // so that no request overtakes the cleanup
	defer stop()
	if err := createShopTopics(whole, connection, status, d.Scene); err != nil {
		return err
	}
	names, err := d.addServices(whole, status, note)
	for _, name := range names {
		if err == nil {
			err = d.team.await(limited, name)
		}
	}
	return err
}

// vacantForShop returns an error if a topic or a group has a name of the shop, because it would be deleted with the shop.
func vacantForShop(ctx context.Context, connection *brokers) error {
	admin := kadm.NewClient(connection.Client)
	topics, err := admin.ListTopics(ctx)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	groups, err := admin.ListGroups(ctx)
	if err != nil {
		return fmt.Errorf("list groups: %w", err)
	}
	taken := func(what string) error {
		other := shell.Command("kdrill demo").With("--cluster", "demo")
		return shell.Advise(errors.New("the demo needs the name of "+what), "delete it, or use another cluster:", other)
	}
	for _, s := range shop.Services {
		if _, exists := groups[s.Group()]; exists && s.Group() != "" {
			return taken("group " + s.Group())
		}
		if topics.Has(s.Writes) {
			return taken("topic " + s.Writes)
		}
	}
	return nil
}

// A partition of the shop keeps about nine hours of records, and Kafka deletes only whole segments. With less, or with a limit by time
// that a night exceeds, the stuck group would also be about to lose records.
const (
	shopRetentionBytes = 4 << 20
	shopSegmentBytes   = 1 << 20
)

// createShopTopics creates the topics with the mark of the shop. They survive the loss of a broker if the
// cluster is large enough, and their retention limits the disk space of a forgotten demo.
func createShopTopics(ctx context.Context, connection *brokers, status cluster.Status, scene string) error {
	brokers := len(slices.DeleteFunc(slices.Clone(status.Nodes), func(n cluster.NodeStatus) bool { return n.Role != cluster.Broker }))
	replicas := min(brokers, 3)
	configs := map[string]*string{
		"min.insync.replicas": new(strconv.Itoa(max(replicas-1, 1))),
		"retention.ms":        new("86400000"),
		"segment.ms":          new("3600000"),
	}
	if scene == "" { // a scene writes at a rate of its own
		configs["retention.bytes"] = new(strconv.Itoa(shopRetentionBytes))
		configs["segment.bytes"] = new(strconv.Itoa(shopSegmentBytes))
	}
	configs[shopMark.key] = new(shopMark.value)
	for _, name := range shop.Topics {
		err := operate.OnceGone(ctx, func() error {
			topic, err := kadm.NewClient(connection.Client).CreateTopic(ctx, shop.Partitions, int16(replicas), configs, name)
			if err = cmp.Or(err, topic.Err); err != nil && topic.ErrMessage != "" {
				return fmt.Errorf("%w (%s)", err, topic.ErrMessage)
			}
			return err
		})
		if err != nil {
			return fmt.Errorf("create topic %s: %w; if brokers are down, kdrill heal starts them", name, err)
		}
	}
	return nil
}

// shopProcesses returns each service once for each of its members. The last service has one, so it completes the shop.
func shopProcesses() (all []shop.Service) {
	for _, s := range shop.Services {
		all = append(all, slices.Repeat([]shop.Service{s}, s.Members)...)
	}
	return all
}

// hasAllServices reports whether each service of the shop has at least one member.
func hasAllServices(running []Running) bool {
	services := map[string]bool{}
	for _, r := range running {
		services[r.Settings[cluster.DemoSetting]] = true
	}
	return len(services) >= len(shop.Services)
}

// addServices starts the proxy if none runs, and the services.
func (d Demo) addServices(ctx context.Context, status cluster.Status, note *startNote) (names []string, err error) {
	_, hadProxy := status.Proxy()
	if !hadProxy {
		if err := note.add(opensProxy); err != nil {
			return nil, err
		}
	}
	proxy, err := d.team.Cluster.OpenProxy(ctx, d.team.By)
	if err != nil {
		return nil, fmt.Errorf("the proxy between the shop and the cluster does not start: %w", err)
	}
	for i, s := range shopProcesses() {
		settings := map[string]string{cluster.DemoSetting: s.Name, "bootstrap.servers": proxy.Address}
		if d.Scene != "" {
			settings[shop.SceneSetting] = d.Scene
		}
		if s.Reads != "" {
			settings["consume"], settings["group.id"], settings["session.timeout.ms"] = s.Reads, s.Group(), strconv.FormatInt(shop.SessionTimeout.Milliseconds(), 10)
		}
		if i == 0 && !hadProxy { // the proxy is removed with this client
			settings[openedSetting] = proxy.Name
		}
		name, err := d.team.Cluster.AddClient(ctx, s.Name, settings, d.team.By)
		if err != nil {
			return names, err
		}
		names = append(names, name)
	}
	return names, nil
}

// Stop stops the services. It removes them with their topics and groups, and the proxy if only they have used it.
func (d Demo) Stop(ctx context.Context) error {
	note, err := d.team.lockNote(ctx)
	if err != nil {
		return err
	}
	defer note.unlock()
	all, err := d.team.Look(ctx)
	if err != nil {
		return err
	}
	if len(all) == 0 && !note.has(createsTopics) {
		return ErrNoDemo
	}
	return d.team.removeAll(ctx, note)
}

// discardCommand returns the command that removes the clients of the team.
func (t Team) discardCommand() string {
	if t.demo {
		return "kdrill demo stop"
	}
	return "kdrill client stop --discard"
}
