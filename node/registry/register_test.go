package registry

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/internal/testkit/synctest"
)

// gated is a store whose writes wait until the gate is closed.
type gated struct {
	compacted
	gate chan struct{} // nil lets all writes pass
}

func (g *gated) write(ctx context.Context, records []*kgo.Record) (int64, error) {
	if g.gate != nil {
		<-g.gate
	}
	return g.compacted.write(ctx, records)
}

// outcome is the response to a registration.
type outcome struct {
	Version int
	ID      int
	Code    int `json:"error_code"`
}

// registerAtOnce lets all clients examine their schemas in an empty registry before the first one is stored. It counts their outcomes.
func registerAtOnce(t *testing.T, clients int, ask func(client int) (subject, body string)) map[outcome]int {
	t.Helper()
	topic := &gated{}
	r := start(t, topic)
	topic.gate = make(chan struct{})
	responses := make([]*httptest.ResponseRecorder, clients)
	var running sync.WaitGroup
	for client := range clients {
		subject, body := ask(client)
		post := httptest.NewRequest(http.MethodPost, "http://localhost/subjects/"+subject+"/versions", strings.NewReader(body))
		post.Header.Set("Content-Type", contentType)
		responses[client] = httptest.NewRecorder()
		running.Go(func() { r.ServeHTTP(responses[client], post) })
	}
	synctest.Wait()
	play(t, r, []step{{"GET /subjects", "", "[]"}})
	close(topic.gate)
	running.Wait()
	counts := map[outcome]int{}
	for _, response := range responses {
		var got outcome
		if err := json.Unmarshal(response.Body.Bytes(), &got); err != nil {
			t.Fatal(err)
		}
		counts[got]++
	}
	return counts
}

func TestConcurrentRegistrations(t *testing.T) {
	const clients = 3
	notation := func(client int) string {
		return protobufSchema(fmt.Sprintf(`syntax = "proto3"; message M {} // %d`, client))
	}
	documented := func(client int) string { return schema(fmt.Sprintf(`{"title":"%d"}`, client), `"schemaType":"JSON"`) }
	incompatible := func(client int) string { return schema(fmt.Sprintf(`{"type":"fixed","name":"F","size":%d}`, client+1)) }
	for _, c := range []struct {
		name       string
		oneSubject bool
		body       func(client int) string
		want       map[outcome]int
	}{
		{"one schema gets one version", true, notation, map[outcome]int{{1, 1, 0}: clients}},
		{"one schema gets one id in all subjects", false, notation, map[outcome]int{{1, 1, 0}: clients}},
		{"different schemas get different ids", false, incompatible, map[outcome]int{{1, 1, 0}: 1, {1, 2, 0}: 1, {1, 3, 0}: 1}},
		{"compatible schemas get consecutive versions", true, documented, map[outcome]int{{1, 1, 0}: 1, {2, 2, 0}: 1, {3, 3, 0}: 1}},
		{"only one incompatible schema is accepted", true, incompatible, map[outcome]int{{1, 1, 0}: 1, {Code: 409}: clients - 1}},
	} {
		synctest.Test(t, func(t *testing.T) {
			got := registerAtOnce(t, clients, func(client int) (string, string) {
				if c.oneSubject {
					return "a", c.body(client)
				}
				return fmt.Sprint("a", client), c.body(client)
			})
			if !maps.Equal(got, c.want) {
				t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
			}
		})
	}
}
