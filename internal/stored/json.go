package stored

import (
	"encoding/json"
	"fmt"
)

// EncodeJSON returns a struct as a JSON object whose last key is the format.
func EncodeJSON(value any) ([]byte, error) {
	data, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}

	data = data[:len(data)-len("}")]
	if len(data) > len("{") {
		data = append(data, ',')
	}
	return fmt.Appendf(data, "%q:%d}", formatKey, Format), nil
}
