package security

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
)

// Libraries are the parts of logins that need large modules. The program supplies them, so that other importers do not link these modules.
// Without its library, the settings of a login are still checked, but each attempt fails.
type Libraries struct {
	AWS      AWS
	Kerberos func(KerberosSettings) Kerberos
}

var libraries Libraries

// Supply sets the libraries of the process. Call it before any settings are loaded.
func Supply(l Libraries) { libraries = l }

func missingLibrary(name string) error {
	return Refusal(fmt.Errorf("this program was built without the library for %s: it must call security.Supply", name))
}

// Refusal marks the error of a server that has refused the credentials, so that they are not sent again.
func Refusal(err error) error { return refusedError{err} }

// ProgramFailure marks the error of a program that provides credentials, which limits its further runs.
func ProgramFailure(err error) error { return programError{err} }

// AWS finds credentials and signs requests.
type AWS interface {
	// Load reads the configuration. It gets no credentials yet.
	Load(AWSSettings) (AWSProfile, error)
	DefaultFiles() (config, credentials string)
	// Sign adds a signature to the headers of a request.
	Sign(ctx context.Context, keys AWSCredentials, r *http.Request, bodyHash, service, region string, now time.Time) error
	// Presign returns the URL of a request with a signature.
	Presign(ctx context.Context, keys AWSCredentials, r *http.Request, bodyHash, service, region string, now time.Time) (string, error)
}

// AWSSettings select a profile and a role.
type AWSSettings struct {
	Options        map[string]string // of the JAAS line
	DefaultRegion  string
	RequestTimeout time.Duration
	ProcessTimeout time.Duration // for credential_process
}

// AWSProfile is one reading of AWS's configuration.
type AWSProfile interface {
	Region() string    // may be empty
	UsesProcess() bool // the profile has a credential_process
	AsksForCode() bool // the profile has an mfa_serial
	// Retrieve returns credentials and their end, which is zero if they do not expire. It may ask the user.
	Retrieve() (AWSCredentials, time.Time, error)
	// Endpoint returns the configured URL of a service, or "".
	Endpoint(ctx context.Context, service string) string
	// Do sends a request with the profile's settings for HTTP.
	Do(*http.Request) (*http.Response, error)
}

// AWSCredentials are the keys that sign requests.
type AWSCredentials struct{ AccessKeyID, SecretAccessKey, SessionToken string }

// Kerberos gets the tickets of one login.
type Kerberos interface {
	// Ticket returns a mechanism with a ticket-granting ticket, and the end of that ticket.
	Ticket() (sasl.Mechanism, time.Time, error)
	// Files returns the paths whose change permits another attempt.
	Files() []string
}

// KerberosSettings select a user and a service.
type KerberosSettings struct {
	Service, Principal string
	Keytab, Cache      string
	DefaultKeytab      bool   // use the keytab that Kerberos's own settings name
	Advice             string // for [NoToken.Advice]
}
