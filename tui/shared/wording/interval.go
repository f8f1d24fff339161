package wording

import (
	"strconv"
	"time"
)

// Seconds formats a setting, such as an interval, without needless digits.
func Seconds(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'g', 3, 64) + " s" }
