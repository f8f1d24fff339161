package abbrev

import "testing"

func TestTwinsDifferInExactlyOneWord(t *testing.T) {
	const name = "shop.prod.orders.v1"
	for other, want := range map[string]bool{
		"shop.test.orders.v1":     true,
		"shop.prod.orders.v1.dlq": true,
		"shop.prod.orders":        true,
		name:                      false,
		"shop.test.refunds.v1":    false,
		"shop.qa.v1":              false,
		"shop.qa.eu.orders.v1":    false,
	} {
		if got := len(twinsOf(name, []string{other})) > 0; got != want {
			t.Errorf("%s is a twin: %t", other, got)
		}
	}
}
