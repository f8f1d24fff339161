package auth

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/go-jose/go-jose/v4"

	"kdrill/internal/userfile"
)

// keySet holds the keys for verifying tokens, from a file or a server. The server is asked again when the keys are old
// or one is missing, but not more often than retry allows.
type keySet struct {
	from    string // the URL without its password
	fetch   string // the URL with its password; empty for a file, which is read only once
	refresh time.Duration
	retry   time.Duration

	mu    sync.Mutex
	keys  jose.JSONWebKeySet
	read  time.Time // time when the keys were received
	asked time.Time
}

// keysWithin limits the time for receiving the keys, and mostKeys their size in bytes.
const (
	keysWithin = 10 * time.Second
	mostKeys   = 1 << 20
)

// openKeySet reads a file at once. A server is asked later, because it may start after the broker.
func openKeySet(from string, refresh, retry time.Duration) (*keySet, error) {
	k := &keySet{from: from, refresh: refresh, retry: retry}
	at, err := url.Parse(from)
	switch {
	case err != nil:
		return nil, err
	case at.Scheme == "file":
		data, err := userfile.Bytes(at.Path)
		if err != nil {
			return nil, err
		}
		k.refresh = 0
		return k, k.take(data)
	case at.Scheme != "http" && at.Scheme != "https" || at.Host == "":
		return nil, fmt.Errorf("%q is not an http, https or file URL", at.Redacted())
	}
	k.from = at.Redacted()
	k.fetch = from
	return k, nil
}

// find returns the keys with an id, or all keys if id is empty.
func (k *keySet) find(ctx context.Context, id string) ([]jose.JSONWebKey, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	found := k.keys.Key(id)
	old := k.read.IsZero() || k.refresh > 0 && time.Since(k.read) > k.refresh
	if k.fetch != "" && (old || id != "" && len(found) == 0) && time.Since(k.asked) > k.retry {
		k.asked = time.Now()
		if err := k.ask(ctx); err != nil && k.read.IsZero() {
			return nil, fmt.Errorf("no keys from %s: %w", k.from, err)
		}
		found = k.keys.Key(id)
	}
	if id == "" {
		return k.keys.Keys, nil
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("%s has no key %q", k.from, id)
	}
	return found, nil
}

func (k *keySet) ask(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, keysWithin)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, k.fetch, nil)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("the server answers %s", resp.Status)
	}
	data, err := io.ReadAll(io.LimitReader(resp.Body, mostKeys))
	if err != nil {
		return err
	}
	return k.take(data)
}

func (k *keySet) take(data []byte) error {
	var keys jose.JSONWebKeySet
	if err := json.Unmarshal(data, &keys); err != nil || len(keys.Keys) == 0 {
		return fmt.Errorf("not a JSON Web Key Set with keys")
	}
	k.keys, k.read = keys, time.Now()
	return nil
}
