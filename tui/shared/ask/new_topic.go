package ask

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// cleanupPolicies has the value of cleanup.policy for each choice.
var cleanupPolicies = map[string]string{"delete": "delete", "compact": "compact", "both": "compact,delete"}

// newTopic is the state of the form for a new topic.
type newTopic struct {
	data     contract.Data
	brokers  int               // including those that are down
	defaults map[string]string // of the cluster, nil while they are unknown
	unknown  string            // why they are
	form     *form.Form
	layout   *placement // nil while a number is wrong
}

// NewTopic opens a form to create a topic. It shows the cluster's defaults as soon as they are known, and never waits for them.
func NewTopic(d contract.Data) []ui.Request {
	n := &newTopic{data: d, brokers: operate.KnownBrokers(cmp.Or(d.Snapshot, &admin.Snapshot{}))}
	n.unknown = "reading the cluster's default"
	dialog := form.New(form.Form{
		Title: "Create a topic", Verb: "create", Fields: n.fields(),
		OnChange: n.adapt, OnAnswer: n.takeDefaults,
		PreviewHeight: placementHeight(n.brokers),
		Preview:       func(width, height int) []ui.Line { return n.layout.lines(width, height) },
		Line: func(v form.Values) string {
			o, _ := n.read(v)
			o.Topic = cmp.Or(o.Topic, "NAME")
			return d.Line(o)
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			o, err := n.read(v)
			if err != nil {
				return nil, err
			}
			plan, err := o.Plan(d.Snapshot)
			if harms := plan.Harms(); len(harms) > 0 {
				err = errors.New(harms[0].Text)
			}
			return []ui.Request{o}, err
		},
	})
	return []ui.Request{ui.Ask{Overlay: dialog}, contract.ReadTopicDefaults{}}
}

func (n *newTopic) fields() []form.Field {
	ofBrokers := ""
	if n.brokers > 0 {
		ofBrokers = "the cluster has " + human.Plural(n.brokers, "broker")
		if down := n.brokers - n.data.Snapshot.Members(); down > 0 {
			ofBrokers += fmt.Sprintf(", %d down", down)
		}
	}
	return []form.Field{
		{Name: "name", Help: "Letters, digits, dot, underscore and hyphen.", Check: n.checkName},
		{
			Name: "partitions", Value: "3", Proposed: true, Width: form.NumberWidth,
			Help:  "A group has at most one consumer for each partition. You can add partitions later, but not remove them.",
			Check: func(text string) error { _, err := whole("partitions", text); return err },
		},
		{
			Name: "replicas", Value: strconv.Itoa(max(1, min(3, n.brokers))), Proposed: true, Width: form.NumberWidth, Note: ofBrokers,
			Help: "The replication factor: so many brokers have a copy of each partition.", Check: n.checkReplicas,
		},
		{
			Name: "min ISR", Width: form.NumberWidth, Check: n.checkMinISR,
			Help: "Below min ISR, writes with acks=all are refused.",
		},
		{
			Name: "cleanup", Choices: []string{"delete", "compact", "both"},
			Help: "delete removes records after the retention. compact keeps the latest record of each key.",
		},
		{
			Name: "retention", Width: form.QuantityWidth, Completions: []string{"forever"},
			Help:  "How long records are kept, such as 7d, 12h or forever.",
			Check: func(text string) error { _, err := readRetention(text); return err },
		},
		{
			Name: "configs", Completions: configCompletions(), Help: "name=value, separated by spaces, such as max.message.bytes=5MB.",
			Check: func(string) error { _, err := n.configs(n.form.Values()); return err },
		},
	}
}

func (n *newTopic) checkName(text string) error {
	name := strings.TrimSpace(text)
	if _, exists := cmp.Or(n.data.Snapshot, &admin.Snapshot{}).Topic(name); exists {
		return fmt.Errorf("there is already a topic %s", name)
	}
	return operate.CreateTopic{Topic: name}.Check()
}

func (n *newTopic) checkReplicas(text string) error {
	replicas, err := whole("replicas", text)
	if err == nil && n.brokers > 0 && replicas > n.brokers {
		return fmt.Errorf("%d replicas need %[1]d brokers, but the cluster has only %d", replicas, n.brokers)
	}
	if usable := operate.MaxReplicas(cmp.Or(n.data.Snapshot, &admin.Snapshot{})); usable > 0 && replicas > usable {
		return fmt.Errorf("%d replicas need %[1]d running brokers: start a stopped one, or type %d", replicas, usable)
	}
	return err
}

func (n *newTopic) checkMinISR(text string) error {
	if strings.TrimSpace(text) == "" {
		return nil
	}
	minISR, err := whole("min ISR", text)
	if replicas, _ := whole("replicas", n.form.Field("replicas").Text()); replicas > 0 && minISR > replicas {
		return fmt.Errorf("min ISR %d needs %[1]d replicas, but the topic has only %d", minISR, replicas)
	}
	return err
}

