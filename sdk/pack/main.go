// Pack makes the packages of a release from its programs: wheels, packages for npm, a Maven repository, and container images. .ci/release runs it.
//
// It writes the archives itself, so that one computer can make those of all platforms, and the same source gives the same bytes.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// release has everything that goes into the packages.
type release struct {
	version    string
	moment     time.Time
	sources    string // the folder sdk
	classes    string // of the package for Java
	out        string
	registries bool   // the packages will be published
	licences   []file // of kdrill and of everything in it
	programs   []program
}

// program is kdrill for one platform.
type program struct {
	os, arch string // as in Go
	data     []byte
}

const (
	summary = "A Kafka cluster with a schema registry and faults for tests, without Docker"
	licence = "Apache-2.0"
	// draftVersion is the version in the sources.
	draftVersion = "0.0.0"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "pack:", err)
		os.Exit(1)
	}
}

func run() error {
	var r release
	flag.StringVar(&r.version, "version", "", "version of the release, such as 1.2.0")
	flag.StringVar(&r.sources, "sources", "sdk", "folder with the sources of the packages")
	flag.StringVar(&r.classes, "classes", "", "folder with the compiled package for Java")
	flag.StringVar(&r.out, "out", "dist", "folder for the packages")
	flag.BoolVar(&r.registries, "for-registries", false, "let npm install the program from its registry")
	moment := flag.Int64("time", 0, "time of all files, in seconds since 1970")
	in := flag.String("in", "", "folder with LICENSE, THIRD-PARTY-NOTICES, and the program of each platform as OS-ARCH/kdrill")
	flag.Parse()
	r.moment = time.Unix(*moment, 0).UTC()
	for _, name := range []string{"LICENSE", "THIRD-PARTY-NOTICES"} {
		data, err := os.ReadFile(filepath.Join(*in, name))
		if err != nil {
			return err
		}
		r.licences = append(r.licences, file{name: name, data: data})
	}
	for _, platform := range flag.Args() {
		var p program
		var err error
		p.os, p.arch, _ = strings.Cut(platform, "/")
		if wheelPlatforms[p.name()] == nil {
			return fmt.Errorf("there are no packages for %s: use linux or darwin, with amd64 or arm64", platform)
		}
		if p.data, err = os.ReadFile(filepath.Join(*in, p.name(), "kdrill")); err != nil {
			return err
		}
		r.programs = append(r.programs, p)
	}
	return errors.Join(r.python(), r.node(), r.java(), r.images())
}

func (p program) name() string { return p.os + "-" + p.arch }

func (p program) at(name string) file { return file{name: name, data: p.data, mode: 0o755} }

// write writes a package.
func (r *release) write(name string, data []byte) error {
	path := filepath.Join(r.out, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, data, 0o644)
}
