package check

import (
	"math"
	"net"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/refusal"
)

// QuotaEntity checks the owner of quotas: names by type. A nil name is the default.
func QuotaEntity(e map[string]*string) error {
	for kind, name := range e {
		if kind != "user" && kind != "client-id" && kind != "ip" {
			return refusal.New(kerr.InvalidRequest, "entities have type user, client-id or ip, not %q", kind)
		}
		if name != nil && *name == "" {
			return refusal.New(kerr.InvalidRequest, "the name of a %s cannot be empty", kind)
		}
	}
	address, ip := e["ip"]
	switch {
	case len(e) == 0:
		return refusal.New(kerr.InvalidRequest, "the entity has no name")
	case ip && len(e) > 1:
		return refusal.New(kerr.InvalidRequest, "an ip cannot be combined with a user or client-id")
	case ip && address != nil && net.ParseIP(*address) == nil:
		return refusal.New(kerr.InvalidRequest, "%q is not an address", *address)
	}
	return nil
}

// QuotaValue returns an operation's value in its stored form.
func QuotaValue(op kmsg.AlterClientQuotasRequestEntryOp, ip bool) (string, error) {
	kind, known := quota.Named(op.Key)
	switch {
	case !known || (kind == quota.Connections) != ip:
		return "", refusal.New(kerr.InvalidRequest, "%s is not a quota for this kind of entity", op.Key)
	case op.Remove:
		return "", nil
	case math.IsNaN(op.Value) || math.IsInf(op.Value, 0) || op.Value < 0:
		return "", refusal.New(kerr.InvalidRequest, "%s: %v is not a rate", op.Key, op.Value)
	case kind.Whole() && math.Abs(op.Value-math.Round(op.Value)) > 1e-6:
		return "", refusal.New(kerr.InvalidRequest, "%s: %v is not a whole number", op.Key, op.Value)
	case kind.Whole():
		return strconv.FormatInt(int64(math.Round(op.Value)), 10), nil
	}
	text := strconv.FormatFloat(op.Value, 'f', -1, 64)
	if !strings.Contains(text, ".") {
		text += ".0"
	}
	return text, nil
}