// readRetention returns the value of retention.ms. A bare number is refused, because Kafka would take it for milliseconds.
func readRetention(text string) (string, error) {
	text = strings.TrimSpace(text)
	if text == "forever" || text == "-1" {
		return "-1", nil
	}
	_, notBare := strconv.Atoi(text)
	if _, err := phrases.ParseConfig(retentionConfig, text); text != "" && (err != nil || notBare == nil) {
		return "", fmt.Errorf("retention %s: write a time with a unit, such as 7d, 12h or 30min, or forever", text)
	}
	return text, nil
}

// cleanupChoice returns the choice for a value of cleanup.policy, or "".
func cleanupChoice(policy string) string {
	compacts, deletes := strings.Contains(policy, "compact"), strings.Contains(policy, "delete")
	switch {
	case compacts && deletes:
		return "both"
	case compacts:
		return "compact"
	case deletes:
		return "delete"
	}
	return ""
}

// configs returns the configs of all fields. A value that the user has not changed is left out, so that the topic inherits it.
func (n *newTopic) configs(v form.Values) (map[string]string, error) {
	configs, err := readConfigs(v.Get("configs"))
	if err != nil {
		return nil, err
	}

	own := map[string]string{minISRConfig: v.Get("min ISR")}
	own[retentionConfig], _ = readRetention(v.Get("retention")) // its field shows the error
	if n.form.Field("cleanup").IsEdited() {
		own[cleanupConfig] = cleanupPolicies[v.Get("cleanup")]
	}
	for _, name := range slices.Sorted(maps.Keys(own)) {
		if own[name] == "" {
			continue
		}
		if _, isRepeated := configs[name]; isRepeated {
			return nil, fmt.Errorf("%s is also set in its own field: remove it from the configs", name)
		}
		configs[name] = own[name]
	}
	return configs, nil
}

func (n *newTopic) read(v form.Values) (operate.CreateTopic, error) {
	partitions, wrongPartitions := whole("partitions", v.Get("partitions"))
	replicas, wrongReplicas := whole("replicas", v.Get("replicas"))
	configs, wrongConfigs := n.configs(v)
	o := operate.CreateTopic{Topic: v.Get("name"), Partitions: int32(partitions), ReplicationFactor: int16(replicas), Configs: configs}
	return o, cmp.Or(wrongPartitions, wrongReplicas, wrongConfigs)
}

func (n *newTopic) takeDefaults(f *form.Form, answer any) {
	read, ok := answer.(contract.TopicDefaults)
	if !ok {
		return
	}
	n.defaults = read.Configs
	n.unknown = "the cluster's default is unknown"

	for name, config := range map[string]string{"partitions": kclient.DefaultPartitions, "replicas": kclient.DefaultReplicas} {
		if value, isSet := read.Configs[config]; isSet && !f.Field(name).IsEdited() {
			f.Field(name).Set(value, true)
		}
	}
}

const clusterDefault = "(cluster default)"

// adapt shows what applies to the fields that the user has left alone, and what follows from all values.
func (n *newTopic) adapt(f *form.Form, _ string) []ui.Request {
	n.form = f
	v := f.Values()
	typed, _ := readConfigs(v.Get("configs")) // its field shows the error
	inherited := func(config string) (value, note string) {
		if value, isTyped := typed[config]; isTyped {
			return value, "from the configs"
		}
		if value, isKnown := n.defaults[config]; isKnown {
			return value, clusterDefault
		}
		return "", n.unknown
	}

	for name, config := range map[string]string{"min ISR": minISRConfig, "retention": retentionConfig} {
		field := f.Field(name)
		value, note := inherited(config)
		field.Placeholder, field.Note = phrases.ConfigWords(config, value), ""
		if v.Get(name) == "" {
			field.Note = note
		}
	}

	cleanup := f.Field("cleanup")
	cleanup.Note = ""
	if policy, note := inherited(cleanupConfig); !cleanup.IsEdited() {
		cleanup.Set(cleanupChoice(policy), false)
		cleanup.Note = note
		if note == clusterDefault { // beside the last choice, it would seem to describe that one
			cleanup.Note = "(default: " + cleanup.Text() + ")"
		}
	}
	if cleanup.Text() == "compact" {
		f.Field("retention").Note = "no effect with compact alone"
	}

	o, _ := n.read(f.Values())
	minISR, _ := strconv.Atoi(cmp.Or(v.Get("min ISR"), f.Field("min ISR").Placeholder)) // 0 is unknown
	n.layout = nil
	if n.checkMinISR(v.Get("min ISR")) == nil {
		n.layout = newPlacement(n.data.Snapshot, int(o.Partitions), int(o.ReplicationFactor), max(minISR, 0))
	}
	return nil
}
