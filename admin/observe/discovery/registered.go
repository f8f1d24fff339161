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
	client, err := znodes.Dial(ctx, znodes.Config{Connect: cfg.ZooKeeper, Access: cfg.ZooKeeperAccess, Log: cfg.Log})
	if err != nil {
		return nil, err
	}
	defer client.Close()
	const enough = 16 // any broker that answers is sufficient
	nodes, _, err := client.List(ctx, path.Join("/", client.Chroot(), layout.BrokerIDs), enough)
	if znodes.IsMissing(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var addresses []string
	for _, n := range nodes {
		r, err := layout.Decode[layout.BrokerRegistration](n.Path, n.Data)
		if err != nil {
			continue
		}
		if address := listener(r, protocol); address != "" {
			addresses = append(addresses, address)
		}
	}
	if len(nodes) > 0 && len(addresses) == 0 {
		return nil, fmt.Errorf("no broker has a listener for %s: set security.protocol with --command-config client.properties", protocol)
	}
	return addresses, nil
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
