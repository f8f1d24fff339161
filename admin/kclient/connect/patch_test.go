package connect

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
)

// sharedWorker has the connector db, which another client uses too.
type sharedWorker struct {
	isOld   bool   // before Kafka 3.8
	mask    string // replaces the password in responses, unless it is empty
	rotates bool   // the other client changes the password during a validation

	mu     sync.Mutex
	config map[string]string
}

func (w *sharedWorker) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var body map[string]string
	_ = json.NewDecoder(r.Body).Decode(&body) // a GET has none

	switch request := r.Method + " " + r.URL.Path; {
	case request == "GET /connectors/db" && w.config == nil:
		http.Error(out, `{"message":"Connector db not found"}`, http.StatusNotFound)
	case request == "GET /connectors/db":
		text, _ := json.Marshal(map[string]any{"config": w.config}) // texts have no errors
		if w.mask != "" {
			text = []byte(strings.ReplaceAll(string(text), "first", w.mask))
		}
		_, _ = out.Write(text) // the client reports a lost response
	case strings.HasSuffix(request, validatePath) && w.rotates:
		w.config = map[string]string{classSetting: "Db", "password": "second", "size": "1"}
	case r.Method == http.MethodPatch && w.isOld:
		http.Error(out, `{"message":"HTTP 405 Method Not Allowed"}`, http.StatusMethodNotAllowed)
	case r.Method == http.MethodPatch:
		maps.Copy(w.config, body)
		maps.DeleteFunc(w.config, func(_, value string) bool { return value == "" })
	case request == "PUT /connectors/db/config":
		w.config = body
	}
}

func TestAChangeNeverOverwritesAPasswordThatItDoesNotName(t *testing.T) {
	type prepare func(*Client) (Draft, error)
	alter := func(name, value string, unset ...string) prepare {
		return func(c *Client) (Draft, error) {
			return c.PrepareChange(t.Context(), "db", map[string]string{name: value}, unset)
		}
	}
	apply := func(password string) prepare {
		return func(c *Client) (Draft, error) {
			return c.Prepare(t.Context(), "db", map[string]string{classSetting: "Db", "password": password, "size": "2"})
		}
	}

	for name, c := range map[string]struct {
		worker          *sharedWorker
		prepare         prepare
		stored, refusal string // the password and the size
	}{
		"a race":                {&sharedWorker{rotates: true}, alter("size", "2"), "second 2", ""},
		"a race with a removal": {&sharedWorker{rotates: true}, alter("other", "2", "size"), "second ", ""},
		"a race with a file":    {&sharedWorker{rotates: true}, apply(Hidden), "second 2", ""},
		"an old worker's race":  {&sharedWorker{rotates: true, isOld: true}, alter("size", "2"), "second 1", "another client"},
		"an old worker":         {&sharedWorker{isOld: true}, alter("size", "2"), "first 2", ""},
		"a mask":                {&sharedWorker{mask: "********"}, alter("size", "2"), "first 2", ""},
		"a mask behind hidden":  {&sharedWorker{mask: "********"}, apply(Hidden), "first 2", ""},
		"a mask in the file":    {&sharedWorker{mask: "********"}, apply("********"), "first 2", ""},
		"a mask from elsewhere": {&sharedWorker{}, apply("********"), "first 1", "password looks masked"},
		"an old worker's mask":  {&sharedWorker{mask: "[hidden]", isOld: true}, alter("size", "2"), "first 1", "password looks masked"},
		"a partial mask":        {&sharedWorker{mask: "fi****t", isOld: true}, apply(Hidden), "first 1", "password looks masked"},
		"a mask is replaced":    {&sharedWorker{mask: "***", isOld: true}, alter("password", "mine"), "mine 1", ""},
		"a mask in a URL":       {&sharedWorker{}, alter("url", "pg://ann:****@other"), "first 1", "url looks masked"},
		"intended asterisks":    {&sharedWorker{isOld: true}, alter("size", "****"), "first ****", ""},
	} {
		c.worker.config = map[string]string{classSetting: "Db", "password": "first", "size": "1"}
		server := httptest.NewServer(c.worker)
		workers := client(t, server.URL)
		d, err := c.prepare(workers)
		if err == nil {
			err = workers.Configure(t.Context(), d, "")
		}
		server.Close()

		stored := c.worker.config["password"] + " " + c.worker.config["size"]
		if stored != c.stored || (err != nil) != (c.refusal != "") || !strings.Contains(fmt.Sprint(err), c.refusal) {
			t.Errorf("%s: got %q and %v, want %q and %q", name, stored, err, c.stored, c.refusal)
		}
	}
}

func TestANewConnectorDoesNotReplaceOneThatWasJustCreated(t *testing.T) {
	server := httptest.NewServer(&sharedWorker{rotates: true})
	defer server.Close()
	workers := client(t, server.URL)
	d, err := workers.Prepare(t.Context(), "db", map[string]string{classSetting: "Db"})
	if err != nil {
		t.Fatal(err)
	}
	if err := workers.Configure(t.Context(), d, ""); !strings.Contains(fmt.Sprint(err), "another client") {
		t.Errorf("got %v, want a refusal", err)
	}
}
