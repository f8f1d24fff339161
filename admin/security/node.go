package security

import (
	"kdrill/admin/security/identity"
	"kdrill/internal/route"
)

// NodeFile is the configuration of a node.
type NodeFile interface {
	String(key, fallback string) string
	List(key string, fallback ...string) []string
	Reject(key, format string, args ...any)
}

// OfNode returns the route and the login with which a client or a proxy reaches its brokers. The passwords are in the file of command.config, which has
// the format of Apache's tools.
func OfNode(f NodeFile) (*route.Route, Settings) {
	spec := route.Spec{SSH: f.String("ssh", ""), SOCKS: f.String("socks", ""), PortForward: f.String("port-forward", ""), Map: f.List("map")}
	spec.Kube = route.Kube{Context: f.String("kube-context", ""), Config: f.String("kubeconfig", ""), Server: f.String("kube-server", "")}
	if err := spec.Check(); err != nil {
		f.Reject(spec.Fields()[0][0], "%v", err)
	}
	login, err := Commands{Token: f.String("token.command", "")}.Load(f.String("command.config", ""))
	if err != nil {
		f.Reject("command.config", "%v", err)
	}
	login.Identity = identity.OfNode(f)
	return route.For(spec), login
}
