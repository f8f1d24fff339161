package manage

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/inspect"
	"kdrill/admin/operate"
	"kdrill/admin/records/schemas"
	"kdrill/internal/userfile"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

var subjects = Kind{
	Name: "schemas", Also: "subjects registry", Title: "Schemas", Does: "subjects of the schema registry",
	Empty: "The schema registry has no subjects. Press {n} to register a schema from a file.",
	Page:  func(string) inspect.Page { return inspect.Subjects{Deleted: true} },
	Every: time.Minute, // the registry sends all latest schemas
	Keys: func(s Selection) []ui.Key {
		row, _ := rowOf[inspect.SubjectRow](s)
		name, deleted := row.Subject, row.Deleted
		writes := cmp.Or(s.Data.Access.NoWrites, s.None)
		return []ui.Key{
			{
				Keys: "enter", Does: "show the versions of the subject", Hint: "versions", Not: s.None,
				Act: open(contract.SubjectScreen, name),
			},
			{
				Does: "list the topics that use the subject", Label: "list its topics", Not: s.None,
				Act: open(contract.SchemaTopicsScreen, name),
			},
			{
				Keys: "n", Does: "register a schema from a file", Task: ui.Changing, Hint: "register", Not: s.Data.Access.NoWrites,
				Act: func() []ui.Request { return registerSchema(s.Data, name) },
			},
			{
				Keys: "e", Does: "set the compatibility level of the subject", Task: ui.Changing, Hint: "compatibility", Not: writes,
				Act: func() []ui.Request { return setCompatibility(s.Data, name) },
			},
			{
				Keys: "D", Does: "delete the subject; if it is already deleted, permanently", Task: ui.Changing, Hint: "delete",
				Not: writes,
				Act: func() []ui.Request {
					return deleteSchema(operate.DeleteSchema{Subjects: []string{name}, Permanent: deleted}, name)
				},
			},
		}
	},
}

var versions = Kind{
	Name: contract.SubjectScreen, Title: "Schema", Does: "versions of a subject", Example: "orders-value", Parent: contract.ManageScreen,
	Page:  func(subject string) inspect.Page { return inspect.Versions{Subject: subject} },
	Every: time.Minute, // each version is a request
	Marks: true,
	Keys: func(s Selection) []ui.Key {
		chosen, areDeleted := chosenVersions(s)
		tooMany := ""
		if len(chosen) > 2 {
			tooMany = "mark only two versions"
		}
		writes := cmp.Or(s.Data.Access.NoWrites, s.None)
		return []ui.Key{
			{
				Keys: "=", Does: "compare two marked versions, or one with the one before", Hint: "compare", Not: cmp.Or(s.None, tooMany),
				Act: open(contract.SchemaDiffScreen, s.Arg+" "+joinVersions(chosen, "-")),
			},
			{Does: "list the topics that use the subject", Label: "list its topics", Act: open(contract.SchemaTopicsScreen, s.Arg)},
			{
				Keys: "n", Does: "register a new version from a file", Task: ui.Changing, Hint: "register", Not: s.Data.Access.NoWrites,
				Act: func() []ui.Request { return registerSchema(s.Data, s.Arg) },
			},
			{
				Keys: "e", Does: "set the compatibility level of the subject", Task: ui.Changing, Not: writes,
				Act: func() []ui.Request { return setCompatibility(s.Data, s.Arg) },
			},
			{
				Keys: "D", Does: "delete the version; if it is already deleted, permanently", Task: ui.Changing, Hint: "delete",
				Not: writes,
				Act: func() []ui.Request {
					o := operate.DeleteSchema{Subjects: []string{s.Arg}, Versions: chosen, Permanent: areDeleted}
					return deleteSchema(o, s.Arg+" v"+joinVersions(chosen, ","))
				},
			},
		}
	},
}

// chosenVersions returns the marked versions or the selected one, the oldest first, and whether all of them are deleted.
func chosenVersions(s Selection) (numbers []int, areDeleted bool) {
	areDeleted = true
	for _, row := range s.All {
		v, _ := row.Value.(inspect.VersionRow)
		numbers = append(numbers, v.Version)
		areDeleted = areDeleted && v.Deleted
	}
	slices.Sort(numbers)
	return numbers, areDeleted
}

func joinVersions(numbers []int, separator string) string {
	texts := make([]string, len(numbers))
	for i, n := range numbers {
		texts[i] = strconv.Itoa(n)
	}
	return strings.Join(texts, separator)
}

// parseDiff parses SUBJECT, SUBJECT TO or SUBJECT FROM-TO.
func parseDiff(arg string) inspect.Page {
	space := strings.LastIndexByte(arg, ' ')
	first, last, isRange := strings.Cut(arg[space+1:], "-")
	if !isRange {
		first, last = "0", first
	}
	from, errFrom := strconv.Atoi(first)
	to, errTo := strconv.Atoi(last)
	if space < 0 || errFrom != nil || errTo != nil {
		return inspect.SchemaDiff{Subject: arg, Folds: true}
	}
	return inspect.SchemaDiff{Subject: arg[:space], From: from, To: to, Folds: true}
}

