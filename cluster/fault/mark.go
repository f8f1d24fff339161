package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
	"kdrill/cluster"
)

// Recorder is the supervisor that records a mark: a [control.Client].
type Recorder interface {
	Status(context.Context) (cluster.Status, error)
	Record(context.Context, admin.Event) error
}

// Marked is a fault that kdrill did not cause: a pulled plug, a container platform, a chaos tool.
type Marked struct {
	Node string    `json:"node"`
	What string    `json:"what,omitempty"` // a short description
	Over bool      `json:"over,omitempty"` // it is the end of the fault
	At   time.Time `json:"at"`
	By   string    `json:"by"`
}

func (m Marked) String() string {
	if m.Over {
		return m.Node + ": recorded the end of the fault"
	}
	return m.Node + ": recorded the fault"
}

// mostMark limits the description, so that it fits into a line.
const mostMark = 120

// Mark records a fault, which starts its clock, and returns the name of the node.
func Mark(ctx context.Context, record Recorder, m Marked) (node string, err error) {
	if m.What = strings.Join(strings.Fields(m.What), " "); m.What == "" && !m.Over {
		return "", errors.New(`mark: the description is missing, such as kdrill mark broker-2 "pulled the plug"`)
	}
	if len(m.What) > mostMark {
		return "", fmt.Errorf("the description has %d characters: at most %d are allowed", len(m.What), mostMark)
	}
	status, err := record.Status(ctx)
	if err != nil {
		return "", err
	}
	if node, err = nodeNamed(ctx, status, m.Node); err != nil {
		return "", err
	}
	if m.Over {
		return node, record.Record(ctx, admin.Event{
			At: m.At, Subject: node, By: m.By, Detail: admin.Noted{Kind: admin.KindResumed, Note: m.What},
		})
	}
	return node, record.Record(ctx, admin.Event{
		At: m.At, Subject: node, By: m.By, Detail: admin.Faulted{Verb: string(cluster.Mark), Text: m.What},
	})
}

// nodeNamed returns the name of the node that a word stands for. Without a supervisor that has nodes, the word must be its name.
func nodeNamed(ctx context.Context, status cluster.Status, word string) (string, error) {
	word = withoutBareID(word)
	if _, isOwn := status.Node(word); isOwn || len(status.Nodes) > 0 && !lacksTargets(status) {
		targets, err := Resolve(ctx, status, []string{word})
		switch {
		case err != nil:
			return "", err
		case len(targets) != 1:
			return "", Misnamed(word + " stands for several nodes: name one")
		}
		return targets[0].Name, nil
	}
	s := Look(ctx, status)
	if s == nil {
		return "", fmt.Errorf("no broker of %s answers, so kdrill cannot check the node name %s: try again later", status.Name, word)
	}
	var known []string
	for i := range s.Brokers {
		known = append(known, admin.NodeName(s.Brokers[i].ID))
	}
	for i := range s.Coordinators {
		if name := phrases.KeeperName(s, i); !strings.HasPrefix(name, "broker-") {
			known = append(known, name)
		}
	}
	if !slices.Contains(known, word) { // a broker that was already gone may have no replicas
		known = append(known, fenced(ctx, status)...)
	}
	if slices.Contains(known, word) {
		return word, nil
	}
	return "", Misnamed(fmt.Sprintf("%s has no node %q: name one of %s", status.Name, word, strings.Join(known, ", ")))
}

// fenced returns the registered brokers that do not serve.
func fenced(ctx context.Context, status cluster.Status) (names []string) {
	ask(ctx, status, func(ctx context.Context, client *kclient.Client) {
		brokers, _ := client.Fenced(ctx)
		for _, b := range brokers {
			names = append(names, admin.NodeName(b.ID))
		}
	})
	return names
}
