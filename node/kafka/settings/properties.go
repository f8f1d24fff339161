package settings

import "fmt"

// NewValues returns the values of a controller's properties. Unknown names have no effect, because a newer Kafka may
// define them. The error names the first invalid value.
func NewValues(properties map[string]string) (Values, error) {
	v := valuesFor(true)
	v.file = properties
	for name, value := range properties {
		if d, known := v.table.Find(name); known {
			if err := d.Check(value); err != nil {
				return v, fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return v, nil
}
