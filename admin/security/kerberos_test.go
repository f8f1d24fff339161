package security

import (
	"encoding/binary"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/errorcode"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/iana/nametype"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

func TestKerberosNamesTheFileThatItCannotUse(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"krb5.conf": "[libdefaults]\ndefault_realm = TEST\n", "text": "s3cret", "short": "\x05\x04"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
	t.Setenv("KRB5_CONFIG", "krb5.conf")
	for options, want := range map[string]string{
		"keyTab=text":                  "needs principal",
		"keyTab=text principal=alice":  "text is not a keytab",
		"ticketCache=absent":           "cannot read the ticket cache absent",
		`ticketCache="KEYRING:user:7"`: "the ticket cache KEYRING:user:7 has the type KEYRING",
		"ticketCache=short":            "ticket cache",
	} {
		s, err := new(Commands).parse("client.properties", []byte("security.protocol=SASL_PLAINTEXT\nsasl.jaas.config=a.B required serviceName=kafka "+options+";"))
		if err == nil {
			_, err = logIn(t, s, "localhost:9092")
		}
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: %v, want %s", options, err, want)
		}
	}
}

// startKDC starts a KDC that answers every request with an error, and returns its address and its number of requests.
func startKDC(t *testing.T, code int32) (string, *atomic.Int32) {
	t.Helper()
	refusal := messages.NewKRBError(types.NewPrincipalName(nametype.KRB_NT_SRV_INST, "krbtgt/TEST"), "TEST", code, "")
	answer, err := refusal.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	var requests atomic.Int32
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			requests.Add(1)
			_, _ = readFrame(conn)
			_, _ = conn.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(answer))), answer...))
			conn.Close()
		}
	}()
	return listener.Addr().String(), &requests
}

const kerberosLogin = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=GSSAPI\n"

func TestOnlyAKDCsVerdictStopsTheLogins(t *testing.T) {
	keys := keytab.New()
	if err := keys.AddEntry("carol", "TEST", "s3cret", time.Now(), 1, etypeID.AES256_CTS_HMAC_SHA1_96); err != nil {
		t.Fatal(err)
	}
	data, err := keys.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	for code, refused := range map[int32]bool{errorcode.KDC_ERR_CLIENT_REVOKED: true, errorcode.KDC_ERR_SVC_UNAVAILABLE: false} {
		address, requests := startKDC(t, code)
		t.Chdir(t.TempDir())
		t.Setenv("KRB5_CONFIG", writeFile(t, "krb5.conf", "[libdefaults]\nudp_preference_limit=1\n[realms]\nTEST={\nkdc="+address+"\n}"))
		writeFile(t, "keys", string(data))
		s, err := (Commands{}).Load(writeFile(t, "login", kerberosLogin+"sasl.kerberos.keytab=keys\nsasl.kerberos.principal=carol@TEST"))
		if err != nil {
			t.Fatal(err)
		}
		for _, broker := range []string{"a:9092", "b:9092", "c:9092"} {
			if failed := Failure(s.Login.Await(t.Context(), broker)); failed == nil || failed.Refused != refused {
				t.Errorf("error %d: %+v", code, failed)
			}
		}
		if requests.Load() != 1 {
			t.Errorf("error %d: %d requests", code, requests.Load())
		}
	}
}

// emptyCache returns a ticket cache of version 4 without tickets, for a user of the realm TEST.
func emptyCache(user string) string {
	const header = "\x05\x04\x00\x00"
	const typeAndParts = "\x00\x00\x00\x01\x00\x00\x00\x01"
	return header + typeAndParts + "\x00\x00\x00\x04TEST" + "\x00\x00\x00" + string(rune(len(user))) + user
}

func TestTheTicketCacheMustBelongToThePrincipal(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("KRB5CCNAME", "")
	t.Setenv("KRB5_CONFIG", writeFile(t, "krb5.conf", "[libdefaults]\ndefault_realm=TEST\ndefault_ccache_name=DIR:."))
	writeFile(t, "primary", "tktA\n")
	writeFile(t, "tktA", emptyCache("carol"))
	writeFile(t, "tktB", emptyCache("dave"))
	for principal, want := range map[string]string{
		"":          "the ticket cache tktA has no ticket-granting ticket",
		"dave":      "the ticket cache tktB has no ticket-granting ticket",
		"erin@TEST": "the principal is erin@TEST, but the ticket cache DIR:. belongs to carol@TEST",
	} {
		if got := logInWith(t, writeFile(t, "login", kerberosLogin+"sasl.kerberos.principal="+principal)); !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", principal, got, want)
		}
	}
}
