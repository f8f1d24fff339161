package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kdrill/cmd"
)

// rejectedTerms has patterns for the words that a user does not meet, with their replacements.
var rejectedTerms = map[string]string{
	`(?m)\bstalled([^-)]|$)`:                        "stuck",
	`(?i)\b(undo|restore)e?s? (\w+ ){0,2}faults?\b`: "heal",
	`(?i)\brevert[ :]|roll back`:                    "undo, or reset for a config",
	`(?i:latest events)|\bCourse\b`:                 "Events",
	`(answer|result) of (a|the) fault`:              "impact",
	`(topic|broker|group)('s)? settings`:            "configs",
	`committed past|not committed by`:               "read by",
	`(test|start|stop) traffic`:                     "test client",
	`no longer down|left the cluster`:               "up or down",
}

// unspacedUnit matches a figure that has not come from package human. The help has such figures as examples of arguments.
var unspacedUnit = regexp.MustCompile(`(?m)(^|[ (<-])\d+(%|[smhd]|m\d+s|h\d+m|d\d+h)($|[ ,.+)│┃])`)

func TestScreensAndHelpHaveOneWordForOneThing(t *testing.T) {
	texts := map[string]string{"keys.md": pages["keys.md"]()}
	var addHelp func(c *cobra.Command)
	addHelp = func(c *cobra.Command) {
		texts[c.CommandPath()] = c.Short + "\n" + c.Long + "\n" + c.LocalFlags().FlagUsages()
		for _, below := range c.Commands() {
			addHelp(below)
		}
	}
	addHelp(cmd.Commands())

	screens, err := filepath.Glob("../../../tui/e2e/testdata/golden/*-1?0x4?.txt")
	if err != nil || len(screens) == 0 {
		t.Fatalf("no golden screens: %v", err)
	}
	for _, path := range screens {
		texts[path] = read(t, path)
		showsSteps := strings.HasPrefix(filepath.Base(path), "drill") // as they are written in a file: wait 5s
		if figure := unspacedUnit.FindString(texts[path]); figure != "" && !showsSteps {
			t.Errorf("%s has %q: a space belongs before a unit", path, figure)
		}
	}

	for pattern, term := range rejectedTerms {
		rejected := regexp.MustCompile(pattern)
		for name, text := range texts {
			if word := rejected.FindString(text); word != "" {
				t.Errorf("%s has %q: write %s", name, word, term)
			}
		}
	}
}
