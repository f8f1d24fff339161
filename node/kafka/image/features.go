package image

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/record"
)

// CheckFeatures returns an error if a node does not support the level of every finalized feature.
func (im *Image) CheckFeatures(node string, supported []record.Feature) error {
	for name, level := range im.Features.All() {
		var f record.Feature
		if i := slices.IndexFunc(supported, func(f record.Feature) bool { return f.Name == name }); i >= 0 {
			f = supported[i]
		}
		if level < f.MinSupportedVersion || level > f.MaxSupportedVersion {
			return fmt.Errorf("%s supports the levels %d to %d of %s, but the cluster has level %d: use a release that supports it", node, f.MinSupportedVersion, f.MaxSupportedVersion, name, level)
		}
	}
	return nil
}

// DescribeFeatures adds the supported and the finalized levels of features to a response. Clients decide by them which kind of
// transactions they use, for example.
func (im *Image) DescribeFeatures(supported []record.Feature, r *kmsg.ApiVersionsResponse) {
	for _, f := range supported {
		r.SupportedFeatures = append(r.SupportedFeatures, kmsg.ApiVersionsResponseSupportedFeature{Name: f.Name, MinVersion: f.MinSupportedVersion, MaxVersion: f.MaxSupportedVersion})
	}
	r.FinalizedFeaturesEpoch = im.Offset
	for name, level := range im.Features.All() {
		r.FinalizedFeatures = append(r.FinalizedFeatures, kmsg.ApiVersionsResponseFinalizedFeature{Name: name, MinVersionLevel: level, MaxVersionLevel: level})
	}
}
