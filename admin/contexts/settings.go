package contexts

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"go.yaml.in/yaml/v3"

	"kdrill/internal/atomicfile"
	"kdrill/internal/commented"
	"kdrill/internal/stored"
	"kdrill/internal/userfile"
)

// Settings are the user's own defaults for flags of the console, by the name of the flag.
type Settings map[string]yaml.Node

// SettingsPath returns the path of the settings in the folder of the configuration.
func SettingsPath(dir string) string { return filepath.Join(dir, "settings.yaml") }

// LoadSettings reads the settings in dir. Without a file there are none.
func LoadSettings(dir string) (Settings, error) {
	path := SettingsPath(dir)
	data, err := readOptional(path)
	if err != nil {
		return nil, err
	}
	all := Settings{}
	if _, err := stored.DecodeYAML(data, &all); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	delete(all, "format")
	return all, nil
}

// SaveSetting sets one value in the settings. The other values and the comments stay.
func SaveSetting(dir, name, value string) error {
	unlock, err := atomicfile.LockFolder(dir)
	if err != nil {
		return err
	}
	defer unlock()
	if _, err := LoadSettings(dir); err != nil {
		return err
	}
	path := SettingsPath(dir)
	old, err := readOptional(path)
	if err != nil {
		return err
	}
	var all Settings
	if err := yaml.Unmarshal(old, &all); err != nil {
		return err
	}
	values := map[string]any{}
	for key, node := range all {
		values[key] = &node
	}
	values[name] = value
	var next yaml.Node
	if err := next.Encode(values); err != nil {
		return err
	}
	data, err := commented.Update(old, &next)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return (&File{dir: dir}).write(filepath.Base(path), data)
}

// readOptional returns the text of a file that need not exist.
func readOptional(path string) ([]byte, error) {
	data, err := userfile.Text(path)
	if !errors.Is(err, fs.ErrNotExist) {
		return data, err
	}
	if err := checkLink(path); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return nil, nil
}

// checkLink returns an error if a file that seems to be missing is a broken link: the user expects its settings to apply.
func checkLink(path string) error {
	if target, err := os.Readlink(path); err == nil {
		return fmt.Errorf("it is a link to %s, which does not exist: repair or remove the link", target)
	}
	return nil
}
