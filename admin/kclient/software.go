package kclient

import (
	"runtime/debug"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// APIVersions returns the request for a broker's supported versions. Apache's brokers refuse it without the name of the
// client software.
func APIVersions() kmsg.Request {
	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName, req.ClientSoftwareVersion = software, softwareVersion()
	return req
}

const software = "kdrill"

// softwareVersion returns the version of this program in the characters that Kafka allows: a-z, A-Z, 0-9, and inside
// also - and .
func softwareVersion() string {
	version := "devel"
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		version = info.Main.Version
	}
	return allowedVersion(version)
}

func allowedVersion(version string) string {
	allowed := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' {
			return r
		}
		return '-'
	}, version)
	return strings.Trim(allowed, "-.")
}
