package clone

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/configset"
	"kdrill/cluster/clone/fidelity"
	"kdrill/internal/lazy"
)

// This file reads the output of kafka-topics --describe (TopicCommand in Kafka's source). Its columns have changed between versions, and
// pasted text has spaces for tabs, quotation marks, prompts and broken lines. So only the keys count: each "Topic:" begins a row.

// ErrNoDescription is the error of [ReadDescribed] for any other text.
var ErrNoDescription = errors.New("it has no partitions")

var (
	describedKey = lazy.Regexp(`(Topic|TopicId|PartitionCount|ReplicationFactor|Configs|Partition|Leader|Adding\s*Replicas|` +
		`Removing\s*Replicas|Replicas|Isr|Elr|LastKnownElr|Offline|Observers|MarkedForDeletion):`)
	describedIDs    = lazy.Regexp(`^\d+(, ?\d+)*`)
	describedConfig = lazy.Regexp(`(?:^|[^.])(min\.insync\.replicas|unclean\.leader\.election\.enable|cleanup\.policy)=` +
		`(\d+|true|false|\[?(?:compact|delete)(?:,(?:compact|delete)\b)?)`)
	// lineBreaks has what separates the parts of a broken line: spaces, quotation marks and the signs of editors.
	lineBreaks = lazy.Regexp(`[\s>|\\↩↪]+`)
	// cutConfigs matches the end of a list of configs that stops within a name, or at the sign of a pager.
	cutConfigs = lazy.Regexp(`([>$…,]|(^|,)[a-z][a-z.]*|min\.insync\.replicas=)$`)
	// cutName matches a row that ends before its second key is complete.
	cutName   = lazy.Regexp(`^\s*[\w.-]+(\s+[A-Za-z]*)?[>$…]?` + atEdge)
	topicName = lazy.Regexp(`^[\w.-]{1,249}`)
)

// row has the text after each key.
type row map[string]string

func rowsOf(text string) (rows []row) {
	text = unwrap(text)
	keys := describedKey().FindAllStringSubmatchIndex(text, -1)
	for i, at := range keys {
		end := len(text)
		if i+1 < len(keys) {
			end = keys[i+1][0]
		}
		key := strings.Join(strings.Fields(text[at[2]:at[3]]), "")
		if key == "Topic" {
			rows = append(rows, row{})
		}
		if last := len(rows) - 1; last >= 0 && !rows[last].has(key) {
			rows[last][key] = text[at[1]:end]
		}
	}
	return rows
}

func (r row) has(key string) bool {
	_, has := r[key]
	return has
}

func (r row) endsAtEdge() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(r)), func(text string) bool { return strings.Contains(text, atEdge) })
}

// value returns the rest of the key's line, or the next line if a terminal has moved a lone word there.
func (r row) value(key string) string {
	line, rest, _ := strings.Cut(strings.ReplaceAll(r[key], atEdge, ""), "\n")
	next, _, _ := strings.Cut(rest, "\n")
	if line = strings.TrimSpace(line); line == "" && len(strings.Fields(next)) == 1 {
		return strings.TrimSpace(next)
	}
	return line
}

// ids returns nil for "none", "N/A", -1 and an empty list.
func (r row) ids(key string) (ids []int32, err error) {
	unquoted := strings.NewReplacer(`"`, "", "'", "").Replace(r.value(key))
	for word := range strings.FieldsFuncSeq(describedIDs().FindString(unquoted), func(c rune) bool { return c == ',' || c == ' ' }) {
		id, err := strconv.ParseInt(word, 10, 32)
		if err != nil || id > maxDescribedID || slices.Contains(ids, int32(id)) || len(ids) == maxDescribedReplicas {
			return nil, fmt.Errorf("%s has the wrong number %.20s", key, word)
		}
		ids = append(ids, int32(id))
	}
	return ids, nil
}

const (
	maxDescribedID       = 1<<31 - 1000 // leaves ids for the controllers
	maxDescribedReplicas = 100
)

type describedTopic struct {
	count      int // of partitions, 0 without a heading
	configs    map[string]string
	partitions map[int32]admin.Partition

	isCut         bool // a line has lost a part that matters
	mayBeCut      bool // or it is only the longest one
	hasAllConfigs bool
}

