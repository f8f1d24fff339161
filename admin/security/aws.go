package security

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"kdrill/internal/lazy"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
)

// iam logs in to Amazon MSK. It signs with AWS's SDK, because the mechanism of franz-go cannot take the region of a profile.
type iam struct {
	*awsKeys
	bearer bool // OAUTHBEARER instead of AWS_MSK_IAM
}

// wantsIAM reports whether the file names AWS's Java class for OAUTHBEARER.
func (f *file) wantsIAM() bool {
	_, class := f.first("sasl.login.callback.handler.class", "sasl.client.callback.handler.class")
	return strings.HasSuffix(class, ".IAMOAuthBearerLoginCallbackHandler")
}

func (f *file) iam(bearer bool) (*method, error) {
	options, err := f.jaas()
	if err != nil {
		return nil, err
	}
	keys := sharedAWSKeys(options)
	return &method{Mechanism: &iam{keys, bearer}, credentials: keys}, nil
}

func (m *iam) Name() string {
	if m.bearer {
		return "OAUTHBEARER"
	}
	return "AWS_MSK_IAM"
}

func (m *iam) Authenticate(ctx context.Context, address string) (sasl.Session, []byte, error) {
	identity, err := m.identityFor(ctx, address)
	if err != nil {
		return nil, nil, err
	}
	region := cmp.Or(awsRegion(address), identity.profile.Region())
	if region == "" {
		return nil, nil, NoToken{
			From: "the AWS signer", Err: errors.New("the broker's name has no region"),
			Advice: "set AWS_REGION, or region in the profile, to the region of the cluster",
		}
	}
	if m.bearer {
		signed, err := presign(ctx, identity.keys, "kafka."+region+".amazonaws.com", region, time.Now())
		if err != nil {
			return nil, nil, err
		}
		token := base64.RawURLEncoding.EncodeToString([]byte(signed + "&User-Agent=kdrill"))
		return oauth.Auth{Token: token}.AsMechanism().Authenticate(ctx, address)
	}
	message, err := iamMessage(ctx, identity.keys, address, region)
	return iamSession{}, message, err
}

// iamMessage returns the only message of AWS_MSK_IAM: the parameters of a signed URL as JSON, with names in lower case.
func iamMessage(ctx context.Context, keys AWSCredentials, address, region string) ([]byte, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	signed, err := presign(ctx, keys, host, region, time.Now())
	if err != nil {
		return nil, err
	}
	_, query, _ := strings.Cut(signed, "?")
	parameters, err := url.ParseQuery(query)
	if err != nil {
		return nil, err
	}
	fields := map[string]string{"version": "2020_10_22", "host": host, "user-agent": "kdrill"}
	for name := range parameters {
		fields[strings.ToLower(name)] = parameters.Get(name)
	}
	return json.Marshal(fields)
}

type iamSession struct{}

func (iamSession) Challenge(response []byte) (bool, []byte, error) {
	if len(response) == 0 {
		return false, nil, errors.New("the response is empty")
	}
	return true, nil, nil
}

var regionInName = lazy.Regexp(`\.([a-z]+(?:-[a-z]+)+-\d+)\.(?:vpce\.)?(?:amazonaws\.|api\.|c2s\.|sc2s\.|cloud\.|csp\.)`)

// awsRegion returns the region in the address of a broker, or "".
func awsRegion(address string) string {
	if found := regionInName().FindStringSubmatch(strings.ToLower(address)); found != nil {
		return found[1]
	}
	return ""
}

// presign returns the URL that permits a connection for 15 minutes. It sends no request.
func presign(ctx context.Context, keys AWSCredentials, host, region string, now time.Time) (string, error) {
	request, err := http.NewRequest(http.MethodGet, "https://"+host+"/?Action=kafka-cluster%3AConnect&X-Amz-Expires=900", nil)
	if err != nil {
		return "", err
	}
	return libraries.AWS.Presign(ctx, keys, request, fmt.Sprintf("%x", sha256.Sum256(nil)), "kafka-cluster", region, now)
}
