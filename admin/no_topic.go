package admin

import (
	"fmt"

	"kdrill/internal/shell"
)

// NoSuchTopic returns the error for a topic that does not exist.
func NoSuchTopic(name string) error {
	return shell.Suggest(fmt.Errorf("there is no topic %s", name), "list all topics with", shell.Command("kdrill topics"))
}
