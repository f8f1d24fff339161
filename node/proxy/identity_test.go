package proxy

import (
	"testing"

	"kdrill/admin/apps/library"
	"kdrill/node/kafka/wire"
	"kdrill/node/proxy/owner"
)

// The connections were recorded from the libraries.
func TestLibrariesAreRecognisedWithoutAnAnnouncement(t *testing.T) {
	greeting := func(version int16, correlation int32) wire.Header {
		return wire.Header{Key: keyAPIVersions, Version: version, CorrelationID: correlation}
	}
	metadata := func(version int16) wire.Header { return wire.Header{Key: keyMetadata, Version: version} }
	fetch := wire.Header{Key: keyFetch, Version: 11}
	type connection []wire.Header
	for _, c := range []struct {
		title, clientID string
		connections     []connection
	}{
		{"kafka-go", "", []connection{{greeting(0, 1), metadata(8)}, {greeting(0, 1), fetch}}},
		{"kafka-go", "billing", []connection{{fetch}, {greeting(0, 1), metadata(6)}, {fetch}}},
		{"kafka-go", "billing@host (github.com/segmentio/kafka-go)", []connection{{fetch}}},
		{"KafkaJS", "billing-server", []connection{{greeting(2, 0), metadata(6)}, {fetch}}},
		{"KafkaJS under NestJS", "nestjs-consumer-server", []connection{{greeting(2, 0), metadata(6)}}},
		{"aiokafka", "billing", []connection{{greeting(0, 1), metadata(5)}, {greeting(0, 1), fetch}}},
		{"aiokafka under Faust", "faust-0.15.3", []connection{{greeting(0, 1), metadata(5)}}},
		{"Sarama", "sarama", []connection{{metadata(5)}}},
		{"", "billing", []connection{{metadata(5)}, {greeting(0, 1), metadata(2)}}},
	} {
		p := &Proxy{}
		for _, requests := range c.connections {
			e := &exchange{entrance: &entrance{proxy: p}, process: make(chan owner.Process, 1)}
			e.process <- owner.Process{PID: 4711}
			for _, h := range requests {
				h.ClientID = c.clientID
				e.recognize(&asked{Header: h}, nil)
			}
		}
		for who := range p.clients.all {
			if got := library.Of(who.Software).Title; got != c.title || len(p.clients.all) != 1 {
				t.Errorf("%q is %q, one of %d clients; want only %q", c.clientID, got, len(p.clients.all), c.title)
			}
		}
	}
}
