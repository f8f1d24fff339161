package settings

import (
	"net"
	"slices"
	"strings"

	"kdrill/internal/properties"
	"kdrill/node/config"
	"kdrill/node/kafka/auth"
	"kdrill/node/kafka/wire"
)

// rolesKey is the property that makes a process a node of a KRaft cluster.
const rolesKey = "process.roles"

const brokerRole, controllerRole = "broker", "controller"

// formatKeys are properties of kdrill's controllers, which format their directories themselves.
var formatKeys = []string{"kdrill.cluster.id", "kdrill.initial.controllers"}

// readControllers reads where the controllers of a KRaft cluster are: controller.quorum.bootstrap.servers, or
// controller.quorum.voters of a static quorum, whose entries have the form ID@host:port.
func (s *Settings) readControllers(file *config.File, roles []string) {
	if given := slices.Sorted(slices.Values(s.List(rolesKey))); !slices.Equal(given, roles) {
		file.Reject(rolesKey, "%q: this process is %s", s.Text(rolesKey), strings.Join(roles, ","))
	}
	key := "controller.quorum.bootstrap.servers"
	if !s.Has(key) && s.Has("controller.quorum.voters") {
		key = "controller.quorum.voters"
	}
	for _, entry := range s.List(key) {
		if _, address, ok := strings.Cut(entry, "@"); ok {
			entry = address
		}
		if host, port, err := net.SplitHostPort(entry); err != nil || host == "" || port == "" {
			file.Reject(key, "%q is not host:port", entry)
			continue
		}
		s.Controllers = append(s.Controllers, entry)
	}
	if len(s.List(key)) == 0 {
		file.Require(key)
	}
	s.readControllerListener(file)
}

const controllerListeners = "controller.listener.names"

// readControllerListener reads how this broker authenticates to controllers: by the settings of the first listener of
// theirs.
func (s *Settings) readControllerListener(file *config.File) {
	names := properties.List(s.Text(controllerListeners))
	if !s.Has(controllerListeners) {
		file.Require(controllerListeners)
		return
	}
	if len(names) == 0 {
		file.Reject(controllerListeners, "names no listener")
		return
	}
	name := strings.ToUpper(names[0])
	protocol, ok := s.protocols()[name]
	switch {
	case !ok:
		file.Reject(controllerListeners, "listener %s is not in listener.security.protocol.map", name)
	case !slices.Contains(auth.Protocols(), protocol):
		file.Reject("listener.security.protocol.map", "%q of listener %s is none of %s", protocol, name, strings.Join(auth.Protocols(), ", "))
	}
	s.ControllerDialer = auth.ReadClient(auth.ToControllers, protocol, scope{s.Values, name}, file.Reject)
	s.checkEarly(&s.Listening, file.Reject)
}

// ReadController reads the listeners of a controller with their key and trust stores, and how it authenticates to other
// controllers. It calls reject for each wrong property.
func ReadController(v Values, reject func(key, format string, args ...any)) (l *Listening, others wire.Dialer) {
	listening := readListeningOf(controllerRole, v, reject)
	l = &listening
	names := properties.List(v.Text(controllerListeners))
	for i, name := range names {
		names[i] = strings.ToUpper(name)
		if _, ok := l.Find(names[i]); !ok {
			reject("listeners", "has no address for %s, which is in %s", name, controllerListeners)
		}
	}
	for _, of := range l.Listeners {
		if !slices.Contains(names, of.Name) {
			reject("listeners", "%s is not in %s: a controller has no other listeners", of.Name, controllerListeners)
			continue
		}
		security := auth.ReadListener(of.Protocol, false, scope{v, of.Name}, reject)
		if stores := security.ReadStores(scope{v, of.Name}, reject); stores != nil {
			security.Use(stores)
		}
		l.Security[of.Name] = security
		if of.Name == names[0] {
			others = auth.ReadDialer(auth.ToControllers, security, scope{v, of.Name}, reject)
		}
	}
	v.checkEarly(l, reject)
	return l, others
}

// checkEarly rejects unknown names in early.start.listeners. The property has no other effect: the listeners of
// controllers open early, and those of brokers when the access control lists are known.
func (v Values) checkEarly(l *Listening, reject reject) {
	const key = "early.start.listeners"
	for _, name := range properties.List(v.Text(key)) {
		if _, ok := l.Find(strings.ToUpper(name)); !ok && !slices.Contains(properties.List(v.Text(controllerListeners)), name) {
			reject(key, "%s is neither in listeners nor in %s", name, controllerListeners)
		}
	}
}
