package server

import (
	"testing"

	"kdrill/node/testkit/parallel"
)

func TestMain(m *testing.M) {
	parallel.Limit(10)
	m.Run()
}
