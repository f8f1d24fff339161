package measure

import (
	"cmp"
	"context"
	"strings"
	"time"

	"kdrill/admin/apps/library"
	"kdrill/admin/kclient"
)

// Choice describes a measurement without a drill: a writer and a reader on the twin of a topic, or on the topic itself.
type Choice struct {
	Topic         string
	Itself        bool   // use the topic itself; then only the group is deleted at the end
	Like          string // the client library whose waits the clients imitate
	Acks          string
	Writers       int // by default 1
	Rate          Rate
	Keys          int
	Group         string // the group of the readers
	Members       int    // the number of readers
	Transactional bool   // another client copies the records in transactions
	Run           string // the command of the user's own program
	Properties    string // the path of a client.properties file for the clients, empty for the settings of the cluster

	Bootstrap []string // the addresses that replace those in the file of Properties
}

// Clients returns the chosen clients.
func (c Choice) Clients() []Client {
	topic := Twin(c.Topic)
	if c.Itself {
		topic = c.Topic
	}
	all := []Client{
		{Name: "writer", Produce: []string{topic}, Acks: c.Acks, Members: c.Writers, Rate: c.Rate, Keys: c.Keys},
		{Name: "reader", Consume: []string{topic}, Group: cmp.Or(c.Group, Twin(c.Topic)), Members: c.Members},
	}
	if c.Transactional {
		copies := Twin(c.Topic + ".copy")
		all = append(all, Client{Name: "copier", Copy: topic, To: copies, Transactional: true, Group: copies})
	}
	for i := range all {
		all[i].Like = cmp.Or(c.Like, library.Imitated()[0].Name)
		if c.Properties != "" {
			all[i].Settings = map[string]string{"command.config": c.Properties}
			if len(c.Bootstrap) > 0 {
				all[i].Settings["bootstrap.servers"] = strings.Join(c.Bootstrap, ",")
			}
		}
	}
	if c.Run != "" {
		all = append(all, Client{Name: "program", Run: c.Run})
	}
	return all
}

// ByHand starts and stops clients for the console.
type ByHand struct {
	Team
	Limit time.Duration // of a new measurement, 0 for none
	// Connect returns a client that knows the schemas of the cluster's topics. Only samples need it, and it is not closed.
	Connect func(context.Context) (*kclient.Client, error)
}

// ConsoleLimit is how long the console's measurements run. A writer with its probes fills about 120 MB in this time.
const ConsoleLimit = time.Hour

// ConsoleLimitText is that limit for a question.
const ConsoleLimitText = "1 hour"

func (h ByHand) withLimit(clients ...Client) []Client {
	if h.Limit > 0 {
		until := time.Now().Add(h.Limit)
		for i := range clients {
			clients[i].Until = until
		}
	}
	return clients
}

// Start starts the chosen clients, and describes them.
func (h ByHand) Start(ctx context.Context, c Choice) (string, error) {
	var sentences []string
	h.Warn = func(text string) { sentences = append(sentences, text) }
	running, err := h.StartTwin(ctx, c.Topic, h.withLimit(c.Clients()...)...)
	if err != nil {
		return "", err
	}
	return strings.Join(append(sentences, Doing(running)), ". ") + ".", nil
}

// Doing describes what clients do, without a full stop.
func Doing(running []Running) string {
	texts := make([]string, len(running))
	for i, r := range running {
		texts[i] = r.Does()
	}
	return strings.Join(texts, ", ")
}
