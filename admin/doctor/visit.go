package doctor

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/security"
	"kdrill/internal/human"
	"kdrill/internal/route"
)

// visit checks a place as a client would, up to the login. The last finding may be a failure.
func (x *exam) visit(ctx context.Context, p place) (all []Finding) {
	host, port, err := net.SplitHostPort(p.address)
	if err != nil {
		return []Finding{p.wrong("name", "write host:port", "has no port")}
	}
	if to, mapped := x.cfg.Route.Lookup(p.address); mapped {
		all = append(all, Finding{Step: "name", At: p.address, Found: "mapped to " + to})
	} else if net.ParseIP(host) == nil && x.cfg.Route.Tunnel() == "" {
		resolving, cancel := context.WithTimeout(ctx, x.patience)
		defer cancel()
		found, err := net.DefaultResolver.LookupHost(resolving, host)
		if err != nil {
			return []Finding{x.unknownName(p)}
		}
		all = append(all, Finding{Step: "name", At: host, Found: strings.Join(found, ", ")})
	}
	began := time.Now()
	l, err := x.dial(ctx, p.address)
	if err != nil {
		return append(all, x.unreachable(p, port, x.cfg.Route.Blame(ctx, err, began)))
	}
	defer func(dialed *line) { _ = dialed.Close() }(l) // [exam.secure] may replace its connection
	all = append(all, Finding{Step: "connection", At: p.address, Found: "connected after " + human.Seconds(max(time.Since(began), time.Millisecond))})
	if x.settings.TLS != nil {
		secured, state, wrong := x.secure(ctx, p, l)
		if wrong != nil {
			return append(all, *wrong)
		}
		l = secured
		all = append(all, x.handshaken(p, state, host))
	}
	offered, err := l.versions()
	if late := route.Unreachable(err); late != nil { // Kubernetes connects to the port only after kdrill has connected to the pod
		return append(all[:len(all)-1], x.unreachable(p, port, late))
	} else if err != nil {
		return append(all, x.notPlain(ctx, p, err))
	}
	if ofController(offered) {
		return append(all, p.controller())
	}
	return append(all, x.loginAsked(ctx, p, l)...)
}

func (x *exam) unknownName(p place) Finding {
	if p.broker >= 0 {
		return p.wrong("name", "give the broker a second listener that advertises a name which clients can resolve; for kdrill alone, "+kclient.Unreachable(p.address), "this machine cannot resolve")
	}
	const advice = "correct the name, or add it to the DNS or to /etc/hosts of this machine; " +
		"if only another host knows it, use --ssh or --port-forward"
	return p.wrong("name", advice, "has an unknown host name").because(UnknownHost)
}

// unreachable explains why there is no connection.
func (x *exam) unreachable(p place, port string, err error) Finding {
	host, _, _ := net.SplitHostPort(p.address)
	timeout, isNet := errors.AsType[net.Error](err)
	if failed := route.Failure(err); failed != nil {
		return ofTunnel(failed)
	}
	if dns, ok := errors.AsType[*net.DNSError](err); ok && dns.Server == route.FarEnd {
		return p.wrong("name", "correct the name, or use a tunnel to a host that knows it", "is unknown at %s", route.FarEnd)
	}
	if x.cfg.Stopped != nil && errors.Is(err, syscall.ECONNREFUSED) {
		if node, start := x.cfg.Stopped(p.address); node != "" {
			return p.wrong("connection", "start it with "+start, "belongs to %s, which is not running", node)
		}
	}
	switch {
	case errors.Is(err, syscall.ECONNREFUSED) && p.broker >= 0 && loopback(host) && x.cfg.Route.Tunnel() == "":
		return p.wrong("connection", "start the broker if it runs on this machine; otherwise set advertised.listeners to a name that other machines can resolve, or for kdrill alone, "+kclient.Unreachable(p.address), "is this machine, where nothing listens on the port")
	case errors.Is(err, syscall.ECONNREFUSED):
		return p.wrong("connection", "start the broker there, or correct the port. If the broker exits again, read the end of its server.log: often another broker has the same broker.id. "+
			"If it is running, check ZooKeeper or the controllers, without which it serves nothing, and the firewall. "+
			"If all brokers are down, begin with the one that stopped last, because the first one wins any unclean election",
			"refuses connections").because(PortClosed)
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.EACCES):
		advice := "start the host if it is down; otherwise open port " + port + " in its firewall"
		return p.wrong("connection", advice, "is unreachable (%v)", security.Cause(err))
	case errors.Is(err, context.DeadlineExceeded), isNet && timeout.Timeout():
		return p.wrong("connection", "start the host if it is down; otherwise open port "+port+" in the firewall or security group of "+host, "does not answer within %s: a firewall drops packets, or the host is down", human.Seconds(x.patience))
	}
	return p.wrong("connection", "check the network between this machine and the broker", "is unreachable (%v)", security.Cause(err))
}

func loopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// notPlain determines what listens on a port that did not answer a plaintext request.
func (x *exam) notPlain(ctx context.Context, p place, err error) Finding {
	if x.settings.TLS != nil {
		if refused, ok := errors.AsType[tls.AlertError](err); ok {
			return x.refusedTLS(p, refused)
		}
		if alerted(err) { // TLS 1.3 checks a client's certificate after the handshake
			return x.refusedTLS(p, err)
		}
		return p.wrong("kafka", "use the port of a broker", "speaks TLS, but not Kafka")
	}
	answer, answered := errors.AsType[notKafka](err)
	protocol := x.protocolOf(ctx, p.address)
	if answered && strings.HasPrefix(string(answer.first), "\x15\x03") && protocol == "" { // a TLS alert: the server was too busy for a handshake
		protocol = "SSL"
	}
	if strings.HasSuffix(protocol, "SSL") {
		return p.wrong("TLS", x.set("security.protocol="+protocol), "requires TLS").because(NeedsTLS)
	}
	if l, err := x.dial(ctx, p.address); err == nil {
		defer l.Close()
		head := make([]byte, 32)
		_, _ = l.Write([]byte("srvr"))
		n, _ := l.Read(head)
		text := string(head[:n])
		switch {
		case strings.HasPrefix(text, "HTTP"):
			return p.wrong("kafka", "use the port of a broker, usually 9092", "speaks HTTP, not Kafka")
		case strings.HasPrefix(text, "Zookeeper"), strings.HasPrefix(text, "This ZooKeeper"), strings.HasPrefix(text, "srvr is not"):
			const advice = "name it with --zookeeper, and brokers with --bootstrap-server"
			return p.wrong("kafka", advice, "is ZooKeeper, not a broker").because(NotABroker)
		}
	}
	if answered && strings.HasPrefix(string(answer.first), "HTTP") {
		return p.wrong("kafka", "use the port of a broker, usually 9092", "speaks HTTP, not Kafka")
	}
	if _, silent := errors.AsType[net.Error](err); silent {
		return p.silent("kafka")
	}
	return p.wrong("kafka", "use the port of a broker", "does not speak Kafka")
}

// loginAsked compares the login that the port requires with the settings.
func (x *exam) loginAsked(ctx context.Context, p place, l *line) []Finding {
	wanted := "PLAIN"
	if x.settings.Login != nil {
		wanted = x.settings.Login.Name()
	}
	offered, err := l.mechanisms(wanted)
	asked := len(offered) > 0
	encrypted := x.settings.TLS != nil
	switch {
	case err != nil: // the connection worked so far, so the login itself will reveal more
		return nil
	case asked && x.settings.Login == nil && x.login(ctx, p.address, nil).Wrong == "": // it offers a login, but works without one
		return nil
	case asked && x.settings.Login == nil:
		return []Finding{p.wrong("login", x.set("security.protocol="+map[bool]string{true: "SASL_SSL", false: "SASL_PLAINTEXT"}[encrypted]+", sasl.mechanism and sasl.jaas.config"),
			"requires a login with %s", strings.Join(offered, " or ")).because(NeedsMechanism, offered...)}
	case !asked && x.settings.Login != nil:
		advice := x.set("security.protocol="+map[bool]string{true: "SSL", false: "PLAINTEXT"}[encrypted]) + ", or use the port with logins"
		return []Finding{p.wrong("login", advice, "does not accept a login").because(HasNoLogin)}
	case asked && !slices.Contains(offered, wanted):
		advice := x.set("sasl.mechanism=" + offered[0])
		f := p.wrong("login", advice, "accepts a login with %s, not with %s", strings.Join(offered, " or "), wanted)
		return []Finding{f.because(NeedsMechanism, offered...)}
	}
	return nil
}

// set returns where to change a setting.
func (x *exam) set(what string) string {
	if x.cfg.Properties == "" {
		return "set " + what + " in a file for --command-config"
	}
	return "set " + what + " in " + x.cfg.Properties
}
