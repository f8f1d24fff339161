package console

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"kdrill/admin/contexts"
	"kdrill/cmd/cli"
	"kdrill/internal/document"
	"kdrill/internal/spelling"
	"kdrill/internal/stored"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// settable are the flags of the console whose defaults the user can set in a file.
var settable = []string{"theme", "mouse", "refresh", "read-only", "remember", "glyphs"}

// applySettings sets flags that the command line does not contain to the values in the user's file, and returns the user's keys.
func applySettings(w *cli.Streams, flags *pflag.FlagSet) (ui.Keymap, error) {
	dir, err := contexts.Dir()
	if err != nil { // without a home folder there is no file
		return ui.Keymap{}, nil
	}
	settings, err := contexts.LoadSettings(dir)
	if err != nil {
		return ui.Keymap{}, cli.Usage(err)
	}
	path, keys := contexts.SettingsPath(dir), settings[keysSetting]
	delete(settings, keysSetting)
	keymap, unknown, err := readKeys(&keys)
	if err != nil {
		return ui.Keymap{}, cli.Usagef("%s: %w", path, err)
	}
	names := append(slices.Clone(settable), keysSetting)
	for name, value := range settings {
		switch {
		case stored.Misspelt(name, names) == "": // another release may know it
			unknown = append(unknown, stored.UnknownKey{Name: name, Line: value.Line})
		case !slices.Contains(settable, name):
			return ui.Keymap{}, cli.Usagef("%s: unknown setting %s: %s", path, name, spelling.Meant(name, names))
		default:
			if err := setDefault(flags.Lookup(name), &value); err != nil {
				return ui.Keymap{}, cli.Usagef("%s: %w", path, err)
			}
		}
	}
	for _, key := range unknown {
		fmt.Fprintf(w.Err, "kdrill: %s: %s\n", path, key)
	}
	return keymap, nil
}

// setDefault sets a flag, unless the command lacks it or its line contains it.
func setDefault(flag *pflag.Flag, value *yaml.Node) error {
	if flag == nil || flag.Changed {
		return nil
	}
	text := value.Value
	if flag.Value.Type() == "bool" { // YAML also accepts yes and on
		var on bool
		if err := value.Decode(&on); err != nil {
			return fmt.Errorf("%s: must be true or false", flag.Name)
		}
		text = strconv.FormatBool(on)
	}
	if err := flag.Value.Set(text); err != nil {
		return fmt.Errorf("%s: %w", flag.Name, err)
	}
	return checkSetting(flag.Name, text)
}

// checkSetting accepts a theme whose file is missing: the console then opens with a notice.
func checkSetting(name, value string) error {
	if err := checkLook(name, value); !errors.Is(err, themes.ErrMissing) {
		return err
	}
	return nil
}

// settingJSON is a setting of the console.
type settingJSON struct {
	Name    string `json:"name"`
	Value   string `json:"value"`
	Default string `json:"default"`
	Meaning string `json:"meaning"`
}

func NewConfig(w *cli.Streams) *cobra.Command {
	return &cobra.Command{
		Use:   "config",
		Short: "Show the settings of the console, and the file that changes them",
		Long: "Show the settings of the console, and the file that changes them.\n\n" +
			"The file contains lines such as \"theme: light\" or \"refresh: 2s\". Flags on the command line override it. " +
			"\"read-only: false\" has no effect:\n" +
			"to allow changes on a cluster that kdrill did not start, press ctrl+o or add the flag --read-only=false.\n\n" +
			"Below \"keys:\", an indented line such as \"kill: f9\" changes a key. To see the names of all actions, press ? and then " +
			"tab in the console.\n\n" +
			"The console remembers filters, columns and sort orders in a file of its own. " +
			"\"remember: false\" switches this off, and you may delete the file.",
		Args: cli.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			dir, err := contexts.Dir()
			if err != nil {
				return err
			}
			flags := newConsoleFlags()
			keymap, err := applySettings(w, flags)
			if err != nil {
				return err
			}
			if err := cli.CheckTheme(flags.Lookup("theme").Value.String()); err != nil {
				return cli.Usagef("%s: %w", contexts.SettingsPath(dir), err)
			}
			if _, err := contexts.LoadLayouts(dir); err != nil {
				fmt.Fprintf(w.Err, "kdrill: %v\n", err)
			}
			out := struct {
				Path     string        `json:"path"`
				Exists   bool          `json:"exists"`
				Settings []settingJSON `json:"settings"`
				// Layouts is the file of the remembered filters, columns and sort orders.
				Layouts string    `json:"layouts"`
				Keys    []keyJSON `json:"keys,omitempty"`
			}{Path: contexts.SettingsPath(dir), Layouts: contexts.LayoutsPath(dir), Keys: changedKeys(keymap)}
			_, err = os.Stat(out.Path)
			out.Exists = err == nil
			table := document.NewTable(
				tabular.Name.Titled("setting"), tabular.Text.Titled("value"), tabular.Text.Titled("meaning"),
			)
			for _, name := range settable {
				f := flags.Lookup(name)
				out.Settings = append(out.Settings, settingJSON{name, f.Value.String(), f.DefValue, f.Usage})
				table.Add(name, f.Value, f.Usage)
			}
			for _, k := range out.Keys {
				table.Add("keys: "+k.Action, cmp.Or(strings.Join(k.Keys, " "), ui.NoKey), "instead of "+strings.Join(k.Default, " "))
			}
			if w.Output == "json" {
				return w.PrintJSON(out)
			}
			state := ""
			if !out.Exists {
				state = " (does not exist yet)"
			}
			fmt.Fprintf(w.Out, "file: %s%s\n\n", out.Path, state)
			cli.PrintTable(w.Out, table)
			_, err = fmt.Fprintf(w.Out, "\nfilters, columns and sort orders are remembered in %s\n", out.Layouts)
			return err
		},

		Annotations: cli.ActsOn(cli.NoCluster),
	}
}
