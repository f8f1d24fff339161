package operate

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kdrill/admin/kclient"
	"kdrill/internal/testkit/parallel"
)

// The brokers check a new value when it is previewed, and do not change it yet.
func TestPreviewOfConfigs(t *testing.T) {
	f, c := dial(t, kfake.SeedTopics(1, "orders"))
	var sent []bool
	f.ControlKey(int16(kmsg.IncrementalAlterConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		req := r.(*kmsg.IncrementalAlterConfigsRequest)
		sent = append(sent, req.ValidateOnly)
		if *req.Resources[0].Configs[0].Value != "sometimes" {
			return nil, nil, false
		}
		resp := r.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
		resource := kmsg.NewIncrementalAlterConfigsResponseResource()
		resource.ResourceType, resource.ResourceName = req.Resources[0].ResourceType, "orders"
		resource.ErrorCode, resource.ErrorMessage = kerr.InvalidConfig.Code, new("Invalid value sometimes")
		resp.Resources = append(resp.Resources, resource)
		return resp, nil, true
	})
	for value, want := range map[string]string{"compact": "", "sometimes": "Invalid value sometimes"} {
		plan, err := planNow(t.Context(), c, AlterConfigs{Topic: "orders", Set: map[string]string{"cleanup.policy": value}})
		if want == "" && (err != nil || len(plan.Changes) != 1) || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: %+v, %v", value, plan, err)
		}
	}
	if len(sent) != 2 || !sent[0] || !sent[1] {
		t.Errorf("validated only: %v", sent)
	}
}

// A broker reports the source of a new value before it uses the value.
func TestChangeOfBrokerWaitsUntilItIsUsed(t *testing.T) {
	f, c := dial(t)
	f.ControlKey(int16(kmsg.IncrementalAlterConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		resource := kmsg.NewIncrementalAlterConfigsResponseResource()
		resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeBroker, "0"
		resp := r.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
		resp.Resources = append(resp.Resources, resource)
		return resp, nil, true
	})
	const name = "log.cleaner.threads"
	answers := []struct{ value, set string }{{"1", ""}, {"1", "2"}, {"2", "2"}}
	asked := 0
	f.ControlKey(int16(kmsg.DescribeConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		now := answers[min(asked, len(answers)-1)]
		asked++
		one := kmsg.NewDescribeConfigsResponseResourceConfig()
		one.Name, one.Value, one.Source = name, &now.value, kmsg.ConfigSourceDefaultConfig
		synonym := func(value string, source kmsg.ConfigSource) {
			s := kmsg.NewDescribeConfigsResponseResourceConfigConfigSynonym()
			s.Name, s.Value, s.Source = name, &value, source
			one.ConfigSynonyms = append(one.ConfigSynonyms, s)
		}
		if now.set != "" {
			one.Source = kmsg.ConfigSourceDynamicBrokerConfig
			synonym(now.set, one.Source)
		}
		synonym("1", kmsg.ConfigSourceDefaultConfig)
		resource := kmsg.NewDescribeConfigsResponseResource()
		resource.ResourceType, resource.ResourceName, resource.Configs = kmsg.ConfigResourceTypeBroker, "0", []kmsg.DescribeConfigsResponseResourceConfig{one}
		resp := r.ResponseKind().(*kmsg.DescribeConfigsResponse)
		resp.Resources = append(resp.Resources, resource)
		return resp, nil, true
	})
	if _, err := carryOut(t.Context(), c, AlterConfigs{Broker: "0", Set: map[string]string{name: "2"}}); err != nil {
		t.Fatal(err)
	}
	if asked != len(answers) {
		t.Errorf("asked %d times, want %d", asked, len(answers))
	}
}

// A cluster that must not be changed still checks a change.
func TestPreviewOnAReadOnlyCluster(t *testing.T) {
	parallel.InShortRun(t)
	f, _ := dial(t, kfake.SeedTopics(1, "orders"))
	var sent []bool
	f.ControlKey(int16(kmsg.IncrementalAlterConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		sent = append(sent, r.(*kmsg.IncrementalAlterConfigsRequest).ValidateOnly)
		return nil, nil, false
	})
	locked := errors.New("locked")
	c, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: f.ListenAddrs(), Deadline: time.Minute, MayChange: func() error { return locked }})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	o := AlterConfigs{Topic: "orders", Set: map[string]string{"retention.ms": "1d"}}
	if plan, err := planNow(t.Context(), c, o); err != nil || len(plan.Changes) != 1 {
		t.Errorf("%+v, %v", plan, err)
	}
	if _, err := planNow(t.Context(), c, CreateTopic{Topic: "new", Partitions: 1}); err != nil {
		t.Error(err)
	}
	if _, err := carryOut(t.Context(), c, o); !errors.Is(err, locked) {
		t.Errorf("changed: %v", err)
	}
	if !slices.Equal(sent, []bool{true}) {
		t.Errorf("validated only: %v", sent)
	}
}

// A renewed certificate usually has the same path as the old one.
func TestSettingAKeyStoreAgainIsAChange(t *testing.T) {
	o := AlterConfigs{Broker: "1", Set: map[string]string{"listener.name.outside.ssl.keystore.location": "/tls/a.p12", "listener.name.outside.ssl.keystore.type": "PKCS12"}}
	plan, err := o.changes(func(name string) present { return present{value: o.Set[name], own: true} }, o.judgeBroker)
	if err != nil || len(plan.Changes) != 1 || plan.Changes[0].Effect != "reads the file" {
		t.Error(plan, err)
	}
	if notes := o.notes([]string{"listener.name.outside.ssl.keystore.type"}, atBrokers{"1": nil}); notes != "" {
		t.Error(notes)
	}
}

func TestOldBrokersGetNoRequestThatReplacesAllConfigs(t *testing.T) {
	_, c := dial(t, kfake.SeedTopics(1, "orders"), kfake.MaxVersions(kversion.V2_2_0()))
	for _, o := range []AlterConfigs{retain("1h"), {Broker: "1", Set: map[string]string{"leader.replication.throttled.rate": "5"}}} {
		if _, err := carryOut(t.Context(), c, o); !strings.Contains(fmt.Sprint(err), "since version 2.3") {
			t.Errorf("%s: %v", o.Line(), err)
		}
	}
}
