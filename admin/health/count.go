package health

import "kdrill/admin"

// Count is a number of partitions in one state.
type Count struct {
	State      admin.Condition
	Partitions int
}