var schemaDiff = Kind{
	Name: contract.SchemaDiffScreen, Title: "Schema changes", Does: "changes between two versions of a schema",
	Example: "orders-value 2", Parent: contract.ManageScreen,
	Page: parseDiff,
}

var schemaTopics = Kind{
	Name: contract.SchemaTopicsScreen, Title: "Topics with schema", Does: "topics that use a schema",
	Example: "orders-value", Parent: contract.ManageScreen,
	Empty: "No topic has a name that fits the subject, and the newest records of all topics have other schemas.",
	Page:  func(subject string) inspect.Page { return inspect.SchemaTopics{Subject: subject} },
	Every: time.Minute, // it reads records of all topics
	Keys: func(s Selection) []ui.Key {
		row, _ := rowOf[inspect.TopicSchema](s)
		read := open(contract.RecordsScreen, row.Topic)
		return []ui.Key{{Keys: "enter", Does: "read the records of the topic", Hint: "records", Not: s.None, Act: read}}
	},
}

// rowOf returns the value of the selected row.
func rowOf[T any](s Selection) (value T, ok bool) {
	if s.Row != nil {
		value, ok = s.Row.Value.(T)
	}
	return value, ok
}

func open(screen ui.ScreenName, arg string) func() []ui.Request {
	return func() []ui.Request { return []ui.Request{ui.Open{Screen: screen, Arg: arg}} }
}

// deleteSchema asks before it deletes. For a permanent deletion, the user must type the name.
func deleteSchema(o operate.DeleteSchema, name string) []ui.Request {
	p := contract.Preview{Title: "Delete " + name, Verb: "Delete", Of: o}
	if o.Permanent {
		p.Title, p.Type = "Delete "+name+" permanently", name
	}
	return []ui.Request{p}
}

func setCompatibility(d contract.Data, subject string) []ui.Request {
	const global = "global"
	action := func(v form.Values) operate.SetCompatibility {
		if v.Get("level") == global {
			return operate.SetCompatibility{Subject: subject}
		}
		return operate.SetCompatibility{Subject: subject, Level: v.Get("level")}
	}
	var dialog *form.Form
	dialog = form.New(form.Form{
		Title: "Compatibility of " + subject,
		Verb:  "preview",
		Fields: []form.Field{{
			Name: "level", Value: global, Choices: append([]string{global}, schemas.Levels...),
			Help: "which new versions the registry accepts; global: the level of the registry",
		}},
		Line: func(v form.Values) string { return d.Line(action(v)) },
		Submit: func(v form.Values) ([]ui.Request, error) {
			return []ui.Request{contract.Preview{Title: "Compatibility of " + subject, Verb: "Set", Of: action(v), Form: dialog}}, nil
		},
	})
	return []ui.Request{ui.Ask{Overlay: dialog}}
}

func registerSchema(d contract.Data, subject string) []ui.Request {
	action := func(v form.Values) (operate.RegisterSchema, error) {
		o := operate.RegisterSchema{Subject: v.Get("subject"), File: v.Get("file")}
		text, err := userfile.Bytes(o.File)
		if err == nil {
			o.Schema, err = schemas.Parse(o.File, text, "", strings.Fields(v.Raw("references")))
		}
		return o, err
	}
	var dialog *form.Form
	dialog = form.New(form.Form{
		Title: "Register a schema",
		Verb:  "preview",
		Fields: []form.Field{
			{
				Name: "subject", Value: subject, Proposed: true, Required: subject == "",
				Help: "TOPIC-value or TOPIC-key with the default settings of producers",
			},
			{Name: "file", Required: true, Help: "a schema of Avro, Protobuf or JSON Schema"},
			{
				Name: "references",
				Help: "NAME=SUBJECT:VERSION, separated by spaces; default: those of the last version",
				Check: func(v string) error {
					_, err := schemas.ParseReferences(strings.Fields(v))
					return err
				},
			},
		},
		Line: func(v form.Values) string {
			o := operate.RegisterSchema{Subject: cmp.Or(v.Get("subject"), "SUBJECT"), File: cmp.Or(v.Get("file"), "FILE")}
			references, _ := schemas.ParseReferences(strings.Fields(v.Raw("references")))
			o.Schema = sr.Schema{References: references}
			return d.Line(o)
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			o, err := action(v)
			if err == nil && o.Subject == "" {
				err = errors.New("the subject is missing")
			}
			return []ui.Request{contract.Preview{Title: "Register a schema", Verb: "Register", Of: o, Form: dialog}}, err
		},
	})
	return []ui.Request{ui.Ask{Overlay: dialog}}
}
