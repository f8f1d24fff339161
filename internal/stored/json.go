package stored

import (
	"encoding/json"
	"errors"
	"fmt"
)

// DecodeJSON reads a file into target, and migrates it. The format comes first, because a newer file may have other types.
func DecodeJSON[T any](data []byte, target *T, migrations ...Migration[T]) error {
	var head struct{ Format int }
	if err := json.Unmarshal(data, &head); err != nil {
		return err
	}
	if err := Check(head.Format); err != nil {
		return err
	}

	if err := json.Unmarshal(data, target); err != nil {
		return err
	}
	Migrate(head.Format, target, migrations...)
	return nil
}

// IsNewer reports whether an error is a [NewerError]. Unlike a damaged file, such a file must not be replaced.
func IsNewer(err error) bool {
	_, isNewer := errors.AsType[NewerError](err)
	return isNewer
}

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
