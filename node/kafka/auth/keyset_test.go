package auth

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
)

// TestKeysOfAServerAreReadAgain when one is missing, or when they are old.
func TestKeysOfAServerAreReadAgain(t *testing.T) {
	id, broken, asked := "one", false, 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if asked++; broken {
			http.Error(w, "later", http.StatusServiceUnavailable)
			return
		}
		_ = json.NewEncoder(w).Encode(jose.JSONWebKeySet{Keys: []jose.JSONWebKey{{Key: []byte("secret"), KeyID: id}}})
	}))
	defer server.Close()
	k, err := openKeySet(strings.Replace(server.URL, "//", "//me:password@", 1), time.Hour, 0)
	if err != nil {
		t.Fatal(err)
	}
	expect := func(when, id string, found bool, requests int) {
		t.Helper()
		keys, err := k.find(t.Context(), id)
		if (err == nil && len(keys) == 1) != found || asked != requests {
			t.Errorf("%s: %d keys, %v after %d requests", when, len(keys), err, asked)
		}
		if err != nil && strings.Contains(err.Error(), "password") {
			t.Errorf("%s: a password is shown: %v", when, err)
		}
	}
	broken = true
	expect("the server is not ready", "one", false, 1)
	broken = false
	expect("it is", "one", true, 2)
	expect("known keys", "one", true, 2)
	expect("any key", "", true, 2)
	id = "two"
	expect("a new key", "two", true, 3)
	expect("an unknown key", "three", false, 4)
	k.read = time.Now().Add(-2 * time.Hour)
	broken = true
	expect("old keys stay while the server fails", "two", true, 5)
	k.retry = time.Hour
	expect("it is not asked all the time", "two", true, 5)
}

func TestWhatIsNoKeySetIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keys.json")
	for _, text := range []string{"", "[]", `{"keys":[]}`, `{"keys":[{"kty":"oct"}]}`} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := openKeySet("file://"+path, 0, 0); err == nil {
			t.Errorf("%q is taken for keys", text)
		}
	}
	for _, from := range []string{"file:///nowhere", "keys.json", "ftp://host/keys", "https://", "\x00"} {
		if _, err := openKeySet(from, 0, 0); err == nil {
			t.Errorf("%q is taken for a source of keys", from)
		}
	}
}

func FuzzBearerMessages(f *testing.F) {
	f.Add([]byte("n,,\x01auth=Bearer eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIiwiZXhwIjo5OTk5OTk5OTk5fQ.\x01\x01"))
	f.Add([]byte("n,a=b,\x01auth=bearer x\x01traceId=5\x01\x01"))
	f.Fuzz(func(t *testing.T, message []byte) {
		s := bearerServer{bearer: &bearer{subject: "sub", scope: "scope"}}
		who, answer, done, err := s.step(message, time.Unix(1_800_000_000, 0))
		if done && (err != nil || who.User == "" || !who.Expires.After(time.Unix(1_800_000_000, 0))) || !done && err == nil && len(answer) == 0 {
			t.Errorf("%q: %+v %q %v %v", message, who, answer, done, err)
		}
	})
}
