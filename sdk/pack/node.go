package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

func (r *release) node() error {
	folder := filepath.Join(r.sources, "node")
	files, err := read(folder, ".js", ".ts")
	if err != nil {
		return err
	}
	data, err := os.ReadFile(filepath.Join(folder, "package.json"))
	if err != nil {
		return err
	}
	var main map[string]any
	if err := json.Unmarshal(data, &main); err != nil {
		return err
	}
	write := func(manifest map[string]any, files ...file) error {
		name := strings.NewReplacer("@", "", "/", "-").Replace(fmt.Sprint(manifest["name"])) // as npm pack does with a scope
		return r.write(name+"-"+r.version+".tgz", r.tarGzip(below("package", append(files, jsonFile("package.json", manifest))...)))
	}
	programs, optional := map[string]string{}, map[string]any{}
	for _, p := range r.programs {
		cpu := strings.Replace(p.arch, "amd64", "x64", 1)
		name := fmt.Sprint(main["name"], "-", p.os, "-", cpu)
		programs[name], optional[name] = r.version, map[string]bool{"optional": true}
		manifest := map[string]any{
			"name": name, "version": r.version, "description": "The program kdrill for " + p.name(), "license": licence,
			"os": []string{p.os}, "cpu": []string{cpu}, "preferUnplugged": true, // Yarn must unpack it
		}
		if err := write(manifest, append([]file{p.at("kdrill")}, r.licences...)...); err != nil {
			return err
		}
	}
	main["version"] = r.version
	if r.registries {
		main["optionalDependencies"] = programs
	} else { // npm would look up optional dependencies by name, and could install a stranger's package
		main["peerDependencies"], main["peerDependenciesMeta"] = programs, optional
	}
	return write(main, append(files, r.licences[0])...)
}
