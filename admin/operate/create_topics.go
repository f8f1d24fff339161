package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/internal/glob"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

// CreateTopics creates several topics with few requests. It creates none if the brokers refuse one, and never changes an existing topic.
type CreateTopics struct {
	Names       []string     // with Saved: the names and patterns that select from it, or none for all
	Saved       *SavedTopics // may be nil
	With        CreateTopic  // values for all topics, which override those in Saved; it has no name
	IfNotExists bool

	missing   []WantedTopic
	isChecked bool // missing is set
}

// Line implements Operation.
func (o CreateTopics) Line() shell.Line {
	line := o.With.withFlags(shell.Command("kdrill topic create", o.Names...))
	if o.Saved != nil {
		line = line.With("--from-file", o.Saved.Path)
	}
	if o.IfNotExists {
		line = line.Add("--if-not-exists")
	}
	return line
}

// Wanted returns the definition of each topic.
func (o CreateTopics) Wanted(ctx context.Context, c *kclient.Client) (all []WantedTopic, err error) {
	with := o.With
	with.Topic = with.Like
	if with, err = with.complete(ctx, c); err != nil {
		return nil, err
	}
	if all, err = o.selected(); err != nil {
		return nil, err
	}

	colliding := map[string]string{}
	for i := range all {
		t := &all[i]
		t.Partitions, t.ReplicationFactor = cmp.Or(with.Partitions, t.Partitions), cmp.Or(with.ReplicationFactor, t.ReplicationFactor)
		configs := map[string]string{}
		maps.Copy(configs, t.Configs)
		maps.Copy(configs, with.Configs)
		t.Configs = configs
		if err := t.Check(); err != nil {
			return nil, fmt.Errorf("create topic %s: %w", t.Topic, err)
		}

		// A broker only compares a name with the topics that exist, so it would accept both in a check, and then create one.
		key := strings.ReplaceAll(t.Topic, ".", "_")
		if other, collides := colliding[key]; collides {
			return nil, fmt.Errorf("topics %s and %s collide, because Kafka's metrics treat . and _ alike: rename one", other, t.Topic)
		}
		colliding[key] = t.Topic
	}
	return all, nil
}

func (o CreateTopics) selected() (all []WantedTopic, err error) {
	if o.Saved == nil {
		for _, name := range o.Names {
			all = append(all, WantedTopic{CreateTopic: CreateTopic{Topic: name}})
		}
		return all, nil
	}
	for _, word := range o.Names {
		one, err := glob.Compile(word)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(o.Saved.Topics, func(t WantedTopic) bool { return one.Match(t.Topic) }) {
			return nil, fmt.Errorf("nothing was created, because no topic in the file matches %q", word)
		}
	}
	words, err := glob.Compile(o.Names...)
	isLeftOut := func(t WantedTopic) bool { return len(o.Names) > 0 && !words.Match(t.Topic) }
	return slices.DeleteFunc(slices.Clone(o.Saved.Topics), isLeftOut), err
}

// Remaining lets the controller check all topics. It returns the operation for the missing ones, and those that exist.
func (o CreateTopics) Remaining(ctx context.Context, c *kclient.Client) (rest CreateTopics, existing []WantedTopic, err error) {
	all, err := o.Wanted(ctx, c)
	if err != nil {
		return o, nil, err
	}
	answers, err := sendTopics(ctx, c, all, true)
	if err != nil {
		return o, nil, fmt.Errorf("nothing was created, because the topics could not be checked: %w", err)
	}
	noteExistingAmongDenied(ctx, c, answers)

	o.missing, o.isChecked = nil, true
	var refused refusedTopics
	for _, t := range all {
		switch answer := answers[t.Topic]; {
		case Exists(answer) && o.IfNotExists && !isBeingDeleted(answer):
			existing = append(existing, t)
		case answer != nil:
			refused.add(t.Topic, o.explain(answer, t))
		case t.Gap != "":
			refused.add(t.Topic, errors.New(t.Gap+": complete the file"))
		default:
			o.missing = append(o.missing, t)
		}
	}
	if i := slices.IndexFunc(o.missing, func(t WantedTopic) bool { return t.refuses() != nil }); i >= 0 {
		if isStrict, err := o.missing[i].readStrictness(ctx, c); isStrict || err != nil {
			refused.add(o.missing[i].Topic, cmp.Or(err, o.missing[i].refuses()))
		}
	}
	if refused.first != nil {
		return o, nil, fmt.Errorf("nothing was created, because %w", refused.err())
	}
	return o, existing, nil
}

