// Package wording turns events, groups, findings and verdicts into cells and lines, so that one fact reads the same on every screen.
package wording
