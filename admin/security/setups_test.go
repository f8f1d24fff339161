package security

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/oauth2"
)

func writeFile(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

// logIn returns the first message of a login at a broker that accepts it.
func logIn(t *testing.T, s Settings, address string) ([]byte, error) {
	t.Helper()
	_, first, err := s.Login.Authenticate(t.Context(), address)
	if err == nil {
		s.Login.recordSuccess(address)
	}
	return first, err
}

// logInWith loads a file as another client of the process does, and returns its first message or its error.
func logInWith(t *testing.T, path string) string {
	t.Helper()
	s, err := (Commands{}).Load(path)
	if err != nil {
		t.Fatal(err)
	}
	first, err := logIn(t, s, "kafka.internal:9098")
	return fmt.Sprint(string(first), err)
}

func TestRenewedAWSKeysAreUsedWithTheRegionOfTheirProfile(t *testing.T) {
	isolateAWS(t)
	dir := t.TempDir()
	t.Setenv("AWS_CONFIG_FILE", writeFile(t, filepath.Join(dir, "config"), "[default]\nregion=ap-south-1\n"))
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", filepath.Join(dir, "credentials"))
	path := writeFile(t, filepath.Join(dir, "login"), "security.protocol=SASL_SSL\nsasl.mechanism=AWS_MSK_IAM")
	for _, id := range []string{"MORNING", "AFTERNOON"} {
		writeFile(t, filepath.Join(dir, "credentials"), "[default]\naws_secret_access_key=s3cret\naws_access_key_id="+id)
		if got := logInWith(t, path); !strings.Contains(got, `"`+id+"/") || !strings.Contains(got, "/ap-south-1/") {
			t.Errorf("with %s: %s", id, got)
		}
	}
}

func TestAWSProfilesAreAskedOnceAndKeepTheirReasons(t *testing.T) {
	var requests atomic.Int32
	sts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, "<ErrorResponse><Error><Code>AccessDenied</Code><Message>not for interns</Message></Error></ErrorResponse>")
	}))
	defer sts.Close()
	const keys = `{"Version":1,"AccessKeyId":"VAULT","SecretAccessKey":"s3cret"}`
	const role = "role_arn=arn:aws:iam::123456789012:role/ops\nsource_profile=me\n" +
		"[profile me]\naws_access_key_id=ME\naws_secret_access_key=s3cret"
	const sso = "sso_account_id=123456789012\nsso_role_name=ops\nsso_region=eu-north-1\nsso_start_url=http://127.0.0.1/start"
	for _, c := range []struct {
		profile, script, want string
		requests              int
	}{
		{"credential_process=./vault", "echo '" + keys + "'", `"VAULT/`, 1},
		{"credential_process=./vault", "echo 'Welcome " + keys + "'", "credential_process did not print valid JSON", 1},
		{"credential_process=./vault", "exit 3", "exit status 3", 1},
		{role, "", "AccessDenied: not for interns", 1},
		{sso, "", "run aws sso login", 0},
	} {
		isolateAWS(t)
		t.Chdir(t.TempDir())
		t.Setenv("HOME", t.TempDir())
		t.Setenv("AWS_ENDPOINT_URL", sts.URL)
		t.Setenv("AWS_CONFIG_FILE", writeFile(t, "config", "[default]\nregion=eu-north-1\n"+c.profile))
		writeFile(t, "vault", "#!/bin/sh\necho >>runs\n"+c.script)
		path := writeFile(t, "login", "security.protocol=SASL_SSL\nsasl.mechanism=AWS_MSK_IAM")
		requests.Store(0)
		for range 3 {
			if got := logInWith(t, path); !strings.Contains(got, c.want) || strings.Contains(got, "s3cret") {
				t.Errorf("%s: %s, want %s", c.profile, got, c.want)
			}
		}
		runs, _ := os.ReadFile("runs")
		if n := len(runs) + int(requests.Load()); n != c.requests {
			t.Errorf("%s: asked %d times", c.want, n)
		}
	}
}

func TestATokenEndsWithTheEarlierOfItsTwoTimes(t *testing.T) {
	soon := time.Now().Add(10 * time.Minute).Truncate(time.Second)
	late := soon.Add(time.Hour)
	for _, token := range []*oauth2.Token{
		{AccessToken: tokenUntil(soon)},
		{AccessToken: tokenUntil(soon), Expiry: late},
		{AccessToken: tokenUntil(late), Expiry: soon},
		{AccessToken: "opaque", Expiry: soon},
	} {
		if got := endOf(token); !got.Equal(soon) {
			t.Errorf("%+v ends at %s, want %s", token, got, soon)
		}
	}
}

func TestARegistryGetsTheTokenAndHeadersOfConfluentsSettings(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id, _, _ := r.BasicAuth()
		h := r.Header
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Seen", h.Get("Authorization")+" "+h.Get("target-sr-cluster")+" "+h.Get("Confluent-Identity-Pool-Id"))
		fmt.Fprintf(w, `{"access_token": "of-%s"}`, id)
	}))
	defer server.Close()
	for text, want := range map[string]string{
		"schema.registry.bearer.auth.credentials.source=OAUTHBEARER\nschema.registry." + bearerURL + "=" + server.URL + "\n" +
			bearerID + "=billing\n" + bearerSecret + "=s3cret\n" + bearerPool + "=pool-a": "Bearer of-billing lsrc-7 pool-a",
		"bearer.auth.credentials.source=SASL_OAUTHBEARER_INHERIT\nsecurity.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\n" +
			tokenURL + "=" + server.URL + "\nsasl.jaas.config=a.B required clientId=brokers clientSecret=s3cret " +
			"extension_identityPoolId=pool-b;": "Bearer of-brokers lsrc-7 pool-b",
	} {
		s, err := new(Commands).parse("login", []byte(bearerCluster+"=lsrc-7\n"+text))
		if err != nil || s.Warnings != nil {
			t.Fatal(err, s.Warnings)
		}
		response, err := (&http.Client{Transport: s.Registry.Transport(nil)}).Get(server.URL)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if got := response.Header.Get("Seen"); got != want {
			t.Errorf("the registry got %q, want %q", got, want)
		}
	}
}

func TestIgnoredSecuritySettingsAreNamedWithoutTheirValues(t *testing.T) {
	const iam = "security.protocol=SASL_SSL\nsasl.mechanism=AWS_MSK_IAM\n"
	for _, c := range []struct{ text, want string }{
		{iam + "sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler\nssl.protocol=TLSv1.3", ""},
		{iam + "sasl.login.refresh.window.factor=0.7\nrequest.timeout.ms=1", ""},
		{iam + "ssl.protocol=s3cret", "login: kdrill ignores these security settings: ssl.protocol (line 3)"},
		{iam + "sasl.login.callback.handler.class=com.shop.s3cret", "sasl.login.callback.handler.class (line 3)"},
		{iam + "sasl.jaas.config=a.B required vaultToken=s3cret;", "vaultToken in sasl.jaas.config (line 3)"},
		{iam + "sasl.jaas.config=a.B required awsProfileName=a awsRoleArn=b;", "AWS's Java library logs in as the profile"},
		{"sasl.password=s3cret", "no effect with security.protocol=PLAINTEXT: sasl.password (line 1)"},
	} {
		s, err := new(Commands).parse("login", []byte(c.text))
		got := strings.Join(s.Warnings, "\n")
		if err != nil || !strings.Contains(got, c.want) || (got == "") != (c.want == "") || strings.Contains(got, "s3cret") {
			t.Errorf("%s\nwarns %q, %v", c.text, got, err)
		}
	}
}
