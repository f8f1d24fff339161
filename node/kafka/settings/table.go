package settings

import (
	_ "embed"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/properties"
)

// Definition describes one configuration.
type Definition struct {
	Name    string
	Type    kmsg.ConfigType
	Default *string  // nil if there is none
	Least   float64  // of a number
	Most    float64  // of a number
	Choices []string // for a text or a list; empty allows any value
	Broker  string   // for topics: the broker's property with the default value
	Doc     string   // one sentence; for topics' configurations and for properties that have an effect here
	gone    bool     // a newer Kafka no longer has it
}

// DefaultText returns the default, or "" if there is none.
func (d Definition) DefaultText() string {
	if d.Default == nil {
		return ""
	}
	return *d.Default
}

// Table holds definitions sorted by name.
type Table []Definition

var (
	//go:embed broker.tsv
	brokerText string
	//go:embed kraft.tsv
	kraftText string
	//go:embed topic.tsv
	topicText string
	//go:embed kraft_topic.tsv
	kraftTopicText string
	//go:embed group.tsv
	groupText string
)

// HTTPListener is a property in server.properties that Apache does not have: host:port of /metrics and /healthz.
const HTTPListener = "kdrill.http.listener"

// WeaknessFile is the property with the file of package weakness. Only the brokers of a copy have it.
const WeaknessFile = "kdrill.weakness.file"

// PausesFile is the property with the file of the paused followers in a local cluster.
const PausesFile = "kdrill.pauses.file"

// Broker returns the properties of server.properties in a cluster with ZooKeeper, which are those of Kafka 3.9.
func Broker() Table { return documented(parse(brokerText)) }

// KRaft returns the properties of server.properties in a cluster without ZooKeeper: those of Kafka 4, and the older
// ones, which Kafka 4 ignores.
func KRaft() Table { return documented(parse(brokerText).with(parse(kraftText))) }

// documented returns a table with kdrill's own properties and the documentation of all properties that have an effect here.
func documented(t Table) Table {
	const optional = "\tstring\t-\n"
	t = t.with(parse(HTTPListener + optional + DiskSize + optional + PausesFile + optional + WeaknessFile + optional))
	for name, doc := range used() {
		if i, ok := t.index(name); ok {
			t[i].Doc = doc
		}
	}
	for _, d := range Topic() {
		if i, ok := t.index(d.Broker); ok {
			t[i].Doc = d.Doc
		}
	}
	return t
}

// Topic returns the configurations of topics in a cluster with ZooKeeper.
func Topic() Table { return parse(topicText) }

// KRaftTopic returns the configurations of topics in a cluster without ZooKeeper.
func KRaftTopic() Table { return parse(topicText).with(parse(kraftTopicText)) }

// with adds definitions to a table. They replace those with the same name.
func (t Table) with(others Table) Table {
	t = slices.DeleteFunc(t, func(d Definition) bool { _, ok := others.Find(d.Name); return ok })
	for _, d := range others {
		if !d.gone {
			t = append(t, d)
		}
	}
	t.sort()
	return t
}

func (t Table) sort() {
	slices.SortFunc(t, func(a, b Definition) int { return strings.Compare(a.Name, b.Name) })
}

// Group returns the configurations of groups.
func Group() Table { return parse(groupText) }

func parse(text string) Table {
	var t Table
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		columns := append(strings.Split(strings.TrimSuffix(line, "\n"), "\t"), "", "", "", "")
		d := Definition{Name: columns[0], Type: typeNamed(columns[1]), Least: math.Inf(-1), Most: math.Inf(1), Broker: columns[4], Doc: columns[5], gone: columns[1] == "gone"}
		if columns[2] != "-" {
			d.Default = &columns[2]
		}
		if low, high, ok := strings.Cut(columns[3], ".."); ok {
			d.Least = numberOr(low, d.Least)
			d.Most = numberOr(high, d.Most)
		} else if columns[3] != "" {
			d.Choices = strings.Split(columns[3], "|")
		}
		t = append(t, d)
	}
	t.sort()
	return t
}

func numberOr(text string, fallback float64) float64 {
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		return n
	}
	return fallback
}

