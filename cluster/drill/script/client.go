package script

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"kdrill/cluster"
	"kdrill/cluster/measure"
	"kdrill/internal/spelling"
	"kdrill/internal/strict"
	"kdrill/internal/userfile"
)

// These limits reject mistyped numbers.
const (
	mostMembers = 20
	mostKeys    = 1_000_000
)

func (r *reader) client(n *yaml.Node, c *measure.Client) {
	r.clients[c.Name] = n
	if r.inCases && r.subject.Name != "" {
		r.Wrong(n, "client %s: a case cannot change the clients of a drill with a sample: describe %s at the top only", c.Name, r.subject.Name)
	}
	r.Fields(n, "client "+c.Name, append([]strict.Field{
		strict.Key("produce", func(n *yaml.Node) { c.Produce = r.List(n, "produce") }),
		strict.Key("consume", func(n *yaml.Node) { c.Consume = r.List(n, "consume") }),
		strict.Key("copy", func(n *yaml.Node) { c.Copy = r.Text(n, "copy") }),
		strict.Key("to", func(n *yaml.Node) { c.To = r.Text(n, "to") }),
		strict.Key("transactional", func(n *yaml.Node) { c.Transactional = r.Flag(n, "transactional") }),
		strict.Key("run", func(n *yaml.Node) { c.Run = r.Text(n, "run") }),
		strict.Key("restart", func(n *yaml.Node) { c.Restart = r.policy(n) }),
		strict.Key("group", func(n *yaml.Node) { c.Group = r.Text(n, "group") }),
		strict.Key("members", func(n *yaml.Node) { c.Members = r.Number(n, "members", 1, mostMembers) }),
		strict.Key("keys", func(n *yaml.Node) { c.Keys = r.Number(n, "keys", 1, mostKeys) }),
		strict.Key("rate", func(n *yaml.Node) {
			if value := r.Text(n, "rate"); !strings.HasSuffix(value, "/s") {
				r.Wrong(n, "rate: %s has no unit: write for example 50/s", value)
			} else if err := c.Rate.UnmarshalText([]byte(value)); err != nil {
				r.Wrong(n, "%v", err)
			}
		}),
		strict.Key("like", func(n *yaml.Node) { c.Like = r.Text(n, "like") }),
		strict.Key("acks", func(n *yaml.Node) { c.Acks = r.Text(n, "acks") }),
		strict.Key("idempotent", func(n *yaml.Node) { c.Idempotent = new(r.Flag(n, "idempotent")) }),
	}, r.subjectKeys(c.Name)...), func(key string, value *yaml.Node) bool {
		if !strings.Contains(key, ".") { // Kafka's own settings have dots
			return false
		}
		text := r.Text(value, key)
		if key == commandConfig { // clients run in another folder
			text = userfile.Absolute(r.find(text))
		}
		c.Settings = with(c.Settings, key, text)
		return true
	})
	if err := c.Check(); err != nil {
		r.Wrong(n, "%v", err)
	} else if len(c.Produce) == 0 && (c.Rate != 0 || c.Keys != 0 || c.Acks != "" || c.Idempotent != nil) {
		r.Wrong(n, "client %s: rate, keys, acks and idempotent have no effect without produce: remove them", c.Name)
	}
}

func (r *reader) policy(n *yaml.Node) cluster.Policy {
	policy, err := cluster.ParsePolicy(r.Text(n, "restart"))
	if err != nil {
		r.Wrong(n, "%v", err)
	}
	return policy
}

// reaches checks that a case has the topics of its clients.
func (r *reader) reaches(c *measure.Client, topics []Topic) {
	for _, topic := range slices.Concat(c.Produce, c.Consume, []string{c.Copy, c.To}) {
		if topic != "" && !named(topics, topic) {
			r.Wrong(r.clients[c.Name], "client %s: the drill has no topic %s: %s", c.Name, topic, adviseOnTopic(topic, topics))
		}
	}
}

func adviseOnTopic(name string, known []Topic) string {
	if len(known) == 0 {
		return "add it to the key topics"
	}
	return spelling.Meant(name, names(known))
}
