package schemas

import (
	"slices"
	"strings"

	"github.com/aymanbagabas/go-udiff/lcs"
	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/internal/human"
	"kdrill/internal/plain"
)

// Text formats a schema for reading, one field per line.
func Text(s sr.Schema) string {
	if s.Type == sr.TypeProtobuf {
		return strings.TrimRight(plain.Text(s.Schema), "\n ")
	}
	return plain.Indent([]byte(s.Schema))
}

// TypeName returns the name of a type of schema for users.
func TypeName(t sr.SchemaType) string {
	return map[sr.SchemaType]string{sr.TypeAvro: "Avro", sr.TypeProtobuf: "Protobuf", sr.TypeJSON: "JSON Schema"}[t]
}

// DiffLine is a line of a comparison: Op is '-' for a removed line, '+' for an added one, and a space for a common one.
type DiffLine struct {
	Op   byte
	Text string
}

// Fold replaces the equal lines that are more than margin lines away from a change by their count, with the Op '='.
func Fold(lines []DiffLine, margin int) (folded []DiffLine) {
	isChange := func(l DiffLine) bool { return l.Op != ' ' }
	isNear := func(i int) bool {
		return slices.ContainsFunc(lines[max(0, i-margin):min(len(lines), i+margin+1)], isChange)
	}
	for i := 0; i < len(lines); {
		end := i
		for end < len(lines) && !isNear(end) {
			end++
		}
		if end-i < 2 { // a count would take as much room
			folded = append(folded, lines[i])
			i++
			continue
		}
		folded = append(folded, DiffLine{'=', human.Counted(end-i, "equal line")})
		i = end
	}
	return folded
}

// Diff compares two texts by line.
func Diff(before, after string) (lines []DiffLine) {
	add := func(op byte, texts []string) {
		for _, text := range texts {
			lines = append(lines, DiffLine{op, text})
		}
	}

	a, b := strings.Split(before, "\n"), strings.Split(after, "\n")
	done := 0
	for _, change := range lcs.DiffLines(a, b) {
		add(' ', a[done:change.Start])
		add('-', a[change.Start:change.End])
		add('+', b[change.ReplStart:change.ReplEnd])
		done = change.End
	}
	add(' ', a[done:])
	return lines
}
