package clients

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/admin/kclient"
	"kdrill/admin/records/samples"
	"kdrill/cluster/measure"
	"kdrill/cmd/cli"
	"kdrill/internal/userfile"
)

// addFlags has the values of the flags.
type addFlags struct {
	addition measure.Addition
	yes      bool

	sample    samples.Sample
	file      string
	isExample bool
	headers   []string
}

func newClientAdd(a *cli.App) *cobra.Command {
	var f addFlags
	c := &cobra.Command{
		Use:   "add TOPIC",
		Short: "Start one more consumer or writer on TOPIC itself",
		Long: `Start one more consumer or writer on TOPIC itself.

By default, a consumer joins the group TOPIC.readers. A new group reads only new records, unless you add --from-beginning. A
consumer that joins an existing group continues at the group's offsets. If an identical client was stopped or killed, kdrill restarts
that client instead of adding one.
"kdrill stop consumer-2" stops one client, and "kdrill client stop" removes all of them with their groups.

A writer sends numbered test records, which "kdrill client stop" checks for loss. With --value, --sample or --example, the writer
instead sends copies of a sample, encoded with the topic's schemas. kdrill cannot check those copies for loss.

A sample can contain placeholders: {{counter}} counts from 1, {{random}} is a
number of nine digits, {{uuid}} a random UUID, {{time}} the time in RFC 3339, and {{millis}} the milliseconds since 1970.
Other text in braces is sent unchanged. To send a placeholder literally, write {{{{ instead of its {{.

The file of --sample contains either a value, or a whole record with its key and headers, as printed by "kdrill tail -o json" or
"kcat -J".`,
		Example: "  kdrill client add orders\n  kdrill client add orders --writer\n" +
			`  kdrill client add orders --writer --count 500 --key '{{random}}' --value '{"id": {{counter}}}'` + "\n" +
			"  kdrill client add orders --group slow --rate 5/s --from-beginning",
		Args: cli.OneArg("name of the topic"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := a.RefuseEarly(); err != nil {
				return err
			}
			f.addition.Topic = args[0]
			if err := cmp.Or(f.checkKinds(cmd.Flags()), f.readSample(a, cmd.Flags())); err != nil {
				return err
			}
			cli.NameCluster(a)
			if f.addition.IsWriter && !f.yes {
				if err := confirmWriter(cmd.Context(), &a.Streams, f.addition); err != nil {
					return err
				}
			}
			if f.addition.Sample == nil {
				return addClient(cmd.Context(), a, f.addition, nil)
			}
			return a.WithClient(cmd.Context(), func(client *kclient.Client) error { return f.addSampleWriter(cmd.Context(), a, client) })
		},
	}
	f.define(c.Flags())
	return c
}

func (f *addFlags) define(flags *pflag.FlagSet) {
	flags.BoolVar(&f.addition.IsWriter, "writer", false, "start a writer instead of a consumer; its records stay in the topic")
	flags.TextVar(&f.addition.Rate, "rate", measure.Rate(0),
		"`RATE` at which a writer sends records, such as 3/s, without probes; for a consumer, the maximum rate")
	flags.TextVar(&f.addition.Count, "count", measure.Count(0),
		"stop after `N` records; a writer then sends no probes (extra records that measure outages)")
	flags.Lookup("rate").DefValue = "" // the help shows no default
	flags.Lookup("count").DefValue = ""
	flags.StringVar(&f.addition.Group, "group", "",
		"group of the consumer: a new one, or a group of kdrill's own consumers, such as the demo's")
	flags.BoolVar(&f.addition.FromBeginning, "from-beginning", false, "let a new group read the existing records, too")

	flags.StringVar(&f.sample.Value, "value", "", "value of the sample; JSON if the topic has a schema")
	flags.StringVar(&f.file, "sample", "", "`FILE` with the sample: its value, or a line of \"kdrill tail -o json\"")
	flags.BoolVar(&f.isExample, "example", false, "use the example of the topic's schema as the sample")
	flags.StringVar(&f.sample.Key, "key", "", "key of the sample")
	flags.StringArrayVar(&f.headers, "header", nil, "header of the sample, as NAME=VALUE; may be repeated")
	flags.StringVar(&f.sample.Subjects.Value.Name, "subject", "", "schema of the values instead of the topic's; none for plain text")
	flags.StringVar(&f.sample.Subjects.Value.Message, "message", "", "Protobuf message of the values, if their schema has several")
	flags.StringVar(&f.sample.Subjects.Key.Name, "key-subject", "", "like --subject, for the keys")
	flags.StringVar(&f.sample.Subjects.Key.Message, "key-message", "", "like --message, for the keys")
	flags.BoolVarP(&f.yes, "yes", "y", false, "do not ask for confirmation")
}

