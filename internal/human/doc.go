// Package human formats numbers, sizes, times and lists for readers, in the same way for shell, screen and report.
package human
