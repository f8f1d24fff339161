package bootstrap

import (
	"strings"
	"testing"
)

func TestAddressesAsPeopleWriteThem(t *testing.T) {
	for text, want := range map[string]string{
		"a:1":                             "a:1",
		" a:1 , b:2, ":                    "a:1 b:2",
		"a:1\tb:2":                        "a:1 b:2",
		"PLAINTEXT://a:1,SASL_SSL://b:2/": "a:1 b:2",
		`"a:1,b:2"`:                       "a:1 b:2",
		"'SSL://[::1]:9093'":              "[::1]:9093",
		":9092":                           ":9092",
		"kafka":                           "kafka: write host:port, such as localhost:9092",
		"a:1,SSL://b":                     "b: write host:port, such as localhost:9092",
		"<host>:9092":                     "<host>:9092: write host:port, such as localhost:9092",
		"SSL://":                          "SSL://: write host:port, with a port from 1 to 65535",
		"a:99999":                         "a:99999: write host:port, with a port from 1 to 65535",
		"kafka://ann:s3cret@a:1":          "a:1: write host:port, without a login",
	} {
		addresses := Split(text)
		got := strings.Join(addresses, " ")
		if err := Check(addresses); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func FuzzSplit(f *testing.F) {
	f.Add(`"SSL://a:1/", [::1]:2`)
	f.Fuzz(func(t *testing.T, text string) {
		addresses := Split(text)
		if again := Split(addresses...); Check(addresses) == nil && strings.Join(again, ",") != strings.Join(addresses, ",") {
			t.Errorf("%q changes to %q when it is read again", addresses, again)
		}
	})
}

func TestEachNameOfThisComputerIsTheSameBroker(t *testing.T) {
	for address, want := range map[string]bool{"127.0.0.2:9092": true, "0.0.0.0:9092": true, ":9092": true, "192.0.2.1:9092": false} {
		if got := Overlap([]string{address}, []string{"localhost:9092"}); got != want {
			t.Errorf("%s: got %t, want %t", address, got, want)
		}
	}
}