// noteExistingAmongDenied corrects the answers for a user who may not create topics. The controller checks the permission first.
func noteExistingAmongDenied(ctx context.Context, c *kclient.Client, answers map[string]error) {
	denied := slices.DeleteFunc(slices.Collect(maps.Keys(answers)), func(name string) bool { return !kclient.Denied(answers[name]) })
	if len(denied) == 0 {
		return
	}
	m, err := c.Metadata(ctx, denied...)
	if err != nil {
		return // the refusals stay
	}
	for _, t := range m.Topics {
		if t.Topic != nil && len(t.Partitions) > 0 {
			answers[*t.Topic] = kerr.TopicAlreadyExists
		}
	}
}

func (o CreateTopics) explain(refusal error, t WantedTopic) error {
	switch {
	case Exists(refusal) && !isBeingDeleted(refusal):
		return errors.New("it already exists; --if-not-exists keeps such topics")
	case errors.Is(refusal, kerr.InvalidReplicationFactor) && o.Saved != nil:
		return fmt.Errorf("%w; --replication-factor overrides the file", refusal)
	}
	return suggestConfigs(refusal, t.Configs, nil)
}

// refusedTopics has the names of topics, and the reason of the first one.
type refusedTopics struct {
	names []string
	first error
}

func (r *refusedTopics) add(name string, reason error) {
	r.names, r.first = append(r.names, name), cmp.Or(r.first, reason)
}

func (r *refusedTopics) err() error {
	if len(r.names) == 1 {
		return fmt.Errorf("topic %s cannot be created: %w", r.names[0], r.first)
	}
	const text = "%s cannot be created (%s). Topic %s: %w"
	return fmt.Errorf(text, human.Plural(len(r.names), "topic"), human.Some(r.names, 5), r.names[0], r.first)
}

// Missing returns the names of the topics that the result of [CreateTopics.Remaining] creates.
func (o CreateTopics) Missing() (names []string) {
	for _, t := range o.missing {
		names = append(names, t.Topic)
	}
	return names
}

func (o CreateTopics) checked(ctx context.Context, c *kclient.Client) (_ CreateTopics, err error) {
	if !o.isChecked {
		o, _, err = o.Remaining(ctx, c)
	}
	return o, err
}

// prepare implements Operation. A saved retention came from a broker, so only a typed one can lack its unit.
func (o CreateTopics) prepare(ctx context.Context, env Env) (plan Plan, err error) {
	if o, err = o.checked(ctx, env.Client); err != nil {
		return plan, err
	}
	plan.subjects.Columns = []Column{{Title: "topic", Kind: tabular.Name, Fill: true}, {Title: "partitions"}, {Title: "RF"}}
	orDefault := func(n int) string {
		if n == 0 {
			return "default"
		}
		return strconv.Itoa(n)
	}
	warned := map[string][]string{}
	for _, t := range o.missing {
		plan.Changes = append(plan.Changes, t.change())
		plan.subjects.add(0, t.Topic, orDefault(int(t.Partitions)), orDefault(int(t.ReplicationFactor)))
		if text := t.ownWarnings(); text != "" {
			warned[text] = append(warned[text], t.Topic)
		}
	}
	plan.alert(o.With.unitlessLimits()...)
	for _, text := range slices.Sorted(maps.Keys(warned)) {
		plan.alertOf("In " + human.Some(warned[text], 3) + ": " + text)
	}
	return plan, nil
}

// AppearedTopics is the error of [CreateTopics] if another client has created some topics since the check. All others were created.
type AppearedTopics []WantedTopic

func (e AppearedTopics) Error() string {
	const text = "another client has just created %s, such as %s; kdrill has created the others"
	return fmt.Sprintf(text, human.Plural(len(e), "topic"), e[0].Topic)
}

