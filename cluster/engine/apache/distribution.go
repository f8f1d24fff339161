package apache

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"kdrill/internal/lazy"
)

// Distribution is one Apache Kafka on this machine.
type Distribution struct {
	Name      string `json:"name" yaml:"-"`                            // apache-3.9.1
	Version   string `json:"version" yaml:"version"`                   // 3.9.1
	ZooKeeper string `json:"zookeeper,omitempty" yaml:"-"`             // version of the ZooKeeper in it, empty if there is none
	Folder    string `json:"folder" yaml:"folder"`                     // the user's folder, or the one with the unpacked archive
	Libs      string `json:"libs" yaml:"-"`                            // folder of jars
	Unpacked  bool   `json:"unpacked" yaml:"unpacked"`                 // the folder belongs to the store, not to the user
	Logging   string `json:"logging,omitempty" yaml:"-"`               // the jar that writes logs: log4j or log4j2
	Exporter  string `json:"exporter,omitempty" yaml:"-"`              // the jar that serves metrics to Prometheus, empty if there is none
	SHA512    string `json:"sha512,omitempty" yaml:"sha512,omitempty"` // of the archive it came from
}

const (
	ZooKeeperMode = "zookeeper"
	KRaftMode     = "kraft"
)

// The values of Distribution.Logging.
const (
	log4j1 = "log4j"
	log4j2 = "log4j2"
)

// requiredJars lists the prefixes of the jars that every broker needs.
var requiredJars = []string{"kafka-clients-", "kafka-server-common-", "kafka-storage-", "kafka-raft-", "kafka-metadata-", "scala-library-", "slf4j-api-"}

var (
	// kafkaJar matches the broker's jar. Vendors append to the version: kafka_2.13-3.7.0.redhat-00007.jar.
	kafkaJar     = lazy.Regexp(`^kafka_2\.1\d-(\d+\.\d+\.\d+(?:-rc\d+|-SNAPSHOT)?)(?:[.-]([A-Za-z0-9][A-Za-z0-9.-]*))?\.jar$`)
	extraJar     = lazy.Regexp(`-(?:test|sources|test-sources|javadoc|scaladoc)\.jar$`)
	zookeeperJar = lazy.Regexp(`^zookeeper-(\d+\.\d+\.\d+)\.jar$`)
)

// Inspect returns the Kafka in a folder. The folder is an unpacked archive or contains only jars.
func Inspect(folder string) (Distribution, error) {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return Distribution{}, err
	}
	return inspectAs(folder, folder)
}

// inspectAs is [Inspect] for an absolute path, with the name that its errors give the folder.
func inspectAs(folder, name string) (Distribution, error) {
	for _, inside := range []string{"libs", filepath.Join("share", "java", "kafka"), ""} {
		libs := filepath.Join(folder, inside)
		jars, err := jarsIn(libs, libs != folder)
		if err != nil {
			return Distribution{}, err
		}
		if d, err := fromJars(jars); err != nil || d.Version != "" {
			d.Folder, d.Libs = folder, libs
			if err != nil {
				err = fmt.Errorf("%s: %w", filepath.Join(name, inside), err)
			}
			return d, err
		}
	}
	const text = "%s contains no Apache Kafka: neither the folder nor its libs folder has a jar such as kafka_2.13-3.9.1.jar"
	return Distribution{}, fmt.Errorf(text, name)
}

func jarsIn(folder string, optional bool) ([]string, error) {
	entries, err := os.ReadDir(folder)
	if errors.Is(err, fs.ErrNotExist) && optional {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var jars []string
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".jar") {
			jars = append(jars, e.Name())
		}
	}
	return jars, nil
}

// fromJars reads the versions from the names of jars. Without a Kafka among them, the distribution has no version.
func fromJars(jars []string) (d Distribution, err error) {
	var versions []string
	for _, jar := range jars {
		if m := kafkaJar().FindStringSubmatch(jar); m != nil && !extraJar().MatchString(jar) {
			versions = append(versions, m[1])
			d.Version, d.Name = kafkaVersion(m[1], m[2])
		}
		if m := zookeeperJar().FindStringSubmatch(jar); m != nil {
			d.ZooKeeper = m[1]
		}
		switch {
		case strings.HasPrefix(jar, "jmx_prometheus_javaagent-"):
			d.Exporter = jar
		case strings.HasPrefix(jar, "log4j-core-2"):
			d.Logging = log4j2
		case d.Logging == "" && (strings.HasPrefix(jar, "reload4j-") || strings.HasPrefix(jar, "log4j-1.")):
			d.Logging = log4j1
		}
	}
	if len(versions) == 0 {
		return d, nil
	}
	if len(versions) > 1 {
		return d, fmt.Errorf("contains several Kafkas (%s): move each to its own folder", strings.Join(versions, ", "))
	}
	if major(d.Version) < 3 {
		return d, fmt.Errorf("has Kafka %s: kdrill runs 3.0 and later", d.Version)
	}
	var missing []string
	for _, prefix := range requiredJars {
		if !slices.ContainsFunc(jars, func(jar string) bool { return strings.HasPrefix(jar, prefix) }) {
			missing = append(missing, prefix+"*.jar")
		}
	}
	if len(missing) > 0 {
		return d, fmt.Errorf("is incomplete, %s is missing: unpack the whole archive, or copy kafka_2.13 with all its dependencies", strings.Join(missing, ", "))
	}
	return d, nil
}