type description struct {
	topics  map[string]*describedTopic
	adding  map[int32]bool // the brokers that a move adds somewhere
	mode    admin.Mode
	hasELR  bool // the tool is from Kafka 3.8 or later
	hasTabs bool
}

// ReadDescribed returns the cluster in the output of kafka-topics --describe, and what that text lacks.
func ReadDescribed(text string, at time.Time) (*admin.Snapshot, []fidelity.Difference, error) {
	d := description{topics: map[string]*describedTopic{}, adding: map[int32]bool{}, hasTabs: strings.Contains(text, "\t")}
	for _, r := range rowsOf(text) {
		if err := d.add(r); err != nil {
			return nil, nil, err
		}
	}
	s, incomplete := d.snapshot(at)
	switch {
	case len(s.Topics) == 0 && len(incomplete) == 0:
		return nil, nil, ErrNoDescription
	case len(s.Topics) == 0:
		return nil, nil, fmt.Errorf("%s lacks partitions: paste the whole output of kafka-topics --describe, without a filter or a pager",
			incomplete[0])
	case s.Members() == 0:
		return nil, nil, errors.New("no partition has a leader, so the text shows no running broker: " +
			"paste the output for all topics, without --unavailable-partitions")
	}
	var lacks Shape
	lacks.note(fidelity.Contents,
		"The text has no racks, hosts, quorum, sizes, groups or configs of brokers, and no broker without replicas.")
	lacks.doubtFor(fidelity.HiddenTopics, incomplete, "Left out, because the text lacks some of their partitions",
		"Paste the whole output.")
	d.noteCuts(&lacks)
	lacks.add(fidelity.Difference{
		Kind: fidelity.SomeTopics, Text: "The copy has only the topics of the text.", Assumption: "the text has all topics",
	})
	return s, lacks.Differences, nil
}

func (d *description) noteCuts(lacks *Shape) {
	var cut, wide []string
	for _, name := range slices.Sorted(maps.Keys(d.topics)) {
		if t := d.topics[name]; t.isCut {
			cut = append(cut, name)
		} else if t.mayBeCut {
			wide = append(wide, name)
		}
	}
	lacks.doubtFor(fidelity.DamagedText, cut, "The lines of these topics are cut, so their min ISR or their ISR is unknown",
		"Write the output into a file, without a pager.")
	lacks.assumeFor(fidelity.WideText, wide, "A pager may have cut the min ISR or the ISR from the longest lines, those of",
		"the longest lines of the text are not cut")
}

func (t *describedTopic) addHeading(r row, hasTabs bool) {
	t.count, _ = strconv.Atoi(describedIDs().FindString(r.value("PartitionCount")))
	for _, match := range describedConfig().FindAllStringSubmatch(lineBreaks().ReplaceAllString(r["Configs"], ""), -1) {
		t.configs[match[1]] = strings.TrimPrefix(match[2], "[")
	}
	if t.configs[minISR] != "" {
		return
	}
	configs, _, isAtEdge := strings.Cut(r["Configs"], atEdge)
	configs = strings.NewReplacer(",delete", "", ",compact", "").Replace(strings.TrimSpace(configs))
	isCut := isAtEdge && cutConfigs().MatchString(configs) || !r.has("Configs") && r.endsAtEdge()
	t.isCut = t.isCut || isCut
	t.mayBeCut = t.mayBeCut || isAtEdge
	t.hasAllConfigs = r.has("Configs") && !isCut && (!isAtEdge || hasTabs) // a screen has no tabs
}

// checkISR notes an ISR that ends at the edge of the text, and lacks replicas.
func (t *describedTopic) checkISR(r row, p admin.Partition) {
	if isr, _, isAtEdge := strings.Cut(r["Isr"], atEdge); isAtEdge && len(p.ISR) < len(p.Replicas) {
		t.mayBeCut = true
		t.isCut = t.isCut || strings.ContainsAny(isr, ">$…") || strings.HasSuffix(isr, ",")
	}
}

