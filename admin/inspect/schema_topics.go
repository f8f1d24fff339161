package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
	"kdrill/admin/security"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// SchemaTopics lists the topics whose newest records have a schema, and those that a subject is named after.
type SchemaTopics struct {
	Subject string // empty for all
}

// TopicSchema is the value of a row of [SchemaTopics].
type TopicSchema struct {
	Topic string `json:"topic"`
	Part  string `json:"part,omitempty"` // key or value
	// Schema is the schema of a record, such as "orders-value v3, Avro", or a subject if it was not found in a record.
	Schema   string `json:"schema"`
	Observed bool   `json:"observed"` // in records; otherwise the name of the subject says so
}

const (
	newestRecords = 20              // that are read per topic
	mostTopics    = 200             // whose records are read
	topicTime     = 5 * time.Second // for the records of a topic
)

// Read implements Page.
func (p SchemaTopics) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	registry, err := recordio.Registry(c)
	if err != nil {
		return nil, err
	}
	subjects, err := registry.Subjects(ctx)
	if err != nil {
		return nil, err
	}
	if p.Subject != "" {
		subjects = slices.DeleteFunc(subjects, func(s schemas.Subject) bool { return s.Name != p.Subject })
		if len(subjects) == 0 {
			return nil, fmt.Errorf("there is no subject %s", p.Subject)
		}
	}
	topics, err := topicNames(ctx, c)
	if err != nil {
		return nil, err
	}
	list := &List{Columns: []Column{
		{Title: "topic", Kind: tabular.Name, Fill: true},
		{Title: "part"},
		{Title: "schema", Max: 60},
		{Title: "known from", Priority: 1},
	}}
	named := namedAfter(subjects, topics)
	if p.Subject != "" && len(named) > 0 { // other topics are unlikely
		topics = []string{named[0].Topic}
	}
	if len(topics) > mostTopics {
		why := fmt.Sprintf("Only the records of the first %d of %s topics were read.", mostTopics, human.Count(int64(len(topics))))
		list.omit(omission("records", why))
		topics = topics[:mostTopics]
	}
	found, problems := make([][]TopicSchema, len(topics)), make([]error, len(topics))
	parallel(len(topics), func(i int) { found[i], problems[i] = newestSchemas(ctx, c, topics[i]) })
	all := slices.Concat(found...)
	for i, err := range problems {
		if err != nil {
			list.omit(omission("records", human.Sentence(fmt.Sprintf("The records of %s could not be read: %v", topics[i], err))))
		}
	}
	all = slices.DeleteFunc(all, func(s TopicSchema) bool { return p.Subject != "" && schemas.SubjectOf(s.Schema) != p.Subject })
	for _, n := range named {
		if !slices.ContainsFunc(all, func(s TopicSchema) bool { return s.Topic == n.Topic && schemas.SubjectOf(s.Schema) == n.Schema }) {
			all = append(all, n)
		}
	}
	for _, s := range all {
		from := tabular.Cell{Text: "its newest records"}
		if !s.Observed {
			from = tabular.Cell{Text: "the subject's name", Role: themes.Dim}
		}
		list.Rows = append(list.Rows, Row{
			ID: s.Topic + " " + s.Part + " " + s.Schema, Value: s,
			Cells: []tabular.Cell{{Text: s.Topic, Role: themes.Strong}, {Text: s.Part}, {Text: s.Schema}, from},
		})
	}
	slices.SortStableFunc(list.Rows, func(a, b Row) int { return strings.Compare(a.ID, b.ID) })
	return list, nil
}

// topicNames returns the names of the topics without Kafka's own.
func topicNames(ctx context.Context, c *kclient.Client) (names []string, err error) {
	meta, err := c.Metadata(ctx)
	if err != nil {
		return nil, err
	}
	for _, t := range meta.Topics {
		if t.Topic != nil && !t.IsInternal && t.ErrorCode == 0 {
			names = append(names, *t.Topic)
		}
	}
	slices.Sort(names)
	return names, nil
}

// namedAfter returns the topics that subjects are named after.
func namedAfter(subjects []schemas.Subject, topics []string) (all []TopicSchema) {
	for _, s := range subjects {
		if s.Deleted {
			continue
		}
		if use := use(s); use.Topic != "" && slices.Contains(topics, use.Topic) {
			all = append(all, TopicSchema{Topic: use.Topic, Part: use.Part, Schema: s.Name})
		}
	}
	return all
}

// newestSchemas returns the schemas of the newest records of a topic.
func newestSchemas(ctx context.Context, c *kclient.Client, topic string) (all []TopicSchema, err error) {
	ctx, cancel := security.WithTimeout(ctx, topicTime)
	defer cancel()
	start := records.Start{Kind: records.StartLast, Last: newestRecords}
	tail, err := recordio.Tail(c, records.Spec{Topic: topic, Start: start, Partial: true})
	if err != nil {
		return nil, err
	}
	add := func(part, schema string) {
		if s := (TopicSchema{topic, part, schema, true}); schema != "" && !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	err = tail.Each(ctx, func(r records.Record) error {
		add("key", r.KeyAs.Schema)
		add("value", r.ValueAs.Schema)
		return nil
	})
	if errors.Is(err, context.DeadlineExceeded) {
		err = errors.New("the brokers did not send them in time")
	}
	return all, err
}
