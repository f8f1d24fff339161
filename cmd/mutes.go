package cmd

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"kdrill/admin"
	"kdrill/internal/plain"
	"kdrill/internal/userfile"
)

const muteFileVariable = "KDRILL_MUTE_FILE"

// mostSharedMutes limits the patterns of a file, because each one is compared with each finding.
const mostSharedMutes = 1000

func (a *app) addMuteFile(flags *pflag.FlagSet) {
	const usage = "file with findings to mute, a line for each KIND:SUBJECT; " + muteFileVariable + " sets the default"
	flags.StringVar(&a.muteFile, "mute-file", os.Getenv(muteFileVariable), usage)
}

// allMutes returns the user's own mutes, and those of the shared file.
func (a *app) allMutes() (admin.Mutes, error) {
	shared, warnings, err := readMuteFile(a.muteFile)
	for _, warning := range warnings {
		a.printWarning(plain.Line(warning))
	}
	a.sharedMutes = shared
	return append(slices.Clip(shared), a.mutedFindings()...), err
}

// readMuteFile returns the patterns of a file that a team shares, or none for an empty path. An unknown kind is only a warning: a
// colleague may have a newer release.
func readMuteFile(path string) (mutes admin.Mutes, warnings []string, err error) {
	if path == "" {
		return nil, nil, nil
	}
	text, err := userfile.Text(path)
	if err != nil {
		return nil, nil, usagef("--mute-file: %v", err)
	}
	number := 0
	for line := range strings.Lines(string(text)) {
		number++
		line, _, _ = strings.Cut(" "+strings.ReplaceAll(line, "\t#", " #"), " #")
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		pattern, err := admin.ParseMute(line)
		if err != nil { // the error would quote the line, and a wrong file may have secrets
			return nil, nil, usagef("%s:%d: write KIND:SUBJECT, such as fragile:orders or unread:test-*", path, number)
		}
		if admin.CheckMutedKind(pattern) != nil {
			warnings = append(warnings, fmt.Sprintf("%s:%d: no finding has this kind, so the line mutes nothing", path, number))
		} else if why := whyNeverMatched(pattern); why != "" {
			warnings = append(warnings, fmt.Sprintf("%s:%d: the line mutes nothing: %s", path, number, why))
		}
		if mutes = append(mutes, pattern); len(mutes) > mostSharedMutes {
			return nil, nil, usagef("%s has more than %d mutes: join some with *, such as unread:test-*", path, mostSharedMutes)
		}
	}
	return mutes, warnings, nil
}

// mute mutes findings of the cluster, or unmutes them.
func (a *app) mute(texts []string, muted bool) error {
	for _, text := range texts {
		pattern, err := admin.ParseMute(text)
		if err == nil {
			err = admin.CheckMutedKind(pattern)
		}
		if err != nil {
			return usageError{err}
		}
		a.warnOfUselessChange(pattern, muted)
		layouts, err := loadLayouts()
		if err == nil {
			err = layouts.Mute(a.name(), pattern, muted)
		}
		if err != nil {
			return fmt.Errorf("remember finding %s: %w", text, err)
		}
	}
	return nil
}
