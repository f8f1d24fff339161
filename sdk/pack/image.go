package main

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"
)

// imageUser has the id of the user in Apache's image, so that its volumes stay writable.
const imageUser = 1000

// images writes a container image for each program for Linux, in the format of "docker save". It has one layer and no base image.
func (r *release) images() error {
	for _, p := range r.programs {
		if p.os != "linux" {
			continue
		}
		var folders []file
		for name := range strings.FieldsSeq("etc/ etc/kafka/ mnt/ mnt/shared/ usr/ usr/bin/ usr/share/ usr/share/kdrill/ var/ var/lib/ var/lib/kafka/") {
			folders = append(folders, file{name: name, mode: 0o755})
		}
		for name := range strings.FieldsSeq("etc/kafka/secrets/ mnt/shared/config/ var/lib/kafka/data/") {
			folders = append(folders, file{name: name, mode: 0o775, owner: imageUser})
		}
		layer := r.tar(slices.Concat(folders, []file{{name: "tmp/", mode: 0o1777}, p.at("usr/bin/kdrill")}, below("usr/share/kdrill", r.licences...)))
		config := jsonFile("", map[string]any{
			"architecture": p.arch, "os": p.os, "created": r.moment,
			"rootfs": map[string]any{"type": "layers", "diff_ids": []string{fmt.Sprintf("sha256:%x", sha256.Sum256(layer))}},
			"config": map[string]any{
				"User": fmt.Sprintf("%d:%[1]d", imageUser), "Env": []string{"PATH=/usr/bin", "HOME=/tmp"}, "WorkingDir": "/",
				"Cmd": []string{"kdrill", "node", "container"}, "ExposedPorts": map[string]any{"9092/tcp": struct{}{}},
				"Healthcheck": map[string]any{"Test": []string{"CMD", "kdrill", "node", "container", "--check"}, "Interval": 2 * time.Second, "Retries": 15},
				"Labels":      map[string]string{"org.opencontainers.image.version": r.version, "org.opencontainers.image.licenses": licence},
			},
		})
		config.name = fmt.Sprintf("%x.json", sha256.Sum256(config.data))
		// With localhost in its name, a missing image is not pulled from a public registry.
		manifest := jsonFile("manifest.json", []map[string]any{{"Config": config.name, "RepoTags": []string{"localhost/kdrill:" + r.version}, "Layers": []string{"layer.tar"}}})
		if err := r.write(fmt.Sprintf("kdrill-image-%s-%s.tar.gz", r.version, p.name()), r.tarGzip([]file{manifest, config, {name: "layer.tar", data: layer}})); err != nil {
			return err
		}
	}
	return nil
}
