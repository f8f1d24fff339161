package security_test

import (
	"testing"

	"kdrill/admin/security"
	"kdrill/admin/security/awssdk"
	"kdrill/admin/security/krb5"
)

func TestMain(m *testing.M) {
	security.Supply(security.Libraries{AWS: awssdk.SDK{}, Kerberos: krb5.New})
	m.Run()
}
