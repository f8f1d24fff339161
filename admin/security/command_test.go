package security

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

func tokenUntil(expires time.Time) string {
	return "e30." + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp":%d}`, expires.Unix())) + ".c2ln"
}

func TestATokenIsRenewedBeforeItExpiresForADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var runs atomic.Int32
		var loggedOut atomic.Bool
		c := commandTokens("--token-command", func() ([]byte, error) {
			runs.Add(1)
			if time.Sleep(3 * time.Second); loggedOut.Load() {
				return nil, errors.New("please log in")
			}
			return []byte(tokenUntil(time.Now().Add(time.Hour))), nil
		})
		for minute := range 24 * 60 {
			begun := time.Now()
			token, err := c.get(t.Context())
			if _, _, expired := parseToken([]byte(token), time.Now()); err != nil || expired != nil || minute > 0 && time.Since(begun) > 0 {
				t.Fatalf("minute %d: waited %s: %v %v", minute, time.Since(begun), err, expired)
			}
			time.Sleep(time.Minute)
		}
		if runs.Load() > 40 {
			t.Errorf("%d runs in a day", runs.Load())
		}
		loggedOut.Store(true)
		time.Sleep(2 * time.Hour)
		if token, err := c.get(t.Context()); err == nil {
			t.Errorf("after the end of the login: %s", token)
		}
	})
}

func TestCommandsGiveTokensToLogins(t *testing.T) {
	file := func(text string) string {
		path := filepath.Join(t.TempDir(), "client.properties")
		if err := os.WriteFile(path, []byte("security.protocol=SASL_PLAINTEXT\n"+text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	bearer, plain := file("sasl.mechanism=OAUTHBEARER"), file("sasl.mechanism=PLAIN\nsasl.username=alice")
	for _, c := range []struct{ file, command, want string }{
		{bearer, `printf 'one\r\n'`, "auth=Bearer one\x01"},
		{bearer, `echo '{"accessToken": "two", "tenant": "t"}'`, "auth=Bearer two\x01"},
		{plain, `echo three`, "\x00alice\x00three"},
		{bearer, `echo s3cret; echo 'Please run az login' >&2; exit 1`, "(the command failed (Please run az login))"},
		{bearer, `echo Your token is s3cret`, "must print only a token"},
		{bearer, `echo ` + tokenUntil(time.Unix(1e9, 0)), "a token that expired at 2001-"},
		{file("sasl.mechanism=SCRAM-SHA-256\nsasl.username=alice\nsasl.password=s3cret"), `echo four`, "--token-command needs a file"},
	} {
		var first []byte
		s, err := Commands{Token: c.command}.Load(c.file)
		if err == nil {
			first, err = logIn(t, s, "kafka:9092")
		}
		if got := fmt.Sprint(string(first), err); !strings.Contains(got, c.want) || strings.Contains(got, "s3cret") {
			t.Errorf("%s: %q, want %q", c.command, got, c.want)
		}
	}
}

func TestTheTokenOfARegistryDoesNotFollowARedirect(t *testing.T) {
	seen := make(chan string, 2)
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { seen <- r.Header.Get("Authorization") }))
	defer other.Close()
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		seen <- r.Header.Get("Authorization")
		http.Redirect(w, r, other.URL, http.StatusFound)
	}))
	defer registry.Close()
	s, _ := Commands{RegistryToken: "echo five"}.Load("")
	response, err := (&http.Client{Transport: s.Registry.Transport(nil)}).Get(registry.URL)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	if first, second := <-seen, <-seen; first != "Bearer five" || second != "" {
		t.Errorf("the registry got %q, and the other host %q", first, second)
	}
}
