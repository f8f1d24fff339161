package znodes

import (
	"errors"

	"github.com/go-zookeeper/zk"
)

// IsDenied reports whether an error is about the ACL of a znode.
func IsDenied(err error) bool { return errors.Is(err, zk.ErrNoAuth) }
