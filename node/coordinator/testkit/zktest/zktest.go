// Package zktest runs a single ZooKeeper node inside the process of a test.
package zktest

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"kdrill/internal/testkit/freeport"
	"kdrill/node/coordinator"
)

// Serve runs a node with further lines of zoo.cfg until the test ends. It may not listen yet.
func Serve(t *testing.T, settings ...string) (address string) {
	t.Helper()
	port, dir := freeport.One(t), t.TempDir()
	path := filepath.Join(dir, "zoo.cfg")
	config := fmt.Sprintf("dataDir=%s\nclientPortAddress=127.0.0.1\nclientPort=%d\n%s\n", dir, port, strings.Join(settings, "\n"))
	if err := os.WriteFile(path, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}

	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	var log bytes.Buffer
	running.Go(func() {
		if err := coordinator.Run(ctx, path, &log); err != nil && ctx.Err() == nil {
			t.Errorf("coordinator: %v\n%s", err, log.String())
		}
	})
	t.Cleanup(func() {
		stop()
		running.Wait()
	})
	return fmt.Sprintf("127.0.0.1:%d", port)
}
