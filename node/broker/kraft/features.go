package kraft

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/image"
)

// Features adds the supported and the finalized levels of features to a response. Clients decide by them which kind of
// transactions they use, for example.
func Features(im *image.Image, r *kmsg.ApiVersionsResponse) {
	for _, f := range supported {
		r.SupportedFeatures = append(r.SupportedFeatures, kmsg.ApiVersionsResponseSupportedFeature{Name: f.Name, MinVersion: f.MinSupportedVersion, MaxVersion: f.MaxSupportedVersion})
	}
	r.FinalizedFeaturesEpoch = im.Offset
	for name, level := range im.Features.All() {
		r.FinalizedFeatures = append(r.FinalizedFeatures, kmsg.ApiVersionsResponseFinalizedFeature{Name: name, MinVersionLevel: level, MaxVersionLevel: level})
	}
}
