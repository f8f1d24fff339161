// Package awssdk finds credentials and signs requests with AWS's SDK, for Amazon MSK and AWS Glue. See [security.Libraries].
package awssdk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/processcreds"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"kdrill/admin/security"
	"kdrill/internal/tty"
)

// SDK implements [security.AWS].
type SDK struct{}

// DefaultFiles returns the files that apply unless the environment names others.
func (SDK) DefaultFiles() (configFile, credentialsFile string) {
	return config.DefaultSharedConfigFilename(), config.DefaultSharedCredentialsFilename()
}

// Sign adds a signature to the headers of a request.
func (SDK) Sign(ctx context.Context, keys security.AWSCredentials, r *http.Request, bodyHash, service, region string, now time.Time) error {
	return v4.NewSigner().SignHTTP(ctx, sdkCredentials(keys), r, bodyHash, service, region, now)
}

// Presign returns the URL of a request with a signature.
func (SDK) Presign(
	ctx context.Context, keys security.AWSCredentials, r *http.Request, bodyHash, service, region string, now time.Time,
) (string, error) {
	signed, _, err := v4.NewSigner().PresignHTTP(ctx, sdkCredentials(keys), r, bodyHash, service, region, now)
	return signed, err
}

func sdkCredentials(keys security.AWSCredentials) aws.Credentials {
	return aws.Credentials{AccessKeyID: keys.AccessKeyID, SecretAccessKey: keys.SecretAccessKey, SessionToken: keys.SessionToken}
}

// Load reads the configuration as the AWS CLI does, and adds the role of the JAAS line.
func (SDK) Load(s security.AWSSettings) (security.AWSProfile, error) {
	var usesProcess, asksForCode bool
	var cfg aws.Config
	options := []func(*config.LoadOptions) error{
		config.WithSharedConfigProfile(s.Options["awsProfileName"]),
		config.WithDefaultRegion(s.DefaultRegion),
		config.WithHTTPClient(awshttp.NewBuildableClient().WithTimeout(s.RequestTimeout)),
		config.WithAssumeRoleCredentialOptions(func(o *stscreds.AssumeRoleOptions) {
			o.Client = roleClient{o.Client, &cfg}
			if o.SerialNumber != nil {
				asksForCode = true
				addCodePrompt(o)
			}
		}),
		config.WithProcessCredentialOptions(func(o *processcreds.Options) {
			usesProcess = true
			o.Timeout = s.ProcessTimeout
		}),
	}
	if strings.EqualFold(s.Options["awsShouldUseFips"], "true") {
		options = append(options, config.WithUseFIPSEndpoint(aws.FIPSEndpointStateEnabled))
	}
	cfg, err := config.LoadDefaultConfig(context.Background(), options...)
	if err != nil {
		return nil, err
	}
	if s.Options["awsRoleArn"] != "" {
		cfg.Credentials = assumeRole(cfg, s)
	}
	return &profile{cfg: cfg, usesProcess: usesProcess, asksForCode: asksForCode}, nil
}

// roleClient applies AWS_ENDPOINT_URL and endpoint_url to the role of a profile, as the AWS CLI does. The SDK creates the
// client for that role before it reads them.
type roleClient struct {
	client stscreds.AssumeRoleAPIClient
	cfg    *aws.Config
}

func (c roleClient) AssumeRole(ctx context.Context, in *sts.AssumeRoleInput, options ...func(*sts.Options)) (*sts.AssumeRoleOutput, error) {
	withEndpoint := func(o *sts.Options) { o.BaseEndpoint = cmp.Or(o.BaseEndpoint, c.cfg.BaseEndpoint) }
	return c.client.AssumeRole(ctx, in, append(options, withEndpoint)...)
}

func assumeRole(cfg aws.Config, s security.AWSSettings) aws.CredentialsProvider {
	client := sts.NewFromConfig(cfg, func(o *sts.Options) {
		o.Region = cmp.Or(s.Options["awsStsRegion"], o.Region, "aws-global")
		if id := s.Options["awsRoleAccessKeyId"]; id != "" {
			secret := s.Options["awsRoleSecretAccessKey"]
			o.Credentials = credentials.NewStaticCredentialsProvider(id, secret, s.Options["awsRoleSessionToken"])
		}
	})
	return stscreds.NewAssumeRoleProvider(client, s.Options["awsRoleArn"], func(o *stscreds.AssumeRoleOptions) {
		o.RoleSessionName = cmp.Or(s.Options["awsRoleSessionName"], "kdrill")
		if id := s.Options["awsRoleExternalId"]; id != "" {
			o.ExternalID = &id
		}
	})
}

