package form

// Focus moves the focus to a field, such as the one that an error is about.
func (f *Form) Focus(name string) { f.focus(f.index(name)) }
