package operate

import (
	"fmt"

	"kdrill/internal/human"
)

// each calls do with one name after the other. It stops at the first failure, and the error lists what was done before.
func each(names []string, do func(name string) error) error {
	for i, name := range names {
		err := do(name)
		if err != nil && i > 0 {
			return fmt.Errorf("%w (done before: %s)", err, human.And(names[:i]))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