func (d *description) add(r row) error {
	name := topicName().FindString(r.value("Topic"))
	isRow := r.has("Partition") || r.has("PartitionCount") || r.has("TopicId") || cutName().MatchString(r["Topic"])
	if name == "" || !isRow { // such as a line of a log
		return nil
	}
	t := d.topics[name]
	if t == nil {
		t = &describedTopic{partitions: map[int32]admin.Partition{}, configs: map[string]string{}}
		d.topics[name] = t
	}
	if r.has("PartitionCount") {
		t.addHeading(r, d.hasTabs)
		return nil
	}
	p, isComplete, err := d.partition(r)
	if err != nil {
		return fmt.Errorf("topic %s: %w", name, err)
	}
	if before, isKnown := t.partitions[p.ID]; isKnown && isComplete && !before.Same(&p) {
		return fmt.Errorf("%s/%d appears twice, in different states: keep the output of one command", name, p.ID)
	}
	if isComplete {
		t.partitions[p.ID] = p
		t.checkISR(r, p)
	}
	t.isCut = t.isCut || !isComplete && r.endsAtEdge()
	return nil
}

func (d *description) partition(r row) (p admin.Partition, isComplete bool, err error) {
	lists := map[string][]int32{}
	for _, key := range []string{"Partition", "Leader", "Replicas", "Isr", "Elr", "LastKnownElr", "AddingReplicas"} {
		if lists[key], err = r.ids(key); err != nil {
			return p, false, err
		}
	}
	if len(lists["Partition"]) != 1 || len(lists["Replicas"]) == 0 || !r.has("Leader") || !r.has("Isr") {
		return p, false, nil
	}
	first := func(ids []int32) int32 { return append(ids, -1)[0] }
	p = admin.Partition{
		ID: lists["Partition"][0], Leader: first(lists["Leader"]), Replicas: lists["Replicas"], ISR: lists["Isr"],
		Adding: int32(len(lists["AddingReplicas"])), Start: -1, End: -1, PerSecond: -1,
	}
	if slices.ContainsFunc(slices.Concat(lists["Leader"], p.ISR), func(id int32) bool { return !slices.Contains(p.Replicas, id) }) {
		return p, false, fmt.Errorf("partition %d has a leader or an ISR outside of its replicas: paste its line again", p.ID)
	}
	for _, id := range lists["AddingReplicas"] {
		d.adding[id] = true
	}
	d.hasELR = d.hasELR || r.has("Elr")
	if r.has("Elr") && !strings.HasPrefix(r.value("Elr"), "N") { // only KRaft answers DescribeTopicPartitions
		d.mode = admin.ModeKRaft
		p.Eligible = &admin.Eligible{Replicas: lists["Elr"], LastLeader: first(lists["LastKnownElr"])}
	}
	return p, p.Leader < 0 || slices.Contains(p.ISR, p.Leader), nil
}

func (d *description) snapshot(at time.Time) (s *admin.Snapshot, incomplete []string) {
	s = &admin.Snapshot{At: at, GroupsAt: at, Mode: d.mode}
	for _, name := range slices.Sorted(maps.Keys(d.topics)) {
		described := d.topics[name]
		t := &admin.Topic{Name: name, Internal: partitionCounts[name] != ""}
		t.Partitions = slices.SortedFunc(maps.Values(described.partitions),
			func(a, b admin.Partition) int { return cmp.Compare(a.ID, b.ID) })
		if n := len(t.Partitions); n == 0 || n < described.count || int(t.Partitions[n-1].ID) != n-1 {
			incomplete = append(incomplete, name)
			continue
		}
		t.MinISR, _ = strconv.Atoi(described.configs[minISR])
		if t.MinISR == 0 && d.hasELR && described.hasAllConfigs { // without --zookeeper, the tool only leaves out Kafka's defaults
			t.MinISR = 1
		}
		s.Topics = append(s.Topics, t)
		s.ConfigSets = append(s.ConfigSets,
			configset.ConfigSet{ConfigOwner: configset.ConfigOwner{Name: name, IsTopic: true}, Values: described.configs})
	}
	d.addBrokers(s)
	return s, incomplete
}

// addBrokers takes a broker for dead if it is in sync nowhere.
func (d *description) addBrokers(s *admin.Snapshot) {
	runs := maps.Clone(d.adding)
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			for _, id := range p.Replicas {
				runs[id] = runs[id] || p.Leader >= 0 && slices.Contains(p.ISR, id)
			}
			if len(p.EligibleReplicas()) > 0 {
				s.Features = []admin.Feature{{Name: elrFeature, Level: 1}}
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(runs)) {
		s.Brokers = append(s.Brokers, admin.Broker{ID: id, Registered: runs[id]})
	}
}
