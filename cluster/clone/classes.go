package clone

import (
	_ "embed"
	"strings"
	"sync"
)

// class is what a setting of brokers means for a copy.
type class string

const (
	// copied settings reach the copy for each broker, as a config or as a part of its shape. Timeouts only do so on request.
	copied class = "copied"
	// harmless settings cannot change a verdict: ids, paths, threads, buffers and metrics. Throttles are judged by their finding.
	harmless class = "harmless"
	// decisive settings are not copied. If the brokers disagree on one, a failover changes what applications get.
	decisive class = "decisive"
	// vendors is the class of every setting that Apache does not have.
	vendors class = ""
)

//go:embed classes.tsv
var classesText string

var classes = sync.OnceValue(func() map[string]class {
	all := map[string]class{}
	for line := range strings.Lines(classesText) {
		if name, word, isRow := strings.Cut(strings.TrimSpace(line), "\t"); isRow {
			all[name] = class(word)
		}
	}
	return all
})

// classOf also classifies a setting for one listener, listener.name.LISTENER.SETTING, in which a SASL mechanism may precede the setting.
func classOf(name string) class {
	listener, setting := cutListener(name)
	if c := classes()[setting]; c != vendors || listener == "" {
		return c
	}
	_, setting, _ = strings.Cut(setting, ".")
	return classes()[setting]
}

// cutListener returns the listener for which a setting is meant, or "", and the rest of its name.
func cutListener(name string) (listener, setting string) {
	rest, hasListener := strings.CutPrefix(name, "listener.name.")
	if !hasListener {
		return "", name
	}
	listener, setting, _ = strings.Cut(rest, ".")
	return strings.ToUpper(listener), setting
}
