package schemas

import (
	"strings"
	"testing"

	"kdrill/admin/records/schemas/jsonschema"
)

func TestAnUncheckedPatternRefusesNoValue(t *testing.T) {
	const ahead = `{"pattern":"^(?=x)"}`
	for rule, value := range map[string]string{
		ahead:                                            `"x"`,
		`{"not":` + ahead + `}`:                          `"a"`,
		`{"not":{"items":{"$ref":"#/$defs/x"}}}`:         `["a"]`,
		`{"if":` + ahead + `,"then":false}`:              `"a"`,
		`{"oneOf":[` + ahead + `,{"type":"string"}]}`:    `"a"`,
		`{"contains":` + ahead + `,"maxContains":1}`:     `["a","x"]`,
		`{"patternProperties":{"^(?=x)":{"const":1}}}`:   `{"a":2,"x":1}`,
		`{"not":{"patternProperties":{"^(?=x)":false}}}`: `{"x":1}`,
	} {
		c := jsonschema.NewJSONCodec(`{"$schema":"https://json-schema.org/draft/2020-12/schema","$defs":{"x":`+ahead+`},`+
			`"required":["id"],"properties":{"v":`+rule+`}}`, nil)
		if err := validate(c, []byte(`{"id":1,"v":`+value+`}`)); err != nil {
			t.Errorf("%s refuses %s: %v", rule, value, err)
		}
		if validate(c, []byte(`{"v":`+value+`}`)) == nil {
			t.Errorf("%s disables the other rules", rule)
		}

		warnings := ""
		d := Decoder{Warn: func(text string) { warnings += text }}
		d.warnUnchecked("t-value", c)
		d.warnUnchecked("t-value", c)
		if strings.Count(warnings, "^(?=x)") != 1 {
			t.Errorf("%s: got %q, want one warning", rule, warnings)
		}
	}
}

func TestARepeatedIDIsValidated(t *testing.T) {
	const user = `{"$id":"/user/1","definitions":{"n":{"type":"integer"}},"properties":{"id":{"$ref":"#/definitions/n"}}}`
	c := jsonschema.NewJSONCodec(`{"properties":{"a":`+user+`,"b":`+user+`,"c":{"$ref":"/user/1"}}}`, nil)
	for _, name := range []string{"a", "b", "c"} {
		if validate(c, []byte(`{"`+name+`":{"id":"x"}}`)) == nil || validate(c, []byte(`{"`+name+`":{"id":1}}`)) != nil {
			t.Errorf("%s is not validated: %v", name, unchecked(c))
		}
	}
}