// kafkaVersion returns the version of Apache Kafka in a vendor's build, and the name of the distribution. Confluent has its own numbers: its
// 7.6.1 contains a Kafka 3.6, its 8.0.0 a Kafka 4.0.
func kafkaVersion(version, vendor string) (kafka, name string) {
	switch major := major(version); {
	case vendor == "":
		return version, "apache-" + version
	case vendor != "ccs" && vendor != "ce" || major < 5:
		return version, "apache-" + version + "-" + vendor
	default:
		minor := strings.Split(version, ".")[1]
		kafka = fmt.Sprintf("%d.%s", major-4, minor)
		return kafka, "apache-" + kafka + "-confluent-" + version
	}
}

// Modes returns the modes that the distribution supports.
func (d Distribution) Modes() []string {
	switch {
	case major(d.Version) >= 4, d.ZooKeeper == "":
		return []string{KRaftMode}
	case !d.atLeast("3.3.0"): // KRaft was a preview
		return []string{ZooKeeperMode}
	}
	return []string{ZooKeeperMode, KRaftMode}
}

// Supports returns an error if the distribution does not support a mode.
func (d Distribution) Supports(mode string) error {
	switch {
	case slices.Contains(d.Modes(), mode):
		return nil
	case mode == ZooKeeperMode && major(d.Version) >= 4:
		return fmt.Errorf("%s has no ZooKeeper mode: use --mode kraft, or add a Kafka 3.9", d.Name)
	case mode == ZooKeeperMode:
		return fmt.Errorf("%s has no zookeeper jar: add the whole distribution, or use --mode kraft", d.Libs)
	}
	return fmt.Errorf("%s does not support %s mode: use --mode %s", d.Name, mode, strings.Join(d.Modes(), " or "))
}

// DynamicQuorum reports whether KRaft controllers can be added and removed (KIP-853).
func (d Distribution) DynamicQuorum() bool { return d.atLeast("3.9.0") }

// JoinsEmbedded reports whether brokers can join kdrill's own controllers, whose clusters begin with the metadata version of
// Kafka 4.4.
func (d Distribution) JoinsEmbedded() bool { return d.atLeast("4.4.0") }

// atLeast compares the version without its suffix, which names a candidate or another vendor's build.
func (d Distribution) atLeast(version string) bool {
	numbers, _, _ := strings.Cut(d.Version, "-")
	return compareVersions(numbers, version) >= 0
}

// Java returns the oldest major version of Java that runs the distribution.
func (d Distribution) Java() int {
	if major(d.Version) >= 4 {
		return 17
	}
	return 8
}

func major(version string) int {
	first, _, _ := strings.Cut(version, ".")
	n, _ := strconv.Atoi(first)
	return n
}

// compareVersions compares versions number by number. A version with a suffix, such as 4.0.0-rc1, is older than the one without.
func compareVersions(a, b string) int {
	numbersA, rcA, isA := strings.Cut(a, "-")
	numbersB, rcB, isB := strings.Cut(b, "-")
	partsA, partsB := strings.Split(numbersA, "."), strings.Split(numbersB, ".")
	for i := range max(len(partsA), len(partsB)) {
		if c := cmp.Compare(versionPart(partsA, i), versionPart(partsB, i)); c != 0 {
			return c
		}
	}
	if isA != isB {
		return map[bool]int{true: -1, false: 1}[isA]
	}
	return strings.Compare(rcA, rcB)
}

func versionPart(parts []string, i int) int {
	if i >= len(parts) {
		return 0
	}
	n, _ := strconv.Atoi(parts[i])
	return n
}

// ProtocolSetting pins the protocol between brokers with ZooKeeper.
const ProtocolSetting = "inter.broker.protocol.version"

var releaseNumbers = lazy.Regexp(`\d+\.\d+`)

// Release returns the first two numbers of an engine, a protocol or a metadata version: 3.9 for apache-3.9.1 and for 3.9-IV0.
func Release(name string) string { return releaseNumbers().FindString(name) }

// IsOlder reports whether the release in the first name precedes that in the second.
func IsOlder(name, other string) bool { return compareVersions(Release(name), Release(other)) < 0 }
