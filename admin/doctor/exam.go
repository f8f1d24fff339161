package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/security"
	"kdrill/internal/human"
	"kdrill/internal/route"
)

// exam is one examination of a cluster.
type exam struct {
	cfg      kclient.Config
	settings security.Settings
	patience time.Duration // for one connection
	tell     func(Finding)
}

func newExam(cfg kclient.Config, patience time.Duration) (*exam, error) {
	cfg.Fallback = nil // an examination finds what every client finds
	settings, err := cfg.Security()
	return &exam{cfg: cfg, settings: settings, patience: patience, tell: func(Finding) {}}, err
}

func (x *exam) say(all ...Finding) {
	for _, f := range all {
		x.tell(f)
	}
}

func named(addresses []string) (all []place) {
	for _, a := range addresses {
		all = append(all, place{a, -1})
	}
	return all
}

// visits checks all places in parallel. Each returns at least one finding.
func (x *exam) visits(ctx context.Context, places []place) [][]Finding {
	all := make([][]Finding, len(places))
	var waiting sync.WaitGroup
	for i, p := range places {
		waiting.Go(func() { all[i] = x.visit(ctx, p) })
	}
	waiting.Wait()
	return all
}

// login requests the list of brokers as the configured user. The answer is stored in meta, if that is not nil.
func (x *exam) login(ctx context.Context, address string, meta **kmsg.MetadataResponse) Finding {
	cfg := x.cfg
	cfg.Bootstrap, cfg.Deadline, cfg.Explain = []string{address}, x.patience, nil
	client, err := kclient.NewClient(cfg)
	if err != nil {
		return Finding{Step: "login", At: address, Wrong: err.Error(), Do: "fix this setting"}
	}
	defer client.Close()
	err = x.token(ctx, address)
	var answer *kmsg.MetadataResponse
	if err == nil {
		answer, err = client.Brokers(ctx)
	}
	p := place{address, -1}
	user := cmp.Or(x.settings.User, "this client")
	none, isNone := errors.AsType[security.NoToken](err)
	switch {
	case err == nil:
		if meta != nil {
			*meta = answer
		}
		f := Finding{Step: "login", At: address, Found: "not required"}
		if x.settings.Login != nil {
			f.Found = fmt.Sprintf("%s is logged in with %s", user, x.settings.Login.Name())
		}
		return f
	case errors.Is(err, kerr.SaslAuthenticationFailed) && x.settings.Login != nil && x.settings.Login.Name() == "AWS_MSK_IAM":
		return p.wrong("login", "check that the credentials have not expired, and that their policy allows kafka-cluster:Connect", "rejects the AWS credentials")
	case errors.Is(err, kerr.SaslAuthenticationFailed) && x.settings.Login != nil && x.settings.Login.Name() == "GSSAPI":
		return p.wrong("login", "check the service name in "+x.cfg.Properties+", and that the clocks of both computers agree", "rejects the Kerberos ticket")
	case errors.Is(err, kerr.SaslAuthenticationFailed) && x.cfg.Tokens.Token != "":
		return p.wrong("login", "check that --token-command prints a token for this cluster", "rejects the token")
	case isNone && x.cfg.Tokens.Token != "":
		return p.wrong("login", "run it in a shell, and log in again if it asks for that", "requires a token, but %s did not return one (%v)", none.From, plainly(none.Err))
	case errors.Is(err, kerr.SaslAuthenticationFailed) && x.settings.User == "":
		return p.wrong("login", "check that the token is signed for this cluster and has not expired; the settings are in "+x.cfg.Properties, "rejects the token")
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return p.wrong("login", "check the user name and password in sasl.jaas.config of "+x.cfg.Properties, "rejects the login of %s: the user name or password is wrong", user)
	case isNone:
		return p.wrong("login", cmp.Or(none.Advice, "check sasl.oauthbearer.token.endpoint.url, and the client id and secret for a token endpoint,")+" in "+x.cfg.Properties,
			"requires a %s, but %s did not return one (%v)", cmp.Or(map[string]string{"GSSAPI": "ticket", "AWS_MSK_IAM": "credential"}[x.settings.Login.Name()], "token"), none.From, plainly(none.Err))
	}
	return p.wrong("login", "read the broker's log", "did not return the list of brokers (%s)", kclient.Reason(err))
}

// token returns an error if there is no token for the login. A client would wait for a token endpoint that hangs as
// long as for a broker.
func (x *exam) token(ctx context.Context, address string) error {
	if x.settings.Login == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, x.patience)
	defer cancel()
	_, _, err := x.settings.Login.Authenticate(ctx, address)
	if none, ok := errors.AsType[security.NoToken](err); ok {
		return none
	}
	return nil
}

