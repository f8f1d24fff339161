package controller

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/record"
	"kdrill/node/kafka/refusal"
)

// nobody stands for no broker.
const nobody int32 = -1

// registered returns the registration of a broker. A process with another epoch was replaced.
func (t *term) registered(id int32, epoch int64) (*record.RegisterBroker, error) {
	b := t.ahead.Brokers.Get(id)
	switch {
	case b == nil:
		return nil, refusal.New(kerr.StaleBrokerEpoch, "broker %d is not registered", id)
	case b.BrokerEpoch != epoch:
		return nil, refusal.New(kerr.StaleBrokerEpoch, "broker %d has epoch %d, not %d", id, b.BrokerEpoch, epoch)
	}
	return b, nil
}

// registerBroker serves BrokerRegistration, versions 0 to 4.
func (t *term) registerBroker(req *kmsg.BrokerRegistrationRequest) (*kmsg.BrokerRegistrationResponse, error) {
	old := t.ahead.Brokers.Get(req.BrokerID)
	next := &record.RegisterBroker{
		BrokerID: req.BrokerID, IncarnationID: req.IncarnationID, Rack: req.Rack, LogDirs: req.LogDirs, Fenced: true,
		BrokerEpoch: t.log.End(),
	}
	for _, l := range req.Listeners {
		next.EndPoints = append(next.EndPoints, record.Endpoint{Name: l.Name, Host: l.Host, Port: l.Port, SecurityProtocol: l.SecurityProtocol})
	}
	for _, f := range req.Features {
		next.Features = append(next.Features, record.Feature{Name: f.Name, MinSupportedVersion: f.MinSupportedVersion, MaxSupportedVersion: f.MaxSupportedVersion})
	}
	if err := t.checkRegistration(req, old, next); err != nil {
		t.reportRefused(req.BrokerID, err)
		return nil, err
	}
	delete(t.refused, req.BrokerID)
	switch {
	case old != nil && old.IncarnationID == req.IncarnationID: // new listeners
		next.Fenced, next.InControlledShutdown, next.BrokerEpoch = old.Fenced, old.InControlledShutdown, old.BrokerEpoch
	case old != nil:
		t.cleanUp(old, req.PreviousBrokerEpoch)
		t.sessions[old.BrokerID] = newSession(0)
	}
	if t.sessions[next.BrokerID] == nil {
		t.sessions[next.BrokerID] = newSession(0)
	}
	t.write(next) // the last record: a new controller can repeat everything if it misses this one
	t.logger.Info("broker registered", "broker", next.BrokerID, "epoch", next.BrokerEpoch)
	resp := req.ResponseKind().(*kmsg.BrokerRegistrationResponse)
	resp.BrokerEpoch = next.BrokerEpoch
	return resp, nil
}

// reportRefused logs why a broker cannot register, because the response has no text for it. Brokers try again and again.
func (t *term) reportRefused(id int32, why error) {
	if text := why.Error(); t.refused[id] != text {
		t.refused[id] = text
		t.logger.Warn("broker refused", "broker", id, "err", text)
	}
}

func (t *term) checkRegistration(req *kmsg.BrokerRegistrationRequest, old, next *record.RegisterBroker) error {
	switch {
	case req.ClusterID != t.settings.ClusterID:
		return refusal.New(kerr.InconsistentClusterID, "broker %d belongs to cluster %q, this controller to %q", req.BrokerID, req.ClusterID, t.settings.ClusterID)
	case old != nil && old.IncarnationID != req.IncarnationID && t.sessions[old.BrokerID].alive(t.settings.SessionTimeout):
		return refusal.New(kerr.DuplicateBrokerRegistration, "another process is registered as broker %d; its session ends %v after its last heartbeat", req.BrokerID, t.settings.SessionTimeout)
	case req.IsMigratingZkBroker:
		return refusal.New(kerr.BrokerIDNotRegistered, "brokers with ZooKeeper cannot register")
	}
	if err := t.checkDirectories(next); err != nil {
		return err
	}
	return checkFeatures(t.ahead, next.Features)
}

func (t *term) checkDirectories(b *record.RegisterBroker) error {
	if len(b.LogDirs) == 0 {
		return refusal.New(kerr.InvalidRegistration, "the registration has no log directories")
	}
	for i, dir := range b.LogDirs {
		if reserved(dir) || slices.Contains(b.LogDirs[:i], dir) {
			return refusal.New(kerr.InvalidRegistration, "log directory id %x is reserved or occurs twice", dir)
		}
		for id, other := range t.ahead.Brokers.All() {
			if id != b.BrokerID && slices.Contains(other.LogDirs, dir) {
				return refusal.New(kerr.InvalidRegistration, "broker %d has a log directory with id %x already: was it copied?", id, dir)
			}
		}
	}
	return nil
}

