package security

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/route"
	"kdrill/internal/testkit/synctest"
)

const (
	mskHost    = "b-1.shop.c2.kafka.eu-west-1.amazonaws.com"
	iamLogin   = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=AWS_MSK_IAM"
	iamAsOAuth = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.login.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler"
)

func withKeys(t *testing.T, secret, properties string) Settings {
	t.Helper()
	isolateAWS(t)
	t.Setenv("AWS_ACCESS_KEY_ID", "AKIDEXAMPLE")
	t.Setenv("AWS_SECRET_ACCESS_KEY", secret)
	t.Setenv("AWS_SESSION_TOKEN", "a+b/c=")
	s, err := new(Commands).parse("client.properties", []byte(properties))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// signedQuery returns the host and the parameters in the first message of either form of login.
func signedQuery(message []byte) (host string, query url.Values) {
	if _, token, bearer := strings.Cut(strings.TrimRight(string(message), "\x01"), "Bearer "); bearer {
		text, _ := base64.RawURLEncoding.DecodeString(token)
		u, _ := url.Parse(string(text))
		return u.Host, u.Query()
	}
	var sent map[string]string
	_ = json.Unmarshal(message, &sent)
	query = url.Values{}
	for _, name := range []string{"Action", "X-Amz-Algorithm", "X-Amz-Credential", "X-Amz-Date", "X-Amz-Expires", "X-Amz-Security-Token", "X-Amz-SignedHeaders", "X-Amz-Signature"} {
		query.Set(name, sent[strings.ToLower(name)])
	}
	return sent["host"], query
}

// The signatures are those of aws-msk-iam-auth 2.3.2, for the same credentials and times.
func TestIAMSignsAsTheJavaLibraryOfAWS(t *testing.T) {
	for _, c := range []struct{ properties, at, want string }{
		{iamLogin, "2026-12-26T03:04:25Z", "11f39cc368b984f521725d22d89aa3f4a473ad41aba379ac89f9b4eed782ebe4"},
		{iamAsOAuth, "2026-12-26T03:04:27Z", "c7e66fa88bb09d30312c0b45b0b2a2ac86d4a9e8cf531b1cd4ebcd7565e1f7b1"},
	} {
		s := withKeys(t, "s3cret", c.properties)
		synctest.Test(t, func(t *testing.T) {
			at, _ := time.Parse(time.RFC3339, c.at)
			time.Sleep(time.Until(at))
			_, first, err := s.Login.Authenticate(t.Context(), mskHost+":9098")
			if _, query := signedQuery(first); err != nil || query.Get("X-Amz-Signature") != c.want {
				t.Errorf("%s sends %v, %v", s.Login.Name(), query, err)
			}
		})
	}
}

// verifies checks a login by the rules of Signature Version 4, without AWS's code.
func verifies(message []byte, secret string) bool {
	host, query := signedQuery(message)
	signature := query.Get("X-Amz-Signature")
	query.Del("X-Amz-Signature")
	query.Del("User-Agent")
	_, scope, _ := strings.Cut(query.Get("X-Amz-Credential"), "/")
	request := fmt.Sprintf("GET\n/\n%s\nhost:%s\n\nhost\n%x", query.Encode(), host, sha256.Sum256(nil))
	key := []byte("AWS4" + secret)
	for _, text := range append(strings.Split(scope, "/"), fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", query.Get("X-Amz-Date"), scope, sha256.Sum256([]byte(request)))) {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(text))
		key = mac.Sum(nil)
	}
	return fmt.Sprintf("%x", key) == signature && strings.HasSuffix(scope, "/eu-west-1/kafka-cluster/aws4_request")
}

// serveIAM is a broker that only knows logins and empty metadata, in versions without tags.
func serveIAM(conn net.Conn) {
	defer conn.Close()
	for size := make([]byte, 4); ; {
		if _, err := io.ReadFull(conn, size); err != nil {
			return
		}
		frame := make([]byte, binary.BigEndian.Uint32(size))
		if _, err := io.ReadFull(conn, frame); err != nil {
			return
		}
		req := kmsg.RequestForKey(int16(binary.BigEndian.Uint16(frame)))
		req.SetVersion(int16(binary.BigEndian.Uint16(frame[2:])))
		_ = req.ReadFrom(frame[10+binary.BigEndian.Uint16(frame[8:]):])
		resp := req.ResponseKind()
		switch r := resp.(type) {
		case *kmsg.ApiVersionsResponse:
			for _, key := range []kmsg.Key{kmsg.Metadata, kmsg.SASLHandshake, kmsg.SASLAuthenticate} {
				r.ApiKeys = append(r.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: int16(key), MaxVersion: 1})
			}
		case *kmsg.SASLAuthenticateResponse:
			if message := req.(*kmsg.SASLAuthenticateRequest).SASLAuthBytes; !verifies(message, "s3cret") {
				r.ErrorCode = kerr.SaslAuthenticationFailed.Code
			} else if message[0] == '{' {
				r.SASLAuthBytes = []byte(`{"version":"2020_10_22","request-id":"1"}`)
			}
		}
		out := resp.AppendTo(frame[4:8:8])
		_, _ = conn.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(out))), out...))
	}
}

func TestIAMLogsInToAServerThatVerifies(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go serveIAM(conn)
		}
	}()
	local := route.For(route.Spec{Map: []string{mskHost + ":9098=" + l.Addr().String()}})
	for _, properties := range []string{iamLogin, iamAsOAuth} {
		for secret, want := range map[string]error{"s3cret": nil, "wrong": kerr.SaslAuthenticationFailed} {
			client, err := kgo.NewClient(append(Options(withKeys(t, secret, properties), local), kgo.SeedBrokers(mskHost+":9098"))...)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := client.SeedBrokers()[0].Request(t.Context(), kmsg.NewPtrMetadataRequest()); !errors.Is(err, want) {
				t.Errorf("%s with the key %s: %v", properties, secret, err)
			}
			client.Close()
		}
	}
}
