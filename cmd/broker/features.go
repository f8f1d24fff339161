package broker

import (
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/operate"
	"kdrill/admin/phrases"
	"kdrill/cmd/cli"
)

func NewFeatures(lister cli.Lister, changer cli.Changer) *cobra.Command {
	c := &cobra.Command{
		Use:   "features",
		Short: "List the features of the cluster, such as metadata.version, with their levels; upgrade or downgrade them",
		Args:  cli.NoArgs,
		RunE:  func(c *cobra.Command, _ []string) error { return lister.List(c, inspect.Features{}) },

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.AddCommand(newFeaturesUpgrade(changer), newFeaturesDowngrade(changer), newFeaturesDisable(changer))
	return c
}

// featureChange returns a command that changes the features in its arguments and in --feature, which Apache's tool has.
func featureChange(
	changer cli.Changer, c *cobra.Command, o *operate.UpdateFeatures, level func(word string) (name, level string, ok bool),
) *cobra.Command {
	var f cli.ChangeFlags
	var features []string
	c.RunE = func(c *cobra.Command, args []string) error {
		o.Levels = map[string]int16{}
		for _, word := range append(args, features...) {
			name, text, ok := level(word)
			if !ok || name == "" {
				return cli.Usagef("%s %s: write FEATURE=LEVEL, such as metadata.version=3.9", c.CommandPath(), word)
			}
			n, err := phrases.ParseLevel(name, text)
			if err != nil {
				return cli.Usage(err)
			}
			o.Levels[name] = n
		}
		if len(o.Levels) == 0 {
			return cli.Usagef("%s: name at least one feature; kdrill features lists them", c.CommandPath())
		}
		return changer.Change(c, f, *o)
	}
	c.Flags().StringArrayVar(&features, "feature", nil, "the same as an argument, as in Apache's kafka-features")
	return f.Define(c)
}

func withLevel(word string) (name, level string, ok bool) { return strings.Cut(word, "=") }

func newFeaturesUpgrade(changer cli.Changer) *cobra.Command {
	return featureChange(changer, &cobra.Command{
		Use:     "upgrade FEATURE=LEVEL…",
		Short:   "Raise the level of features when all nodes run a newer release",
		Example: "  kdrill features upgrade metadata.version=4.0",
	}, &operate.UpdateFeatures{}, withLevel)
}

func newFeaturesDowngrade(changer cli.Changer) *cobra.Command {
	o := &operate.UpdateFeatures{Down: true}
	c := featureChange(changer, &cobra.Command{
		Use:     "downgrade FEATURE=LEVEL…",
		Short:   "Lower the level of features",
		Example: "  kdrill features downgrade transaction.version=1",
	}, o, withLevel)
	unsafeDowngrade(c, o)
	return c
}

func newFeaturesDisable(changer cli.Changer) *cobra.Command {
	o := &operate.UpdateFeatures{Down: true}
	c := featureChange(changer, &cobra.Command{
		Use:     "disable FEATURE…",
		Short:   "Turn features off",
		Example: "  kdrill features disable group.version",
	}, o, func(word string) (name, level string, ok bool) { return word, "0", true })
	unsafeDowngrade(c, o)
	return c
}

func unsafeDowngrade(c *cobra.Command, o *operate.UpdateFeatures) {
	c.Flags().BoolVar(&o.Unsafe, "unsafe", false, "proceed even if the cluster loses metadata that the lower level cannot store")
}
