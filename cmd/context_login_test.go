package cmd

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"kdrill/cmd/cli"
)

func TestOnlyALoginBindsAContextToItsBrokers(t *testing.T) {
	const plain = "client.id=ann"
	const login = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n" +
		`sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="x";`
	for _, test := range []struct{ properties, flags, want string }{
		{login, "--read-only", "<nil>"},
		{login, "--bootstrap-server 127.0.0.1:1,127.0.0.1:2", "<nil>"},
		{login, "--bootstrap-server 127.0.0.1:2", "its login is for 127.0.0.1:1"},
		{login, "--bootstrap-server 127.0.0.1:2 --command-config FILE", "<nil>"},
		{plain, "--bootstrap-server 127.0.0.1:2", "<nil>"},
	} {
		c := newComputer(t)
		c.write(c.file, test.properties)
		add := func(flags string) error {
			root := newRoot(&cli.App{Streams: cli.Streams{In: strings.NewReader(""), Out: io.Discard, Err: io.Discard}})
			root.SetArgs(strings.Fields("context add prod " + strings.ReplaceAll(flags, "FILE", c.file)))
			return root.ExecuteContext(t.Context())
		}
		if err := add("--command-config FILE --bootstrap-server " + fileBroker); err != nil {
			t.Fatal(err)
		}
		if err := add(test.flags); !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("%s: got %v, want %q", test.flags, err, test.want)
		}
	}
}

func TestAContextTakesNoFileOfOtherBrokers(t *testing.T) {
	c := newComputer(t, computer.useContext)
	c.write(c.file+".prod", "bootstrap.servers=127.0.0.1:3")
	for _, step := range [][2]string{
		{"--command-config " + c.file, "is for " + fileBroker},
		{"--bootstrap-server 127.0.0.1:3,127.0.0.1:4", "<nil>"},
		{"--command-config " + c.file + ".prod", "<nil>"},
	} {
		if got := errorOf(t, "context add prod "+step[0]); !strings.Contains(got, step[1]) {
			t.Errorf("%s: got %s, want %q", step[0], got, step[1])
		}
	}
}
