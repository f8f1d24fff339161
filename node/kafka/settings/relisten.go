package settings

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/node/kafka/auth"
)

// addresses returns the properties that define a broker's listeners. They differ between brokers.
func addresses() []string {
	return []string{"advertised.listeners", "listener.security.protocol.map", "listeners"}
}

// OfListeners reports whether a property concerns the listeners of one broker.
func OfListeners(name string) bool {
	return slices.Contains(addresses(), name) || strings.HasPrefix(name, ownPrefix)
}

// Restart sets the initial listeners from v, in which ZooKeeper may override the file. On an error the listeners of the
// file stay.
func (s *Settings) Restart(v Values) error {
	if !slices.ContainsFunc(slices.Collect(maps.Keys(v.broker)), OfListeners) {
		return nil
	}
	next, err := s.Relisten(nil, v)
	if err != nil {
		return err
	}
	before := s.Listening
	s.Listening = *next
	var wrong mistakes
	dialer := s.dialer(v, wrong.add)
	if err := wrong.err(); err != nil {
		s.Listening = before
		return err
	}
	s.Dialer = dialer
	return nil
}

// Relisten returns the listeners defined by v for a broker that currently has those in now, which is nil for a broker
// without open listeners. Listeners can be added and removed, but not changed. New ones already have their stores;
// those with port 0 get a port by [Listening.Bound]. Without a change, Relisten returns now itself. The error explains
// in one line why v is not possible.
func (s *Settings) Relisten(now *Listening, v Values) (*Listening, error) {
	var wrong mistakes
	next := readListeningOf(brokerRole, v, wrong.add)
	if !next.advertises(s.InterBrokerListener) && len(wrong) == 0 {
		wrong.add("advertised.listeners", "brokers connect to each other through listener %s (inter.broker.listener.name): it must stay in listeners and advertised.listeners", s.InterBrokerListener)
	}
	for _, l := range slices.Clone(next.Listeners) {
		if now.keep(&next, l, wrong.add) {
			continue
		}
		s.secure(&next, l, v, wrong.add)
		if stores := next.Security[l.Name].ReadStores(scope{v, l.Name}, wrong.add); now != nil && stores != nil {
			next.Security[l.Name].Use(stores)
		}
	}
	if err := wrong.err(); err != nil {
		return nil, err
	}
	if now != nil && slices.Equal(now.Listeners, next.Listeners) && slices.Equal(now.Advertised, next.Advertised) {
		return now, nil
	}
	return &next, nil
}

// keep reports whether a listener of next is already open in l, and keeps its current state in that case.
func (l *Listening) keep(next *Listening, of Listener, reject reject) bool {
	if l == nil {
		return false
	}
	before, ok := l.Find(of.Name)
	switch {
	case !ok:
		return false
	case before.Protocol != of.Protocol:
		reject("listener.security.protocol.map", "listener %s is open with %s, which cannot change while it is open: remove the listener first, or add another", of.Name, before.Protocol)
	case before.Host != of.Host || before.Port != of.Port && (of.Port != 0 || !l.chosen[of.Name]):
		reject("listeners", "listener %s is open at %s, which cannot change while it is open: remove the listener first, or add another", of.Name, before.Address())
	}
	if l.chosen[of.Name] {
		next.Bound(of.Name, before.Port)
	}
	next.Security[of.Name] = l.Security[of.Name]
	return true
}

// CheckListeners returns an error if a property of a single listener cannot change from now to next, which are the
// settings in /config/brokers for this broker. open and after are the listeners before and after the change. Only
// limits and stores can change while a listener is open; its other properties are read when it is opened.
func (s *Settings) CheckListeners(open, after *Listening, now, next map[string]string) error {
	names := map[string]string{}
	maps.Copy(names, next)
	maps.Copy(names, now)
	for _, name := range slices.Sorted(maps.Keys(names)) {
		own, ok := strings.CutPrefix(name, ownPrefix)
		if value, has := next[name]; !ok || has && value == s.valueIn(now, name) || !has && s.file[name] == now[name] {
			continue
		}
		if _, has := next[name]; slices.Contains(ofListeners(), base(name)) || isOfStores(name) && !has {
			continue
		}
		listener, _, _ := strings.Cut(own, ".")
		title := strings.ToUpper(listener)
		_, stays := open.Find(title)
		of, ok := after.Find(title)
		switch {
		case !ok && next[name] == "": // removed together with its listener
		case isOfStores(name) && (!ok || !auth.UsesTLS(of.Protocol) || listener != strings.ToLower(listener)):
			return fmt.Errorf("%s: this broker has no TLS listener whose name in lower case is %s", name, listener)
		case !ok || listener != strings.ToLower(listener):
			return fmt.Errorf("%s: this broker has no listener whose name in lower case is %s", name, listener)
		case !isOfStores(name) && stays:
			return fmt.Errorf("%s is read when listener %s is opened: edit server.properties and restart the broker, or add another listener", name, title)
		}
	}
	return nil
}

// valueIn returns a property from one znode, or else from the file.
func (v Values) valueIn(broker map[string]string, name string) string {
	if value, ok := broker[name]; ok {
		return value
	}
	return v.file[name]
}
