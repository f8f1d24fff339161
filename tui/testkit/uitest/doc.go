// Package uitest helps to test screens. It has fixtures of a cluster, and compares screens with golden files.
//
// A golden file contains the characters of a screen, a letter for the style of each cell, and the meaning of the letters. To write the files again,
// run the tests with -update.
package uitest
