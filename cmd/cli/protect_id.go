package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"kdrill/admin/contexts"
	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/internal/background"
	"kdrill/internal/memo"
)

// A context is added without a connection, so it has no cluster id. Each use of a protected context notes the id in a memo. Before a
// change of a cluster that only addresses name, kdrill asks the contexts whose memo is missing or old.

// knownID is the last answer from the addresses of a context.
type knownID struct {
	ID string    `json:"id"` // empty if the brokers have only refused the login
	At time.Time `json:"at"`
}

// idLifetime limits the logins at a context that no command has named. An older id still applies while its cluster does not answer.
const idLifetime = time.Hour

// idTimeout limits the delay of a change while a context is out of reach, as without its VPN.
const idTimeout = 3 * time.Second

func idMemo(c *contexts.Context) *memo.Memo[knownID] {
	addresses := fmt.Sprint(c.Bootstrap, c.ZooKeeper, c.Route.Fields(), c.Destination.Kube.Server)
	return memo.In[knownID](cluster.Memos(), "cluster", addresses)
}

// noteID keeps the earlier id if the new one is empty.
func noteID(c *contexts.Context, id string) {
	known := idMemo(c)
	if last := known.Load(); id == last.ID && time.Since(last.At) < idLifetime {
		return
	}
	_ = known.Update(func(k *knownID) { *k = knownID{cmp.Or(id, k.ID), time.Now()} }) // otherwise the next change asks again
}

// rememberClusterID notes the id with which the chosen context will answer, unless flags lead to it on another route.
func rememberClusterID(conn *Connection) {
	c := conn.Named
	isProtected := c.Locked() || c.Production
	hasOwnRoute := !slices.ContainsFunc([]string{"ssh", "socks", "port-forward", "map"}, conn.Given)
	if isProtected && hasOwnRoute && conn.shown != nil {
		conn.shown.brokers.OnFirstID = func(id string) { noteID(c, id) }
	}
}

// ShownClusterID returns the id with which the chosen cluster has answered this process, or "" if it has not.
func ShownClusterID(conn *Connection) string {
	pins := pinsOf(conn)
	return cmp.Or(pins.brokers.ID(), pins.zookeeper.ID())
}

// clusterIDsOf returns the cluster id of each context, or "" if it is unknown.
func clusterIDsOf(a *App, file *contexts.File, names []string) []string {
	ids := make([]string, len(names))
	var all background.Group
	for i, name := range names {
		all.Go(func() {
			c := file.Contexts[name]
			last := idMemo(c).Load()
			ids[i] = last.ID
			// A tunnel or a token command starts a program that may want a passphrase or a browser.
			startsProgram := c.Route.SSH+c.Route.PortForward+c.Tokens.Token+c.Tokens.RegistryToken != "" || c.Destination.Pending
			if time.Since(last.At) > idLifetime && !startsProgram {
				ids[i] = cmp.Or(askClusterID(a, file, name), last.ID)
			}
		})
	}
	all.Wait()
	return ids
}

// askClusterID connects to a context with its own settings. It returns "" if that fails.
func askClusterID(a *App, file *contexts.File, name string) string {
	other := App{Streams: Streams{In: a.In, Out: io.Discard, Err: io.Discard}}
	other.Given = func(string) bool { return false }
	other.Leave()
	if other.Choose(file, name) != nil {
		return ""
	}

	ctx, cancel := context.WithTimeout(context.Background(), idTimeout)
	defer cancel()
	cfg, err := settledConfig(ctx, &other)
	if err == nil {
		_, err = ClusterID(ctx, cfg)
	}
	id := ShownClusterID(&other.Connection)
	if login := security.Failure(err); id != "" || login != nil && login.Refused { // repeated refusals may lock the account
		noteID(other.Named, id)
	}
	return id
}
