package inspect

import (
	"strings"
	"testing"

	"kdrill/admin/security/access"
)

func TestAQuotaShowsTheLimitsThatItInherits(t *testing.T) {
	list := Quotas{}.List([]access.Quota{
		{Client: access.Client{User: access.Default}, Limits: map[string]float64{"producer_byte_rate": 1e6, "consumer_byte_rate": 5e6}},
		{Client: access.Client{User: "ann"}, Limits: map[string]float64{"consumer_byte_rate": 2e6}},
		{Client: access.Client{User: "ann", ClientID: "report"}, Limits: map[string]float64{"request_percentage": 50}},
		{Client: access.Client{ClientID: "report"}, Limits: map[string]float64{"producer_byte_rate": 9e6, "request_percentage": 10}},
		{Client: access.Client{IP: "10.0.0.7"}, Limits: map[string]float64{"connection_creation_rate": 10}},
	})

	for i, want := range []string{
		"every other user | 1.0 MB/s | 5.0 MB/s | - | - | -",
		"user ann | (1.0 MB/s) | 2.0 MB/s | - | - | -",
		"user ann, client id report | (1.0 MB/s) | (2.0 MB/s) | 50 % | - | -",
		"client id report | 9.0 MB/s, but 1.0 MB/s in force | (5.0 MB/s) | 10 % | - | -",
		"address 10.0.0.7 | - | - | - | - | 10/s",
	} {
		var cells []string
		for _, c := range list.Rows[i].Cells {
			cells = append(cells, c.Text)
		}
		if got := strings.Join(cells, " | "); got != want {
			t.Errorf("the row is %q, want %q", got, want)
		}
	}
}
