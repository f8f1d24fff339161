package security

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

// logInEverywhere tries five places at once, and returns how many have refused and accepted the login.
func logInEverywhere(t *testing.T, a *attempts, refusing string, renewable bool) (refused, accepted int32) {
	var failures, successes atomic.Int32
	var all sync.WaitGroup
	for _, place := range []string{"a", "b", "c", "d", "e"} {
		all.Go(func() {
			if a.begin(t.Context(), place) != nil {
				return
			}
			time.Sleep(100 * time.Millisecond)
			if strings.Contains(refusing, place) {
				failures.Add(1)
				a.refuse(place, errors.New("no"), renewable)
				return
			}
			successes.Add(1)
			a.accept(place)
		})
	}
	all.Wait()
	return failures.Load(), successes.Load()
}

func TestRefusalsLimitTheAttempts(t *testing.T) {
	for _, c := range []struct {
		name              string
		worked, renewable bool
		refusing          string // the places that refuse
		failures          int32
		working           int32 // places that accept the last round
	}{
		{name: "a wrong password", refusing: "abcde", failures: 1},
		{name: "a password that was changed", worked: true, refusing: "abcde", failures: 2},
		{name: "one broker with wrong settings", worked: true, refusing: "c", failures: 1, working: 4},
		{name: "one broker that refuses a new token, too", worked: true, renewable: true, refusing: "c", failures: 2, working: 4},
	} {
		synctest.Test(t, func(t *testing.T) {
			var a attempts
			if c.worked {
				a.accept("a")
			}
			var failures, working int32
			for range 10 {
				time.Sleep(time.Minute)
				refused, accepted := logInEverywhere(t, &a, c.refusing, c.renewable)
				failures += refused
				working = accepted
			}
			if failures != c.failures || working != c.working {
				t.Errorf("%s: %d failed attempts, and %d places work", c.name, failures, working)
			}
		})
	}
}

func TestASourceIsAskedAsOftenAsItsFailurePermits(t *testing.T) {
	for _, c := range []struct {
		name        string
		err         error
		least, most int32 // requests in ten minutes
	}{
		{"it works", nil, 1, 1},
		{"it refuses", refusedError{errors.New("wrong key")}, 1, 1},
		{"its program fails", programError{errors.New("log in first")}, 1, 1},
		{"it is down", errors.New("connection refused"), 20, 40},
	} {
		synctest.Test(t, func(t *testing.T) {
			var requests atomic.Int32
			s := &source[string]{fetch: func() (string, time.Time, error) {
				requests.Add(1)
				time.Sleep(8 * time.Second)
				return "token", time.Now().Add(time.Hour), c.err
			}}
			var all sync.WaitGroup
			for range 3000 {
				all.Go(func() {
					if _, err := s.get(t.Context()); !errors.Is(err, c.err) {
						t.Errorf("%s: %v", c.name, err)
					}
				})
				time.Sleep(200 * time.Millisecond)
			}
			all.Wait()
			if n := requests.Load(); n < c.least || n > c.most {
				t.Errorf("%s: %d requests", c.name, n)
			}
		})
	}
}

func TestAnHTTPServerGetsARefusedPasswordOnce(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		http.Error(w, "unknown user", http.StatusUnauthorized)
	}))
	defer server.Close()
	for want := range int32(2) {
		var all sync.WaitGroup
		for _, path := range []string{"/subjects", "/config", "/schemas/ids/1", "/subjects"} {
			all.Go(func() {
				client := &http.Client{Transport: Server{URL: server.URL}.Transport(nil)}
				response, err := client.Get(strings.Replace(server.URL, "//", "//carol:old@", 1) + path)
				if err != nil {
					t.Error(err)
					return
				}
				defer response.Body.Close()
				body, _ := io.ReadAll(response.Body)
				if response.StatusCode != http.StatusUnauthorized || string(body) != "unknown user\n" {
					t.Errorf("%s: %s %q", path, response.Status, body)
				}
			})
		}
		all.Wait()
		if requests.Load() != want+1 {
			t.Errorf("%d requests after %d retries", requests.Load(), want)
		}
		Retry()
	}
}

func TestARegistryGetsACorrectedPasswordAfterARetry(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "right" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	defer server.Close()
	t.Chdir(t.TempDir())
	s, err := (Commands{}).Load(writeFile(t, "login", "basic.auth.user.info=dave:wrong"))
	if err != nil {
		t.Fatal(err)
	}
	client := &http.Client{Transport: s.Registry.Transport(nil)}
	for _, want := range []int{http.StatusUnauthorized, http.StatusOK} {
		response, err := client.Get(strings.Replace(server.URL, "//", "//dave:wrong@", 1))
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != want {
			t.Errorf("%s, want %d", response.Status, want)
		}
		writeFile(t, "login", "basic.auth.user.info=dave:right")
		Retry()
	}
}
