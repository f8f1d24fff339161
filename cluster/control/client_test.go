package control

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"testing"

	"kdrill/cluster"
)

// Without the lock, kdrill down could see a new cluster before it has processes, and leave them behind.
func TestACreatedClusterIsLockedUntilItStarts(t *testing.T) {
	c, l, err := create(t.Context(), t.TempDir(), TrialSpec(1, 1, cluster.Brisk))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Release()
	if other, err := tryLock(c.dir); other != nil || err != nil {
		t.Errorf("another command has the lock: %v, %v", other, err)
	}
}

func TestARequestReportsThatTheSupervisorEnded(t *testing.T) {
	c := newClient(t.TempDir())
	c.http.Transport = &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) { return nil, io.EOF }}
	if err := c.Heal(t.Context(), "test"); !errors.Is(err, errSupervisorEnded) {
		t.Errorf("got %v, want %v", err, errSupervisorEnded)
	}
}
