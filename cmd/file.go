package cmd

import "kdrill/internal/userfile"

// standardInput is the name of the file - in errors.
const standardInput = "standard input"

// readFile returns the unchanged content of a file that the user named, or standard input for -.
func (a *app) readFile(path string) (data []byte, err error) {
	if path == "-" {
		data, err = userfile.BytesFrom(standardInput, a.in)
	} else {
		data, err = userfile.Bytes(path)
	}
	if err != nil {
		return nil, usageError{err}
	}
	return data, nil
}
