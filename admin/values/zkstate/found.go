package zkstate

// Found is the ZooKeeper that the brokers name in zookeeper.connect. kdrill tries it if the user has named none.
type Found struct {
	Address string // empty if it was not tried, or if it is closed to kdrill
	State   FoundState
}

// FoundState is the result of a connection to a [Found].
type FoundState int8

// The states of a [Found].
const (
	FoundNothing       FoundState = iota
	FoundSilent                   // no node answers, although this computer reaches their hosts; a firewall can cause the same
	FoundWithoutQuorum            // the nodes that run say that they have no majority
	FoundServing                  // it has the znodes of this cluster
)

// Problem returns a clause that describes a bad state, or "".
func (f Found) Problem() string {
	switch f.State {
	case FoundSilent:
		return "no node of the brokers' zookeeper.connect answers (" + f.Address + ")"
	case FoundWithoutQuorum:
		return "no node of the brokers' zookeeper.connect has a majority (" + f.Address + ")"
	}
	return ""
}
