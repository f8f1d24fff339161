package kclient

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// An authorizer logs a line for each resource that it denies. So the client leaves denied resources out of its reads for a while,
// and repeats the broker's error for them.

// The pause after a denial grows with each further one.
const (
	firstDenialPause   = 10 * time.Second
	longestDenialPause = 15 * time.Minute
)

// refusals has the denials of a client. The zero value has none.
type refusals struct {
	mu     sync.Mutex
	denied map[int16]map[string]denial // by API key and subject
}

type denial struct {
	code, version int16
	pause         time.Duration
	until         time.Time
}

// Requests and their responses use the same names for these fields.
var (
	listFields    = []string{"Resources", "Groups", "Topics"}
	subjectFields = []string{"ResourceType", "ResourceName", "Group", "Topic", "TopicID", "CoordinatorKey"}
)

// AskAgain forgets denials and late answers, because the user may have removed their cause.
func (c *Client) AskAgain() {
	c.refusals.forget()
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.lateDisks)
}

func (r *refusals) forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.denied = nil
}

// around sends the part of a request that was not denied lately, and returns a response to the whole.
func (r *refusals) around(req kmsg.Request, send func(kmsg.Request) (kmsg.Response, error)) (kmsg.Response, error) {
	allowed, repeated := r.split(req)
	if allowed == nil {
		return repeated, refusal(req, repeated)
	}
	resp, err := send(allowed)
	if resp == nil {
		return nil, err
	}
	r.record(allowed, resp)
	if repeated != nil {
		list := listOf(resp)
		list.Set(reflect.AppendSlice(list, listOf(repeated)))
	}
	return resp, err
}

// split returns the request without its denied part, and the response to that part. Either may be nil.
func (r *refusals) split(req kmsg.Request) (allowed kmsg.Request, repeated kmsg.Response) {
	r.mu.Lock()
	defer r.mu.Unlock()
	denied := r.denied[req.Key()]
	if len(denied) == 0 {
		return req, nil
	}
	now := time.Now()
	repeated = req.ResponseKind()
	if d := denied[wholeSubject(req)]; d.until.After(now) {
		repeated.SetVersion(d.version)
		reflect.ValueOf(repeated).Elem().FieldByName(errorCode).SetInt(int64(d.code))
		return nil, repeated
	}
	if !hasItems(req, repeated) {
		return req, nil
	}
	allowed = copyOf(req)
	kept := listOf(allowed)
	kept.SetZero()
	for _, item := range listOf(req).Seq2() {
		if d := denied[subjectOf(item)]; d.until.After(now) {
			repeated.SetVersion(d.version)
			appendDenied(listOf(repeated), item, d.code)
		} else {
			kept.Set(reflect.Append(kept, item))
		}
	}
	if kept.Len() == 0 {
		return nil, repeated
	}
	return allowed, repeated
}

// record remembers the denials in a response.
func (r *refusals) record(req kmsg.Request, resp kmsg.Response) {
	code := deniedCode(reflect.ValueOf(resp).Elem())
	if dirs, ok := resp.(*kmsg.DescribeLogDirsResponse); ok && len(dirs.Dirs) == 0 && dirs.Version < 3 { // these have no error code
		code = kerr.ClusterAuthorizationFailed.Code
	}
	if code != 0 {
		r.deny(resp, wholeSubject(req), code)
		return
	}
	if !hasItems(req, resp) || isFreeOfErrors(resp) {
		return
	}
	codes := map[string]int16{}
	for _, item := range listOf(resp).Seq2() {
		if code := deniedCode(item); code != 0 {
			codes[nameOrID(item)] = code
		}
	}
	delete(codes, "") // such an item cannot be matched
	if len(codes) == 0 {
		return
	}
	for _, item := range listOf(req).Seq2() {
		if code := max(codes[nameOrID(item)], codes[idOf(item)]); code != 0 {
			r.deny(resp, subjectOf(item), code)
		}
	}
}

// isFreeOfErrors spares the reflection for the offsets of thousands of topics in each refresh.
func isFreeOfErrors(resp kmsg.Response) bool {
	offsets, ok := resp.(*kmsg.ListOffsetsResponse)
	return ok && !slices.ContainsFunc(offsets.Topics, func(t kmsg.ListOffsetsResponseTopic) bool {
		return len(t.Partitions) > 0 && t.Partitions[0].ErrorCode != 0
	})
}

