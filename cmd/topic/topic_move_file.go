package topic

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/cmd/cli"
)

// readFile returns the content of --file, or nil without that flag.
func (f moveFlags) readFile(a *cli.App) ([]reassign.Assignment, error) {
	if f.file == "" {
		return nil, nil
	}
	data, err := a.ReadInput(f.file, f.ChangeFlags)
	if err != nil {
		return nil, err
	}
	name := f.file
	if name == "-" {
		name = cli.StandardInput
	}
	all, err := reassign.ReadAssignments(name, data)
	if err != nil {
		return nil, cli.Usage(err)
	}
	return all, nil
}

// savePlan replaces no file, because an older way back may still be needed.
func savePlan(ctx context.Context, a *cli.App, client *kclient.Client, o reassign.Request, path string) error {
	if path == "-" {
		return cli.Usagef("--save writes two files, so it needs a name such as plan.json")
	}
	prepared, err := operate.Prepare(ctx, operate.Env{Client: client}, operate.Mover{Work: o})
	if err != nil {
		return err
	}
	plan := prepared.Plan()
	if len(plan.Move.Moves) == 0 {
		defer a.PrintWarning("No file was written, because the plan has no moves.")
		return a.PrintPlan(plan)
	}
	forward, back := reassign.AssignmentFiles(plan.Move.Moves)
	if err := createFile(path, forward); err != nil {
		return err
	}
	if err := createFile(reassign.BackFile(path), back); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	defer a.PrintWarning(fmt.Sprintf("Saved the plan to %s, and its way back to %s. Nothing was moved.", path, reassign.BackFile(path)))
	return a.PrintPlan(plan)
}

func createFile(path, text string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s exists: delete it, or give --save another name", path)
	}
	if err != nil {
		return fmt.Errorf("--save: %w", err)
	}
	_, err = f.WriteString(text)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}
