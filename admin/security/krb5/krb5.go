// Package krb5 gets Kerberos tickets with gokrb5, from a keytab or a ticket cache. See [security.Libraries].
package krb5

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jcmturner/gokrb5/v8/client"
	"github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/credentials"
	"github.com/jcmturner/gokrb5/v8/iana/nametype"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/krberror"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/kerberos"

	"kdrill/admin/security"
	"kdrill/admin/security/krb5/krb5conf"
	"kdrill/internal/lazy"
)

// login implements [security.Kerberos].
type login struct {
	security.KerberosSettings

	ticketFile atomic.Pointer[string] // the keytab or ticket cache that was read last
	exchanging sync.Mutex             // gokrb5 reorders the KDCs in its configuration
}

// New returns the source of a login's tickets. It reads no file yet.
func New(s security.KerberosSettings) security.Kerberos { return &login{KerberosSettings: s} }

func (l *login) Files() []string {
	paths := krb5conf.Paths()
	if l.Keytab != "" {
		return append(paths, keytabPath(l.Keytab))
	}
	if path := l.ticketFile.Load(); path != nil {
		return append(paths, *path)
	}
	return paths
}

func (l *login) Ticket() (sasl.Mechanism, time.Time, error) {
	c, expires, err := l.newClient()
	if err != nil {
		return nil, expires, err
	}
	return mechanism{kerberos.Auth{Client: c, Service: l.Service}.AsMechanism(), l}, expires, nil
}

// mechanism has a client with a ticket-granting ticket, but never the keytab: with a keytab, gokrb5 would repeat a refused login in the
// background.
type mechanism struct {
	sasl.Mechanism
	login *login
}

func (m mechanism) Authenticate(ctx context.Context, address string) (session sasl.Session, first []byte, err error) {
	defer recoverFromDamage(&err)
	m.login.exchanging.Lock()
	defer m.login.exchanging.Unlock()
	session, first, err = m.Mechanism.Authenticate(ctx, address)
	if err != nil {
		return nil, nil, security.NoToken{From: "Kerberos", Err: explainKerberos(err), Advice: m.login.Advice}
	}
	return session, first, nil
}

// newClient returns a client with a ticket-granting ticket, and the end of that ticket.
func (l *login) newClient() (c *client.Client, expires time.Time, err error) {
	defer recoverFromDamage(&err)
	profile, err := krb5conf.Load(krb5conf.Paths())
	if err != nil {
		return nil, expires, err
	}
	realms := profile.Config()
	var cache *credentials.CCache
	if l.Keytab != "" || l.DefaultKeytab {
		cache, err = l.requestTicket(keytabPath(cmp.Or(l.Keytab, profile.DefaultKeytab())), realms)
	} else {
		cache, err = l.readCache(cmp.Or(l.Cache, profile.DefaultCache()), realms.LibDefaults.DefaultRealm)
	}
	if err != nil {
		return nil, expires, err
	}
	ticket, found := cache.GetEntry(ticketService(cache.DefaultPrincipal.Realm))
	if !found {
		return nil, expires, fmt.Errorf("the ticket cache %s has no ticket-granting ticket", cache.Path)
	}
	if time.Now().After(ticket.EndTime) {
		return nil, expires, fmt.Errorf("the ticket of %s expired at %s", owner(cache), ticket.EndTime.Local().Format(time.DateTime))
	}
	c, err = client.NewFromCCache(cache, realms, client.DisablePAFXFAST(true))
	return c, ticket.EndTime, err
}

// recoverFromDamage turns a panic into an error, because gokrb5 reads past the end of truncated data.
func recoverFromDamage(err *error) {
	if recover() != nil {
		*err = errors.New("the keytab or ticket cache is damaged")
	}
}

func keytabPath(name string) string { return strings.TrimPrefix(name, "FILE:") }

// ticketService returns the name of the service that grants tickets.
func ticketService(realm string) types.PrincipalName {
	return types.NewPrincipalName(nametype.KRB_NT_SRV_INST, "krbtgt/"+realm)
}

