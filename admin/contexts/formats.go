package contexts

import (
	"slices"

	"kdrill/admin/kclient/topicformat"
	"kdrill/internal/userfile"
)

// KeepFormat stores a format in a context, before the patterns that were stored earlier. It replaces the format of the same
// topics, of which it keeps the part for keys or values that it lacks itself.
func (c *Context) KeepFormat(f topicformat.Format) {
	if f.IsFile() {
		f.Schema = userfile.Absolute(f.Schema)
	}
	if f.Keys().IsFile() {
		f.KeySchema = userfile.Absolute(f.KeySchema)
	}
	if i := slices.IndexFunc(c.Formats, func(old topicformat.Format) bool { return old.Topic == f.Topic }); i >= 0 {
		f = mergeFormats(c.Formats[i], f)
		c.Formats = slices.Delete(c.Formats, i, i+1)
	}
	if len(c.Formats) == 0 { // "none" is only needed to override another pattern
		if f.KeySchema == topicformat.NoFormat {
			f.KeySchema = ""
		}
		if f.Schema == topicformat.NoFormat {
			f.Schema = ""
		}
	}
	if f.HasValues() || f.KeySchema != "" {
		c.Formats = slices.Insert(c.Formats, 0, f)
	}
}

func mergeFormats(old, given topicformat.Format) topicformat.Format {
	values := old
	if given.HasValues() {
		values = given
	}
	keys := old
	if given.KeySchema != "" {
		keys = given
	}
	values.KeySchema = keys.KeySchema
	values.KeyMessage = keys.KeyMessage
	return values
}
