package verbs

import (
	"fmt"

	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// NoClients returns why the user cannot start or stop clients, or "".
func NoClients(d *contract.Data) string {
	if d.Drill != nil && d.Drill.Ended.IsZero() {
		return "a drill is running"
	}
	return d.Access.NoWrites
}

// WriterQuestion asks before a writer starts. On another cluster than a local one, the user must type the topic.
func WriterQuestion(d *contract.Data, writer contract.AddClient) *ui.Confirm {
	question := &ui.Confirm{
		Title: "Write test records to " + writer.Topic, Same: d.Line(writer),
		Choices: []ui.Choice{{Name: "Write", Danger: !d.IsLocal(), Act: writer}},
	}
	if writer.Rate > 0 {
		question.Body = []ui.Line{ui.Line{}.Dim("rate      ").Text(fmt.Sprint(writer.Rate) + " records/s, acks=all")}
	}
	question.Body = append(question.Body, ClientLimit(), ui.Styled(themes.Warn, "The records stay in the topic."))

	if d.IsLocal() {
		question.PreferAction()
	} else {
		question.Type = writer.Topic
	}
	return question
}
