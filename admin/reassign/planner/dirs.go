package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

// DirRequest asks for even log directories within one broker. Cordoned directories are emptied, unless all are cordoned.
type DirRequest struct {
	Broker    int32
	Dirs      []Dir
	MayMove   func(admin.TopicPartition) bool
	DiskLimit int // percent; 0 for [DefaultDiskLimit]
}

// DirPlan is the result of a [DirRequest].
type DirPlan struct {
	Targets map[admin.TopicPartition]string // the new directory of each replica that moves
	Note    string                          // a sentence if the directories stay uneven
}

// EvenDirs plans with the aim and the disk limit for the bytes of brokers: each directory takes the place of a broker.
func EvenDirs(r DirRequest) (DirPlan, error) {
	plan := DirPlan{Targets: map[admin.TopicPartition]string{}}
	if len(r.Dirs) < 2 || !slices.ContainsFunc(r.Dirs, func(d Dir) bool { return !d.Cordoned }) {
		return plan, nil
	}
	l := newLayout(r.asCluster())
	r.shareRoom(l)
	if l.placeRequired() != nil { // with one replica and no racks, only room can lack
		const text = "%s has no room for the replicas of its cordoned directories below the limit of %s: " +
			"move some to other brokers (kdrill topic move), or raise --disk-limit"
		return plan, noRoomError{fmt.Errorf(text, admin.NodeName(r.Broker), human.Percent(l.diskLimit()))}
	}
	l.findOpenPartitions()
	for round, steps := 0, -1; round < maxRounds && steps != l.steps && !l.countsReplicas; round++ {
		steps = l.steps
		l.evenBytes()
	}
	for _, m := range l.moves() {
		plan.Targets[m.TopicPartition] = r.Dirs[m.To[0]].Path
	}
	plan.Note = r.explain(l)
	return plan, nil
}

// asCluster gives each directory its index as the id of a broker.
func (r DirRequest) asCluster() (*admin.Snapshot, Request) {
	s := &admin.Snapshot{}
	request := Request{Balance: true, DiskLimit: r.DiskLimit}
	topics := map[string][]admin.Partition{}
	for i, dir := range r.Dirs {
		b := admin.Broker{ID: int32(i), Registered: true, Dirs: []admin.LogDir{dir.LogDir}}
		here := []int32{b.ID}
		for at, size := range dir.Sizes {
			b.LogBytes += size
			p := admin.Partition{ID: at.Partition, Leader: b.ID, Replicas: here, ISR: here, Size: size}
			topics[at.Topic] = append(topics[at.Topic], p)
			if r.MayMove(at) {
				request.Partitions = append(request.Partitions, at)
			}
		}
		if dir.Cordoned {
			request.Off = append(request.Off, b.ID)
		}
		s.Brokers = append(s.Brokers, b)
	}
	for _, name := range slices.Sorted(maps.Keys(topics)) {
		slices.SortFunc(topics[name], func(a, b admin.Partition) int { return cmp.Compare(a.ID, b.ID) })
		s.Topics = append(s.Topics, &admin.Topic{Name: name, Partitions: topics[name]})
	}
	return s, request
}

// shareRoom divides the room of each file system among its directories.
func (r DirRequest) shareRoom(l *layout) {
	for i, dir := range NewDisks(r.Broker, r.Dirs, r.DiskLimit, Separate).dirs {
		if f := dir.fileSystem; f != nil && !dir.Cordoned {
			l.brokers[i].disk.rooms = []int64{f.room / f.countOpen()}
		}
	}
}

func (r DirRequest) explain(l *layout) string {
	if l.countsReplicas || l.hasEvenBytes() {
		return ""
	}
	fullest := slices.MaxFunc(l.receivers, byFill)
	emptiest := slices.MinFunc(l.receivers, byFill)
	reason := "the replicas that may move are too large or too few"
	if slices.ContainsFunc(l.open, func(p *partition) bool { return p.has(fullest) && !p.fits(emptiest) }) {
		reason = fmt.Sprintf("%s would be more than %s full", r.Dirs[emptiest.id].Path, human.Percent(l.diskLimit()))
	}
	const text = "%s of %s stays %s its share of the bytes: %s."
	return fmt.Sprintf(text, r.Dirs[fullest.id].Path, admin.NodeName(r.Broker), deviation(fullest.fill()), reason)
}
