package ui

import "slices"

// HasHint reports whether a footer can show the key now.
func (k Key) HasHint() bool { return k.Hint != "" && k.Not == "" && k.Shown() != "" }

// Hints returns a line with the keys that have a hint and work now, in their order. If the line is too long, the hints move together.
// Then it loses the last ones, but never the way out.
func Hints(all []Key, width int) (line Line) {
	const usualGap, minGap = 3, 2
	keys := slices.DeleteFunc(slices.Clone(all), func(k Key) bool { return !k.HasHint() })
	gap := usualGap
	if hintsWidth(keys, gap) > width {
		gap = minGap
	}
	for len(keys) > 0 && hintsWidth(keys, gap) > width {
		last := len(keys) - 1
		if last > 0 && keys[last].first() == "esc" {
			last--
		}
		keys = slices.Delete(keys, last, last+1)
	}

	for i, k := range keys {
		if i > 0 {
			line = line.Gap(gap)
		}
		line = append(line, hint(k.Shown(), k.Hint)...)
	}
	return line
}

// WithoutHints returns keys that the footer does not show.
func WithoutHints(keys []Key) []Key {
	keys = slices.Clone(keys)
	for i := range keys {
		keys[i].Hint = ""
	}
	return keys
}

func hintsWidth(keys []Key, gap int) (width int) {
	for _, k := range keys {
		width += hint(k.Shown(), k.Hint).Width() + gap
	}
	return width - gap
}
