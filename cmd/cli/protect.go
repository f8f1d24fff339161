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

// protectionByAddresses applies the protection of a context to the servers that flags or a file have named. These may have other brokers
// of that cluster than the context, so the cluster's own list counts, too. It connects to no context.
func protectionByAddresses(a *App) error {
	if _, err := contexts.Dir(); err != nil {
		return nil //nolint:nilerr // a user without a home folder has no contexts
	}
	file, err := LoadContexts()
	if err != nil {
		return err
	}
	protected := protectedNames(file)
	if len(protected) == 0 {
		return nil
	}
	advertised, err := advertisedBrokers(a)
	if err != nil {
		return err
	}

	for _, name := range protected {
		if c := file.Contexts[name]; hasClusterOf(a, advertised, c) || hasServiceOf(a, c) {
			same := *a
			same.Context, same.Named = name, c
			same.Given = func(flag string) bool { return flag != "context" && a.Given(flag) } // it names another one
			return contextCheck(&same)()
		}
	}
	return nil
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
	case a.scope == Services || a.Targets != nil:
		// A registry and a worker need no broker. A targets file lists its brokers, and must start them when all are down.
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
