package security

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"kdrill/internal/lazy"
	"kdrill/internal/properties"
	"kdrill/internal/userfile"
)

// A value may refer to another place: ${NAME:KEY} and ${NAME:PATH:KEY} are replaced by the provider NAME of
// config.providers.

var variable = lazy.Regexp(`\$\{([^}:]*):(?:([^}]*?):)?([^}]*?)\}`)

const (
	providers   = "config.providers"
	envProvider = "org.apache.kafka.common.config.provider.EnvVarConfigProvider"
)

// unprovided is a setting that still has a variable. The reason quotes nothing, because the value may be a password.
type unprovided struct{ key, reason string }

// provide replaces the variables of Apache's own providers. Variables with another name, or without a value, are not
// changed, and [file.checkProvided] refuses them.
func (f *file) provide() (err error) {
	names := properties.List(f.get(providers))
	for _, key := range f.keys {
		if !slices.Contains(used, key) {
			continue
		}
		f.values[key] = variable().ReplaceAllStringFunc(f.values[key], func(whole string) string {
			m := variable().FindStringSubmatch(whole)
			if !slices.Contains(names, m[1]) {
				const advice = "it refers to a provider that config.providers does not list: add the provider and its class, " +
					"as in config.providers=env and config.providers.env.class=" + envProvider
				f.unprovided = append(f.unprovided, unprovided{key, advice})
				return whole
			}
			value, found, wrong := f.provided(m[1], f.locate(m[2]), m[3])
			if wrong != nil && err == nil {
				err = f.errorf(key, "%v", wrong)
			}
			if !found {
				f.unprovided = append(f.unprovided, unprovided{key, "it refers to a variable that has no value: set that variable"})
				return whole
			}
			return value
		})
	}
	return err
}

// checkProvided returns an error if a key with one of the prefixes still has a variable. Its name must not be sent as a password.
func (f *file) checkProvided(prefixes ...string) error {
	for _, u := range f.unprovided {
		if slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(u.key, prefix) }) {
			return f.errorf(u.key, "%s", u.reason)
		}
	}
	return nil
}

// provided returns a provider's value for a key.
func (f *file) provided(name, path, key string) (value string, found bool, err error) {
	class := f.get(providers + "." + name + ".class")
	param := func(key string) string { return f.get(providers + "." + name + ".param." + key) }
	switch class[strings.LastIndexByte(class, '.')+1:] {
	case "EnvVarConfigProvider":
		allowed, err := regexp.Compile(`^(?:` + param("allowlist.pattern") + `)`)
		if err != nil || param("allowlist.pattern") != "" && !allowed.MatchString(key) {
			return "", false, fmt.Errorf("%s.%s.param.allowlist.pattern does not allow this variable", providers, name)
		}
		value, found = os.LookupEnv(key)
		return value, found, nil
	case "FileConfigProvider":
		if !inside(path, param("allowed.paths")) {
			return "", false, fmt.Errorf("%s.%s.param.allowed.paths does not allow this file", providers, name)
		}
		data, err := readFile(path)
		if err != nil {
			return "", false, err
		}
		other, err := read(path, data)
		if err != nil {
			return "", false, err
		}
		value, found = other.values[key]
		return value, found, nil
	case "DirectoryConfigProvider":
		if !inside(path, param("allowed.paths")) || filepath.Base(key) != key {
			return "", false, fmt.Errorf("%s.%s.param.allowed.paths does not allow this file", providers, name)
		}
		data, err := userfile.Text(filepath.Join(path, key))
		return string(data), err == nil, err
	}
	return "", false, fmt.Errorf("%s.%s.class is not supported: write the value directly, or use Apache's FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider", providers, name)
}

// inside reports whether a path is in the allowed list or below one of its entries. Without a list, all paths are
// allowed.
func inside(path, allowed string) bool {
	list := properties.List(allowed)
	return len(list) == 0 || slices.ContainsFunc(list, func(folder string) bool {
		rest, err := filepath.Rel(userfile.Absolute(userfile.Expand(folder)), userfile.Absolute(path))
		return err == nil && filepath.IsLocal(rest)
	})
}
