// Package group is the screen of one consumer group: its lag over time, its findings, its progress in every partition, and its members with their rebalances.
//
// The rows come from the latest snapshot. While the screen is open, the observer reads this group more often.
package group
