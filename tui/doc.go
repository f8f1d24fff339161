// Package tui is the console: a terminal program that shows a cluster and operates it.
//
// Snapshots, statuses and events come through the channels of [Config] as immutable values. The feed keeps the latest ones, and the router
// sends them to the open screen. During a hold, they wait: the screens then show a frozen display or an earlier moment.
//
// A key goes to the top dialog. If none is open, it goes to the screen, and then to the console's own keys. Screens, dialogs and the
// parts of the console return typed requests, and the root [Model] sends each to the part that handles it.
//
// This package starts the console, routes its messages and draws the frame. The folders below it are:
//
//   - screens: a package for each screen, and their table
//   - contract: the data and the requests that pass between a screen and the root
//   - shared: what several screens show or ask about Kafka
//   - widgets: tables, charts, forms and inputs, which know nothing of Kafka
//   - dialogs: the stack of overlays, the help, the command line, the filter and the list of clusters
//   - feed: what the console knows about the cluster, now and in the past
//   - backend: all calls to the cluster
//   - tasks: the progress of long changes
//   - terminal: its size, colours and clipboard
//   - e2e and testkit: the tests of the whole console, and the fixtures
//
// The root model and all screens run on the goroutine of the terminal program. The backend carries out actions on goroutines of their own, which
// return messages. Nothing here reads a clock: the time comes with ticks and values.
package tui
