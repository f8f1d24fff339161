package records

import (
	"testing"

	"kdrill/node/testkit/parallel"
)

func TestMain(m *testing.M) {
	parallel.Limit(12)
	m.Run()
}
