package check

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"kdrill/admin/records"
	"kdrill/admin/records/samples"
	"kdrill/cluster/drill/script"
	"kdrill/internal/lazy"
	"kdrill/internal/spelling"
	"kdrill/internal/userfile"
)

// sample is the user's record, with the places that can take a mark.
type sample struct {
	records.Record
	places   []place // the most promising first
	keyField *place  // the field that repeats the key, nil if there is none
	isWhole  bool    // its file has a record, not only a value
}

// place is a field of the value, the key, or a header.
type place struct {
	name     string // of a field: order.id
	from, to int    // of a field in the value
	key      bool
	header   int // from 1
	rank     int
	oldMark  string // stands for all places that have this mark
}

func (p place) String() string {
	switch {
	case p.oldMark != "":
		return "the tag in a record of the earlier stage"
	case p.key:
		return "the key"
	case p.header > 0:
		return fmt.Sprintf("the header %q", p.name)
	}
	return fmt.Sprintf("the field %q", p.name)
}

// The ranks of places. An id is the most likely to reach the output, and to be accepted with another value.
const (
	rankID = iota
	rankReference
	rankText
	rankKey
	rankNumber
	rankHeader
)

const (
	mostPlaces = 8 // that are tried, besides the key
	// defaultKey is a text, a JSON value and four bytes long, so that the usual deserializers accept it.
	defaultKey = "1001"
)

// Validate returns an error if the files or the port of a subject cannot be used.
func Validate(s *script.Subject) error {
	if err := ValidateFiles(s); err != nil {
		return err
	}
	return checkPort(s)
}

// ValidateFiles returns an error if the sample or the schema of a subject cannot be used.
func ValidateFiles(s *script.Subject) error {
	sample, err := readSample(s)
	if err != nil {
		return err
	}
	if !s.NoRegistry {
		_, err = readSchema(s)
		return err
	}
	c, err := newCodec(s, "")
	if err != nil {
		return err
	}
	return c.keepUsablePlaces(context.Background(), sample)
}

// DescribeSample returns a sentence on how the sample of a subject is read, or "" if [Validate] refuses it.
func DescribeSample(s *script.Subject) string {
	sample, err := readSample(s)
	if err != nil {
		return ""
	}
	return samples.DescribeReading(s.Sample, sample.isWhole)
}

func readSample(s *script.Subject) (*sample, error) {
	data, err := userfile.Read(inFolder(s, s.Sample))
	if err != nil {
		return nil, fmt.Errorf("the sample: %w", err)
	}
	parsed, err := parseSample(data, s)
	if err != nil {
		return nil, fmt.Errorf("sample %s: %w", s.Sample, err)
	}
	return parsed, nil
}

func parseSample(data []byte, subject *script.Subject) (*sample, error) {
	r, isPrinted, err := samples.ParseFile(subject.Sample, data)
	switch {
	case err != nil:
		return nil, err
	case r.ValueAs.JSON != nil && subject.Schema == "":
		return nil, fmt.Errorf("its value has the schema %s: name the file of this schema with --schema", r.ValueAs.Schema)
	case r.KeyAs.JSON != nil:
		const text = "its key has the schema %s, and kdrill encodes only values: replace the key by a text, or by null"
		return nil, fmt.Errorf(text, r.KeyAs.Schema)
	case !isPrinted:
		r.Key = []byte(defaultKey)
	}

	s := &sample{Record: records.Record{Key: r.Key, Value: r.ValueAs.Of(r.Value), Headers: r.Headers}, isWhole: isPrinted}
	switch {
	case len(s.Value) == 0:
		return nil, fmt.Errorf("it has no value: write one record that the program accepts")
	case subject.Append != "" && bytes.Contains(s.Value, []byte("\n")):
		return nil, fmt.Errorf("it has several lines, but each record is appended as one line: keep one")
	}
	s.places = fieldsOf(s.Value)
	s.useKey(subject.Key)
	if !subject.Source() {
		if s.Key != nil && isText(s.Key) && s.keyField == nil {
			s.places = append(s.places, place{name: "key", key: true, rank: rankKey})
		}
		for i, h := range s.Headers {
			if isText(h.Value) {
				s.places = append(s.places, place{name: h.Key, header: i + 1, rank: rankHeader})
			}
		}
	}
	slices.SortStableFunc(s.places, func(a, b place) int { return cmp.Compare(a.rank, b.rank) })
	return s, s.choose(subject.Field)
}

// useKey sets the key to the user's text, or to the field with this name.
func (s *sample) useKey(key string) {
	named := slices.IndexFunc(s.places, func(p place) bool { return p.name == key })
	switch {
	case named >= 0:
		s.Key = s.text(s.places[named])
	case key != "":
		s.Key = parseKey(key)
	case string(s.Key) == defaultKey:
		return
	}
	if named < 0 {
		named = slices.IndexFunc(s.places, func(p place) bool { return bytes.Equal(s.text(p), s.Key) })
	}
	if named >= 0 {
		s.keyField = new(s.places[named])
	}
}

