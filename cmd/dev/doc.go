// Package dev contains the programs for developing kdrill. None of them is part of the product.
//
//	compare     tests and benchmarks with Apache's nodes and other client libraries; a module of its own
//	day         plays random days with the real program, to find crashes and false findings
//	manual      writes the generated pages of the manual
//	pictures    makes the pictures of the console
//	scoreboard  plays incidents and healthy scenes, and scores the findings
//	suspects    runs kdrill check on programs with known bugs
package dev
