package plain

import (
	"strings"
	"testing"
)

func TestURLsAreShownWithoutLogins(t *testing.T) {
	for text, want := range map[string][2]string{
		"http://host:8081/x?y=a@b":                          {"http://host:8081/x?y=a@b", ""},
		"http://anna:s3cret@{host}:7071/metrics":            {"http://{host}:7071/metrics", "anna:s3cret"},
		"https://anna:s3cret%2Fx%40y@host":                  {"https://host", "anna:s3cret/x@y"},
		"http://anna:s3cret/x@host:1/metrics":               {"http://host:1/metrics", "anna:s3cret/x"},
		"http://anna:s3cret@x@host:1":                       {"http://host:1", "anna:s3cret@x"},
		"http://s3cret@host":                                {"http://host", "s3cret:"},
		"http://[::1]:8081":                                 {"http://[::1]:8081", ""},
		"http://a:1,http://anna:s3cret@b:2":                 {"http://a:1,http://b:2", "anna:s3cret"},
		"http://anna:a1%20s3cret@a:1,http://bob:s3cret@b:2": {"http://a:1,http://b:2", "anna:a1 s3cret bob:s3cret"},
	} {
		if got := URLs(text); got != want[0] {
			t.Errorf("%s is shown as %s", text, got)
		}
		if got := strings.Join(Logins(text), " "); got != want[1] {
			t.Errorf("%s has the login %q", text, got)
		}
	}
	if got := URLs("http://anna:s3,cret@host"); strings.Contains(got, "s3") || strings.Contains(got, "cret") {
		t.Error(got)
	}
	if got := WithLogin("http://{host}:1/x", "anna:s3cret/@"); URLs(got) != "http://{host}:1/x" || Logins(got)[0] != "anna:s3cret/@" {
		t.Error(got)
	}
}
