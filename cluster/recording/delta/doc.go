// Package delta encodes the difference between two values of a struct type.
//
// Each field has a column, named by its path, such as Groups.Members.ID. A column holds the changes of this field in all elements, in the order in
// which they appear in the value. Zero means no change, and a missing column has only zeros. So a difference is small if little has changed, and
// compresses well if many fields change alike.
//
// The names of the columns are part of a file. A reader ignores unknown ones, and fields without a column keep their zero value. So fields can be added
// and removed without a new format.
//
// Times are rounded to milliseconds, and floating-point numbers to 9 significant bits.
//
// A [Codec] is safe for concurrent use.
package delta
