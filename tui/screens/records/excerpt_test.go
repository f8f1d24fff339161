package records

import (
	"strings"
	"testing"
)

func TestExcerptsDoNotStandBelowTheTitlesOfFields(t *testing.T) {
	value := `{"sum":3,"text":"` + strings.Repeat("filler ", 300) + `needle"}`
	screen := see(after("a /needle", found(value)).play(t), 100, 20)
	expectTexts(t, "the titles", lineWith(screen, " key "), "value", "!sum")
}