// apply implements Operation. It waits until every partition has a leader.
func (o CreateTopics) apply(ctx context.Context, env Env) (Result, error) {
	c := env.Client
	o, err := o.checked(ctx, c)
	if err != nil {
		return Result{}, err
	}
	c.ConnectAhead(kmsg.Metadata) // each broker is asked whether it knows the topics
	answers, err := sendTopics(ctx, c, o.missing, false)
	var created []string
	var appeared AppearedTopics
	var refused refusedTopics
	for _, t := range o.missing {
		switch answer, isAnswered := answers[t.Topic]; {
		case !isAnswered:
		case answer == nil, errors.Is(answer, kerr.RequestTimedOut): // the controller continues after its timeout
			created = append(created, t.Topic)
		case Exists(answer):
			appeared = append(appeared, t)
		default:
			refused.add(t.Topic, answer)
		}
	}
	if refused.first != nil {
		err = errors.Join(err, refused.err())
	}
	if err != nil {
		return Result{}, fmt.Errorf("%d of %d topics were created, and --if-not-exists continues: %w", len(created), len(o.missing), err)
	}

	var result Result
	if len(created) > 0 {
		result.Done = "Created " + human.Plural(len(created), "topic") + ": " + human.Some(created, 10) + "."
		err = o.awaitLeaders(ctx, c, created)
	}
	if err == nil && len(appeared) > 0 {
		err = appeared
	}
	return result, err
}

func (o CreateTopics) awaitLeaders(ctx context.Context, c *kclient.Client, names []string) error {
	wanted := map[string]int{}
	for _, t := range o.missing {
		wanted[t.Topic] = max(int(t.Partitions), 1)
	}
	isWaiting := func(t kmsg.MetadataResponseTopic) bool {
		hasNoLeader := func(p kmsg.MetadataResponseTopicPartition) bool { return p.ErrorCode != 0 || p.Leader < 0 }
		return t.Topic == nil || len(t.Partitions) < wanted[*t.Topic] || slices.ContainsFunc(t.Partitions, hasNoLeader)
	}
	const text = "the controller has accepted %s, but the brokers do not report a leader for each partition yet: check again with %s"
	late := fmt.Sprintf(text, human.Plural(len(names), "topic"), shell.Command("kdrill topics"))
	return untilEverywhere(ctx, c, late, func(m *kmsg.MetadataResponse) bool {
		return len(m.Topics) == len(names) && !slices.ContainsFunc(m.Topics, isWaiting)
	}, names...)
}

// sendTopics returns the controller's answer for each topic. After an error, some are missing. With check, nothing is created.
func sendTopics(ctx context.Context, c *kclient.Client, all []WantedTopic, check bool) (answers map[string]error, err error) {
	answers = map[string]error{}
	requests, err := topicRequests(ctx, c, all)
	if err != nil {
		return answers, err
	}
	for _, req := range requests {
		req.ValidateOnly = check
		answer, err := c.Change(ctx, req) // its error may be that of one topic
		resp, _ := answer.(*kmsg.CreateTopicsResponse)
		if resp == nil || len(resp.Topics) != len(req.Topics) {
			return answers, cmp.Or(err, kclient.ErrEmptyAnswer)
		}
		for _, t := range resp.Topics {
			answers[t.Topic] = kclient.Permission(kclient.ProtocolError(t.ErrorCode, t.ErrorMessage), resp.Key(), t.Topic)
		}
	}
	return answers, nil
}

// topicRequests divides topics among requests. A KRaft controller writes a record for each topic, partition and config, and refuses a
// request with more than 10,000 (MAX_RECORDS_PER_USER_OP). Half of that leaves room for a default of up to 49 partitions.
func topicRequests(ctx context.Context, c *kclient.Client, all []WantedTopic) (requests []*kmsg.CreateTopicsRequest, err error) {
	const maxRecords, maxTopics, assumedPartitions = 5000, 500, 24
	var defaults CreateTopic
	if slices.ContainsFunc(all, func(t WantedTopic) bool { return t.Partitions == 0 || t.ReplicationFactor == 0 }) {
		if defaults, err = defaults.withDefaults(ctx, c); err != nil {
			return nil, err
		}
	}

	var req *kmsg.CreateTopicsRequest
	records := 0
	for _, t := range all {
		t.Partitions = cmp.Or(t.Partitions, defaults.Partitions)
		t.ReplicationFactor = cmp.Or(t.ReplicationFactor, defaults.ReplicationFactor)
		if err := checkZnode(ctx, c, int(t.Partitions), int(t.ReplicationFactor)); err != nil {
			return nil, fmt.Errorf("topic %s: %w", t.Topic, err)
		}
		own := 1 + cmp.Or(int(t.Partitions), assumedPartitions) + len(t.Configs)
		if records += own; req == nil || records > maxRecords || len(req.Topics) == maxTopics {
			req, records = kmsg.NewPtrCreateTopicsRequest(), own
			req.TimeoutMillis, requests = requestTimeout, append(requests, req)
		}
		req.Topics = append(req.Topics, t.requestTopic())
	}
	return requests, nil
}
