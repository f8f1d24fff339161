package rules

import (
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

var vanished = Rule{
	Kind: admin.Rewound, cluster: findVanished,
	When: when("A group is also `rewound` if the whole group has disappeared, together with its offsets. kdrill shows the problem "+
		"for %s. It does not report a group that you deleted with kdrill, or a group with a generated name, such as a name "+
		"with a UUID. It also does not report a group that was deleted after its records had waited for %s without a member.",
		admin.RewindKept, admin.UnreadAfter),
	Twin: "the deletion of a group whose records were piling up, before its offsets were due to expire",
}

func findVanished(out *Report, s *admin.Snapshot) {
	if len(s.Vanished) >= admin.MostVanished && s.At.Sub(s.Vanished[0].Offsets.At) <= admin.RewindKept {
		out.note("rewound: further groups may be gone; kdrill remembers the last " + human.Count(admin.MostVanished))
	}
	for _, v := range s.Vanished {
		wasLeft := slices.ContainsFunc(v.Offsets.Partitions, func(c admin.OffsetChange) bool { return c.WasLeft })
		if _, returned := s.Group(v.ID); !returned && !wasLeft {
			addRewind(out, s, v.ID, v.Offsets)
		}
	}
}
