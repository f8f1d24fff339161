package security

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/jcmturner/gokrb5/v8/client"
	"github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/credentials"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/kerberos"

	"kdrill/internal/userfile"
)

// gssapi logs in with Kerberos. Each login reads the keytab or ticket cache again, so it uses what kinit has renewed.
type gssapi struct{ service, principal, keytab, cache string }

// kerberos reads the options of Java's Krb5LoginModule, or the settings of librdkafka. key names the mechanism.
func (f *file) kerberos(key string) (sasl.Mechanism, error) {
	options, err := f.jaas()
	if err != nil {
		return nil, err
	}
	m := gssapi{
		service: cmp.Or(f.get("sasl.kerberos.service.name"), options["serviceName"]), cache: options["ticketCache"],
		principal: cmp.Or(options["principal"], f.get("sasl.kerberos.principal")), keytab: cmp.Or(options["keyTab"], f.get("sasl.kerberos.keytab")),
	}
	switch {
	case m.service == "":
		return nil, f.errorf(key, "Kerberos (GSSAPI, the default) needs sasl.kerberos.service.name; for other logins, set "+mechanisms)
	case m.keytab != "" && m.principal == "":
		return nil, f.errorf(jaasConfig, `needs principal="…" for the keytab`)
	}
	return m, nil
}

func (gssapi) Name() string { return "GSSAPI" }

func (m gssapi) Authenticate(ctx context.Context, address string) (sasl.Session, []byte, error) {
	var session sasl.Session
	var first []byte
	done := make(chan error, 1)
	go func() { // gokrb5 takes no context
		defer func() {
			if recover() != nil { // gokrb5 reads past the end of a truncated file
				done <- errors.New("the keytab or ticket cache is damaged")
			}
		}()
		c, err := m.client()
		if err == nil {
			defer c.Destroy()
			session, first, err = kerberos.Auth{Client: c, Service: m.service}.AsMechanism().Authenticate(ctx, address)
		}
		done <- err
	}()
	var err error
	select {
	case <-ctx.Done():
		err = ctx.Err()
	case err = <-done:
		if err == nil {
			return session, first, nil
		}
	}
	return nil, nil, NoToken{From: "Kerberos", Err: err, Advice: "check krb5.conf, run kinit if you have no keytab, and check the principal and service name"}
}

func (m gssapi) client() (*client.Client, error) {
	path := cmp.Or(os.Getenv("KRB5_CONFIG"), "/etc/krb5.conf")
	data, err := userfile.Text(path)
	if err != nil {
		return nil, err
	}
	realms, err := config.NewFromString(string(data))
	if _, harmless := errors.AsType[config.UnsupportedDirective](err); err != nil && !harmless {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if m.keytab != "" {
		if data, err = os.ReadFile(m.keytab); err != nil {
			return nil, err
		}
		keys := keytab.New()
		if keys.Unmarshal(data) != nil { // the error may contain the keys
			return nil, fmt.Errorf("%s is not a keytab", m.keytab)
		}
		name, realm, _ := strings.Cut(m.principal, "@")
		return client.NewWithKeytab(name, cmp.Or(realm, realms.LibDefaults.DefaultRealm), keys, realms, client.DisablePAFXFAST(true)), nil
	}
	path = strings.TrimPrefix(cmp.Or(m.cache, os.Getenv("KRB5CCNAME"), fmt.Sprint("/tmp/krb5cc_", os.Getuid())), "FILE:")
	cache, err := credentials.LoadCCache(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the ticket cache %s, which must be a file: %w", path, reason(err))
	}
	c, err := client.NewFromCCache(cache, realms, client.DisablePAFXFAST(true))
	if err != nil {
		return nil, fmt.Errorf("the ticket cache %s has no usable ticket: %w", path, err)
	}
	return c, nil
}