// A sample needs one of its sources. The details add to it.
var (
	sampleSources = []string{"value", "sample", "example"}
	sampleDetails = []string{"key", "header", "subject", "message", "key-subject", "key-message"}
)

func changedFlags(flags *pflag.FlagSet, names ...string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !flags.Changed(name) })
}

// checkKinds refuses flags that do not belong together.
func (f *addFlags) checkKinds(flags *pflag.FlagSet) error {
	sources, details := changedFlags(flags, sampleSources...), changedFlags(flags, sampleDetails...)
	switch ofSample := slices.Concat(sources, details); {
	case f.addition.IsWriter && f.addition.Group != "":
		return cli.Usagef("client add --group is for a consumer, and not for --writer")
	case f.addition.IsWriter && f.addition.FromBeginning:
		return cli.Usagef("client add --from-beginning is for a consumer, and not for --writer")
	case len(ofSample) > 0 && !f.addition.IsWriter:
		return cli.Usagef("client add --%s needs --writer", ofSample[0])
	case len(sources) > 1:
		return cli.Usagef("client add --%s and --%s exclude each other: choose one", sources[0], sources[1])
	case len(sources) == 0 && len(details) > 0:
		return cli.Usagef("client add --%s needs a sample: add --value, --sample or --example", details[0])
	}
	return nil
}

// readSample gives the addition the sample that the flags describe, if any. That of --example still lacks its value.
func (f *addFlags) readSample(a *cli.App, flags *pflag.FlagSet) error {
	if !flags.Changed("value") && !flags.Changed("sample") && !f.isExample {
		return nil
	}
	s := &f.sample
	if flags.Changed("sample") {
		data, err := userfile.Read(f.file)
		if err != nil {
			return fmt.Errorf("the sample: %w", err)
		}
		read, isWhole, err := samples.Read(f.file, data)
		if err != nil {
			return fmt.Errorf("sample %s: %w", f.file, err)
		}
		a.PrintWarning(samples.DescribeReading(f.file, isWhole))
		s.Value, s.Headers = read.Value, read.Headers
		if !flags.Changed("key") {
			s.Key = read.Key
		}
	}
	for _, pair := range f.headers {
		name, value, ok := strings.Cut(pair, "=")
		if !ok {
			return cli.Usagef("--header %s: write name=value", pair)
		}
		s.Headers = append(s.Headers, samples.Header{Name: name, Value: value})
	}

	f.addition.Sample = s
	if err := f.addition.Check(); err != nil && !f.isExample {
		return cli.Usage(err)
	}
	if foreign := s.ForeignPlaceholder(); foreign != "" {
		a.PrintWarning(foreign + " is sent unchanged: the placeholders are " + samples.Placeholders)
	}
	return nil
}

func confirmWriter(ctx context.Context, w *cli.Streams, a measure.Addition) error {
	if !w.Asks(false) {
		return cli.Usagef("client add --writer writes to topic %s itself: add --yes to confirm", a.Topic)
	}
	what, notice := "test records", ""
	if a.Sample != nil {
		what, notice = "records like the sample", " They cannot be checked for loss."
	}
	return w.Confirm(ctx, false, "Write "+what+" to topic "+a.Topic+"? They stay in the topic, and its consumers receive them."+notice)
}

func (f *addFlags) addSampleWriter(ctx context.Context, a *cli.App, client *kclient.Client) error {
	if f.isExample {
		example, err := samples.WithExample(ctx, client, f.addition.Topic, f.sample)
		if err != nil {
			return a.Advise(err)
		}
		f.addition.Sample = &example
	}
	return addClient(ctx, a, f.addition, client)
}

// addClient starts a client. Only a sample needs the connection.
func addClient(ctx context.Context, a *cli.App, addition measure.Addition, connection *kclient.Client) error {
	team, err := Team(ctx, a, "command line")
	if err != nil {
		return err
	}
	if err := a.Allowed(); err != nil {
		return err
	}
	connect := func(context.Context) (*kclient.Client, error) { return connection, nil }
	added, err := measure.ByHand{Team: team, Connect: connect}.Add(ctx, addition)
	if err != nil {
		return a.Advise(err)
	}
	if addition.Sample != nil {
		added += " Records like a sample cannot be checked for loss."
	}
	return printClients(ctx, a, team, added)
}