// choose keeps the place that the user has named, or else the most promising ones.
func (s *sample) choose(field string) error {
	isNamed := func(p place) bool { return p.name == field }
	wasFound := slices.ContainsFunc(s.places, isNamed)
	s.places = slices.DeleteFunc(s.places, s.hidesMark)
	var names []string
	for _, p := range s.places {
		names = append(names, p.name)
	}
	switch i := slices.Index(names, field); {
	case wasFound && i < 0:
		return fmt.Errorf("a tag in its field %q would look like a part of a number: choose another field, or change its value", field)
	case len(names) == 0:
		return fmt.Errorf("it has no text or number that could take a tag: use a record with an id")
	case field == "":
		tried := min(len(s.places), mostPlaces)
		s.places = append(s.places[:tried], slices.DeleteFunc(s.places[tried:], func(p place) bool { return !s.isKey(p) })...)
	case i < 0:
		return fmt.Errorf("it has no field %q with a text or a whole number: %s", field, spelling.Meant(field, names))
	default:
		s.places = s.places[i : i+1]
	}
	return nil
}

func (s *sample) isKey(p place) bool { return p.key || s.keyField != nil && *s.keyField == p }

// hidesMark reports whether kdrill would not find a mark in a place, such as one behind the dot of "1.5".
func (s *sample) hidesMark(p place) bool {
	r := s.marked(p, trialMarker.mark(0), 0)
	switch {
	case p.key:
		return !hasTrialMark(r.Key)
	case p.header > 0:
		return !hasTrialMark(r.Headers[p.header-1].Value)
	}
	return !hasTrialMark(r.Value)
}

func (s *sample) text(p place) []byte { return s.Value[p.from:p.to] }

var (
	reference = lazy.Regexp(`(?i)(id|ref|reference|number|no|code|key)$`)
	date      = lazy.Regexp(`^\d{4}-\d\d-\d\d($|[T ])|^\d\d:\d\d`)
	word      = lazy.Regexp(`[\w@-]+`)
)

// fieldsOf returns the texts and whole numbers of a JSON value, or the words of another text.
func fieldsOf(value []byte) (all []place) {
	if !json.Valid(value) {
		if !utf8.Valid(value) {
			return nil
		}
		for i, at := range word().FindAllIndex(value, -1) {
			p := place{name: "word " + strconv.Itoa(i+1), from: at[0], to: at[1], rank: rankText}
			if text := value[p.from:p.to]; date().Match(text) {
				continue
			} else if bytes.ContainsAny(text, "0123456789") {
				p.rank = rankReference
			}
			all = append(all, p)
		}
		return all
	}
	in := json.NewDecoder(bytes.NewReader(value))
	in.UseNumber()
	var walk func(path string)
	walk = func(path string) {
		before := int(in.InputOffset())
		token, _ := in.Token() // the value is valid
		p := place{name: cmp.Or(path, "value"), to: int(in.InputOffset()), rank: rankNumber}
		switch token := token.(type) {
		case json.Delim:
			for i := 0; in.More(); i++ {
				name := json.Token(i)
				if token == '{' {
					name, _ = in.Token()
				}
				walk(strings.TrimPrefix(fmt.Sprint(path, ".", name), "."))
			}
			_, _ = in.Token()
			return
		case string:
			if p.from, p.to, p.rank = before+bytes.IndexByte(value[before:], '"')+1, p.to-1, rankText; date().MatchString(token) {
				return
			}
		case json.Number:
			if p.from = p.to - len(token); strings.ContainsAny(string(token), ".eE") {
				return
			}
		default:
			return
		}
		switch {
		case strings.HasPrefix(path, "schema."): // of Kafka Connect's envelope
			return
		case strings.EqualFold(path, "id"):
			p.rank = rankID
		case reference().MatchString(path):
			p.rank = rankReference
		}
		all = append(all, p)
	}
	walk("")
	return all
}

// marked returns a copy of the sample with a mark, and with the key of a lane.
func (s *sample) marked(at place, mark string, lane int) records.Record {
	if at.oldMark != "" {
		return s.withNewMark(at.oldMark, mark, lane)
	}
	r := records.Record{Key: s.key(lane), Value: s.Value, Headers: s.Headers}
	type change struct {
		place
		text []byte
	}
	var changes []change
	switch {
	case at.key:
		r.Key = []byte(shaped(string(s.Key), mark))
	case at.header > 0:
		r.Headers = slices.Clone(s.Headers)
		r.Headers[at.header-1].Value = []byte(shaped(string(s.Headers[at.header-1].Value), mark))
	default:
		changes = append(changes, change{at, []byte(shaped(string(s.text(at)), mark))})
	}
	if s.keyField != nil && *s.keyField == at {
		r.Key = changes[0].text
	} else if s.keyField != nil {
		changes = append(changes, change{*s.keyField, r.Key})
	}
	slices.SortFunc(changes, func(a, b change) int { return b.from - a.from }) // a change moves what follows it
	for _, c := range changes {
		r.Value = slices.Concat(r.Value[:c.from], c.text, r.Value[c.to:])
	}
	return r
}

// unreadable returns a value that no parser of the sample's format accepts.
func unreadable(value []byte) []byte {
	if json.Valid(value) && len(value) > 2 && strings.ContainsRune(`{["`, rune(value[0])) {
		return value[:len(value)/2]
	}
	return []byte{0xff, 0xfe, 0xfd}
}
