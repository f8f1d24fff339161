// Package groups is the screen with all consumer groups: their state, members, lag and rate.
//
// The rows come from the latest snapshot. While the screen is open, the observer reads all groups.
package groups
