package kclient

import (
	"context"
	"errors"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/route"
	"kdrill/internal/testkit/synctest"
)

// describing starts a broker that notes the groups that it is asked about. It returns a step that asks about some, one after another.
func describing(t *testing.T) (asked *[]string, step func(err error, groups ...string) func(context.Context) error) {
	t.Helper()
	fake, cfg := newVirtualFake(t, 1)
	c, asked := clientOf(t, cfg), new([]string)
	fake.ControlKey(int16(kmsg.DescribeGroups), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		*asked = append(*asked, r.(*kmsg.DescribeGroupsRequest).Groups...)
		return nil, nil, false
	})
	return asked, func(result error, groups ...string) func(context.Context) error {
		return func(ctx context.Context) error {
			for _, group := range groups {
				if _, err := c.Ask(ctx, cfg.Bootstrap[0], &kmsg.DescribeGroupsRequest{Groups: []string{group}}); err != nil {
					return err
				}
			}
			return result
		}
	}
}

func TestALaterStepAsksAgainIfAnEarlierOneHasSentMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		asked, step := describing(t)
		err := InOrder(t.Context(), step(nil, "before"), step(nil, "list", "list again"), step(nil, "after"))
		if err != nil || (*asked)[0] != "before" || !slices.Equal((*asked)[len(*asked)-2:], []string{"list again", "after"}) {
			t.Errorf("the broker was asked about %q: %v", *asked, err)
		}
	})
}

func TestNoStepGetsAResponseAfterAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, step := describing(t)
		failure := errors.New("the groups are moving")
		var later error
		err := InOrder(t.Context(), step(failure, "before"), func(ctx context.Context) error {
			later = step(nil, "list")(ctx)
			return later
		})
		if !errors.Is(err, failure) || !errors.Is(later, context.Canceled) {
			t.Errorf("got %v, and the later step got %v", err, later)
		}
	})
}

func TestAHangingBrokerDelaysARefusalOfTheOthersOnlyForItsDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fake, cfg := newVirtualFake(t, 3)
		network, hanging := cfg.Route, cfg.Bootstrap[2]
		cfg.Bootstrap = cfg.Bootstrap[:1]
		cfg.Route = route.Over(func(ctx context.Context, address string) (net.Conn, error) {
			if address == hanging {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return network.Dial(ctx, address)
		})
		fake.ControlKey(int16(kmsg.DescribeACLs), func(r kmsg.Request) (kmsg.Response, error, bool) {
			fake.KeepControl()
			return &kmsg.DescribeACLsResponse{Version: r.GetVersion(), ErrorCode: kerr.SecurityDisabled.Code}, nil, true
		})
		c, err := Dial(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		begun := time.Now()
		if _, err := c.ACLs(t.Context()); err == nil || time.Since(begun) > c.Config().Deadline {
			t.Errorf("got %v after %s", err, time.Since(begun))
		}
	})
}
