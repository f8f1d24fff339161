package memo

import (
	"os"
	"testing"
)

type visits struct {
	Count int    `json:"count"`
	Guest string `json:"guest,omitempty"`
}

func TestAFileGetsTheFormatUnlessItIsNewer(t *testing.T) {
	m := In[visits](t.TempDir(), "visits", "zoo")
	for _, step := range []struct {
		before, guest, want string
		isRefused           bool
	}{
		{before: `{"count":1}`, want: `{"count":2,"format":14}`},
		{before: `{"count":1,"format":5}`, guest: "ann", want: `{"count":2,"guest":"ann","format":14}`},
		{before: `{"count":1,"format":99}`, want: `{"count":1,"format":99}`, isRefused: true},
	} {
		if err := os.WriteFile(m.file.path, []byte(step.before), 0o600); err != nil {
			t.Fatal(err)
		}
		err := m.Update(func(v *visits) { *v = visits{v.Count + 1, step.guest} })
		if got, _ := os.ReadFile(m.file.path); string(got) != step.want || (err != nil) != step.isRefused || m.Load().Count != 2 {
			t.Errorf("%s became %s and %+v: %v", step.before, got, m.Load(), err)
		}
	}
}