// reserved reports whether an id has a meaning of its own. Apache reserves the first hundred.
func reserved(dir record.UUID) bool { return [15]byte(dir[:15]) == [15]byte{} && dir[15] < 100 }

// cleanUp removes the previous process of a broker from the partitions. Only a process that ended in order knows its
// epoch; without that, the end of its logs may be lost, and it cannot lead.
func (t *term) cleanUp(old *record.RegisterBroker, previous int64) {
	id := old.BrokerID
	if !t.elr() || previous == old.BrokerEpoch {
		t.adjust(inISR(id), reason{removed: id, added: nobody, unclean: nobody})
		return
	}
	t.adjust(inISR(id), reason{removed: nobody, added: nobody, unclean: id})
	t.adjust(inELR(id), reason{removed: nobody, added: nobody, unclean: id})
}

// fence takes all partitions from a broker.
func (t *term) fence(b *record.RegisterBroker) {
	t.adjust(inISR(b.BrokerID), reason{removed: b.BrokerID, added: nobody, unclean: nobody})
	t.write(&record.BrokerRegistrationChange{BrokerID: b.BrokerID, BrokerEpoch: b.BrokerEpoch, Fenced: 1})
}

// unfence lets a broker lead partitions that have no leader.
func (t *term) unfence(b *record.RegisterBroker) {
	t.write(&record.BrokerRegistrationChange{BrokerID: b.BrokerID, BrokerEpoch: b.BrokerEpoch, Fenced: -1})
	t.adjust(leaderless, reason{removed: nobody, added: b.BrokerID, unclean: nobody})
}

// beginShutdown takes all partitions from a broker that will end.
func (t *term) beginShutdown(b *record.RegisterBroker) {
	if !b.InControlledShutdown {
		t.write(&record.BrokerRegistrationChange{BrokerID: b.BrokerID, BrokerEpoch: b.BrokerEpoch, InControlledShutdown: 1})
	}
	t.adjust(inISR(b.BrokerID), reason{removed: b.BrokerID, added: nobody, unclean: nobody})
}

// unregisterBroker serves UnregisterBroker, version 0.
func (t *term) unregisterBroker(req *kmsg.UnregisterBrokerRequest) (*kmsg.UnregisterBrokerResponse, error) {
	b := t.ahead.Brokers.Get(req.BrokerID)
	if b == nil {
		return nil, refusal.New(kerr.BrokerIDNotRegistered, "Broker ID %d is not currently registered", req.BrokerID)
	}
	t.adjust(inISR(b.BrokerID), reason{removed: b.BrokerID, added: nobody, unclean: nobody})
	t.adjust(inELR(b.BrokerID), reason{removed: b.BrokerID, added: nobody, unclean: nobody})
	t.write(&record.UnregisterBroker{BrokerID: b.BrokerID, BrokerEpoch: b.BrokerEpoch})
	delete(t.sessions, b.BrokerID)
	return req.ResponseKind().(*kmsg.UnregisterBrokerResponse), nil
}

// registerController serves ControllerRegistration, version 0.
func (t *term) registerController(req *kmsg.ControllerRegistrationRequest) (*kmsg.ControllerRegistrationResponse, error) {
	c := &record.RegisterController{ControllerID: req.ControllerID, IncarnationID: req.IncarnationID}
	for _, l := range req.Listeners {
		c.EndPoints = append(c.EndPoints, record.Endpoint{Name: l.Name, Host: l.Host, Port: l.Port, SecurityProtocol: l.SecurityProtocol})
	}
	for _, f := range req.Features {
		c.Features = append(c.Features, record.Feature{Name: f.Name, MinSupportedVersion: f.MinSupportedVersion, MaxSupportedVersion: f.MaxSupportedVersion})
	}
	t.write(c)
	return req.ResponseKind().(*kmsg.ControllerRegistrationResponse), nil
}

// unregisterController serves UnregisterController, version 0. A controller that still runs registers again.
func (t *term) unregisterController(req *kmsg.UnregisterControllerRequest) (*kmsg.UnregisterControllerResponse, error) {
	const supportedSince = 33 // metadata.version 4.4-IV2
	switch {
	case req.ControllerID == t.settings.NodeID:
		return nil, refusal.New(kerr.InvalidRequest, "Controller cannot unregister itself while it is active.")
	case t.ahead.Version() < supportedSince:
		return nil, refusal.New(kerr.UnsupportedVersion, "The current MetadataVersion is too old to support controller unregistration.")
	case t.ahead.Controllers.Get(req.ControllerID) == nil:
		return nil, refusal.New(kerr.ControllerIDNotRegistered, "Controller ID %d is not currently registered.", req.ControllerID)
	}
	t.write(&record.UnregisterController{ControllerID: req.ControllerID})
	return req.ResponseKind().(*kmsg.UnregisterControllerResponse), nil
}
