package api

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/refusal"
)

// describeScram serves DescribeUserScramCredentials, version 0.
func (b *Broker) describeScram(_ context.Context, req *kmsg.DescribeUserSCRAMCredentialsRequest) *kmsg.DescribeUserSCRAMCredentialsResponse {
	resp := req.ResponseKind().(*kmsg.DescribeUserSCRAMCredentialsResponse)
	count := map[string]int{}
	for _, u := range req.Users {
		count[u.Name]++
	}
	if len(req.Users) == 0 {
		for path := range b.Entities.All() {
			name, ok := strings.CutPrefix(path, "users/")
			if user, err := layout.Unsanitize(name); ok && err == nil && name != layout.DefaultEntity && !strings.Contains(name, "/") && len(b.scramInfos(user)) > 0 {
				count[user] = 1
			}
		}
	}
	for _, user := range slices.Sorted(maps.Keys(count)) {
		result := kmsg.NewDescribeUserSCRAMCredentialsResponseResult()
		result.User, result.CredentialInfos = user, b.scramInfos(user)
		var err error
		switch {
		case count[user] > 1:
			err, result.CredentialInfos = refusal.New(kerr.DuplicateResource, "user %s occurs more than once", user), nil
		case len(result.CredentialInfos) == 0:
			err = refusal.New(kerr.ResourceNotFound, "user %s has no credential", user)
		}
		result.ErrorCode, result.ErrorMessage = refusal.Code(err), refusal.Text(err)
		resp.Results = append(resp.Results, result)
	}
	return resp
}

func (b *Broker) scramInfos(user string) (infos []kmsg.DescribeUserSCRAMCredentialsResponseResultCredentialInfo) {
	for _, number := range slices.Sorted(maps.Keys(check.Mechanisms)) {
		if c, ok := b.credential(check.Mechanisms[number], user); ok {
			info := kmsg.NewDescribeUserSCRAMCredentialsResponseResultCredentialInfo()
			info.Mechanism, info.Iterations = number, int32(c.Iterations)
			infos = append(infos, info)
		}
	}
	return infos
}
