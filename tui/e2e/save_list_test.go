package e2e

import (
	"encoding/csv"
	"os"
	"strings"
	"testing"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/testkit/uitest"
)

func TestAListIsSavedWholeInTheFormatOfItsExtension(t *testing.T) {
	t.Chdir(t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 80, 24, nil)
		save := func(name string) string {
			c.keys("w")
			c.typed(name)
			c.keys("enter")
			text, _ := os.ReadFile(name)
			return string(text)
		}

		c.keys("3")
		all, err := csv.NewReader(strings.NewReader(save("all.csv"))).ReadAll()
		if err != nil || len(all) <= 24 || all[0][0] != "topic" {
			t.Fatalf("got %d rows and %v, want more than a screen", len(all), err)
		}

		c.keys("/")
		c.typed("refund-request")
		c.keys("enter")
		for name, want := range map[string]string{
			"some.md": "| " + uitest.CompanyTopic + " |", "some.json": `"topic": "` + uitest.CompanyTopic,
		} {
			if got := save(name); !strings.Contains(got, want) || strings.Contains(got, "audit") {
				t.Errorf("%s lacks %q, or has other rows:\n%s", name, want, got)
			}
		}

		save("list.xlsx")
		c.sees("must end in .csv, .md or .json")
	})
}
