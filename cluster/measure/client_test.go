package measure

import (
	"strings"
	"testing"
)

func TestWhatIsWrongWithAClientIsOneSentence(t *testing.T) {
	reader := Client{Name: "reader", Consume: []string{"orders"}}
	for want, c := range map[string]Client{
		"": {Name: "writer", Produce: []string{"orders"}, Settings: map[string]string{"retry.backoff.ms": "100", "linger.ms": "0"}},
		"client reader: sesion.timeout.ms: is not a setting of this kind of client":           {Name: reader.Name, Consume: reader.Consume, Settings: map[string]string{"sesion.timeout.ms": "6000"}},
		"client reader: session.timeout.ms: ":                                                 {Name: reader.Name, Consume: reader.Consume, Settings: map[string]string{"session.timeout.ms": "long"}},
		"client reader: command.config: open /nowhere: no such file or directory":             {Name: reader.Name, Consume: reader.Consume, Settings: map[string]string{"command.config": "/nowhere"}},
		"client writer: idempotent needs acks: all":                                           {Name: "writer", Produce: []string{"orders"}, Acks: "1", Idempotent: new(true)},
		"client copier: copy and to must both be set, to different topics":                    {Name: "copier", Copy: "orders", To: "orders"},
		`client reader: like: "jvm" is not a known library: write java, librdkafka, franz-go`: {Name: reader.Name, Consume: reader.Consume, Like: "jvm"},
		"client broker does nothing: set produce, consume, copy or run":                       {Name: "broker"},
	} {
		got := ""
		if err := c.Check(); err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, want) || want == "" && got != "" || strings.Contains(got, "\n") {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
