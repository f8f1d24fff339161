package schemas

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/security"
)

// glueRegistry requests schemas from AWS Glue. It needs one operation, so it signs the request itself: AWS's client
// for Glue has hundreds.
type glueRegistry struct {
	mu     sync.Mutex
	region string // if empty, the first request takes it from AWS's configuration
	client *security.AWSClient
	known  map[string]*schema // by the id of the version
	failed schema             // has an error that applies to all schemas
}

const (
	gluePause       = time.Minute // after a failure, because the source of credentials may ask its user
	mostGlueSchemas = 1000
)

// glueRefusal is an error response of Glue.
type glueRefusal struct {
	Type    string `json:"__type"`
	Message string `json:"message"`
}

func (r *glueRefusal) Error() string { return fmt.Sprintf("%.60s: %.400s", r.Type, r.Message) }

// concernsOneSchema reports whether a request for another schema may succeed.
func (r *glueRefusal) concernsOneSchema() bool {
	return r.Type == "EntityNotFoundException" || r.Type == "AccessDeniedException" || r.Type == "InvalidInputException"
}

// glueVersionResponse is the response of GetSchemaVersion.
type glueVersionResponse struct {
	SchemaDefinition string
	DataFormat       sr.SchemaType // Glue has the same names as Confluent
	SchemaArn        string        // ends with /REGISTRY/SCHEMA
	VersionNumber    int
}

// schema returns the schema with the id of a version.
func (g *glueRegistry) schema(ctx context.Context, id string) *schema {
	g.mu.Lock()
	defer g.mu.Unlock()
	if s := g.known[id]; s != nil && (s.err == nil || s.isPaused()) {
		return s
	}
	if g.failed.isPaused() {
		return &schema{err: g.failed.err}
	}
	s := &schema{}
	s.pause(gluePause)
	found, err := g.getVersion(ctx, id)
	refusal, refused := errors.AsType[*glueRefusal](err)
	concernsAll := err != nil && (!refused || !refusal.concernsOneSchema())
	if err == nil {
		name := found.SchemaArn[strings.LastIndexByte(found.SchemaArn, '/')+1:]
		s.name = fmt.Sprintf("%s v%d in Glue, %s", name, found.VersionNumber, TypeName(found.DataFormat))
		s.Codec, err = found.compile(ctx)
	}
	if err != nil {
		s.err = fmt.Errorf("schema %s in AWS Glue: %w", id, err)
	}
	switch {
	case ctx.Err() != nil:
	case concernsAll:
		s.err = fmt.Errorf("AWS Glue: %w", err)
		g.failed = *s
	default:
		if g.known == nil || len(g.known) == mostGlueSchemas {
			g.known = map[string]*schema{}
		}
		g.known[id] = s
	}
	return s
}

func (v glueVersionResponse) compile(ctx context.Context) (codecs.Codec, error) {
	c, err := newCodec(ctx, sr.Schema{Schema: v.SchemaDefinition, Type: v.DataFormat}, nil)
	if c, ok := c.(avro.AvroCodec); ok {
		return c.WithLength(), err
	}
	return c, err
}

func (g *glueRegistry) getVersion(ctx context.Context, id string) (found glueVersionResponse, err error) {
	request, err := g.signedRequest(ctx, fmt.Appendf(nil, `{"SchemaVersionId":%q}`, id))
	if err != nil {
		return found, err
	}
	ctx, stop := context.WithTimeout(ctx, patience)
	defer stop()
	response, err := g.client.Do(request.WithContext(ctx))
	if err != nil {
		return found, err
	}
	defer response.Body.Close()
	body := json.NewDecoder(io.LimitReader(response.Body, mostAnswer))
	if response.StatusCode == http.StatusOK {
		err = body.Decode(&found)
		return found, err
	}
	var refusal glueRefusal
	if body.Decode(&refusal) != nil || refusal.Type == "" {
		return found, fmt.Errorf("%s responds with %s", request.URL.Host, response.Status)
	}
	refusal.Type = refusal.Type[strings.LastIndexByte(refusal.Type, '#')+1:]
	return found, &refusal
}

func (g *glueRegistry) signedRequest(ctx context.Context, body []byte) (*http.Request, error) {
	if g.client == nil {
		client, err := security.NewAWSClient(ctx)
		if err != nil {
			return nil, err
		}
		g.region = cmp.Or(g.region, client.Region())
		if g.region == "" {
			return nil, errors.New("the region is not known: write --schema glue:REGION, or set AWS_REGION")
		}
		g.client = client
	}
	request, err := http.NewRequest(http.MethodPost, g.endpoint(ctx), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/x-amz-json-1.1")
	request.Header.Set("X-Amz-Target", "AWSGlue.GetSchemaVersion")
	hash := fmt.Sprintf("%x", sha256.Sum256(body))
	return request, g.client.Sign(ctx, request, hash, "glue", g.region)
}

func (g *glueRegistry) endpoint(ctx context.Context) string {
	usual := "https://glue." + g.region + ".amazonaws.com"
	if strings.HasPrefix(g.region, "cn-") {
		usual += ".cn"
	}
	return cmp.Or(g.client.Endpoint(ctx, "Glue"), usual)
}
