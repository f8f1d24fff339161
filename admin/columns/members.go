package columns

import (
	"cmp"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Member is a row of the list of a group's members.
type Member struct {
	*admin.Member
	Group *admin.Group
}

// The columns of members.
var (
	MemberName  = tabular.RoleField(tabular.Name.Titled("member"), themes.Strong, func(m *Member) string { return m.ID })
	MemberHost  = tabular.RoleField(tabular.Value.Titled("host"), themes.Dim, func(m *Member) string { return m.Host })
	MemberReads = tabular.RoleField(tabular.Text.Titled("reads"), themes.Text,
		func(m *Member) string { return phrases.MemberReads(m.Member) })
	InstanceID = tabular.RoleField(tabular.Value.Titled("instance id"), themes.Dim,
		func(m *Member) string { return cmp.Or(m.InstanceID, "-") })
	MemberState = tabular.RoleField(tabular.Verdict.Titled("state"), themes.Dim,
		func(m *Member) string { return string(m.Group.StateOfMember(m.Member)) })
)
