package security

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/twmb/franz-go/pkg/sasl"
	msk "github.com/twmb/franz-go/pkg/sasl/aws"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
)

// iam logs in to Amazon MSK. It reads AWS's configuration at the first login, and renews credentials before they expire.
type iam struct {
	options map[string]string // of the JAAS line
	bearer  bool              // OAUTHBEARER instead of AWS_MSK_IAM

	mu     sync.Mutex
	config *aws.Config
}

// wantsIAM reports whether the file names AWS's Java class for OAUTHBEARER.
func (f *file) wantsIAM() bool {
	_, class := f.first("sasl.login.callback.handler.class", "sasl.client.callback.handler.class")
	return strings.HasSuffix(class, ".IAMOAuthBearerLoginCallbackHandler")
}

func (m *iam) Name() string {
	if m.bearer {
		return "OAUTHBEARER"
	}
	return "AWS_MSK_IAM"
}

func (m *iam) Authenticate(ctx context.Context, address string) (sasl.Session, []byte, error) {
	const findKeys = "log in as for the AWS CLI (aws sts get-caller-identity tests it), and check awsProfileName and awsRoleArn"
	region := awsRegion(address)
	cfg, err := m.load(ctx, region)
	if err != nil {
		return nil, nil, NoToken{From: "AWS's configuration", Err: err, Advice: findKeys}
	}
	keys, err := cfg.Credentials.Retrieve(ctx)
	if err != nil {
		return nil, nil, NoToken{From: "the search for AWS credentials", Err: err, Advice: findKeys}
	}
	noRegion := NoToken{From: "the AWS signer", Err: errors.New("the broker's name has no region"), Advice: "set AWS_REGION to the region of the cluster named"}
	if !m.bearer {
		auth := msk.Auth{AccessKey: keys.AccessKeyID, SecretKey: keys.SecretAccessKey, SessionToken: keys.SessionToken, UserAgent: "kdrill"}
		session, first, err := auth.AsManagedStreamingIAMMechanism().Authenticate(ctx, address)
		if err != nil {
			noRegion.Err = err
			return nil, nil, noRegion
		}
		return session, first, nil
	}
	if region = cmp.Or(region, cfg.Region); region == "" {
		return nil, nil, noRegion
	}
	signed, err := presign(ctx, keys, "kafka."+region+".amazonaws.com", region, time.Now())
	if err != nil {
		return nil, nil, err
	}
	return oauth.Auth{Token: base64.RawURLEncoding.EncodeToString([]byte(signed + "&User-Agent=kdrill"))}.AsMechanism().Authenticate(ctx, address)
}

// load returns AWS's configuration with the role of the JAAS line. A failure is not kept, so the user can correct it.
func (m *iam) load(ctx context.Context, region string) (*aws.Config, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.config != nil {
		return m.config, nil
	}
	early := func(o *aws.CredentialsCacheOptions) { o.ExpiryWindow = time.Minute }
	cfg, err := config.LoadDefaultConfig(ctx, config.WithSharedConfigProfile(m.options["awsProfileName"]),
		config.WithDefaultRegion(region), config.WithCredentialsCacheOptions(early))
	if err != nil {
		return nil, err
	}
	if role := m.options["awsRoleArn"]; role != "" {
		client := sts.NewFromConfig(cfg, func(o *sts.Options) {
			o.Region = cmp.Or(m.options["awsStsRegion"], o.Region, "aws-global")
			if id := m.options["awsRoleAccessKeyId"]; id != "" {
				o.Credentials = credentials.NewStaticCredentialsProvider(id, m.options["awsRoleSecretAccessKey"], m.options["awsRoleSessionToken"])
			}
		})
		cfg.Credentials = aws.NewCredentialsCache(stscreds.NewAssumeRoleProvider(client, role, func(o *stscreds.AssumeRoleOptions) {
			o.RoleSessionName = cmp.Or(m.options["awsRoleSessionName"], "kdrill")
			if id := m.options["awsRoleExternalId"]; id != "" {
				o.ExternalID = &id
			}
		}), early)
	}
	m.config = &cfg
	return m.config, nil
}

// awsRegion returns the region in the address of a broker, or "".
func awsRegion(address string) string {
	if found := regexp.MustCompile(`\.([a-z]+(?:-[a-z]+)+-\d+)\.(?:vpce\.)?(?:amazonaws\.|api\.)`).FindStringSubmatch(strings.ToLower(address)); found != nil {
		return found[1]
	}
	return ""
}

// presign returns the URL that permits a connection for 15 minutes. It sends no request.
func presign(ctx context.Context, keys aws.Credentials, host, region string, now time.Time) (string, error) {
	request, err := http.NewRequest(http.MethodGet, "https://"+host+"/?Action=kafka-cluster%3AConnect&X-Amz-Expires=900", nil)
	if err != nil {
		return "", err
	}
	signed, _, err := v4.NewSigner().PresignHTTP(ctx, keys, request, fmt.Sprintf("%x", sha256.Sum256(nil)), "kafka-cluster", region, now)
	return signed, err
}
