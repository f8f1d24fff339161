package controller

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/refusal"
)

// feature is a feature with the levels that this controller supports, which are those of Apache 4.4.
type feature struct {
	name     string
	min, max int16
	fresh    int16 // level in a new cluster; 0 if the metadata log does not have it
}

const (
	elrVersion   = "eligible.leader.replicas.version"
	kraftVersion = "kraft.version" // control records have its level
)

var supported = []feature{
	{image.MetadataVersion, 7, 33, 33},
	{elrVersion, 0, 1, 1},
	{"group.version", 0, 1, 1},
	{"share.version", 0, 2, 2},
	{"streams.version", 0, 1, 0}, // kdrill's brokers have no streams groups
	{"transaction.version", 0, 2, 2},
	{kraftVersion, 0, 1, 0},
}

// elr reports whether partitions have eligible leader replicas (KIP-966).
func (t *term) elr() bool { return t.ahead.Features.Get(elrVersion) > 0 }

// checkFeatures returns an error if a broker does not support the level of every finalized feature.
func checkFeatures(im *image.Image, features []record.Feature) error {
	if !slices.ContainsFunc(features, func(f record.Feature) bool { return f.Name == image.MetadataVersion }) {
		return refusal.New(kerr.InvalidRegistration, "the features of the broker do not contain %s", image.MetadataVersion)
	}
	if err := im.CheckFeatures("the broker", features); err != nil {
		return refusal.New(kerr.UnsupportedVersion, "%v", err)
	}
	return nil
}

// fits returns an error if this controller does not understand the records of an image.
func fits(im *image.Image) error { return im.CheckFeatures("this release", ranges()) }

// ranges returns the supported levels of all features.
func ranges() []record.Feature {
	features := make([]record.Feature, len(supported))
	for i, f := range supported {
		features[i] = record.Feature{Name: f.name, MinSupportedVersion: f.min, MaxSupportedVersion: f.max}
	}
	return features
}

// Supported returns the features that this controller supports, for its registration.
func Supported() []kmsg.ControllerRegistrationRequestFeature {
	all := make([]kmsg.ControllerRegistrationRequestFeature, len(supported))
	for i, f := range supported {
		all[i] = kmsg.ControllerRegistrationRequestFeature{Name: f.name, MinSupportedVersion: f.min, MaxSupportedVersion: f.max}
	}
	return all
}

// Features adds the supported and the finalized levels to the response to ApiVersions.
func (c *Controller) Features(resp *kmsg.ApiVersionsResponse) {
	c.Image().DescribeFeatures(ranges(), resp)
}