// promptError marks the failure to ask for an MFA code.
type promptError struct{ error }

// addCodePrompt asks for the code of a profile's MFA device.
func addCodePrompt(o *stscreds.AssumeRoleOptions) {
	o.Duration = cmp.Or(o.Duration, time.Hour) // as for the AWS CLI; the SDK would ask every 15 minutes
	device := *o.SerialNumber
	o.TokenProvider = func() (string, error) {
		code, err := tty.Ask("MFA code for " + device + ": ")
		if err != nil {
			const advice = "run kdrill in a terminal, or use the keys that aws configure export-credentials prints"
			return "", promptError{fmt.Errorf("the profile has mfa_serial, and kdrill cannot ask for the code: %w; %s", err, advice)}
		}
		return code, nil
	}
}

// profile implements [security.AWSProfile].
type profile struct {
	cfg                      aws.Config
	usesProcess, asksForCode bool
}

func (p *profile) Region() string    { return p.cfg.Region }
func (p *profile) UsesProcess() bool { return p.usesProcess }
func (p *profile) AsksForCode() bool { return p.asksForCode }

func (p *profile) Do(r *http.Request) (*http.Response, error) { return p.cfg.HTTPClient.Do(r) }

// endpointSource is the environment or a profile. It may name the endpoint of one service, as AWS_ENDPOINT_URL_GLUE does.
type endpointSource interface {
	GetServiceBaseEndpoint(ctx context.Context, service string) (url string, found bool, err error)
}

func (p *profile) Endpoint(ctx context.Context, service string) string {
	for _, source := range p.cfg.ConfigSources {
		if source, ok := source.(endpointSource); ok {
			if url, found, _ := source.GetServiceBaseEndpoint(ctx, service); found {
				return url
			}
		}
	}
	return aws.ToString(p.cfg.BaseEndpoint)
}

func (p *profile) Retrieve() (keys security.AWSCredentials, expires time.Time, err error) {
	var found aws.Credentials
	retrieve := func() (err error) {
		found, err = p.cfg.Credentials.Retrieve(context.Background())
		return err
	}
	if p.usesProcess || p.asksForCode {
		err = tty.Borrow("kdrill is getting new AWS credentials. The console returns afterwards.", retrieve)
	} else {
		err = retrieve()
	}
	if err != nil {
		return keys, expires, p.explain(err)
	}
	if found.CanExpire {
		expires = found.Expires
	}
	keys = security.AWSCredentials{AccessKeyID: found.AccessKeyID, SecretAccessKey: found.SecretAccessKey, SessionToken: found.SessionToken}
	return keys, expires, nil
}

// explain marks an error of the SDK as a refusal if another attempt would fail in the same way.
func (p *profile) explain(err error) error {
	if failed, ok := errors.AsType[promptError](err); ok {
		return security.Refusal(failed.error)
	}
	if failed, ok := errors.AsType[*processcreds.ProviderError](err); ok {
		if strings.Contains(failed.Error(), "process output:") { // the SDK's message has the output, with its keys
			return security.ProgramFailure(errors.New("credential_process did not print valid JSON"))
		}
		return security.ProgramFailure(fmt.Errorf("credential_process failed: %w", failed.Err))
	}
	text := strings.ReplaceAll(err.Error(), "failed to refresh cached credentials, ", "")
	if strings.Contains(text, "SSO") {
		text = "there is no valid SSO login, so run aws sso login: " + text
	}
	response, answered := errors.AsType[*awshttp.ResponseError](err)
	throttled := retry.IsErrorThrottles(retry.DefaultThrottles).IsErrorThrottle(err).Bool()
	refused := answered && response.HTTPStatusCode() >= 400 && !security.TemporaryStatus(response.HTTPStatusCode())
	if refused && !throttled || p.asksForCode {
		return security.Refusal(errors.New(text))
	}
	return errors.New(text)
}
