package measure

import (
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"kdrill/admin/apps/library"
	"kdrill/admin/apps/waits"
	"kdrill/internal/human"
)

// String returns the verdict in lines: the outcome, the counts, and a row for each partition.
func (v Verdict) String() string {
	var out strings.Builder
	fmt.Fprint(&out, v.Verdict.Word())
	if why := append(v.Reasons[:len(v.Reasons):len(v.Reasons)], v.Doubts...); len(why) > 0 {
		fmt.Fprintf(&out, ": %s", strings.Join(why, "; "))
	}
	costs := v.Costs()
	fmt.Fprintf(&out, "\nsent %s, acknowledged %s, refused %s, unknown %s\n", human.Count(v.Sent), human.Count(v.Acknowledged), human.Count(v.Refused), human.Count(v.Unknown))
	fmt.Fprintf(&out, "lost %s, duplicated %s, reordered %s, redelivered to a group %s\n", count(costs.Lost), count(costs.Duplicated), count(costs.Reordered), count(costs.Redelivered))
	table := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "PARTITION\tLOST\tCLUSTER WAIT\tCLIENT WAIT\tREAD WAIT")
	for _, p := range v.Partitions {
		read := unmeasured
		if p.ReadStall != nil {
			read = because(*p.ReadStall, p.ReadCause)
		}
		row := []string{p.Partition, human.Count(p.Lost), stall(p.ClusterStall), because(p.ClientStall, p.Cause), read}
		if p.NoProbe {
			row[2] = unmeasured
		}
		if p.NoWriter {
			row[1], row[2] = unmeasured, unmeasured
		}
		fmt.Fprintln(table, strings.Join(row, "\t"))
	}
	table.Flush()
	if len(v.Like) > 0 {
		fmt.Fprintf(&out, "the clients waited like those of %s\n", Titles(v.Like))
	}
	for _, p := range v.Programs {
		fmt.Fprintln(&out, p)
	}
	if v.Late == 0 { // no writer has measured the normal time
		return out.String()
	}
	fmt.Fprintf(&out, "normal: a write takes up to %s, the delivery to a group up to %s\n", stall(v.Late), stall(v.LateRead))
	return out.String()
}

// Titles returns the names of client libraries for a sentence.
func Titles(like []string) string {
	titles := make([]string, len(like))
	for i, name := range like {
		titles[i] = library.Named(name).Title
	}
	return human.And(titles)
}

// unmeasured is the text for an unknown figure.
const unmeasured = "unknown"

func count(records *int64) string {
	if records == nil {
		return unmeasured
	}
	return human.Count(*records)
}

func because(millis int64, cause waits.Cause) string {
	if cause == "" {
		return stall(millis)
	}
	return stall(millis) + ", " + string(cause)
}

// stall returns a time in seconds, - for none.
func stall(millis int64) string {
	if millis == 0 {
		return "-"
	}
	return human.Tenths(time.Duration(millis) * time.Millisecond)
}
