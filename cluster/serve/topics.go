package serve

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/cluster/fault"
)

// withClient calls do with a connection to the brokers. It bypasses the proxy, so faults of applications do not affect it.
func (a *API) withClient(ctx context.Context, do func(*kclient.Client) error) error {
	status, err := a.Cluster.Status(ctx)
	if err != nil {
		return err
	}
	client, err := kclient.Dial(ctx, fault.Observed(status))
	if err != nil {
		return err
	}
	defer client.Close()
	return do(client)
}

// changeCluster carries out an operation. The request is the consent to all its harms, so no plan is read.
func changeCluster(ctx context.Context, client *kclient.Client, o operate.Operation) error {
	_, err := operate.PrepareUnexamined(operate.Env{Client: client}, o).Run(ctx, operate.Yes)
	return err
}

// createTopic accepts a topic that already exists in the requested way, because tests may share a cluster.
func (a *API) createTopic(r *http.Request) (any, error) {
	var body struct {
		Name              string            `json:"name"`
		Partitions        int32             `json:"partitions"`
		ReplicationFactor int16             `json:"replication_factor"`
		Configs           map[string]string `json:"configs"`
	}
	if err := read(r, &body); err != nil {
		return nil, err
	}
	o := operate.CreateTopic{Topic: body.Name, Partitions: body.Partitions, ReplicationFactor: body.ReplicationFactor, Configs: body.Configs}
	if err := o.Check(); err != nil {
		return nil, badRequest(err)
	}
	created := false
	err := a.withClient(r.Context(), func(client *kclient.Client) error {
		err := changeCluster(r.Context(), client, o)
		if created = err == nil; !operate.Exists(err) {
			return err
		}
		_, differences, unknown := operate.Existing(r.Context(), client, o)
		if unknown != nil {
			return errors.Join(err, unknown)
		}
		if len(differences) > 0 {
			return fmt.Errorf("topic %s already exists with other configs: delete it first, or use another name", o.Topic)
		}
		return nil
	})
	return map[string]any{"name": o.Topic, "created": created}, err
}

func (a *API) deleteTopic(r *http.Request) (any, error) {
	name := r.PathValue("name")
	return map[string]string{"name": name}, a.withClient(r.Context(), func(client *kclient.Client) error {
		return changeCluster(r.Context(), client, operate.DeleteTopics{Topics: []string{name}})
	})
}
