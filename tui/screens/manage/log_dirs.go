package manage

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/inspect"
	"kdrill/admin/operate"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

var logDirs = Kind{
	Name: "log-dirs", Also: "disks", Title: "Log directories", Does: "free space and sizes of the brokers' directories",
	Empty: "No broker reports a directory.",
	Page:  func(string) inspect.Page { return inspect.LogDirs{} },
	Keys: func(s Selection) []ui.Key {
		not := cmp.Or(s.Data.Access.NoWrites, s.None)
		var d inspect.LogDir
		if s.Row != nil {
			d, _ = s.Row.Value.(inspect.LogDir)
		}
		if d.Cordoned == nil {
			not = cmp.Or(not, "cordoning needs Kafka 4.3 or newer")
		}
		return []ui.Key{{Keys: "e", Does: "cordon the directory, so that it gets no new replicas, or undo this", Task: ui.Changing, Hint: "cordon", Not: not, Act: func() []ui.Request { return cordon(d) }}}
	},
}

// cordon asks before it cordons a directory, or allows new replicas there again.
func cordon(d inspect.LogDir) []ui.Request {
	o := operate.AlterConfigs{Broker: strconv.Itoa(int(d.Broker))}
	title, verb, all := "Cordon "+d.Dir, "Cordon", slices.Clone(d.AllCordoned)
	if *d.Cordoned {
		title, verb = "Allow new replicas in "+d.Dir, "Allow"
		all = slices.DeleteFunc(all, func(dir string) bool { return dir == d.Dir })
	} else {
		all = append(all, d.Dir)
	}
	if len(all) == 0 {
		o.Unset = []string{"cordoned.log.dirs"}
	} else {
		o.Set = map[string]string{"cordoned.log.dirs": strings.Join(all, ",")}
	}
	return []ui.Request{contract.Preview{Title: title, Verb: verb, Of: o}}
}
