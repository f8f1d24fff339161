package measure

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/cluster"
	"kdrill/internal/plain"
	"kdrill/internal/properties"
	"kdrill/node/client"
)

// This file keeps the clients of a copy away from its original. kdrill's own clients also check the cluster's id on each connection.

// moveToCopy returns the clients without the addresses of other clusters, if the cluster is a copy.
func (t Team) moveToCopy(status cluster.Status, clients []Client) ([]Client, error) {
	if status.CopyOf == nil {
		return clients, nil
	}
	spec, err := t.Cluster.Spec()
	if err != nil {
		return nil, err
	}
	clients = slices.Clone(clients)
	for i := range clients {
		var warnings []string
		if clients[i].Run == "" {
			warnings = clients[i].useCopy(&spec)
		} else if warnings, err = clients[i].findOriginal(&spec, os.Environ()); err != nil {
			return nil, err
		}
		for _, text := range warnings {
			if t.Warn != nil {
				t.Warn(plain.Line(text))
			}
		}
	}
	return clients, nil
}

// useCopy removes the addresses from the settings, unless all are listeners of the copy. The login is removed with them: the copy's own
// addresses take none, and it must not receive the original's password.
func (c *Client) useCopy(spec *cluster.Spec) (warnings []string) {
	file := c.Settings["command.config"]
	addresses := cmp.Or(c.Settings["bootstrap.servers"], client.Brokers(file))
	isOther := func(address string) bool { return !spec.ListensAt(address) }
	if !slices.ContainsFunc(properties.List(addresses), isOther) {
		return nil
	}
	text := fmt.Sprintf("%s connects to the copy at %s instead of %s", c.Name, spec.Bootstrap()[0], addresses)
	if file != "" {
		text += ", and does not use " + filepath.Base(file)
	}
	c.Settings = maps.Clone(c.Settings)
	for _, key := range []string{"bootstrap.servers", "command.config", "token.command"} {
		delete(c.Settings, key)
	}
	return []string{text}
}

// findOriginal fails if the user's program is given the original, because kdrill cannot redirect it. [usualSettingsFiles] only get a
// warning: they name the original in most projects, and the variables of the copy override them.
func (c *Client) findOriginal(spec *cluster.Spec, environment []string) (warnings []string, err error) {
	variables := inheritedValues(spec, environment)
	given, usual := readProgramFiles(os.Expand(c.Run, func(name string) string { return variables[name] }))
	given["its command"] = c.Run
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		given["the variable "+name] = variables[name]
		if strings.HasSuffix(name, "SCHEMA_REGISTRY_URL") && variables[name] != "" {
			warnings = append(warnings, fmt.Sprintf("%s may use another cluster's registry, from the variable %s: "+
				"--schemas gives a copy its own", c.Name, name))
		}
	}

	describe := func(texts map[string]string) (uses []string) {
		for _, place := range slices.Sorted(maps.Keys(texts)) {
			if found := spec.FindOriginal(texts[place]); found != "" {
				const format = "%s may use the original, %s: %s names %s; the copy's address is in BOOTSTRAP_SERVERS"
				uses = append(uses, fmt.Sprintf(format, c.Name, spec.CopyOf.Name, place, found))
			}
		}
		return uses
	}
	if uses := describe(given); len(uses) > 0 {
		return nil, errors.New(plain.Line(uses[0]) + ". Nothing was started: remove the original there")
	}
	return append(warnings, describe(usual)...), nil
}

// inheritedValues returns the variables that the copy does not replace.
func inheritedValues(spec *cluster.Spec, environment []string) map[string]string {
	values := cluster.ValuesOf(cluster.WithoutRegistry(environment))
	for name := range cluster.ValuesOf(spec.ProgramVariables("")) {
		delete(values, name)
	}
	return values
}

// usualSettingsFiles are the files that frameworks read without being told to.
var usualSettingsFiles = []string{
	".env", "*.properties", "application*.y*ml", "appsettings*.json", "config/*", "src/main/resources/application*",
}

const (
	maxProgramFiles    = 200
	maxProgramFileSize = 1 << 20
)

// readProgramFiles returns the texts of the files that a command names and of those that these name, and then of [usualSettingsFiles].
func readProgramFiles(command string) (named, usual map[string]string) {
	named, usual = map[string]string{}, map[string]string{}
	read := func(texts map[string]string, paths []string) {
		for _, path := range paths {
			path = filepath.Clean(path)
			if _, isRead := named[path]; isRead || len(texts) >= maxProgramFiles {
				continue
			}
			if text, ok := readSmallText(path); ok {
				texts[path] = text
			}
		}
	}
	read(named, splitPaths(command))
	for _, text := range slices.Sorted(maps.Values(named)) {
		read(named, splitPaths(text))
	}
	for _, pattern := range usualSettingsFiles {
		paths, _ := filepath.Glob(pattern) // the patterns are valid
		read(usual, paths)
	}
	return named, usual
}

// splitPaths returns the words of a text that could be paths, also from forms such as --config=FILE, @FILE and file:FILE.
func splitPaths(text string) []string {
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \t\r\n\"'`=:@,;<>()|&", r) })
	for _, quote := range []string{`"`, `'`} { // a quoted path may have spaces
		words = append(words, strings.Split(text, quote)...)
	}
	if home, err := os.UserHomeDir(); err == nil {
		for i, word := range words {
			if rest, ok := strings.CutPrefix(word, "~/"); ok {
				words[i] = filepath.Join(home, rest)
			}
		}
	}
	slices.Sort(words)
	return slices.Compact(words)
}

// readSmallText leaves out programs, and files such as pipes that would block or lose their contents.
func readSmallText(path string) (text string, ok bool) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return "", false
	}
	if info.Size() == 0 || info.Size() > maxProgramFileSize {
		return "", false
	}
	data, err := os.ReadFile(path)
	return string(data), err == nil && !slices.Contains(data, 0)
}
