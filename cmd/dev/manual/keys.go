package main

import (
	"slices"
	"strings"

	"kdrill/tui"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// keysPage returns the page of all keys and commands of the console.
func keysPage() string {
	var out strings.Builder
	out.WriteString(generated + keysIntroduction)
	var rows [][]string
	for i, a := range ui.Actions {
		task := ""
		if i == 0 || a.Task != ui.Actions[i-1].Task {
			task = "**" + a.Task.String() + "**"
		}
		rows = append(rows, []string{task, code(strings.Join(a.DefaultKeys(), "` `")), words(a.Meaning), code(a.Name)})
	}
	out.WriteString(table([]string{"task", "key", "meaning", "name"}, rows))
	out.WriteString(ownKeys)
	out.WriteString("## Actions without a key\n\n`x` lists these first, and `:` finds them by their words, such as `:add partitions`.\n\n")
	out.WriteString(table([]string{"screen", "actions"}, menuActions()))
	out.WriteString(typing + commandsIntroduction)
	rows = nil
	for _, w := range tui.Words() {
		rows = append(rows, []string{code(":" + strings.Join(strings.Fields(w[0]), "` `:")), words(w[1])})
	}
	out.WriteString(table([]string{"command", "what it does"}, rows))
	return strings.TrimRight(out.String(), "\n") + "\n"
}

// menuActions returns a row for each screen with actions that have no key. The faults of nodes share one row.
func menuActions() (rows [][]string) {
	_, screens := tui.Keys(uitest.Healthy())
	for _, s := range screens {
		var actions []string
		for _, k := range s.Keys {
			isFault := k.Task == ui.Rehearsing && strings.Contains(k.Does, "faults")
			if k.Keys == "" && k.Task != ui.Navigating && !isFault {
				actions = append(actions, words(k.Does))
			}
		}
		text := strings.Join(actions, "<br>")
		if text != "" && !slices.ContainsFunc(rows, func(row []string) bool { return row[1] == text }) {
			rows = append(rows, []string{s.Title, text})
		}
	}
	return append(rows, []string{"wherever `K` works", "other faults of the node (network, CPU, disk), and faults of its host or rack"})
}

const keysIntroduction = "# Keys of the console\n\n" +
	"Each key has one meaning in the whole console. Only the keys under Change and Rehearse lead to a change of the cluster. " +
	"If a key cannot act, the console says why.\n\n" +
	"`?` shows one page of keys for the open screen. There, `tab` shows all keys, and `/` searches all screens.\n\n"

const ownKeys = "## Change a key\n\n" +
	"Put the name of the action and its new key into `settings.yaml`, whose path `kdrill config` prints. " +
	"The help, the footers and all hints then show your key.\n\n" +
	"```yaml\nkeys:\n  kill: f9\n  down: [n, ctrl+n]  # hints show the first one\n" +
	"  new: j\n  filter: \"&\"        # signs need quotes\n```\n\n" +
	"- A key is one character, `space`, or `f1` to `f12`. Letters and arrows can have `ctrl+` or `alt+`. " +
	"`F9`, `Ctrl+K` and `ctrl-k` work, too.\n" +
	"- `kill: ~` or `kill: null` switches a key off. The menu `x` still has its action.\n" +
	"- Your keys replace the default. `enter`, `esc`, `backspace`, `tab`, the arrows, `home`, `end`, the page keys, " +
	"`ctrl+c`, `ctrl+l` and `ctrl+z` always keep their meaning.\n" +
	"- Questions, forms and menus of choices keep their own keys, and show them.\n" +
	"- If two actions have one key, the console does not start, and the error names the line.\n\n"

const commandsIntroduction = "## Commands\n\n" +
	"`:` takes a command, and completes it with `tab`. It also takes the name of any topic, group, node or cluster, and opens it. " +
	"`up` recalls the last 30 command lines of this cluster, also those of earlier consoles.\n\n" +
	"Faults take the same roles as in the shell, such as `:kill follower:orders/0`. `:sort lag` sorts a list by a column.\n\n"

// typing has the keys of dialogs and input fields, which are not screens and have no key list in the code.
const typing = `## Questions and forms

| where | key | what it does |
| --- | --- | --- |
| a question | ` + "`left` `right` `tab`" + ` | choose an answer; ` + "`y`" + ` chooses yes |
| | ` + "`enter`" + ` | confirm the chosen answer |
| | ` + "`esc` `q` `n`" + ` | change nothing |
| a form | ` + "`tab` `down`, `shift+tab` `up`" + ` | next field, previous field |
| | ` + "`enter`" + ` | submit, or go to the next required field; in a value with several lines, a new line |
| | ` + "`ctrl+s`" + ` | submit |
| | ` + "`ctrl+r`" + ` | send a record, and keep its form open |
| | ` + "`esc`" + ` | leave without a change |
| a choice | ` + "`left` `right` `space`" + `, or its letters | choose |
| a field | ` + "`right`, `ctrl+n`" + ` | take the faint completion, show the next one |
| | ` + "`ctrl+j`" + ` | a new line in the value of a record |
| | ` + "`ctrl+left`, `ctrl+right`" + ` | previous word, next word |
| | ` + "`ctrl+a` `home`, `ctrl+e` `end`" + ` | beginning, end of the text |
| | ` + "`ctrl+u`, `ctrl+k`, `ctrl+w`" + ` | delete to the beginning, to the end, the last word |

With ` + "`--mouse`" + `, the wheel moves the cursor and a click opens a tab, or fills in a form. To select text with the mouse, hold shift.

`
