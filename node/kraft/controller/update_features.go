package controller

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kraft/quorum"
)

// upgrade is the FeatureUpdate.UpgradeType of a change that only raises the level.
const upgrade = 1

// updateFeatures serves UpdateFeatures, versions 0 to 2. All changes are made, or none.
func (t *term) updateFeatures(req *kmsg.UpdateFeaturesRequest) (*kmsg.UpdateFeaturesResponse, error) {
	resp := req.ResponseKind().(*kmsg.UpdateFeaturesResponse)
	err := t.tryUnless(req.ValidateOnly, func() error {
		voters := false
		for _, u := range req.FeatureUpdates {
			down := req.Version == 0 && u.AllowDowngrade || req.Version >= 1 && u.UpgradeType > upgrade
			if err := t.updateFeature(u.Feature, u.MaxVersionLevel, down); err != nil {
				return err
			}
			voters = voters || u.Feature == kraftVersion && u.MaxVersionLevel > t.log.Version()
		}
		if voters {
			return t.upgradeQuorum(req.ValidateOnly)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if req.Version < 2 {
		for _, u := range req.FeatureUpdates {
			result := kmsg.NewUpdateFeaturesResponseResult()
			result.Feature = u.Feature
			resp.Results = append(resp.Results, result)
		}
	}
	return resp, nil
}

func (t *term) updateFeature(name string, level int16, down bool) error {
	now := t.ahead.Features.Get(name)
	if name == kraftVersion {
		now = t.log.Version()
	}
	i := slices.IndexFunc(supported, func(f feature) bool { return f.name == name })
	switch {
	case i < 0, level < supported[max(i, 0)].min, level > supported[max(i, 0)].max:
		return refusal.New(kerr.InvalidUpdateVersion, "Invalid update version %d for feature %s. Controller %d does not support this feature level.", level, name, t.settings.NodeID)
	case level < now && !down:
		return refusal.New(kerr.InvalidUpdateVersion, "Invalid update version %d for feature %s. Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.", level, name)
	case level < now && name == kraftVersion:
		return refusal.New(kerr.InvalidUpdateVersion, "Invalid update version %d for feature %s. Can't downgrade the version of this feature.", level, name)
	case level < now && name == image.MetadataVersion:
		return refusal.New(kerr.InvalidUpdateVersion, "metadata.version cannot go down from %d: the metadata log may have records that older releases cannot read", now)
	case level == now:
		return nil
	}
	for id, b := range t.ahead.Brokers.All() {
		if !supports(b.Features, name, level) {
			return refusal.New(kerr.InvalidUpdateVersion, "Invalid update version %d for feature %s. Broker %d does not support this feature level.", level, name, id)
		}
	}
	for id, c := range t.ahead.Controllers.All() {
		if !supports(c.Features, name, level) {
			return refusal.New(kerr.InvalidUpdateVersion, "Invalid update version %d for feature %s. Controller %d does not support this feature level.", level, name, id)
		}
	}
	if name == kraftVersion { // its level is in the quorum's own records
		return nil
	}
	if name == elrVersion && now == 0 {
		t.prepareELR()
	}
	t.write(&record.FeatureLevel{Name: name, Level: level})
	return nil
}

// upgradeQuorum lets the quorum change its voters. The request is answered when the record behind that is committed.
func (t *term) upgradeQuorum(check bool) error {
	err := t.log.Upgrade(t.epoch, check)
	if errors.Is(err, quorum.ErrNotLeader) {
		return kerr.NotController
	}
	if err != nil {
		return refusal.New(kerr.InvalidUpdateVersion, "%v", err)
	}
	t.write(&record.NoOp{})
	return nil
}

func supports(features []record.Feature, name string, level int16) bool {
	i := slices.IndexFunc(features, func(f record.Feature) bool { return f.Name == name })
	return i < 0 && level == 0 || i >= 0 && features[i].MinSupportedVersion <= level && level <= features[i].MaxSupportedVersion
}

// prepareELR sets min.insync.replicas for all brokers, and removes the settings of single ones.
func (t *term) prepareELR() {
	const key = "min.insync.replicas"
	if _, ok := t.ahead.Config(record.ResourceBroker, "")[key]; !ok {
		t.write(t.clusterMinISR())
	}
	for k := range t.ahead.Configs.All() {
		if k.Type == record.ResourceBroker && k.Name != "" && k.Key == key {
			t.write(&record.Config{ResourceType: k.Type, ResourceName: k.Name, Name: key})
		}
	}
}
