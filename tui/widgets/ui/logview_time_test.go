package ui

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"kdrill/themes"
)

func TestALogOpensAtATime(t *testing.T) {
	begin := time.Unix(1e9, 0)
	for _, layout := range []string{"time=" + time.RFC3339Nano, "[2006-01-02 15:04:05,000]"} {
		v := NewLogView()
		v.SetPage(10)
		v.GoTo(begin.Add(40 * time.Second))
		for i := range 100 {
			v.Append(fmt.Sprintf("%s line-%d", begin.Add(time.Duration(i)*time.Second).Format(layout), i))
		}

		clock := func(at time.Time) string { return at.Format(time.TimeOnly) }
		got := v.View(Area{Theme: themes.New(themes.Plain), Width: 80, Height: 10, Clock: clock})
		if !regexp.MustCompile(`line-39.*\n.*selected time.*\n.*line-40`).MatchString(got) {
			t.Errorf("with times like %s, the mark is not before line 40:\n%s", layout, got)
		}
	}
}
