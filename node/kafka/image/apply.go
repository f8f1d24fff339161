package image

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kdrill/node/kafka/persistent"
	"kdrill/node/kafka/record"
)

// Apply returns the image after more records. It keeps them, so they must not change later. The error names records that
// do not fit, such as a change of an unknown partition. All others are applied, as Apache's brokers do.
//
// Records of transactions are ignored here. A [Loader] treats them.
func (im *Image) Apply(records ...record.Record) (*Image, error) {
	next := *im
	c := change{Image: &next, edit: new(persistent.Edit)}
	var errs []error
	for _, r := range records {
		if err := c.apply(r); err != nil {
			errs = append(errs, fmt.Errorf("%T: %w", r, err))
		}
	}
	return &next, errors.Join(errs...)
}

// change is an image that is not published yet.
type change struct {
	*Image
	edit *persistent.Edit
}

func (c change) apply(r record.Record) error {
	switch r := r.(type) {
	case *record.FeatureLevel:
		if r.Level == 0 {
			c.Features = c.Features.Delete(c.edit, r.Name)
		} else {
			c.Features = c.Features.Set(c.edit, r.Name, r.Level)
		}
	case *record.RegisterBroker:
		c.Brokers = c.Brokers.Set(c.edit, r.BrokerID, r)
	case *record.BrokerRegistrationChange, *record.UnregisterBroker, *record.FenceBroker, *record.UnfenceBroker:
		return c.changeBroker(r)
	case *record.RegisterController:
		c.Controllers = c.Controllers.Set(c.edit, r.ControllerID, r)
	case *record.UnregisterController:
		c.Controllers = c.Controllers.Delete(c.edit, r.ControllerID)
	case *record.Topic, *record.Partition, *record.PartitionChange, *record.RemoveTopic, *record.ClearELR:
		return c.changeTopic(r)
	case *record.ProducerIDs:
		c.NextProducerID = r.NextProducerID
	default:
		c.changeSettings(r)
	}
	return nil
}

// changeSettings applies the records of configurations, quotas, access and credentials.
func (c change) changeSettings(r record.Record) {
	switch r := r.(type) {
	case *record.Config:
		key := ConfigKey{r.ResourceType, r.ResourceName, r.Name}
		if r.Value == nil {
			c.Configs = c.Configs.Delete(c.edit, key)
		} else {
			c.Configs = c.Configs.Set(c.edit, key, *r.Value)
		}
	case *record.ClientQuota:
		key := QuotaKey{entityKey(r.Entity), r.Key}
		if r.Remove {
			c.Quotas = c.Quotas.Delete(c.edit, key)
		} else {
			c.Quotas = c.Quotas.Set(c.edit, key, r)
		}
	case *record.AccessControlEntry:
		c.ACLs = c.ACLs.Set(c.edit, r.ID, r)
	case *record.RemoveAccessControlEntry:
		c.ACLs = c.ACLs.Delete(c.edit, r.ID)
	case *record.UserSCRAMCredential:
		c.Credentials = c.Credentials.Set(c.edit, CredentialKey{r.Name, r.Mechanism}, r)
	case *record.RemoveUserSCRAMCredential:
		c.Credentials = c.Credentials.Delete(c.edit, CredentialKey{r.Name, r.Mechanism})
	case *record.DelegationToken:
		c.Tokens = c.Tokens.Set(c.edit, r.TokenID, r)
	case *record.RemoveDelegationToken:
		c.Tokens = c.Tokens.Delete(c.edit, r.TokenID)
	}
}

// entityKey returns the same text for the same parts of an entity, whatever their order.
func entityKey(parts []record.QuotaEntity) string {
	parts = slices.SortedFunc(slices.Values(parts), func(a, b record.QuotaEntity) int { return cmp.Compare(a.EntityType, b.EntityType) })
	var key strings.Builder
	for _, p := range parts {
		if p.EntityName == nil {
			fmt.Fprintf(&key, "%q default;", p.EntityType)
		} else {
			fmt.Fprintf(&key, "%q=%q;", p.EntityType, *p.EntityName)
		}
	}
	return key.String()
}

// changeBroker applies a change of a registered broker.
func (c change) changeBroker(r record.Record) error {
	var id int32
	var epoch int64
	update := func(*record.RegisterBroker) {}
	switch r := r.(type) {
	case *record.BrokerRegistrationChange:
		id, epoch, update = r.BrokerID, r.BrokerEpoch, func(b *record.RegisterBroker) { mergeBroker(b, r) }
	case *record.UnregisterBroker:
		id, epoch = r.BrokerID, r.BrokerEpoch
	case *record.FenceBroker:
		id, epoch, update = r.ID, r.Epoch, func(b *record.RegisterBroker) { b.Fenced = true }
	case *record.UnfenceBroker:
		id, epoch, update = r.ID, r.Epoch, func(b *record.RegisterBroker) { b.Fenced = false }
	}
	old := c.Brokers.Get(id)
	switch {
	case old == nil:
		return fmt.Errorf("broker %d is not registered", id)
	case old.BrokerEpoch != epoch:
		return fmt.Errorf("broker %d has epoch %d, not %d", id, old.BrokerEpoch, epoch)
	}
	if _, gone := r.(*record.UnregisterBroker); gone {
		c.Brokers = c.Brokers.Delete(c.edit, id)
		return nil
	}
	b := *old
	update(&b)
	c.Brokers = c.Brokers.Set(c.edit, id, &b)
	return nil
}

func mergeBroker(b *record.RegisterBroker, r *record.BrokerRegistrationChange) {
	if r.Fenced != 0 {
		b.Fenced = r.Fenced > 0
	}
	if r.InControlledShutdown != 0 {
		b.InControlledShutdown = r.InControlledShutdown > 0
	}
	if len(r.LogDirs) > 0 {
		b.LogDirs = r.LogDirs
	}
	if r.CordonedLogDirs != nil {
		b.CordonedLogDirs = r.CordonedLogDirs
	}
}