func typeNamed(name string) kmsg.ConfigType {
	switch name {
	case "boolean":
		return kmsg.ConfigTypeBoolean
	case "short":
		return kmsg.ConfigTypeShort
	case "int":
		return kmsg.ConfigTypeInt
	case "long":
		return kmsg.ConfigTypeLong
	case "double":
		return kmsg.ConfigTypeDouble
	case "list":
		return kmsg.ConfigTypeList
	case "class":
		return kmsg.ConfigTypeClass
	case "password":
		return kmsg.ConfigTypePassword
	}
	return kmsg.ConfigTypeString
}

// Find returns the definition for a name.
func (t Table) Find(name string) (Definition, bool) {
	i, ok := t.index(name)
	if !ok {
		return Definition{}, false
	}
	return t[i], true
}

func (t Table) index(name string) (int, bool) {
	return slices.BinarySearchFunc(t, name, func(d Definition, name string) int { return strings.Compare(d.Name, name) })
}

// Check returns an error if a value is invalid.
func (d Definition) Check(value string) error {
	value = strings.TrimSpace(value)
	switch d.Type {
	case kmsg.ConfigTypeBoolean:
		if !strings.EqualFold(value, "true") && !strings.EqualFold(value, "false") {
			return fmt.Errorf("%q is neither true nor false", value)
		}
	case kmsg.ConfigTypeShort:
		return d.checkWhole(value, 16)
	case kmsg.ConfigTypeInt:
		return d.checkWhole(value, 32)
	case kmsg.ConfigTypeLong:
		return d.checkWhole(value, 64)
	case kmsg.ConfigTypeDouble:
		n, err := strconv.ParseFloat(value, 64)
		if err != nil {
			return fmt.Errorf("%q is not a number", value)
		}
		return d.checkRange(n)
	case kmsg.ConfigTypeList:
		if strings.HasSuffix(d.Name, "replication.throttled.replicas") {
			return checkThrottled(value)
		}
		for _, item := range properties.List(value) {
			if err := d.checkChoice(item); err != nil {
				return err
			}
		}
	case kmsg.ConfigTypeString:
		if strings.HasSuffix(d.Name, "max.connections.per.ip.overrides") {
			return checkOverrides(value)
		}
		if d.Name == DiskSize {
			return CheckDiskSize(value)
		}
		return d.checkChoice(value)
	}
	return nil
}

// Validate is Check with Kafka's error texts.
func (d Definition) Validate(value string) error {
	if err := d.Check(value); err != nil {
		return fmt.Errorf("invalid value %s for configuration %s: %w", strings.TrimSpace(value), d.Name, err)
	}
	return nil
}

func (d Definition) checkWhole(value string, bits int) error {
	n, err := strconv.ParseInt(value, 10, bits)
	if err != nil {
		return fmt.Errorf("%q is not a whole number of %d bits", value, bits)
	}
	return d.checkRange(float64(n))
}

func (d Definition) checkRange(n float64) error {
	switch {
	case n < d.Least:
		return fmt.Errorf("%v is less than %v", n, d.Least)
	case n > d.Most:
		return fmt.Errorf("%v is more than %v", n, d.Most)
	}
	return nil
}

func (d Definition) checkChoice(value string) error {
	if len(d.Choices) > 0 && !slices.Contains(d.Choices, value) {
		return fmt.Errorf("%q is none of %s", value, strings.Join(d.Choices, ", "))
	}
	return nil
}

// checkThrottled checks a list of replicas: * for all replicas, or partition:broker,…
func checkThrottled(value string) error {
	if value == "*" {
		return nil
	}
	for _, item := range properties.List(value) {
		partition, broker, ok := strings.Cut(item, ":")
		_, err1 := strconv.ParseUint(partition, 10, 31)
		_, err2 := strconv.ParseUint(broker, 10, 31)
		if !ok || err1 != nil || err2 != nil {
			return fmt.Errorf("%q is neither * nor partition:broker,partition:broker,…", value)
		}
	}
	return nil
}

// Overrides parses host:number,… and ignores invalid pairs.
func Overrides(value string) map[string]int {
	found := map[string]int{}
	for _, pair := range properties.List(value) {
		if i := strings.LastIndexByte(pair, ':'); i > 0 {
			if n, err := strconv.ParseInt(strings.TrimSpace(pair[i+1:]), 10, 32); err == nil {
				found[strings.TrimSpace(pair[:i])] = int(n)
			}
		}
	}
	return found
}

func checkOverrides(value string) error {
	for _, pair := range properties.List(value) {
		if len(Overrides(pair)) == 0 {
			return fmt.Errorf("%q is not host:number,host:number,…", pair)
		}
	}
	return nil
}
