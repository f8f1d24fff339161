// Package majority defines the majority by which the nodes with a cluster's metadata decide: more than half of the
// voters.
package majority

// Of returns the number of voters in a majority: 2 of 3, but 3 of 4.
func Of(voters int) int { return voters/2 + 1 }

// Holds reports whether the serving voters are a majority. Without any voters it returns true, because there is no
// quorum to lose.
func Holds(serving, voters int) bool { return voters == 0 || serving >= Of(voters) }
