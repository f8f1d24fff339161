package table

import (
	"cmp"
	"strings"

	"github.com/tidwall/gjson"

	"kdrill/internal/lazy"
)

var (
	composePrefix = lazy.Regexp(`^[\w.-]+ +\| `)
	// log4jPreamble matches the time, the level and the thread, as ZooKeeper writes them.
	log4jPreamble = lazy.Regexp(`^\d{4}-\d\d-\d\d[ T][\d:,.]+ (?:\[myid:\d*\] )?(?:- )?(TRACE|DEBUG|INFO|WARN|ERROR|FATAL) +\[.*?\] - `)
	// timeAndLevel matches the beginning of most other logs. A file may precede the time, and a process or a thread the level.
	timeAndLevel = lazy.Regexp(`^(?:[\w./:-]+ )?\[?(?:\d{4}-\d\d-\d\d[ T])?\d\d:\d\d:\d\d[\d:,.Z+-]*\]? +(?:(?:\d+|-|\[[^\]]*\]) +)*` +
		`\[?(TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|CRITICAL)\]?:? +(?:- )?`)
	// loggerName matches a dotted name after the level, with the process and the thread before it, or the request after it.
	loggerName = lazy.Regexp(`^(?:\d+ --- )?(?:\[[^\]]*\] +)*[A-Za-z][\w$]*(?:\.[\w$]+)+(?: *:| +-| \[[^\]]*\]) +`)
)

// shortenLogLine returns the level and the message of a line from a log, after a ~ for the rest. Other texts do not change.
func shortenLogLine(line string) string {
	rest := line[len(composePrefix().FindString(line)):]
	if parts := log4jPreamble().FindStringSubmatch(rest); parts != nil {
		return "~" + parts[1] + " " + rest[len(parts[0]):]
	}
	if parts := timeAndLevel().FindStringSubmatch(rest); parts != nil {
		message := rest[len(parts[0]):]
		return "~" + parts[1] + " " + message[len(loggerName().FindString(message)):]
	}
	if rest == line || !strings.HasPrefix(rest, "{") {
		return line
	}
	message := cmp.Or(gjson.Get(rest, "msg").Str, gjson.Get(rest, "message").Str)
	if message == "" {
		return line
	}
	return "~" + strings.TrimSpace(gjson.Get(rest, "level").String()+" "+message)
}
