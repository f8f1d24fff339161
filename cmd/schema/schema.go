// Package schema has the commands for the schema registry.
package schema

import (
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/inspect"
	"kdrill/admin/operate"
	"kdrill/admin/records/schemas"
	"kdrill/cmd/cli"
)

func NewSchema(lister cli.Lister, changer cli.Changer, w *cli.Streams) *cobra.Command {
	c := &cobra.Command{
		Use:   "schema",
		Short: "Describe, compare, check, register or delete schemas",
		Args:  cli.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Services),
	}
	c.AddCommand(newSchemaDescribe(lister), newSchemaVersions(lister), newSchemaDiff(lister), newSchemaTopics(lister),
		newSchemaCheck(lister, w), newSchemaRegister(changer, w), newSchemaCompatibility(lister, changer), newSchemaDelete(changer))
	return c
}

func newSchemaDescribe(lister cli.Lister) *cobra.Command {
	var page inspect.Versions
	c := &cobra.Command{
		Use:     "describe SUBJECT",
		Short:   "Show a schema, its compatibility level and its references",
		Example: "  kdrill schema describe orders-value\n  kdrill schema describe orders-value --version 2",
		Args:    cli.OneArg("subject"),
		RunE: func(c *cobra.Command, args []string) error {
			page.Subject = args[0]
			if page.Only == 0 {
				page.Only = inspect.Latest
			}
			return lister.Describe(c, page)
		},
	}
	c.Flags().IntVar(&page.Only, "version", 0, "number of the version (default: the latest)")
	return c
}

func newSchemaVersions(lister cli.Lister) *cobra.Command {
	return &cobra.Command{
		Use:     "versions SUBJECT",
		Short:   "List the versions of a subject",
		Example: "  kdrill schema versions orders-value",
		Args:    cli.OneArg("subject"),
		RunE:    func(c *cobra.Command, args []string) error { return lister.List(c, inspect.Versions{Subject: args[0]}) },
	}
}

func newSchemaTopics(lister cli.Lister) *cobra.Command {
	return &cobra.Command{
		Use:   "topics [SUBJECT]",
		Short: "List the topics that use a schema",
		Long: "List the topics that use a schema. A topic is listed if its newest records have the schema, or if the subject is named " +
			"after the topic, as orders-value is after orders. The last column says which of the two applies.",
		Example: "  kdrill schema topics orders-value",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			return lister.List(c, inspect.SchemaTopics{Subject: strings.Join(args, "")})
		},
	}
}

func newSchemaDiff(lister cli.Lister) *cobra.Command {
	return &cobra.Command{
		Use:     "diff SUBJECT [FROM [TO]]",
		Short:   "Compare two versions of a subject, by default the latest two",
		Example: "  kdrill schema diff orders-value\n  kdrill schema diff orders-value 1 3",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) < 1 || len(args) > 3 {
				return cli.Usagef("%s: give a subject, and up to two versions", c.CommandPath())
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			page := inspect.SchemaDiff{Subject: args[0]}
			for i, to := range []*int{&page.From, &page.To}[:len(args)-1] {
				n, err := strconv.Atoi(args[i+1])
				if err != nil || n < 1 {
					return cli.Usagef("schema diff: %q is not a version: write a number, such as 3", args[i+1])
				}
				*to = n
			}
			return lister.List(c, page)
		},
	}
}

// schemaFile has the flags of commands that read a schema from a file.
type schemaFile struct {
	kind       string
	references []string
}

func (f *schemaFile) flags(c *cobra.Command) {
	c.Flags().StringVar(&f.kind, "type", "", "avro, protobuf or json (default: from the name and the text of the file)")
	c.Flags().StringArrayVar(&f.references, "reference", nil,
		"another schema that this one needs, as NAME=SUBJECT:VERSION; may be repeated")
}

const schemaFileHelp = "The file has a schema of Avro, Protobuf or JSON Schema; - reads standard input. " +
	"If the schema refers to others, name each of them with --reference:\n" +
	"NAME is the full name of an Avro type, the path of a Protobuf import, or the URL in $ref.\n" +
	"A new version keeps the references of the previous one that it still needs."

func (f *schemaFile) read(w *cli.Streams, path string) (s sr.Schema, err error) {
	text, err := w.ReadFile(path)
	if err != nil {
		return s, err
	}
	if s, err = schemas.Parse(path, text, f.kind, f.references); err != nil {
		return s, cli.Usage(err)
	}
	return s, nil
}

