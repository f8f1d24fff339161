package cli

import (
	"fmt"
	"os"
	"strings"

	"kdrill/admin/findings/mutecheck"
	"kdrill/admin/listing"
	"kdrill/internal/userfile"
)

// MuteFileVariable names a file of mutes for all commands.
const MuteFileVariable = "KDRILL_MUTE_FILE"

// maxSharedMutes limits the patterns of a file, because each one is compared with each finding.
const maxSharedMutes = 1000

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// ReadMuteFile returns the patterns of a file that a team shares, or none for an empty path. An unknown kind is only a warning: a
// colleague may have a newer release.
func ReadMuteFile(path string) (mutes listing.Mutes, warnings []string, err error) {
	if path == "" {
		return nil, nil, nil
	}
	text, err := userfile.Text(path)
	if err != nil {
		return nil, nil, Usagef("--mute-file: %v", err)
	}
	number := 0
	for line := range strings.Lines(lineEnds.Replace(string(text))) {
		number++
		line, _, _ = strings.Cut(" "+strings.ReplaceAll(line, "\t#", " #"), " #")
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		pattern, err := listing.ParseMute(line)
		if err != nil { // the error would quote the line, and a wrong file may have secrets
			return nil, nil, Usagef("%s:%d: write KIND:SUBJECT, such as fragile:orders or unread:test-*", path, number)
		}
		if listing.CheckMutedKind(pattern) != nil {
			warnings = append(warnings, fmt.Sprintf("%s:%d: no finding has this kind, so the line mutes nothing", path, number))
		} else if why := mutecheck.WhyNeverMatched(pattern); why != "" {
			warnings = append(warnings, fmt.Sprintf("%s:%d: the line mutes nothing: %s", path, number, why))
		}
		if mutes = append(mutes, pattern); len(mutes) > maxSharedMutes {
			return nil, nil, Usagef("%s has more than %d mutes: join some with *, such as unread:test-*", path, maxSharedMutes)
		}
	}
	return mutes, warnings, nil
}

// Mutes returns the cluster's mutes, and those of the file in [MuteFileVariable]. A wrong file mutes nothing.
func Mutes(a *App) listing.Mutes {
	shared, _, err := ReadMuteFile(os.Getenv(MuteFileVariable)) // status prints the warnings
	if err != nil {
		a.PrintWarning(err.Error())
	}
	return append(shared, OwnMutes(a)...)
}

// OwnMutes returns the keys of the cluster's muted findings. It warns if they cannot be read.
func OwnMutes(a *App) []string {
	layouts, err := LoadLayouts()
	if layouts == nil { // without a home folder there is no file
		return nil
	}
	if err != nil {
		fmt.Fprintf(a.Err, "kdrill: no finding is muted: %v\n", err)
	}
	return layouts.Muted(a.Name())
}
