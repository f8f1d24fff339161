package observer

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/log"
)

// Controller is a broker's access to the controllers: through an [Observer], or through the controller in the same process
// with process.roles=broker,controller.
type Controller struct {
	ClusterID string
	Dir       *log.Dir // has the metadata log, and may be one of the broker's log directories
	Images    *image.Images
	Ask       func(context.Context, kmsg.Request) (kmsg.Response, error) // asks the active controller, which may be another node
	Active    func() bool                                                // whether it is the active one itself
}
