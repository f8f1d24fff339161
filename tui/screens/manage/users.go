package manage

import (
	"cmp"
	"errors"
	"strings"

	"kdrill/admin/inspect"
	"kdrill/admin/operate"
	"kdrill/admin/security/access"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

var users = Kind{
	Name: "users", Also: "user scram", Title: "Users", Does: "users that log in with SCRAM", Marks: true,
	Empty: "No user logs in with SCRAM. Press {n} to create one. " +
		"Kafka does not store users that log in with PLAIN, OAUTHBEARER or a certificate.",
	Page: func(string) inspect.Page { return inspect.Users{} },
	Keys: func(s Selection) []ui.Key {
		var names []string
		for _, row := range s.All {
			names = append(names, row.ID)
		}
		user := ""
		if s.Row != nil {
			user = s.Row.ID
		}
		return []ui.Key{
			{
				Keys: "enter", Does: "show what this user may do",
				Label: "show its permissions", Hint: "what it may do", Not: s.None, Act: func() []ui.Request {
					return []ui.Request{ui.Open{Screen: contract.AccessScreen, Arg: "User:" + user}}
				},
			},
			{
				Keys: "n", Does: "create a user", Hint: "new", Task: ui.Changing, Not: s.Data.Access.NoWrites,
				Act: func() []ui.Request { return setPassword(s.Data, "") },
			},
			{
				Keys: "e", Does: "change the password", Hint: "password", Task: ui.Changing,
				Not: cmp.Or(s.Data.Access.NoWrites, s.None), Act: func() []ui.Request { return setPassword(s.Data, user) },
			},
			{
				Keys: "D", Does: "delete the user", Hint: "delete", Task: ui.Changing, Not: cmp.Or(s.Data.Access.NoWrites, s.None),
				Act: func() []ui.Request {
					return []ui.Request{contract.Preview{Title: "Delete users", Verb: "Delete", Of: operate.DeleteUsers{Users: names}}}
				},
			},
		}
	},
}

// setPassword opens a form to create a user, or to change the password of an existing one.
func setPassword(d contract.Data, user string) []ui.Request {
	read := func(v form.Values) (operate.SetPassword, error) {
		o := operate.SetPassword{User: v.Get("user"), Password: access.Secret(v.Raw("password"))}
		if v.Raw("password") != v.Raw("repeat") {
			return o, errors.New("the passwords differ")
		}
		for word := range strings.FieldsSeq(v.Raw("mechanisms")) {
			m, err := access.ParseMechanism(word)
			if err != nil {
				return o, err
			}
			o.Mechanisms = append(o.Mechanisms, m)
		}
		return o, o.Check()
	}
	title := "Create a user"
	if user != "" {
		title = "Change the password of " + user
	}
	var dialog *form.Form
	dialog = form.New(form.Form{
		Title: title, Verb: "preview",
		Fields: []form.Field{
			{Name: "user", Value: user, Required: true, Help: "without \"User:\""},
			{Name: "password", Secret: true, Required: true},
			{Name: "repeat", Secret: true, Required: true},
			{
				Name: "mechanisms", Value: strings.Join(access.Mechanisms[1:], " "), Proposed: true, Completions: access.Mechanisms[1:],
				Help: "the brokers must enable them (sasl.enabled.mechanisms)",
			},
		},
		Line: func(v form.Values) string {
			o, _ := read(v)
			o.User = cmp.Or(o.User, "NAME")
			return d.Line(o)
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			o, err := read(v)
			return []ui.Request{contract.Preview{Title: title, Verb: "Set the password", Of: o, Form: dialog}}, err
		},
	})
	return verbs.AskIfPermitted(operate.SetPassword{}, dialog)
}
