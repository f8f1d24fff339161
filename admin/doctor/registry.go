package doctor

import (
	"context"
	"errors"
	"net/http"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/kclient"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
)

// checkRegistry checks that the schema registry answers and accepts the login, if a registry is known.
func (x *exam) checkRegistry(ctx context.Context) {
	client, err := kclient.Open(x.cfg)
	if err != nil { // the login step reports wrong settings
		return
	}
	defer client.Close()
	registry, err := recordio.Registry(client)
	if err != nil {
		return
	}
	f := Finding{Step: "registry", At: registry.String()}
	err = registry.Ping(ctx)
	response, responded := errors.AsType[*sr.ResponseError](err)
	switch {
	case ctx.Err() != nil:
		return
	case err == nil:
		f.Found = "answers"
	case responded && response.StatusCode == http.StatusForbidden: // the user may still be allowed to read single schemas
		f.Found = "answers, but this user may not list subjects"
	default:
		f.Wrong = err.Error()
		f.Do = "check the registry's URL and login"
		if failed, ok := errors.AsType[*schemas.AccessError](err); ok {
			f.Wrong, f.Do = failed.Err.Error(), failed.Advice
		}
	}
	x.say(f)
}
