package security

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// awsIdentity is the result of a search for AWS credentials.
type awsIdentity struct {
	keys    AWSCredentials
	profile AWSProfile
}

// awsKeys is the [credentialSource] for Amazon MSK and AWS Glue. Each search reads AWS's configuration again.
type awsKeys struct {
	source[awsIdentity]
	options map[string]string // of the JAAS line

	brokerRegion atomic.Pointer[string] // the region for STS if nothing else names one
	usesProcess  atomic.Bool            // the profile has a credential_process
	asksForCode  atomic.Bool            // the profile has an mfa_serial
}

// awsSources has the *awsKeys for each combination of JAAS options and environment.
var awsSources sync.Map

// sharedAWSKeys returns the source that the process has for the options of a JAAS line.
func sharedAWSKeys(options map[string]string) *awsKeys {
	options = maps.Clone(options)
	maps.DeleteFunc(options, func(name, _ string) bool { return !strings.HasPrefix(name, "aws") })
	k := &awsKeys{options: options}
	k.name = "the search for AWS credentials"
	k.advice = "log in as for the AWS CLI (aws sts get-caller-identity tests it), and check awsProfileName and awsRoleArn in " + jaasConfig
	k.fetch = k.search
	k.brokerRegion.Store(new(""))
	shared, _ := awsSources.LoadOrStore(fmt.Sprint(options, slices.Sorted(slices.Values(os.Environ()))), k)
	return shared.(*awsKeys)
}

// AWSClient signs and sends requests with AWS's default configuration.
type AWSClient struct {
	AWSProfile
	identity func(context.Context) (awsIdentity, error)
}

// NewAWSClient returns a client that shares its credentials with logins to MSK that name no profile or role.
func NewAWSClient(ctx context.Context) (*AWSClient, error) {
	k := sharedAWSKeys(nil)
	identity, err := k.get(ctx)
	if err != nil {
		return nil, fmt.Errorf("no credentials: %w; log in as for the AWS CLI", errors.Unwrap(err))
	}
	return &AWSClient{AWSProfile: identity.profile, identity: k.get}, nil
}

// Sign signs a request with the current credentials.
func (c *AWSClient) Sign(ctx context.Context, request *http.Request, bodyHash, service, region string) error {
	current, err := c.identity(ctx)
	if err != nil {
		return fmt.Errorf("no credentials: %w; log in as for the AWS CLI", err)
	}
	return libraries.AWS.Sign(ctx, current.keys, request, bodyHash, service, region, time.Now())
}

func (k *awsKeys) identityFor(ctx context.Context, address string) (awsIdentity, error) {
	k.brokerRegion.Store(new(awsRegion(address)))
	return k.get(ctx)
}

func (k *awsKeys) prepare(ctx context.Context, address string) error {
	_, err := k.identityFor(ctx, address)
	return err
}

// askUser gets the keys if the profile may ask its user.
func (k *awsKeys) askUser(ctx context.Context, address string) {
	k.brokerRegion.Store(new(awsRegion(address)))
	if _, err := k.loadConfig(); err == nil && k.asksUser() {
		_ = k.prepare(ctx, address)
	}
}

func (k *awsKeys) files() []string {
	if libraries.AWS == nil {
		return nil
	}
	config, credentials := libraries.AWS.DefaultFiles()
	paths := []string{cmp.Or(os.Getenv("AWS_CONFIG_FILE"), config)}
	if k.usesProcess.Load() { // it may write the other file, which would permit attempts without end
		return paths
	}
	return append(paths, cmp.Or(os.Getenv("AWS_SHARED_CREDENTIALS_FILE"), credentials))
}

func (k *awsKeys) filesChanged() {
	k.reset()
	if !k.asksUser() { // a change of another profile is no reason to ask again
		k.discard()
	}
}

func (k *awsKeys) asksUser() bool { return k.usesProcess.Load() || k.asksForCode.Load() }

// search finds credentials as the AWS CLI does, and assumes the role of the JAAS line.
func (k *awsKeys) search() (awsIdentity, time.Time, error) {
	profile, err := k.loadConfig()
	if err != nil {
		return awsIdentity{}, time.Time{}, err
	}
	keys, expires, err := profile.Retrieve()
	return awsIdentity{keys: keys, profile: profile}, expires, err
}

func (k *awsKeys) loadConfig() (AWSProfile, error) {
	if libraries.AWS == nil {
		return nil, missingLibrary("AWS")
	}
	profile, err := libraries.AWS.Load(AWSSettings{
		Options: k.options, DefaultRegion: *k.brokerRegion.Load(), RequestTimeout: endpointTimeout, ProcessTimeout: commandTimeout,
	})
	if err != nil {
		return nil, err
	}
	k.usesProcess.Store(profile.UsesProcess())
	k.asksForCode.Store(profile.AsksForCode())
	return profile, nil
}
