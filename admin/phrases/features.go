package phrases

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
)

// MetadataVersion is the feature that determines the format of a KRaft cluster's metadata.
const MetadataVersion = "metadata.version"

// metadataReleases has the name of each level of metadata.version, starting with level 1. See MetadataVersion in Kafka's
// source.
var metadataReleases = strings.Fields(`3.0-IV1 3.1-IV0 3.2-IV0 3.3-IV0 3.3-IV1 3.3-IV2 3.3-IV3 3.4-IV0 3.5-IV0 3.5-IV1 3.5-IV2 3.6-IV0 3.6-IV1
	3.6-IV2 3.7-IV0 3.7-IV1 3.7-IV2 3.7-IV3 3.7-IV4 3.8-IV0 3.9-IV0 4.0-IV0 4.0-IV1 4.0-IV2 4.0-IV3 4.1-IV0 4.1-IV1 4.2-IV0 4.2-IV1 4.3-IV0
	4.4-IV0 4.4-IV1 4.4-IV2`)

// LevelName returns the level of a feature, for metadata.version as a release: 3.9-IV0.
func LevelName(feature string, level int16) string {
	if i := int(level) - 1; feature == MetadataVersion && i >= 0 && i < len(metadataReleases) {
		return metadataReleases[i]
	}
	return strconv.Itoa(int(level))
}

// ReleaseOf returns the release of Kafka that introduced a level of metadata.version: 3.9, or 4.4+ for a newer level.
func ReleaseOf(level int16) string {
	if level < 1 {
		return ""
	}
	release, _, _ := strings.Cut(metadataReleases[min(int(level), len(metadataReleases))-1], "-")
	if int(level) > len(metadataReleases) {
		return release + "+"
	}
	return release
}

// LevelWords returns the level of a feature, with the release for metadata.version: 21 (3.9-IV0).
func LevelWords(feature string, level int16) string {
	text := strconv.Itoa(int(level))
	if name := LevelName(feature, level); name != text {
		text += " (" + name + ")"
	}
	return text
}

// ParseLevel parses the level of a feature. For metadata.version, a release such as 3.9 or 3.9-IV0 also works.
func ParseLevel(feature, text string) (int16, error) {
	n, err := strconv.ParseInt(text, 10, 16)
	if err == nil && n >= 0 {
		return int16(n), nil
	}
	if feature != MetadataVersion {
		return 0, fmt.Errorf("%s: %q is not a level: write a number such as 1, or 0 to turn the feature off", feature, text)
	}
	for i, release := range slices.Backward(metadataReleases) {
		if release == text || strings.HasPrefix(release, text+"-") {
			return int16(i + 1), nil
		}
	}
	return 0, fmt.Errorf("%s: %q is not a known level: write a number, or a release such as 3.9", feature, text)
}

// FeatureMeaning describes a feature in a sentence, empty if it is unknown.
func FeatureMeaning(feature string) string {
	return map[string]string{
		MetadataVersion:                    "The format of the cluster's metadata. After an upgrade of all nodes, raise it to use what the new release adds.",
		"kraft.version":                    "1: controllers can be added and removed while the cluster runs.",
		"transaction.version":              "1: the coordinator stores transactions in an extensible format. 2: each transaction has its own epoch, which prevents hanging transactions.",
		"group.version":                    "1: consumers can use the new group protocol (group.protocol=consumer).",
		"eligible.leader.replicas.version": "1: the controller remembers which replicas have all committed records, so more of them can become leader safely.",
		"share.version":                    "1: share groups. 2: also renewal of the lock on a record.",
		"streams.version":                  "1: Kafka Streams can use the new group protocol (group.protocol=streams).",
	}[feature]
}

func Feature(f admin.Feature) string {
	if f.Most > f.Level {
		return fmt.Sprintf("%s %s (max %s)", f.Name, LevelName(f.Name, f.Level), LevelName(f.Name, f.Most))
	}
	return f.Name + " " + LevelName(f.Name, f.Level)
}
