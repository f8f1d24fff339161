package observer

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/properties"
	"kdrill/internal/sleep"
	"kdrill/node/kafka/auth"
	"kdrill/node/kafka/wire"
)

// ClusterID returns the ID in a log directory's meta.properties, which formatting or an earlier process has written.
// Without one, it asks the controllers until one answers, or until they have refused this broker for some time.
func ClusterID(ctx context.Context, dir string, controllers []string, d wire.Dialer, log *slog.Logger) (string, error) {
	if id, err := identity(dir, "cluster.id"); id != "" || err != nil {
		return id, err
	}
	var patience auth.Patience
	for try := 0; ; try++ {
		at := controllers[try%len(controllers)]
		id, err := askClusterID(ctx, d, at)
		if err == nil {
			return id, nil
		}
		if final := patience.Spent(err); final != nil {
			return "", final
		}
		if try == 0 {
			log.Warn("no controller answers yet, trying again", "controller", at, "err", err)
		}
		rest := 100 * time.Millisecond
		if auth.Refusal(err) != nil {
			rest = time.Second
		}
		if err := sleep.For(ctx, rest); err != nil {
			return "", err
		}
	}
}

// identity returns a property in a log directory's meta.properties, or "".
func identity(dir, key string) (string, error) {
	path := filepath.Join(dir, "meta.properties")
	data, err := os.ReadFile(path)
	if err != nil { // a new directory, or one that cannot be used: opening it finds out
		return "", nil
	}
	entries, err := properties.Parse(data)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	for _, e := range entries {
		if e.Key == key {
			return e.Value, nil
		}
	}
	return "", nil
}

func askClusterID(ctx context.Context, d wire.Dialer, address string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	conn, err := d.Dial(ctx, address, "kdrill-broker")
	if err != nil {
		return "", err
	}
	defer conn.Close()
	const controllers = 2 // endpoint type
	req := kmsg.NewPtrDescribeClusterRequest()
	req.Version, req.EndpointType = 1, controllers
	answer, err := conn.Request(ctx, req)
	if err != nil {
		return "", err
	}
	r := answer.(*kmsg.DescribeClusterResponse)
	if err := kerr.ErrorForCode(r.ErrorCode); err != nil {
		return "", fmt.Errorf("controller %s does not send the ID of its cluster: %w", address, err)
	}
	if r.ClusterID == "" {
		return "", fmt.Errorf("%s does not know its cluster's ID", address)
	}
	return r.ClusterID, nil
}
