package schemas

import (
	"testing"

	"kdrill/admin/security"
	"kdrill/admin/security/awssdk"
)

func TestMain(m *testing.M) {
	security.Supply(security.Libraries{AWS: awssdk.SDK{}})
	m.Run()
}
