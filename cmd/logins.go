package cmd

import (
	"kdrill/admin/security"
	"kdrill/admin/security/awssdk"
	"kdrill/admin/security/krb5"
)

// Every process of kdrill starts in this package, so all of them have these logins.
func init() {
	security.Supply(security.Libraries{AWS: awssdk.SDK{}, Kerberos: krb5.New})
}