func newSchemaCheck(lister cli.Lister, w *cli.Streams) *cobra.Command {
	var file schemaFile
	c := &cobra.Command{
		Use:   "check SUBJECT FILE",
		Short: "Check whether a schema is compatible with a subject, without registering it",
		Long: "Check whether a schema is compatible with a subject, without registering it. " +
			"An incompatible schema ends the command with status 1.\n\n" + schemaFileHelp,
		Example: "  kdrill schema check orders-value order.avsc",
		Args:    cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			schema, err := file.read(w, args[1])
			if err != nil {
				return err
			}
			return lister.List(c, inspect.SchemaCheck{Subject: args[0], Schema: schema})
		},
	}
	file.flags(c)
	return c
}

func newSchemaRegister(changer cli.Changer, w *cli.Streams) *cobra.Command {
	var f cli.ChangeFlags
	var file schemaFile
	c := &cobra.Command{
		Use:     "register SUBJECT FILE",
		Short:   "Add a version to a subject",
		Long:    "Add a version to a subject, which is created if it does not exist.\n\n" + schemaFileHelp,
		Example: "  kdrill schema register orders-value order.avsc",
		Args:    cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			if err := f.Refuse(changer); err != nil {
				return err
			}
			schema, err := file.read(w, args[1])
			if err != nil {
				return err
			}
			return changer.Change(c, f, operate.RegisterSchema{Subject: args[0], File: args[1], Schema: schema})
		},
	}
	file.flags(c)
	return f.IfNotExists(f.Define(c))
}

func newSchemaCompatibility(lister cli.Lister, changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var level string
	var unset bool
	c := &cobra.Command{
		Use:   "compatibility [SUBJECT]",
		Short: "Show or set the compatibility level of a subject, or the global one",
		Long: "Show or set the compatibility level of a subject, or the global one. " +
			"The global level applies to all subjects without one of their own.\n\n" +
			"The levels are " + strings.Join(schemas.Levels, ", ") + ". With BACKWARD, consumers with the new schema can read\n" +
			"records of the previous version. With FORWARD, consumers with the previous schema can read new records.",
		Example: "  kdrill schema compatibility\n  kdrill schema compatibility orders-value --set FULL",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			subject := strings.Join(args, "")
			switch {
			case level != "" && unset:
				return cli.Usagef("--set and --unset exclude each other: give one of them")
			case unset && subject == "":
				return cli.Usagef("schema compatibility: the global level cannot be removed: name a subject, or use --set")
			case level == "" && !unset:
				return lister.List(c, inspect.Compatibility{Subject: subject})
			}
			level = strings.ToUpper(level)
			var known sr.CompatibilityLevel
			if err := known.UnmarshalText([]byte(level)); err != nil && level != "" {
				return cli.Usagef("--set %s: must be one of %s", level, strings.Join(schemas.Levels, ", "))
			}
			return changer.Change(c, f, operate.SetCompatibility{Subject: subject, Level: level})
		},
	}
	c.Flags().StringVar(&level, "set", "", "the new level, such as BACKWARD")
	c.Flags().BoolVar(&unset, "unset", false, "remove the subject's own level, so that the global one applies")
	return f.Define(c)
}

func newSchemaDelete(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var o operate.DeleteSchema
	c := &cobra.Command{
		Use:   "delete SUBJECT…",
		Short: "Delete subjects or some of their versions",
		Long: "Delete subjects or some of their versions. The registry keeps deleted schemas, so that records can still be decoded.\n" +
			"With --permanent, it forgets them, and records with these schemas can no longer be decoded.",
		Example: "  kdrill schema delete orders-value --version 1",
		Args:    cli.SomeArgs("subject"),
		RunE: func(c *cobra.Command, args []string) error {
			if o.Subjects = args; len(args) > 1 && len(o.Versions) > 0 {
				return cli.Usagef("schema delete: --version needs a single subject")
			}
			return changer.Change(c, f, o)
		},
	}
	c.Flags().IntSliceVar(&o.Versions, "version", nil, "delete only these versions")
	c.Flags().BoolVar(&o.Permanent, "permanent", false, "delete permanently")
	return f.IfExists(f.Define(c))
}
