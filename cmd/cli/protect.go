package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/contexts"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/discovery"
	"kdrill/admin/security"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/internal/bootstrap"
	"kdrill/internal/plain"
)

// A read-only or production context also protects its servers if a command names their addresses.

// protectedNames returns the read-only contexts, and then those in production.
func protectedNames(file *contexts.File) []string {
	var locked, production []string
	for _, name := range sortedNames(file) {
		switch c := file.Contexts[name]; {
		case c.Locked():
			locked = append(locked, name)
		case c.Production:
			production = append(production, name)
		}
	}
	return append(locked, production...)
}

// protectionByAddresses applies the protection of a context to the servers that flags or a file have named.
func protectionByAddresses(a *App) error {
	name, c, err := FindProtector(a)
	if c == nil {
		return err
	}
	same := *a
	same.Context, same.Named = name, c
	same.Given = func(flag string) bool { return flag != "context" && a.Given(flag) } // it names another one
	return contextCheck(&same)()
}

// FindProtector returns the read-only or production context of the servers that flags or a file have named, or nil. Commands and the
// console both use it. A context may list a load balancer or other brokers, so the cluster's own list and its id count, too.
func FindProtector(a *App) (name string, c *contexts.Context, err error) {
	if _, err := contexts.Dir(); err != nil {
		return "", nil, nil //nolint:nilerr // a user without a home folder has no contexts
	}
	file, err := LoadContexts()
	if err != nil {
		return "", nil, err
	}
	protected := protectedNames(file)
	if len(protected) == 0 {
		return "", nil, nil
	}
	advertised, err := advertisedBrokers(a)
	id := ShownClusterID(&a.Connection)
	if err != nil && id == "" {
		return "", nil, err
	}

	match := slices.IndexFunc(protected, func(name string) bool {
		return hasClusterOf(a, advertised, file.Contexts[name]) || hasServiceOf(a, file.Contexts[name])
	})
	isStrictest := match >= 0 && file.Contexts[protected[match]].Locked()
	if !isStrictest && id != "" && a.Named == nil && a.scope != Services {
		candidates := protected
		if match >= 0 {
			candidates = protected[:match]
		}
		if i := slices.Index(clusterIDsOf(a, file, candidates), id); i >= 0 {
			match = i
		}
	}
	if match < 0 {
		return "", nil, nil
	}
	return protected[match], file.Contexts[protected[match]], nil
}

// hasClusterOf reports whether the addresses on the command line lead to the cluster of a context.
func hasClusterOf(a *App, advertised []string, c *contexts.Context) bool {
	if a.Named != nil {
		return false
	}
	isForwarded := a.Route.PortForward != "" && a.Route.PortForward == c.Route.PortForward &&
		(c.Destination.Kube.Server == "" || a.Route.Kube.Pinned().Server == c.Destination.Kube.Server)
	brokers := slices.Concat(a.Bootstrap, advertised)
	return isForwarded || bootstrap.Overlap(brokers, c.Bootstrap) || isSameZooKeeper(a.ZooKeeper, c.ZooKeeper)
}

// hasServiceOf reports whether a command is about the registry or the workers of a context. If the chosen context shares them, it decides.
func hasServiceOf(a *App, c *contexts.Context) bool {
	if a.scope != Services {
		return false
	}
	given := serviceURLs(a.CommandConfig, a.Registry, a.Connect)
	if a.Named != nil {
		own := serviceURLs(a.Named.PropertiesPath(), a.Named.Registry, a.Named.Connect)
		given = slices.DeleteFunc(given, func(url string) bool { return hasURL(own, url) })
	}
	theirs := serviceURLs(c.PropertiesPath(), c.Registry, c.Connect)
	return slices.ContainsFunc(given, func(url string) bool { return hasURL(theirs, url) })
}

// serviceURLs returns the URLs of a registry and of Kafka Connect, without schemes and logins. A file supplies the missing ones.
func serviceURLs(properties, registry, connect string) []string {
	registryInFile, connectInFile, _ := security.Services(properties)
	return bootstrap.Split(plain.URLs(cmp.Or(registry, registryInFile.URL)), plain.URLs(cmp.Or(connect, connectInFile.URL)))
}

// hasURL compares the paths, too: a gateway may serve several clusters.
func hasURL(list []string, url string) bool {
	host, folder := splitURL(url)
	return slices.ContainsFunc(list, func(other string) bool {
		otherHost, otherFolder := splitURL(other)
		return folder == otherFolder && bootstrap.Overlap([]string{host}, []string{otherHost})
	})
}

// splitURL returns the host without a default port, which a URL may omit, and the path in its shortest form.
func splitURL(url string) (host, folder string) {
	host, folder, _ = strings.Cut(url, "/")
	if name, port, err := net.SplitHostPort(host); err == nil && (port == "80" || port == "443") {
		host = name
	}
	return strings.Trim(host, "[]"), path.Clean("/" + folder)
}

// isSameZooKeeper reports whether two values of --zookeeper share a node, and one chroot contains the other.
func isSameZooKeeper(one, other string) bool {
	nodes, chroot := ensemble.Servers(one)
	otherNodes, otherChroot := ensemble.Servers(other)
	isNested := strings.HasPrefix(chroot+"/", otherChroot+"/") || strings.HasPrefix(otherChroot+"/", chroot+"/")
	return isNested && bootstrap.Overlap(nodes, otherNodes)
}

// advertisedTimeout limits [advertisedBrokers], whose callers have no context.
const advertisedTimeout = 30 * time.Second

func advertisedBrokers(a *App) (addresses []string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), advertisedTimeout)
	defer cancel()

	switch {
	case a.scope == Services || a.Targets != nil && a.Route.Tunnels():
		// A registry and a worker need no broker, and a fault must not wait for a tunnel.
	case a.Targets != nil:
		// A targets file lists its brokers, and must start them when all are down.
		brief, stop := context.WithTimeout(ctx, agreementTimeout)
		defer stop()
		addresses, _ = listedByBrokers(brief, a)
	case len(a.Bootstrap) > 0:
		addresses, err = listedByBrokers(ctx, a)
	case a.ZooKeeper != "":
		addresses, err = listedByZooKeeper(ctx, a)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot tell whether cluster %s is read-only or in production: %w", a.Name(), err)
	}
	return addresses, nil
}

func listedByBrokers(ctx context.Context, a *App) (addresses []string, err error) {
	err = withQuietClient(ctx, a, func(client *kclient.Client) error {
		metadata, err := client.Brokers(ctx)
		if err != nil {
			return err
		}
		for _, b := range metadata.Brokers {
			addresses = append(addresses, net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))))
		}
		return nil
	})
	return addresses, err
}

// listedByZooKeeper needs no login for the brokers, like a change of a znode.
func listedByZooKeeper(ctx context.Context, a *App) ([]string, error) {
	cfg, err := quietConfig(ctx, a)
	if _, isRouted := errors.AsType[UnregisteredError](err); err != nil && !isRouted {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, zookeeperPatience)
	defer cancel()
	return discovery.Advertised(ctx, cfg)
}
