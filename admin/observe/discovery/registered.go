// Package discovery finds the brokers of a cluster through its ZooKeeper.
package discovery

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"strings"

	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/layout"

	"kdrill/admin/kclient"
)

// Registered returns the addresses host:port of the brokers that are registered in ZooKeeper. It selects their
// listeners with the security protocol of cfg.Properties. It waits for ZooKeeper until ctx ends, and returns nothing if
// there is no Kafka.
func Registered(ctx context.Context, cfg kclient.Config) ([]string, error) {
	secure, err := cfg.Security()
	if err != nil {
		return nil, err
	}
	protocol := cmp.Or(secure.Protocol, "PLAINTEXT")
	const enough = 16 // any broker that answers is sufficient
	brokers, err := registrations(ctx, cfg, enough)
	if err != nil {
		return nil, err
	}
	var addresses []string
	for _, r := range brokers {
		if address := listener(r, protocol); address != "" {
			addresses = append(addresses, address)
		}
	}
	if len(brokers) > 0 && len(addresses) == 0 {
		return nil, fmt.Errorf("no broker has a listener for %s: set security.protocol with --command-config client.properties", protocol)
	}
	return addresses, nil
}

// Advertised is like [Registered], but returns all listeners of all brokers.
func Advertised(ctx context.Context, cfg kclient.Config) (addresses []string, err error) {
	const maxBrokers = 10_000
	brokers, err := registrations(ctx, cfg, maxBrokers)
	for _, r := range brokers {
		for _, endpoint := range r.Endpoints {
			_, address, _ := strings.Cut(endpoint, "://")
			addresses = append(addresses, address)
		}
	}
	return addresses, err
}

// registrations returns an empty one for a znode that is damaged.
func registrations(ctx context.Context, cfg kclient.Config, limit int) ([]layout.BrokerRegistration, error) {
	client, err := znodes.Dial(ctx, znodes.Config{Connect: cfg.ZooKeeper, Access: cfg.ZooKeeperAccess, Log: cfg.Log})
	if err != nil {
		return nil, err
	}
	defer client.Close()

	nodes, _, err := client.List(ctx, path.Join("/", client.Chroot(), layout.BrokerIDs), limit)
	if znodes.IsMissing(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	all := make([]layout.BrokerRegistration, len(nodes))
	for i, n := range nodes {
		if r, err := layout.Decode[layout.BrokerRegistration](n.Path, n.Data); err == nil {
			all[i] = r
		}
	}
	return all, nil
}

// listener returns the address of a broker's first listener with a protocol, or "".
func listener(r layout.BrokerRegistration, protocol string) string {
	for _, endpoint := range r.Endpoints {
		name, address, ok := strings.Cut(endpoint, "://")
		mapped, known := r.SecurityProtocol[name]
		if !known { // up to 0.10.1, a listener had the name of its protocol
			mapped = name
		}
		if ok && mapped == protocol {
			return address
		}
	}
	return ""
}
