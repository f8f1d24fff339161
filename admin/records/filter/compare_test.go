package filter

import (
	"strings"
	"testing"

	"kdrill/admin/records"
)

func TestComparisonsUseTheMeaningOfValues(t *testing.T) {
	for _, c := range []struct {
		value, expr string
		holds       bool
		notice      string
	}{
		{`"2031-05-06T07:08:09.5Z"`, `. > "2031-05-06T07:08:09Z"`, true, ""},
		{`"2031-05-06T07:08:09Z"`, `. > "2031-05-06T08:00:00+02:00"`, true, ""},
		{`"2031-05-06T00:00:00Z"`, `. <= "2031-05-06"`, true, ""},
		{`"2031-05-06T07:08:09Z"`, `. > 5`, false, "compares a time with a number"},
		{`"10s"`, `. > "9s"`, true, ""},
		{`"90.500s"`, `. >= "1m31s"`, false, ""},
		{`"315576000000s"`, `. > "9h"`, true, ""},
		{`"10h0m0s"`, `. > "09:30:00"`, true, ""},
		{`"10s"`, `900 < .`, false, "compares a duration with a number"},
		{`"NaN"`, `. > 900 or . <= 900`, false, ""},
		{`"-Infinity"`, `. < 0`, true, ""},
		{`"+Inf"`, `. > 1e300`, true, ""},
		{`"5.50"`, `. > 900`, false, ""},
		{`{"value":"5.50"}`, `. > 5.4 and . < 5.6`, true, ""},
		{`{"value":"/w==","precision":3,"scale":1}`, `. >= -0.1 and . < 0`, true, ""},
		{`{"units":5}`, `. > 900`, false, "compares an object"},
		{`9007199254740993`, `. > 9007199254740992`, true, ""},
		{`[{"d":"10s"}]`, `def long: .d > "9s"; any(.[]; if long then {a: (.d < "11s")}.a else false end)`, true, ""},
		{`"10"`, `. < "9"`, true, ""},
		{`"pear"`, `. > "apple" and . > "5m" and null < 5`, true, ""},
		{`"n/a"`, `. > 5`, false, "compares a text with a number"},
		{`[1]`, `. > 5`, false, "compares the types array and number"},
		{`[1,10]`, `. > [1,9]`, true, ""},

		{`"2031-05-06T07:08:09Z"`, `. < "2031-05-06 08:00:00" and . > "2031-05-06 7:08" and . > "2031-05-06T09:00+0200"`, true, ""},
		{`"2031-05-06T07:08:09Z"`, `. > "2031" and . < "2031-06" and . > "" and . < "2031-05-06T08"`, true, ""},
		{`"2031-05-06T07:08:09"`, `. == "2031-05-06T07:08:09Z" and . != "2031-05-06" and . < "2031-05-06T07:00-00:30"`, true, ""},
		{`"2031-05-06-0017"`, `. > "2031-05-06" and . < "2031-05-07"`, true, ""},
		{`"2031-05-06T07:08+02:00[Europe/Rome]"`, `. < "2031-05-06T06:00Z"`, true, ""},
		{`"57000-05-06T07:08:09Z"`, `. > "9999-01-01"`, true, ""},
		{`"2031-05-06T07:08:09Z"`, `. > "06.05.2031"`, false, "compares a time with another text"},
		{`"2031-05-06T07:08:09Z"`, `. > "2031-02-30"`, false, "compares a time with another text"},
		{`"8h0m0s"`, `. < "08:30" and . == "8:00" and . < "24:00"`, true, ""},
		{`"8h0m0s"`, `. > "7am"`, false, "compares a duration or a time of day with another text"},
		{`"09:15:00"`, `. > "09" and . < "10"`, true, ""},
		{`{"year":2031,"month":5,"day":6}`, `. < "2031-06-01" and . == "2031-05-06" and . < {year:2031,month:6,day:1}`, true, ""},
		{`{"year":0,"month":5,"day":6}`, `. < "2031-06-01"`, false, "compares an object"},
		{`{"hours":8,"minutes":0,"seconds":0,"nanos":5}`, `. > "08:00" and . < "08:30"`, true, ""},
		{`{"currency_code":"EUR","units":-1,"nanos":-500000000}`, `. < -1.4 and . == -1.5 and . > "-2"`, true, ""},
		{`{"currency_code":"EUR","units":1,"nanos":0}`, `. >= (.currency_code = "USD")`, false, "different currencies"},

		{`{"a":null}`, `.a < 0 or .b <= 0 or 0 > .a or .a < "x" or .a <= .b`, false, ""},
		{`{"a":1}`, `.a > null and .b == null and .b != 0 and .b == .c and (.b // 0) < 1`, true, ""},
		{`"5"`, `. != 5 and . != "5.0"`, true, ""},

		{`7.000000000000000002`, `. > 7.000000000000000001 and . != 7.000000000000000001 and . > 7`, true, ""},
		{`-7.000000000000000002`, `. == -7.0000000000000000020 and . < -7.000000000000000001`, true, ""},
		{`{"value":"7.000000000000000002"}`, `7.000000000000000001 as $least | . > $least`, true, ""},
		{`0.10000000000000001`, `. == 0.1 and . * 2 == 0.2`, true, ""},
		{`1e999999999`, `. == . and . > 1`, true, ""},
	} {
		e, err := ParseExpr(c.expr)
		if err != nil {
			t.Fatal(err)
		}
		r := &records.Record{Value: []byte(c.value)}
		if got, _ := e.test(r); got != c.holds {
			t.Errorf("%s on %s is %v", c.expr, c.value, got)
		}
		if notice := e.Blind(r); !strings.Contains(notice, c.notice) || (notice == "") != (c.notice == "") {
			t.Errorf("%s on %s: notice %q, want %q", c.expr, c.value, notice, c.notice)
		}
	}
}