func (r *refusals) deny(resp kmsg.Response, subject string, code int16) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.denied == nil {
		r.denied = map[int16]map[string]denial{}
	}
	if r.denied[resp.Key()] == nil {
		r.denied[resp.Key()] = map[string]denial{}
	}
	before := r.denied[resp.Key()][subject]
	if before.until.After(time.Now()) { // another broker was asked at the same time
		return
	}
	pause := min(max(firstDenialPause, 4*before.pause), longestDenialPause)
	r.denied[resp.Key()][subject] = denial{code: code, version: resp.GetVersion(), pause: pause, until: time.Now().Add(pause)}
}

// copyOf returns a shallow copy of a request.
func copyOf(req kmsg.Request) kmsg.Request {
	original := reflect.ValueOf(req).Elem()
	copied := reflect.New(original.Type())
	copied.Elem().Set(original)
	return copied.Interface().(kmsg.Request)
}

// listOf returns the list of resources in a request or response, which may have none.
func listOf(message any) reflect.Value {
	for _, name := range listFields {
		if list := reflect.ValueOf(message).Elem().FieldByName(name); list.IsValid() {
			return list
		}
	}
	return reflect.Value{}
}

func hasItems(req kmsg.Request, resp kmsg.Response) bool {
	asked := listOf(req)
	return asked.IsValid() && asked.Len() > 0 && listOf(resp).IsValid()
}

func wholeSubject(req kmsg.Request) string { return "whole " + subjectOf(reflect.ValueOf(req).Elem()) }

// subjectOf returns a text that identifies the resource of a request or its item.
func subjectOf(item reflect.Value) string {
	if item.Kind() == reflect.String {
		return fmt.Sprintf("%q", item.String())
	}
	var subject strings.Builder
	for _, name := range subjectFields {
		if field := reflect.Indirect(item.FieldByName(name)); field.IsValid() {
			fmt.Fprintf(&subject, "%q", field)
		}
	}
	return subject.String()
}

// nameOrID returns the name of an item. Newer responses to Fetch have only the id of the topic.
func nameOrID(item reflect.Value) string {
	if item.Kind() == reflect.String {
		return item.String()
	}
	if name := nameIn(item); name != "" {
		return name
	}
	return idOf(item)
}

func idOf(item reflect.Value) string {
	if item.Kind() == reflect.Struct && item.FieldByName("TopicID").IsValid() {
		return fmt.Sprint(item.FieldByName("TopicID"))
	}
	return ""
}

// deniedCode returns the error code of a denied response or item, or 0. All partitions of a topic have the same permissions.
func deniedCode(v reflect.Value) int16 {
	if code := v.FieldByName(errorCode); code.IsValid() {
		if code.Int() != 0 && Denied(kerr.ErrorForCode(int16(code.Int()))) {
			return int16(code.Int())
		}
		return 0
	}
	if partitions := v.FieldByName("Partitions"); partitions.IsValid() && partitions.Len() > 0 {
		return deniedCode(partitions.Index(0))
	}
	return 0
}

// appendDenied appends the answer to a denied item of a request to the list of a response.
func appendDenied(list, asked reflect.Value, code int16) {
	created := reflect.New(list.Type().Elem())
	created.Interface().(interface{ Default() }).Default()
	answer := created.Elem()
	switch asked.Kind() {
	case reflect.String:
		copyField(answer, "Group", asked)
	case reflect.Int32:
		copyField(answer, "Partition", asked)
	default:
		for _, name := range subjectFields {
			copyField(answer, name, asked.FieldByName(name))
		}
		copyField(answer, "Partition", asked.FieldByName("Partition"))
	}
	if field := answer.FieldByName(errorCode); field.IsValid() {
		field.SetInt(int64(code))
	} else if partitions := asked.FieldByName("Partitions"); partitions.IsValid() {
		for _, p := range partitions.Seq2() {
			appendDenied(answer.FieldByName("Partitions"), p, code)
		}
	}
	list.Set(reflect.Append(list, answer))
}

func copyField(to reflect.Value, name string, from reflect.Value) {
	field := to.FieldByName(name)
	if !field.IsValid() || !from.IsValid() {
		return
	}
	if field.Kind() == reflect.Pointer && from.Kind() != reflect.Pointer {
		from = from.Addr()
	}
	field.Set(from)
}
