package serve

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/operate"
	"kdrill/cluster/fault"
	"kdrill/internal/sleep"
)

// schemasTopic is the topic in which the schema registry keeps its data.
const schemasTopic = "_schemas"

// cleaned is the response to a request to clean the cluster.
type cleaned struct {
	// ActiveGroups were not deleted, because their members have joined again.
	ActiveGroups []string `json:"active_groups"`
}

// clean heals all faults, and deletes what tests have stored: groups, topics and schemas.
func (a *API) clean(r *http.Request) (any, error) {
	if _, err := a.healNodes(r.Context(), nil); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), fault.Patience(a.Cluster.Idle()))
	defer cancel()
	var result cleaned
	err := a.withClient(ctx, func(client *kclient.Client) (err error) {
		if result.ActiveGroups, err = deleteGroups(ctx, client); err != nil {
			return err
		}
		if err := deleteTopics(ctx, client); err != nil {
			return err
		}
		return deleteSchemas(ctx, client.Config().Registry)
	})
	if err != nil {
		return nil, fmt.Errorf("the cluster is not clean: %w", err)
	}
	return result, nil
}

// readGroups returns a snapshot with all groups. It waits for coordinators that still load theirs.
func readGroups(ctx context.Context, client *kclient.Client) (*admin.Snapshot, error) {
	for {
		s, err := observe.Once(ctx, client, interests.Interest{Groups: true})
		if err != nil || len(s.Unread) == 0 {
			return s, err
		}
		if sleep.For(ctx, 50*time.Millisecond) != nil {
			return nil, fmt.Errorf("cannot read %v", s.Unread)
		}
	}
}

// deleteGroups deletes all groups, and returns those whose members still run.
func deleteGroups(ctx context.Context, client *kclient.Client) ([]string, error) {
	s, err := readGroups(ctx, client)
	if err != nil {
		return nil, err
	}
	names := slices.Collect(maps.Keys(s.OtherGroups))
	for _, group := range s.Groups {
		names = append(names, group.ID)
		for _, member := range group.Members { // a consumer that was not closed stays a member until its session ends
			removal := operate.RemoveMembers{Group: group.ID, Members: []string{member.ID}}
			_ = changeCluster(ctx, client, removal) // if the member stays, the group is reported as active
		}
	}
	active := []string{}
	for _, name := range names {
		request := kmsg.NewPtrDeleteGroupsRequest()
		request.Groups = []string{name}
		_, err := client.AtGroup(ctx, name, request)
		switch {
		case errors.Is(err, kerr.NonEmptyGroup):
			active = append(active, name)
		case err != nil && !errors.Is(err, kerr.GroupIDNotFound):
			return nil, fmt.Errorf("delete group %s: %w", name, err)
		}
	}
	return active, nil
}

// deleteTopics deletes all topics but the cluster's own. It tells them apart by their ids, because a client that still runs may create a
// topic with the same name at once.
func deleteTopics(ctx context.Context, client *kclient.Client) error {
	metadata, err := client.Metadata(ctx)
	if err != nil {
		return err
	}
	request := kmsg.NewPtrDeleteTopicsRequest()
	deleted := map[[16]byte]bool{}
	for _, topic := range metadata.Topics {
		if topic.IsInternal || *topic.Topic == schemasTopic {
			continue
		}
		named := kmsg.NewDeleteTopicsRequestTopic()
		named.Topic = topic.Topic
		request.Topics = append(request.Topics, named)
		request.TopicNames = append(request.TopicNames, *topic.Topic) // for versions before 6
		deleted[topic.TopicID] = true
	}
	if len(request.Topics) == 0 {
		return nil
	}
	if _, err := client.Change(ctx, request); err != nil {
		return fmt.Errorf("delete topics: %w", err)
	}
	for _, broker := range metadata.Brokers {
		if err := awaitDeletion(ctx, client, broker.NodeID, deleted); err != nil {
			return fmt.Errorf("broker-%d still lists deleted topics: %w", broker.NodeID, err)
		}
	}
	return nil
}

func awaitDeletion(ctx context.Context, client *kclient.Client, broker int32, deleted map[[16]byte]bool) error {
	isDeleted := func(topic kmsg.MetadataResponseTopic) bool { return deleted[topic.TopicID] }
	for {
		metadata, err := client.MetadataOf(ctx, broker)
		if err == nil && !slices.ContainsFunc(metadata.Topics, isDeleted) {
			return nil
		}
		if err := sleep.For(ctx, 10*time.Millisecond); err != nil {
			return err
		}
	}
}

// deleteSchemas deletes all subjects permanently, and resets the level of compatibility. url is empty if there is no registry.
func deleteSchemas(ctx context.Context, url string) error {
	if url == "" {
		return nil
	}
	registry, err := sr.NewClient(sr.URLs(url))
	if err != nil {
		return err
	}
	subjects, err := registry.Subjects(sr.WithParams(ctx, sr.ShowDeleted))
	if err != nil {
		return fmt.Errorf("list subjects: %w", err)
	}
	for len(subjects) > 0 { // a subject can be deleted only after those that refer to it
		var refused []string
		var refusal error
		for _, subject := range subjects {
			_, _ = registry.DeleteSubject(ctx, subject, sr.SoftDelete) // a test may have done this step
			if _, err := registry.DeleteSubject(ctx, subject, sr.HardDelete); err != nil {
				refused = append(refused, subject)
				refusal = fmt.Errorf("delete subject %s: %w", subject, err)
			}
		}
		if len(refused) == len(subjects) {
			return refusal
		}
		slices.Reverse(refused) // a chain of references in either order takes two rounds
		subjects = refused
	}
	if err := registry.ResetCompatibility(ctx)[0].Err; err != nil {
		return fmt.Errorf("reset the level of compatibility: %w", err)
	}
	return nil
}
