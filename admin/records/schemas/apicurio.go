package schemas

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/jsonschema"
	"kdrill/admin/records/schemas/protobuf"
	"kdrill/internal/userfile"
)

// Apicurio's serializers name a schema by one of two kinds of ids, in a header or after a zero byte. Version 3 writes a content id of 4 bytes, which
// Confluent's API knows too. Version 2 writes 8 bytes, and does not mark their kind. Protobuf has the name of its message in front, or in a header.

const globalID, contentID = "globalId", "contentId"

// apicurio returns the layout of a key or value from one of Apicurio's serializers, or nil for others.
func (d *Decoder) apicurio(ctx context.Context, p part) *layout {
	data := *p.data
	for _, kind := range []string{globalID, contentID} {
		if id := p.apicurioHeader(kind); len(id) == 8 && data != nil {
			if !d.registry.isApicurio() {
				return &layout{err: errors.New("it has an id of Apicurio's registry: name that with --registry http://host:8080" + apicurioPaths[0])}
			}
			return d.apicurioLayout(ctx, p, kind, binary.BigEndian.Uint64(id), 0)
		}
	}
	if !d.registry.isApicurio() || len(data) < codecs.IDBytes || data[0] != 0 {
		return nil
	}
	if id := binary.BigEndian.Uint32(data[1:]); id != 0 {
		s := d.schema(ctx, origin{id: int(id), subject: p.subject()})
		if c, ok := s.Codec.(protobuf.ProtobufCodec); ok && s.err == nil {
			if name, n := typeReference(data[codecs.IDBytes:]); n > 0 {
				if l, err := messageLayout(s.name, c, name); err == nil {
					l.prefix = codecs.IDBytes + n
					l.registered = s
					return l
				}
			}
		}
		return nil
	}
	const long = 1 + 8
	if len(data) < long || binary.BigEndian.Uint64(data[1:]) == 0 {
		return nil
	}
	id := binary.BigEndian.Uint64(data[1:])
	global, content := d.apicurioLayout(ctx, p, globalID, id, long), d.apicurioLayout(ctx, p, contentID, id, long)
	switch one, other := global.read(ctx, p, 0).JSON, content.read(ctx, p, 0).JSON; {
	case one == nil && other != nil:
		return content
	case one != nil && other != nil && !bytes.Equal(one, other):
		return &layout{err: fmt.Errorf("%d is both a global id and a content id of different schemas, and both fit: name the right schema with --schema", id)}
	}
	return global
}

// apicurioHeader returns the last value of a header such as apicurio.value.globalId.
func (p part) apicurioHeader(name string) []byte {
	for _, h := range slices.Backward(p.record.Headers) {
		if strings.HasPrefix(h.Key, "apicurio.") && h.Key == "apicurio."+p.kind+"."+name {
			return h.Value
		}
	}
	return nil
}

func (d *Decoder) apicurioLayout(ctx context.Context, p part, kind string, id uint64, prefix int) *layout {
	s := d.schema(ctx, origin{id: int(min(id, math.MaxInt64)), apicurio: kind})
	l := &layout{name: s.name, Codec: s.Codec, prefix: prefix, err: s.err, registered: s}
	if s.err != nil {
		return l
	}
	switch c := s.Codec.(type) {
	case avro.AvroCodec:
		if string(p.apicurioHeader("encoding")) == "JSON" {
			l.Codec = jsonschema.JSONCodec{}
		} else {
			l.Codec = c.WithLength()
		}
	case protobuf.ProtobufCodec:
		name, n := typeReference((*p.data)[prefix:])
		if named, err := messageLayout(s.name, c, name); n > 0 && err == nil {
			named.prefix = prefix + n
			named.registered = s
			return named
		}
		class := string(p.apicurioHeader("msgType")) // com.shop.Orders$Order
		named, err := messageLayout(s.name, c, cmp.Or(string(p.apicurioHeader("protobufTypeName")), class[strings.LastIndexAny(class, ".$")+1:]))
		if err != nil {
			return &layout{name: s.name, err: fmt.Errorf("%s %w", s.name, err)}
		}
		l.name, l.Codec = named.name, named.Codec
	}
	return l
}

// typeReference returns the name of a message at the beginning of data, and the number of its bytes, or 0.
func typeReference(data []byte) (name string, n int) {
	ref, n := protowire.ConsumeBytes(data)
	if n < 0 || len(ref) < 3 || ref[0] != 0x0a {
		return "", 0
	}
	if name, m := protowire.ConsumeString(ref[1:]); m == len(ref)-1 && protoreflect.Name(name).IsValid() {
		return name, n
	}
	return "", 0
}

// isApicurio reports whether the URL of the registry is one of Apicurio. g may be nil.
func (g *Registry) isApicurio() bool { return g != nil && strings.Contains(g.urls[0].Path, "/apis/") }

// findApicurio returns a schema and the ones that it refers to, by Apicurio's own API.
func (g *Registry) findApicurio(ctx context.Context, o origin) (found sr.SubjectSchema, references []codecs.Reference, err error) {
	api, content := "v3", "/content"
	at := fmt.Sprintf("/ids/%ss/%d", o.apicurio, o.id)
	text, err := g.getApicurio(ctx, api, at)
	if isMissing(err) {
		api, content = "v2", ""
		text, err = g.getApicurio(ctx, api, at)
	}
	if err != nil {
		return found, nil, err
	}
	asJSON, _ := userfile.JSON("", text)
	found.Schema = sr.Schema{Schema: string(text), Type: typeOf("", asJSON)}
	seen := map[string]bool{}
	var add func(of string) error
	add = func(of string) error {
		var list []struct{ GroupID, ArtifactID, Version, Name string }
		data, err := g.getApicurio(ctx, api, of+"/references")
		if isMissing(err) { // before 2.3, there are no references
			return nil
		}
		if err == nil {
			err = json.Unmarshal(data, &list)
		}
		for _, r := range list {
			version := "/groups/" + url.PathEscape(cmp.Or(r.GroupID, "default")) + "/artifacts/" + url.PathEscape(r.ArtifactID) + "/versions/" + url.PathEscape(r.Version)
			if seen[r.Name+version] {
				continue
			}
			if seen[r.Name+version] = true; len(seen) > mostReferences {
				return fmt.Errorf("it refers to more than %d others", mostReferences)
			}
			text, err := g.getApicurio(ctx, api, version+content)
			if err == nil {
				err = add(version)
			}
			if err != nil {
				return fmt.Errorf("it refers to %s: %v", r.ArtifactID, err)
			}
			references = append(references, codecs.Reference{Name: r.Name, Text: string(text)})
		}
		return err
	}
	return found, references, add(at)
}

func (g *Registry) getApicurio(ctx context.Context, api, path string) ([]byte, error) {
	at := g.urls[g.last.Load()]
	base, _, _ := strings.Cut(at.String(), "/apis/")
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/apis/registry/"+api+path, nil)
	if err != nil {
		return nil, err
	}
	if at.Login != nil {
		password, _ := at.Login.Password()
		request.SetBasicAuth(at.Login.Username(), password)
	} else if g.token != "" {
		request.Header.Set("Authorization", "Bearer "+g.token)
	}
	response, err := g.http.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, &sr.ResponseError{StatusCode: response.StatusCode, ErrorCode: response.StatusCode*100 + 3, Message: response.Status}
	}
	return io.ReadAll(response.Body)
}
