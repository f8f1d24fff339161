package userfile

import "fmt"

// YAMLLimit is the largest size of a YAML file that people write, such as a drill. The parser may need 120 times as much memory.
const YAMLLimit = 1 << 20

// CheckYAMLSize returns an error if the content of a file is larger than [YAMLLimit].
func CheckYAMLSize(name string, data []byte) error {
	if len(data) > YAMLLimit {
		return fmt.Errorf("%s: it is larger than %d MB: check the name of the file", name, YAMLLimit>>20)
	}
	return nil
}

// YAML is [Text] with [YAMLLimit].
func YAML(path string) ([]byte, error) {
	text, err := Text(path)
	if err != nil {
		return nil, err
	}
	return text, CheckYAMLSize(path, text)
}
