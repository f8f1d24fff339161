package fault

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/background"
	"kdrill/node/kafka/weakness"
)

// healAll is [healFaults]. On a copy, it also ends the weaknesses that the nodes have from the original.
func healAll(ctx context.Context, supervisor Healer, by string, report func(Step), nodes ...string) error {
	defer background.Changing(remainsOfFaults)()
	status, err := supervisor.Status(ctx)
	if err != nil {
		return err
	}
	if status.CopyOf != nil && status.Directory != "" {
		if err := healWeaknesses(ctx, supervisor, status, by, report, nodes); err != nil {
			return err
		}
	}
	return healFaults(ctx, supervisor, by, report, nodes...)
}

func healWeaknesses(ctx context.Context, supervisor Nodes, status cluster.Status, by string, report func(Step), nodes []string) error {
	isChosen := func(name string) bool { return len(nodes) == 0 || slices.Contains(nodes, name) }
	isChosenBroker := func(id int32) bool { return isChosen(admin.NodeName(id)) }
	path := weakness.Path(status.Directory)
	before, err := weakness.Read(path)
	if err != nil || before.IsEmpty() {
		return err
	}
	for _, id := range before.FailedDirs {
		if isChosenBroker(id) {
			if err := repairDir(ctx, supervisor, status, id, by); err != nil {
				return err
			}
		}
	}
	for _, n := range status.Nodes {
		if n.Role == cluster.Broker && n.State == cluster.Serving && isChosen(n.Name) && before.Lagging[int32(n.ID)] != nil {
			report(Step{Text: n.Name + " healed: its replicas that were out of sync catch up", Done: &n})
		}
	}
	return weakness.Update(path, func(s *weakness.Set) {
		s.Down = slices.DeleteFunc(s.Down, isChosen)
		s.FailedDirs = slices.DeleteFunc(s.FailedDirs, isChosenBroker)
		for id := range s.Lagging {
			if isChosenBroker(id) {
				delete(s.Lagging, id)
			}
		}
	})
}

// staysBehind reports whether a weakness keeps a broker of a copy from catching up.
func staysBehind(status cluster.Status, n cluster.NodeStatus) bool {
	if status.CopyOf == nil || n.Role != cluster.Broker {
		return false
	}
	all, _ := weakness.Read(weakness.Path(status.Directory)) // empty if the brokers cannot read it either
	return all.Lagging[int32(n.ID)] != nil || slices.Contains(all.FailedDirs, int32(n.ID))
}

// FailingDir returns the log directory of a copy's broker that stands for the failed ones of the original.
func FailingDir(clusterDir string, broker int32) string {
	return filepath.Join(host.NodeFolder(clusterDir, admin.NodeName(broker)), "failing-data")
}

// removedSuffix ends the name under which a failed directory keeps its replicas.
const removedSuffix = ".removed"

// FailDir takes a broker's [FailingDir] away, unless it has failed already. A file takes its place, so that a restart repairs nothing.
func FailDir(clusterDir string, broker int32) error {
	dir := FailingDir(clusterDir, broker)
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return err
	}
	if err := os.Rename(dir, dir+removedSuffix); err != nil {
		return err
	}
	return os.WriteFile(dir, nil, 0o600)
}

// repairDir leaves the broker stopped, because only a start opens a directory again.
func repairDir(ctx context.Context, supervisor Nodes, status cluster.Status, broker int32, by string) error {
	dir := FailingDir(status.Directory, broker)
	if _, err := os.Stat(dir + removedSuffix); errors.Is(err, fs.ErrNotExist) { // the broker was retired
		return nil
	}
	if n, _ := status.Node(admin.NodeName(broker)); n.State.Runs() {
		if err := cause(ctx, supervisor, cluster.Order{Verb: cluster.Stop, Nodes: []string{n.Name}, By: by}, func(Step) {}); err != nil {
			return err
		}
	}
	if err := os.Remove(dir); err != nil {
		return err
	}
	return os.Rename(dir+removedSuffix, dir)
}
