package kraft

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"kdrill/internal/layout"
	"kdrill/node/kafka/auth"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/persistent"
	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/record"
)

// Users, clients and addresses have quotas, and users have credentials. The broker knows both as configurations of
// entities such as users/alice/clients/app, which this file derives from the records.

// index holds the entities of one image. An update costs as much as its changes, because thousands can follow each other.
type index struct {
	mu       sync.Mutex
	of       *image.Image
	entities map[string]map[string]string
}

// overrides returns the configuration of an entity, which is read-only.
func (s *Source) overrides(im *image.Image, entity string) map[string]string {
	kind, name, _ := strings.Cut(entity, "/")
	var found map[string]string
	switch kind {
	case "topics":
		found = im.Config(record.ResourceTopic, name)
	case "brokers":
		found = im.Config(record.ResourceBroker, brokerConfig(name))
	case "groups":
		found = im.Config(record.ResourceGroup, name)
	case "client-metrics":
		found = im.Config(record.ResourceClientMetrics, name)
	default:
		found = s.index.config(im, entity)
	}
	if found == nil {
		found = map[string]string{}
	}
	return found
}

// Entities implements [state.Source].
func (s *Source) Entities(_ context.Context, below string) (names []string, err error) {
	switch below {
	case "groups":
		return s.Images.Newest().Configured(record.ResourceGroup), nil
	case "client-metrics":
		return s.Images.Newest().Configured(record.ResourceClientMetrics), nil
	}
	s.index.mu.Lock()
	defer s.index.mu.Unlock()
	s.index.update(s.Images.Newest())
	for entity := range s.index.entities {
		if rest, ok := strings.CutPrefix(entity, below+"/"); ok {
			name, _, _ := strings.Cut(rest, "/")
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// update brings the index in line with an image. The caller holds mu.
func (x *index) update(im *image.Image) {
	if x.of == nil {
		x.of, x.entities = image.New(), map[string]map[string]string{}
	}
	for c := range persistent.Diff(x.of.Quotas, im.Quotas) {
		if c.Exists {
			x.set(quota.Path(c.New), c.Key.Key, strconv.FormatFloat(c.New.Value, 'f', -1, 64))
		} else {
			x.remove(quota.Path(c.Old), c.Key.Key)
		}
	}
	for c := range persistent.Diff(x.of.Credentials, im.Credentials) {
		entity, key := userEntity(c.Key.User), check.Mechanisms[c.Key.Mechanism]
		if !c.Exists {
			x.remove(entity, key)
			continue
		}
		credential := auth.Credential{Salt: c.New.Salt, StoredKey: c.New.StoredKey, ServerKey: c.New.ServerKey, Iterations: int(c.New.Iterations)}
		x.set(entity, key, credential.String())
	}
	x.of = im
}

func (x *index) set(entity, key, value string) {
	if x.entities[entity] == nil {
		x.entities[entity] = map[string]string{}
	}
	x.entities[entity][key] = value
}

func (x *index) remove(entity, key string) {
	if delete(x.entities[entity], key); len(x.entities[entity]) == 0 {
		delete(x.entities, entity)
	}
}

// config returns a copy of an entity's configuration in an image.
func (x *index) config(im *image.Image, entity string) map[string]string {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.update(im)
	return maps.Clone(x.entities[entity])
}

func userEntity(name string) string { return "users/" + layout.Sanitize(name) }

// changedEntities returns the entities whose configuration differs between two images.
func changedEntities(old, now *image.Image) map[string]bool {
	changed := map[string]bool{}
	for c := range persistent.Diff(old.Configs, now.Configs) {
		if entity := resource(c.Key.Type, c.Key.Name); entity != "" {
			changed[entity] = true
		}
	}
	for c := range persistent.Diff(old.Quotas, now.Quotas) {
		changed[quota.Path(cmp.Or(c.New, c.Old))] = true
	}
	for c := range persistent.Diff(old.Credentials, now.Credentials) {
		changed[userEntity(c.Key.User)] = true
	}
	return changed
}
