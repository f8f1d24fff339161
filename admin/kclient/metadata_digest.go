package kclient

import (
	"context"
	"hash/maphash"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// TopicsDigest recognises the topics of a metadata response without decoding them. It is immutable.
//
// It leaves out the brokers and the controller, which precede the topics: a KRaft broker names a random controller in each response.
type TopicsDigest struct {
	version  int16
	start    int // of the topics in the response
	seed     maphash.Seed
	sum      uint64 // of the bytes from start on
	noTopics []byte // the bytes from start on in a response without topics
}

func newTopicsDigest(decoded kmsg.MetadataResponse, body []byte) *TopicsDigest {
	d := &TopicsDigest{version: decoded.Version, seed: maphash.MakeSeed()}
	decoded.Topics = nil
	empty := decoded.AppendTo(nil)
	for d.start < min(len(empty), len(body)) && empty[d.start] == body[d.start] { // they first differ in the number of topics
		d.start++
	}
	d.sum = maphash.Bytes(d.seed, body[d.start:])
	d.noTopics = empty[d.start:]
	return d
}

func (d *TopicsDigest) matches(version int16, body []byte) bool {
	if d == nil || version != d.version || len(body) <= d.start {
		return false
	}
	return maphash.Bytes(d.seed, body[d.start:]) == d.sum
}

// MetadataSince is [Client.Metadata] of all topics, with their digest. If the topics are those of known, it returns known and a response
// without topics. known may be nil.
func (c *Client) MetadataSince(ctx context.Context, known *TopicsDigest) (*kmsg.MetadataResponse, *TopicsDigest, error) {
	d := &digester{known: known}
	resp, err := c.metadata(context.WithValue(ctx, digesterKey{}, d), nil)
	if err != nil {
		return nil, nil, err
	}
	stored, _ := d.digests.Load(resp)
	digest, _ := stored.(*TopicsDigest)
	if known == nil || digest != known {
		c.noteMetadataSize(resp)
	}
	return resp, digest, nil
}

// digester belongs to one call of [Client.MetadataSince]. The context carries it, because the gate needs requests of kmsg's own types.
type digester struct {
	known   *TopicsDigest
	digests sync.Map // by response, because several brokers may answer
}

type digesterKey struct{}

// roundTrip sends a request, and decodes its response.
func (w *conn) roundTrip(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	d, wantsDigest := ctx.Value(digesterKey{}).(*digester)
	metadata, isMetadata := req.(*kmsg.MetadataRequest)
	if !wantsDigest || !isMetadata || metadata.Topics != nil {
		return w.broker.Request(ctx, req)
	}
	resp, err := w.broker.Request(ctx, digestRequest{metadata, d.known})
	if err != nil {
		return nil, err
	}
	digested := resp.(*digestResponse)
	d.digests.Store(&digested.MetadataResponse, digested.digest)
	return &digested.MetadataResponse, nil
}

type digestRequest struct {
	*kmsg.MetadataRequest
	known *TopicsDigest
}

func (r digestRequest) ResponseKind() kmsg.Response {
	return &digestResponse{kmsg.MetadataResponse{Version: r.Version}, r.known}
}

type digestResponse struct {
	kmsg.MetadataResponse
	digest *TopicsDigest
}

func (r *digestResponse) ReadFrom(body []byte) error {
	if r.digest.matches(r.Version, body) {
		return r.MetadataResponse.ReadFrom(slices.Concat(body[:r.digest.start], r.digest.noTopics))
	}
	if err := r.MetadataResponse.ReadFrom(body); err != nil {
		return err
	}
	r.digest = newTopicsDigest(r.MetadataResponse, body)
	return nil
}
