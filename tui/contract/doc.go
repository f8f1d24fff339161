// Package contract is the contract between a screen and the root model: the interfaces, the data, and the requests with their answers.
// The folder shared has what several screens use beyond that.
//
// The root model sends a [Screen] the [Data] when something has changed, and a [Frame] to draw. A screen returns requests, such as [Tail] or
// [cluster.Order], and the root model handles them immediately. Only the root model runs commands of the terminal program.
//
// Everything here runs on the root model's goroutine, and neither blocks nor reads a clock: the time is a field of Data.
package contract
