package kclient

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
)

func TestEveryRequestHasARow(t *testing.T) {
	rows := map[string]bool{}
	for key := range requests {
		rows[reflect.TypeOf(key.Request()).Elem().Name()] = true
	}
	built := regexp.MustCompile(`kmsg\.(?:NewPtr|New)?(\w+Request)[({]`)
	var files []string
	for _, folders := range []string{"admin/*", "admin/*/*", "cmd/*", "cluster/serve", "cluster/recording/examine"} {
		found, _ := filepath.Glob("../../" + folders + "/*.go")
		files = append(files, found...)
	}
	seen := 0
	for _, file := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range built.FindAllSubmatch(source, -1) {
			seen++
			if !rows[string(match[1])] {
				t.Errorf("%s builds a %s, which has no row in requests.go", file, match[1])
			}
		}
	}
	if seen == 0 {
		t.Error("no request was found")
	}
}

func TestARequestWithoutARowIsNotSent(t *testing.T) {
	addrs := newFake(t, kfake.NumBrokers(1)).ListenAddrs()
	c := clientOf(t, Config{Bootstrap: addrs, Deadline: time.Minute})
	_, err := c.Ask(t.Context(), addrs[0], kmsg.NewPtrEndTxnRequest())
	if err == nil || !strings.Contains(err.Error(), "does not send EndTxn") {
		t.Errorf("got %v", err)
	}
}

func TestALateAnswerIsAwaitedWhileTheBrokerAnswersPings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fake, cfg := newVirtualFake(t, 1)
		pinged := make(chan struct{}, 100)
		fake.ControlKey(int16(kmsg.ApiVersions), func(kmsg.Request) (kmsg.Response, error, bool) {
			pinged <- struct{}{}
			return nil, nil, false
		})
		fake.ControlKey(int16(kmsg.ListGroups), func(kmsg.Request) (kmsg.Response, error, bool) {
			fake.SleepControl(func() {
				for range 3 * pingsPerLimit {
					<-pinged
				}
			})
			return nil, nil, false
		})
		cfg.Deadline = 1500 * time.Millisecond
		c := clientOf(t, cfg)
		begun := time.Now()
		_, err := c.Ask(t.Context(), fake.ListenAddrs()[0], kmsg.NewPtrListGroupsRequest())
		if took := time.Since(begun); err != nil || took < c.cfg.Deadline {
			t.Errorf("got %v after %s", err, took)
		}
	})
}

// denyAll answers as a broker that denies every item of a request.
func denyAll(req kmsg.Request) kmsg.Response {
	resp := req.ResponseKind()
	denied := map[resource]denial{}
	for _, r := range []resource{{name: "pay"}, {kind: 2, name: "pay"}, {name: "secret"}} {
		denied[r] = denial{code: kerr.TopicAuthorizationFailed.Code}
	}
	itemsByKey[kmsg.Key(req.Key())].answerDenied(req, resp, denied)
	return resp
}

func TestEveryReadWithAnErrorCodeCanBeDenied(t *testing.T) {
	for key, row := range requests {
		resp := key.Response()
		hasCode := reflect.ValueOf(resp).Elem().FieldByName("ErrorCode").IsValid()
		isLogin := key == kmsg.SASLHandshake || key == kmsg.SASLAuthenticate
		if row.effect == reads && hasCode && !isLogin && errorCodeOf(resp) == nil {
			t.Errorf("errorCodeOf lacks %T", resp)
		}
	}
}

func TestADenialAppliesToItsResourceOnly(t *testing.T) {
	code := kerr.TopicAuthorizationFailed.Code
	fetch := func(name string, id byte) kmsg.Request {
		topic := kmsg.FetchRequestTopic{Topic: name, TopicID: [16]byte{id}, Partitions: make([]kmsg.FetchRequestTopicPartition, 1)}
		return &kmsg.FetchRequest{Topics: []kmsg.FetchRequestTopic{topic}}
	}
	onlyID := kmsg.FetchResponseTopic{TopicID: [16]byte{1}, Partitions: []kmsg.FetchResponseTopicPartition{{ErrorCode: code}}}
	for _, tt := range []struct {
		denied, other kmsg.Request
		resp          kmsg.Response
	}{
		{fetch("pay", 1), fetch("open", 2), &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{onlyID}}},
		{
			&kmsg.FindCoordinatorRequest{CoordinatorKey: "pay"}, &kmsg.FindCoordinatorRequest{CoordinatorKey: "open"},
			&kmsg.FindCoordinatorResponse{ErrorCode: code},
		},
		{&kmsg.OffsetFetchRequest{Group: "pay"}, &kmsg.OffsetFetchRequest{Group: "open"}, &kmsg.OffsetFetchResponse{ErrorCode: code}},
	} {
		var r refusals
		r.record(tt.denied, tt.resp)
		for req, want := range map[kmsg.Request]bool{tt.denied: false, tt.other: true} {
			isSent := false
			_, _ = r.around(req, func(req kmsg.Request) (kmsg.Response, error) {
				isSent = true
				return req.ResponseKind(), nil
			})
			if isSent != want {
				t.Errorf("%+v: sent %v, want %v", req, isSent, want)
			}
		}
	}
}

func TestDenialsAreRepeatedWithoutARequest(t *testing.T) {
	for _, req := range []kmsg.Request{
		&kmsg.DescribeConfigsRequest{Resources: []kmsg.DescribeConfigsRequestResource{{ResourceType: 2, ResourceName: "pay"}}},
		&kmsg.FetchRequest{Topics: []kmsg.FetchRequestTopic{{Topic: "pay", Partitions: make([]kmsg.FetchRequestTopicPartition, 1)}}},
		&kmsg.DescribeProducersRequest{Topics: []kmsg.DescribeProducersRequestTopic{{Topic: "pay", Partitions: []int32{3}}}},
		&kmsg.DescribeGroupsRequest{Groups: []string{"pay"}},
		&kmsg.OffsetFetchRequest{Groups: []kmsg.OffsetFetchRequestGroup{{Group: "pay"}}},
		metadataOf([]string{"pay"}),
	} {
		synctest.Test(t, func(t *testing.T) {
			var r refusals
			sent := 0
			for range 3600 {
				resp, _ := r.around(req, func(req kmsg.Request) (kmsg.Response, error) {
					sent++
					return denyAll(req), nil
				})
				if err := Outcome(resp); !Denied(err) || !strings.Contains(err.Error(), "pay") {
					t.Fatalf("%T: %v", req, err)
				}
				time.Sleep(time.Second)
			}
			if sent != 8 {
				t.Errorf("%T was sent %d times in an hour, want 8", req, sent)
			}
		})
	}
}

func TestOnlyTheDeniedPartOfARequestIsLeftOut(t *testing.T) {
	var r refusals
	secret := &kmsg.DescribeGroupsRequest{Groups: []string{"secret"}}
	r.record(secret, denyAll(secret))
	resp, _ := r.around(&kmsg.DescribeGroupsRequest{Groups: []string{"secret", "open"}}, func(req kmsg.Request) (kmsg.Response, error) {
		if got := req.(*kmsg.DescribeGroupsRequest).Groups; !slices.Equal(got, []string{"open"}) {
			t.Errorf("sent %v", got)
		}
		return &kmsg.DescribeGroupsResponse{Groups: []kmsg.DescribeGroupsResponseGroup{{Group: "open"}}}, nil
	})
	if got := resp.(*kmsg.DescribeGroupsResponse).Groups; len(got) != 2 || got[1].Group != "secret" {
		t.Errorf("got %+v", got)
	}
}
