package access

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/security/access"
	"kdrill/cmd/cli"
	"kdrill/cmd/complete"
	"kdrill/internal/userfile"
)

func NewUser(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "user",
		Short: "Create a user, change its password, or delete it",
		Args:  cli.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.AddCommand(newUserSet(a), complete.AccessFlags(a, newUserDelete(a)))
	return c
}

func newUserSet(a *cli.App) *cobra.Command {
	var f cli.ChangeFlags
	var o operate.SetPassword
	var file string
	c := &cobra.Command{
		Use:   "set USER",
		Short: "Create a user that logs in with SCRAM, or change its password",
		Long: "Create a user that logs in with SCRAM, or change its password.\n\n" +
			"In a terminal, kdrill asks for the password. In a script, it reads the password from the first line of standard input or " +
			"of --password-file. The password cannot be an argument, because other users of the computer can see the arguments of a " +
			"command.\n\n" +
			"The new password replaces the old one for every SCRAM mechanism that the user has, even if --mechanism names only one.",
		Example: "  kdrill user set ann\n  kdrill user set ann --password-file ann.txt",
		Args:    cli.OneArg("name of the user"),
		RunE: func(c *cobra.Command, args []string) (err error) {
			o.User = args[0]
			if o.Mechanisms, err = each(o.Mechanisms, access.ParseMechanism); err != nil {
				return err
			}
			if err := maySetPassword(c.Context(), a, o, f, file); err != nil {
				return err
			}
			if o.Password, err = password(c.Context(), &a.Streams, o.User, file); err != nil {
				return err
			}
			if err := o.Check(); err != nil {
				return cli.Usage(err)
			}
			return a.Change(c, f, o)
		},
	}
	mechanismFlag(c, &o.Mechanisms)
	c.Flags().Int32Var(&o.Iterations, "iterations", 0,
		"iterations of the hash, up to 16384: more make it slower to guess the password (default: as before, or 4096)")
	c.Flags().StringVar(&file, "password-file", "", "file with the password in its first line")
	return complete.AccessFlags(a, f.IfNotExists(f.Define(c)))
}

// maySetPassword returns the refusals that do not depend on the password, so that the user does not type it in vain.
func maySetPassword(ctx context.Context, a *cli.App, o operate.SetPassword, f cli.ChangeFlags, file string) error {
	o.Password = "not read yet"
	if err := o.Check(); err != nil {
		return cli.Usage(err)
	}
	if err := f.Refuse(a); err != nil {
		return err
	}
	prompts := file == "" && cli.IsTerminal(a.In)
	if f.Dry || !prompts {
		return nil
	}
	return a.WithClient(ctx, func(client *kclient.Client) error { return operate.Permitted(ctx, client, o) })
}

func mechanismFlag(c *cobra.Command, to *[]string) {
	c.Flags().StringArrayVar(to, "mechanism", nil, "SCRAM-SHA-256 or SCRAM-SHA-512 (default: both); may be repeated")
}

func newUserDelete(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var o operate.DeleteUsers
	c := &cobra.Command{
		Use:     "delete USER…",
		Short:   "Delete users that log in with SCRAM",
		Example: "  kdrill user delete ann",
		Args:    cli.SomeArgs("user"),
		RunE: func(c *cobra.Command, args []string) (err error) {
			o.Users = args
			if o.Mechanisms, err = each(o.Mechanisms, access.ParseMechanism); err != nil {
				return err
			}
			return changer.Change(c, f, o)
		},
	}
	mechanismFlag(c, &o.Mechanisms)
	return f.IfExists(f.Define(c))
}

// password reads a new password from a file, from a terminal without showing it, or from standard input.
func password(ctx context.Context, w *cli.Streams, user, file string) (access.Secret, error) {
	if file != "" {
		text, err := userfile.Text(file)
		if err != nil {
			return "", cli.Usage(err)
		}
		return firstLine(bytes.NewReader(text))
	}
	in, ok := w.In.(*os.File)
	if !ok || !term.IsTerminal(int(in.Fd())) {
		return firstLine(w.In)
	}
	first, err := cli.AskSecret(ctx, w, "New password of "+user+": ")
	if err != nil {
		return "", err
	}
	again, err := cli.AskSecret(ctx, w, "Repeat it: ")
	if err == nil && first != again {
		err = errors.New("the passwords differ, nothing was changed")
	}
	return access.Secret(first), err
}

// firstLine does not wait for the end of the input, which may stay open.
func firstLine(from io.Reader) (access.Secret, error) {
	lines := bufio.NewScanner(from)
	lines.Scan()
	if err := lines.Err(); err != nil {
		return "", cli.Usagef("read the password: %w", err)
	}
	line, err := userfile.Decode(cli.StandardInput, lines.Bytes())
	if err != nil {
		return "", cli.Usage(err)
	}
	if line = bytes.TrimRight(line, "\r"); len(line) == 0 {
		return "", cli.Usagef("the password is missing: write it to standard input, or name a file with --password-file")
	}
	return access.Secret(line), nil
}
