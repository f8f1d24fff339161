package security

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// isolateAWS hides the credentials of the person who runs the test, and the metadata service.
func isolateAWS(t *testing.T) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", os.DevNull)
	t.Setenv("AWS_CONFIG_FILE", os.DevNull)
}

// TestIAMSignsWithTheKeysOfAProfileOrRole logs in as far as the first message. The broker's name is only signed.
func TestIAMSignsWithTheKeysOfAProfileOrRole(t *testing.T) {
	var assumed atomic.Int32
	sts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>ROLE%d</AccessKeyId><SecretAccessKey>s3cret</SecretAccessKey>
<SessionToken>a+b</SessionToken><Expiration>%s</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>`,
			assumed.Add(1), time.Now().Add(time.Hour).UTC().Format(time.RFC3339))
	}))
	defer sts.Close()
	keys := filepath.Join(t.TempDir(), "credentials")
	if err := os.WriteFile(keys, []byte("[default]\naws_access_key_id=DEFAULT\naws_secret_access_key=s3cret\n[work]\naws_access_key_id=WORK\naws_secret_access_key=s3cret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	isolateAWS(t)
	t.Setenv("AWS_ENDPOINT_URL", sts.URL)
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", keys)

	const host = "b-1.shop.c2.kafka.eu-west-1.amazonaws.com"
	load := func(mechanism, options string) Settings {
		s, err := new(Commands).parse("client.properties", []byte("security.protocol=SASL_SSL\nsasl.mechanism="+mechanism+"\nsasl.jaas.config=a.B required "+options+";"))
		if err != nil || s.Warnings != nil {
			t.Fatal(err, s.Warnings)
		}
		return s
	}
	for options, ids := range map[string][]string{
		"":                      {"DEFAULT"},
		`awsProfileName="work"`: {"WORK"},
		`awsRoleArn="arn:aws:iam::123456789012:role/ops"`: {"ROLE1", "ROLE1"},
	} {
		s := load("AWS_MSK_IAM", options)
		for _, id := range ids {
			first, err := logIn(t, s, host+":9098")
			var sent map[string]string
			if err := errors.Join(err, json.Unmarshal(first, &sent)); err != nil {
				t.Fatal(err)
			}
			at, _ := time.Parse("20060102T150405Z", sent["x-amz-date"])
			signing := AWSCredentials{AccessKeyID: id, SecretAccessKey: "s3cret", SessionToken: sent["x-amz-security-token"]}
			want, err := presign(t.Context(), signing, host, "eu-west-1", at)
			if u, _ := url.Parse(want); err != nil || u.Query().Get("X-Amz-Signature") != sent["x-amz-signature"] {
				t.Errorf("%s: sends %s, but AWS's signer returns %s, %v", options, first, want, err)
			}
		}
		left := time.Until(s.Login.method.Mechanism.(*iam).usableUntil)
		if ids[0] == "ROLE1" && (left < 58*time.Minute || left > 59*time.Minute) {
			t.Errorf("keys for an hour are renewed after %s", left)
		}
	}

	s := load("OAUTHBEARER\nsasl.login.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler", "")
	first, err := logIn(t, s, host+":9098")
	_, token, _ := strings.Cut(strings.TrimRight(string(first), "\x01"), "Bearer ")
	if signed, _ := base64.RawURLEncoding.DecodeString(token); !strings.HasPrefix(string(signed), "https://kafka.eu-west-1.amazonaws.com/?Action=kafka-cluster%3AConnect&") {
		t.Errorf("the token is %q, %v", signed, err)
	}

	_, err = logIn(t, load("AWS_MSK_IAM", `awsProfileName="absent"`), host+":9098")
	if failed := Failure(err); failed == nil || !strings.Contains(failed.Problem, "absent") {
		t.Errorf("an unknown profile: %v", err)
	}
}

func TestIAMNeedsNoJAASLine(t *testing.T) {
	path := filepath.Join(t.TempDir(), "client.properties")
	if err := os.WriteFile(path, []byte("security.protocol=SASL_SSL\nsasl.mechanism=AWS_MSK_IAM\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if s, err := (Commands{}).Load(path); err != nil || s.Login.Name() != "AWS_MSK_IAM" {
		t.Errorf("an imported context has no more than this: %v", err)
	}
}
