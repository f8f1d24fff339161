package watch

import (
	"testing"

	"kdrill/node/testkit/parallel"
)

func TestMain(m *testing.M) {
	parallel.Limit(8)
	m.Run()
}
