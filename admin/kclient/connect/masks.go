package connect

import (
	"maps"
	"slices"
	"strings"

	"kdrill/internal/lazy"
)

// Apache's workers return secrets as they are. Proxies, REST extensions and hosted services replace them with a mask. No field of the
// response marks a mask, so only its form shows it.
const maskPattern = `(?:[*•●]{3,}|(?i:[\[<](?:hidden|redacted|masked)[\]>])|REDACTED)`

var (
	wholeMask = lazy.Regexp(`^` + maskPattern + `$`)
	// innerMask matches the masked password of a URL or a JAAS line.
	innerMask = lazy.Regexp(`[:=]["']?` + maskPattern + `(?:$|[@"';&, ])`)
)

// looksMasked reports whether the value of a setting is a mask, or has one instead of a part.
func (s *secrets) looksMasked(name, value string) bool {
	if strings.HasSuffix(name, ".replacement") { // the transform MaskField writes masks
		return false
	}
	return wholeMask().MatchString(value) || innerMask().MatchString(value) || (s.names[name] && strings.Contains(value, "****"))
}

// keptMask returns a setting that stays, and whose real value is unknown, or "".
func (d Draft) keptMask() string {
	for _, name := range slices.Sorted(maps.Keys(d.config)) {
		if value := d.config[name]; value == d.before[name] && d.secrets.looksMasked(name, value) {
			return name
		}
	}
	return ""
}

// newMask returns a setting that would get a mask instead of a secret, or "". Asterisks are a valid value of an ordinary setting.
func (d Draft) newMask() string {
	for _, name := range slices.Sorted(maps.Keys(d.config)) {
		value := d.config[name]
		isOrdinary := !d.secrets.names[name] && wholeMask().MatchString(value) && !d.secrets.looksMasked(name, d.before[name])
		if value != d.before[name] && !isOrdinary && d.secrets.looksMasked(name, value) {
			return name
		}
	}
	return ""
}