// patience is how long an examination waits for a connection, and for the answers on it.
const patience = 5 * time.Second

// Examine checks each step of connecting to a cluster and calls tell with each finding. It changes nothing in the
// cluster.
func Examine(ctx context.Context, cfg kclient.Config, tell func(Finding)) error {
	x, err := newExam(cfg, patience)
	if err != nil {
		return err
	}
	x.tell = tell
	if name := cfg.Route.Tunnel(); name != "" {
		if failed := route.Failure(cfg.Route.Blame(ctx, io.EOF, time.Now())); failed != nil {
			x.say(ofTunnel(failed))
			return ctx.Err()
		}
		x.say(Finding{Step: "tunnel", At: name, Found: "is open"})
	}
	x.coordinators(ctx)
	if len(cfg.Bootstrap) == 0 {
		return ctx.Err()
	}
	if meta := x.enter(ctx); meta != nil {
		x.listeners(ctx, meta)
		x.topics(ctx)
	}
	return ctx.Err()
}

// Write is the optional last step: it creates a topic, writes and reads a record, and deletes the topic.
func Write(ctx context.Context, cfg kclient.Config, tell func(Finding)) error {
	x, err := newExam(cfg, patience)
	if err != nil {
		return err
	}
	tell(x.record(ctx))
	return ctx.Err()
}

// enter checks the addresses that the user named, and returns the metadata of the first cluster found, or nil.
func (x *exam) enter(ctx context.Context) (first *kmsg.MetadataResponse) {
	visits, from := x.visits(ctx, named(x.cfg.Bootstrap)), ""
	for i, findings := range visits {
		address := x.cfg.Bootstrap[i]
		x.say(findings...)
		if findings[len(findings)-1].Wrong != "" {
			continue
		}
		var meta *kmsg.MetadataResponse
		x.say(x.login(ctx, address, &meta))
		switch {
		case meta == nil:
		case first == nil:
			first, from = meta, address
		case id(meta) != id(first):
			x.say(place{address, -1}.wrong("cluster", "give all brokers of a cluster the same zookeeper.connect, or the same controller.quorum.voters and cluster id",
				"belongs to a different cluster than %s", from))
		}
	}
	if first != nil {
		x.say(Finding{Step: "cluster", At: from, Found: fmt.Sprintf("%s, %s", cmp.Or(id(first), "without an id"), human.Plural(len(first.Brokers), "broker"))})
	}
	return first
}

func id(m *kmsg.MetadataResponse) string {
	if m.ClusterID == nil {
		return ""
	}
	return *m.ClusterID
}

// listeners checks the addresses that brokers advertise.
func (x *exam) listeners(ctx context.Context, meta *kmsg.MetadataResponse) {
	var places []place
	by := map[string]int32{}
	slices.SortFunc(meta.Brokers, func(a, b kmsg.MetadataResponseBroker) int { return cmp.Compare(a.NodeID, b.NodeID) })
	for _, b := range meta.Brokers {
		p := place{net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))), b.NodeID}
		if other, taken := by[p.address]; taken {
			x.say(Finding{
				Step: "listener", At: p.address, Wrong: fmt.Sprintf("%s and %s advertise the same address to clients, %s", admin.NodeName(other), admin.NodeName(b.NodeID), p.address),
				Do: "give each broker its own advertised.listeners in server.properties",
			})
			continue
		}
		by[p.address] = b.NodeID
		places = append(places, p)
	}
	for i, findings := range x.visits(ctx, places) {
		last := findings[len(findings)-1]
		if last.Wrong != "" {
			last.Do = x.advertise(places[i], last)
			x.say(last)
			continue
		}
		found := "reachable"
		if host, _, _ := net.SplitHostPort(places[i].address); loopback(host) {
			found += "; clients on other machines cannot use this address"
		}
		x.say(Finding{Step: "listener", At: admin.NodeName(places[i].broker) + " " + places[i].address, Found: found})
	}
}

// advertise returns the advice for an advertised address that does not lead to the broker. If the address is only valid
// on the broker's own machine, it suggests the one through which the broker was reached.
func (x *exam) advertise(p place, f Finding) string {
	host, port, _ := net.SplitHostPort(p.address)
	if !loopback(host) {
		return f.Do
	}
	for _, address := range x.cfg.Bootstrap {
		if better, _, _ := net.SplitHostPort(address); !loopback(better) {
			return fmt.Sprintf("set advertised.listeners=%s://%s in its server.properties and restart it", cmp.Or(x.settings.Protocol, "PLAINTEXT"), net.JoinHostPort(better, port))
		}
	}
	return f.Do
}
