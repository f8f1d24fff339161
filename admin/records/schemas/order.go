package schemas

// fieldOrder returns the function for [records.Decoded.Order], or nil. message is the name that the codec has decoded.
func fieldOrder(c codec, message string) func() []string {
	switch c := c.(type) {
	case avroCodec:
		return c.root.fieldNames
	case protobufCodec:
		return func() []string { return c.fieldNames(message) }
	case messageCodec:
		return fieldOrder(c.protobufCodec, c.name)
	case containerCodec:
		return fieldOrder(c.objects, message)
	case glueCodec:
		return fieldOrder(c.content, message)
	}
	return nil
}

func (t *avroType) fieldNames() (names []string) {
	for _, field := range t.node.Fields {
		names = append(names, field.Name)
	}
	return names
}

func (c protobufCodec) fieldNames(message string) (names []string) {
	kind, _ := c.find(c.Messages(), message)
	if kind == nil {
		return nil
	}
	for i := range kind.Fields().Len() {
		names = append(names, kind.Fields().Get(i).TextName())
	}
	return names
}
