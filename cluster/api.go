package cluster

// Request is the body of a request to heal, add or remove nodes. The body of a fault is an [Order].
type Request struct {
	By     string            `json:"by"`
	Nodes  []string          `json:"nodes,omitempty"`  // to heal
	Later  []string          `json:"later,omitempty"`  // nodes whose links stay faulty until a later request heals them
	Client map[string]string `json:"client,omitempty"` // settings of a client or proxy to add
	Name   string            `json:"name,omitempty"`   // name of that client, without a number
	Role   Role              `json:"role,omitempty"`   // role of another node to add, empty for a broker
	Port   int               `json:"port,omitempty"`   // of a proxy to add, 0 for a free one
	// Environment is the user's environment, for a client that runs the user's program. It may contain secrets, so it is never written to
	// disk.
	Environment []string `json:"environment,omitempty"`
	// Rate is the new rate of a client in records a second, 0 for a consumer without a limit.
	Rate int `json:"rate,omitempty"`
	// Retires confirms that a broker to remove has no replicas.
	Retires bool `json:"retires,omitempty"`
}

// Problem is the body of an error response.
type Problem struct {
	Error string `json:"error"`
}