// requestTicket logs in to the KDC with a keytab, as kinit does.
func (l *login) requestTicket(path string, realms *config.Config) (*credentials.CCache, error) {
	l.ticketFile.Store(&path)
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the keytab %s: %w", path, withoutPath(err))
	}
	keys := keytab.New()
	if keys.Unmarshal(data) != nil { // the error may contain the keys
		return nil, fmt.Errorf("%s is not a keytab", path)
	}
	name, realm, _ := strings.Cut(l.Principal, "@")
	realm = cmp.Or(realm, realms.LibDefaults.DefaultRealm)
	c := client.NewWithKeytab(name, realm, keys, realms, client.DisablePAFXFAST(true))
	if _, err := c.IsConfigured(); err != nil {
		return nil, fmt.Errorf("krb5.conf names no KDC for %s", l.Principal)
	}
	request, err := messages.NewASReqForTGT(realm, realms, c.Credentials.CName())
	if err != nil {
		return nil, err
	}
	reply, err := c.ASExchange(realm, request, 0)
	if err != nil {
		if kdcUnavailable(err) {
			return nil, explainKerberos(err)
		}
		return nil, security.Refusal(fmt.Errorf("%s with the keytab %s: %w", l.Principal, path, explainKerberos(err)))
	}
	return cacheOf(reply, c.Credentials)
}

// cacheOf returns a ticket cache in memory with the ticket of a reply.
func cacheOf(reply messages.ASRep, user *credentials.Credentials) (*credentials.CCache, error) {
	ticket, err := reply.Ticket.Marshal()
	if err != nil {
		return nil, err
	}
	granted := reply.DecryptedEncPart
	entry := &credentials.Credential{
		Ticket: ticket, Key: granted.Key,
		AuthTime: granted.AuthTime, StartTime: granted.StartTime, EndTime: granted.EndTime, RenewTill: granted.RenewTill,
	}
	entry.Server.Realm = user.Domain()
	entry.Server.PrincipalName = ticketService(user.Domain())
	cache := &credentials.CCache{Credentials: []*credentials.Credential{entry}}
	cache.DefaultPrincipal.Realm = user.Domain()
	cache.DefaultPrincipal.PrincipalName = user.CName()
	return cache, nil
}

// kdcUnavailable reports whether no KDC has checked a request.
func kdcUnavailable(err error) bool {
	failed, _ := errors.AsType[krberror.Krberror](err)
	return failed.RootCause == krberror.NetworkingError || strings.Contains(err.Error(), "KDC_ERR_SVC_UNAVAILABLE")
}

// kdcCode finds the KDC's error in a message of gokrb5, which keeps only its text.
var kdcCode = lazy.Regexp(`K(?:DC|RB)_(?:AP_)?ERR_[A-Z_]+`)

var kdcReasons = map[string]string{
	"KDC_ERR_PREAUTH_FAILED":      "the KDC refuses the key, which may be outdated",
	"KDC_ERR_CLIENT_REVOKED":      "the account is locked or disabled",
	"KDC_ERR_KEY_EXPIRED":         "the password has expired",
	"KDC_ERR_C_PRINCIPAL_UNKNOWN": "the KDC does not know the user",
	"KDC_ERR_S_PRINCIPAL_UNKNOWN": "the KDC does not know the service name with the broker's host name",
	"KRB_AP_ERR_SKEW":             "the clocks of this computer and the KDC differ",
}

// explainKerberos returns an error of gokrb5 in words for users.
func explainKerberos(err error) error {
	code := kdcCode().FindString(err.Error())
	if words, known := kdcReasons[code]; known {
		return fmt.Errorf("%s: %s", words, code)
	}
	if _, details, found := strings.Cut(err.Error(), "_REQ to KDC: "); found {
		if i := strings.LastIndex(details, "dial tcp"); i >= 0 { // the attempts before it repeat the address
			details = strings.TrimSuffix(details[i:], ")")
		}
		return fmt.Errorf("no KDC answers: %s", details)
	}
	return err
}
