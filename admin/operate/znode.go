package operate

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// OnZnode is an operation on a znode of ZooKeeper. It needs [Env.Znodes], and no broker.
type OnZnode interface {
	Operation
	// At returns the path of the znode.
	At() string
	// Plan returns the changes that the operation would make to the current znode, or an error if it is impossible.
	Plan(now Znode) (Plan, error)
}

// ZnodeDone is the result of an operation on a znode, by the names of its JSON fields. The field "done" is a sentence
// whose second word is the path.
type ZnodeDone map[string]any

// String returns the sentence.
func (d ZnodeDone) String() string {
	text, _ := d["done"].(string)
	return text
}

func (d ZnodeDone) result() Result { return Result{Done: d.String(), Znode: d} }

// Znode is the current state of a path.
type Znode struct {
	*znodes.Node        // nil if it does not exist
	Chroot       string // root of the cluster's znodes
	Subtree      int    // number of znodes that a recursive deletion removes, including this one
	Whole        bool   // Subtree is complete

	paths []string // of these znodes, parents first
}

// planZnode plans an operation for the current state of the znode.
func planZnode(ctx context.Context, c *znodes.Client, o OnZnode) (Plan, error) {
	now := Znode{Chroot: c.Chroot(), Subtree: 1, Whole: true}
	if !strings.HasPrefix(o.At()+"/", now.Chroot+"/") { // ZooKeeper's shell would read the path as a relative one
		return Plan{}, fmt.Errorf("%s is outside the chroot %s: write the whole path, or name ZooKeeper without it", o.At(), now.Chroot)
	}

	n, err := c.Get(ctx, o.At())
	_, creates := o.(CreateZnode)
	switch {
	case err == nil:
		now.Node = &n
	case znodes.IsMissing(err) && creates:
		if _, err := c.InheritedACL(ctx, o.At()); err != nil {
			return Plan{}, err
		}
	case !znodes.IsMissing(err):
		return Plan{}, err
	}
	if d, ok := o.(DeleteZnode); ok && d.Recursive && now.Node != nil {
		paths, whole, err := c.Subtree(ctx, d.Path, znodes.MostDeleted)
		if err != nil {
			return Plan{}, err
		}
		now.Subtree, now.Whole = len(paths), whole
		now.paths = paths
	}
	return o.Plan(now)
}

// znodeExists is the error of a plan that creates an existing znode.
type znodeExists struct{ error }

// IsZnodeDone reports whether the plan of a creation or a deletion has failed because the znode already has that state.
func IsZnodeDone(err error) bool {
	_, exists := errors.AsType[znodeExists](err)
	return exists || isNotFound(err)
}

// shown is how many bytes of a znode's data a plan contains.
const shown = 60

// meaning returns the meaning of a znode for Kafka, with the effect of a change, which is a harm.
func (z Znode) meaning(at string) Consequence {
	warning := Consequence{Text: znodes.Hits(z.Chroot, at)}
	isBelow := func(below string) bool {
		return znodes.Hits(z.Chroot, below) != "" || strings.HasSuffix(below, "/brokers/ids")
	}
	if i := slices.IndexFunc(z.paths, isBelow); warning.Text == "" && i >= 0 {
		warning.Text = "This includes znodes of Kafka, such as " + z.paths[i] + "."
	}
	if warning.Text != "" {
		warning.Harm = StopsWork
	}
	if means := znodes.Meaning(z.Chroot, at); means != "" {
		warning.Text = sentences("Meaning: "+means+".", warning.Text)
	}
	return warning
}

// basisFor returns the basis of a plan that changes this znode. A version alone does not identify it: a new znode begins at 0 again.
func (z Znode) basisFor(bound OnZnode) basis {
	return basis{bound: bound, ids: append([]string{fmt.Sprint(z.Stat.Czxid, z.Stat.Version)}, z.paths...)}
}

// missing returns an error if a znode cannot be changed.
func (z Znode) missing(at string, version int32) error {
	if why := znodes.Protected(at); why != "" {
		return errors.New(why)
	}
	switch {
	case z.Node == nil:
		return notFound{fmt.Errorf("there is no znode %s", at)}
	case version != znodes.AnyVersion && version != z.Stat.Version:
		return fmt.Errorf("%s has changed since you read it: read it again", at)
	}
	return nil
}

// CreateZnode creates a persistent znode with the ACL of its parent.
type CreateZnode struct {
	Path       string
	Data       []byte
	Sequential bool // ZooKeeper appends a number to the name
}

// At implements OnZnode.
func (o CreateZnode) At() string { return o.Path }

// Line implements Operation.
func (o CreateZnode) Line() shell.Line {
	line := shell.Command("kdrill znode create", o.Path)
	if len(o.Data) > 0 {
		line = shell.Command("kdrill znode create", o.Path, string(o.Data))
	}
	if o.Sequential {
		line = line.Add("--sequential")
	}
	return line
}

// Plan implements OnZnode.
func (o CreateZnode) Plan(now Znode) (Plan, error) {
	if now.Node != nil && !o.Sequential {
		if !bytes.Equal(now.Data, o.Data) {
			return Plan{}, znodeExists{fmt.Errorf("there is already a znode %s, with other data", o.Path)}
		}
		return Plan{}, znodeExists{fmt.Errorf("there is already a znode %s", o.Path)}
	}
	holds := "no data"
	if len(o.Data) > 0 {
		holds = znodes.Preview(o.Data, shown)
	}
	plan := Plan{Changes: []Change{{What: o.Path, After: holds}}}
	plan.note("A persistent znode with the ACL of its parent.")
	plan.warn(now.meaning(o.Path))
	return plan, nil
}

// prepare implements Operation.
func (o CreateZnode) prepare(ctx context.Context, env Env) (Plan, error) {
	return planZnode(ctx, env.Znodes, o)
}

// apply implements Operation.
func (o CreateZnode) apply(ctx context.Context, env Env) (Result, error) {
	created, err := env.Znodes.Create(ctx, o.Path, o.Data, o.Sequential)
	return ZnodeDone{"done": "Znode " + created + " created.", "created": created}.result(), err
}

// SetZnode replaces the data of a znode.
type SetZnode struct {
	Path    string
	Data    []byte
	Version int32 // expected version, or znodes.AnyVersion

	planned *int32 // the version that the plan showed
}

// expected returns the version that ZooKeeper has to compare.
func expected(version int32, planned *int32) int32 {
	if planned != nil {
		return *planned
	}
	return version
}

// At implements OnZnode.
func (o SetZnode) At() string { return o.Path }

// Line implements Operation.
func (o SetZnode) Line() shell.Line {
	return shell.Command("kdrill znode set", o.Path, string(o.Data)).Add(versionFlag(o.Version), "--yes")
}

func versionFlag(version int32) string {
	if version == znodes.AnyVersion {
		return ""
	}
	return fmt.Sprintf("--version %d", version)
}

// Plan implements OnZnode.
func (o SetZnode) Plan(now Znode) (Plan, error) {
	if err := now.missing(o.Path, o.Version); err != nil {
		return Plan{}, err
	}
	if string(now.Data) == string(o.Data) {
		return Plan{}, nil
	}
	o.planned = new(now.Stat.Version)
	change := Change{What: o.Path, Before: znodes.Preview(now.Data, shown), After: znodes.Preview(o.Data, shown)}
	plan := Plan{Changes: []Change{change}, basis: now.basisFor(o)}
	plan.warn(now.meaning(o.Path))
	return plan, nil
}

// prepare implements Operation.
func (o SetZnode) prepare(ctx context.Context, env Env) (Plan, error) {
	return planZnode(ctx, env.Znodes, o)
}

// apply implements Operation.
func (o SetZnode) apply(ctx context.Context, env Env) (Result, error) {
	if why := znodes.Protected(o.Path); why != "" {
		return Result{}, errors.New(why)
	}
	stat, err := env.Znodes.Set(ctx, o.Path, o.Data, expected(o.Version, o.planned))
	done := ZnodeDone{"done": fmt.Sprintf("Znode %s changed, new version %d.", o.Path, stat.Version), "path": o.Path, "stat": stat}
	if utf8.Valid(o.Data) {
		done["data"] = string(o.Data)
	} else {
		done["data_base64"] = o.Data
	}
	return done.result(), err
}

// DeleteZnode deletes a znode.
type DeleteZnode struct {
	Path      string
	Version   int32 // expected version, or znodes.AnyVersion
	Recursive bool  // including everything below it

	planned *int32   // the version that the plan showed
	paths   []string // the znodes that the plan counted; no others are deleted
}

// At implements OnZnode.
func (o DeleteZnode) At() string { return o.Path }

// Line implements Operation.
func (o DeleteZnode) Line() shell.Line {
	line := shell.Command("kdrill znode delete", o.Path)
	if o.Recursive {
		return line.Add("--recursive", versionFlag(o.Version), "--yes")
	}
	return line.Add(versionFlag(o.Version), "--yes")
}

// Plan implements OnZnode.
func (o DeleteZnode) Plan(now Znode) (Plan, error) {
	if err := now.missing(o.Path, o.Version); err != nil {
		return Plan{}, err
	}
	holds := znodes.Preview(now.Data, shown)
	switch {
	case !now.Whole:
		return Plan{}, fmt.Errorf("%s has more than %s znodes below it: delete them in parts", o.Path, human.Count(int64(now.Subtree)))
	case len(now.Children) > 0 && !o.Recursive:
		return Plan{}, fmt.Errorf("%s has children: to delete them, too, add --recursive", o.Path)
	case now.Subtree > 1:
		holds = "with " + human.Plural(now.Subtree-1, "znode") + " below it"
	}
	o.planned = new(now.Stat.Version)
	o.paths = now.paths
	change := Change{What: o.Path, Before: holds, After: "gone"}
	plan := Plan{Changes: []Change{change}, basis: now.basisFor(o)}
	plan.warn(now.meaning(o.Path))
	plan.note("Its data is deleted permanently.")
	return plan, nil
}

// prepare implements Operation.
func (o DeleteZnode) prepare(ctx context.Context, env Env) (Plan, error) {
	return planZnode(ctx, env.Znodes, o)
}

// apply implements Operation.
func (o DeleteZnode) apply(ctx context.Context, env Env) (Result, error) {
	if why := znodes.Protected(o.Path); why != "" {
		return Result{}, errors.New(why)
	}
	if !o.Recursive {
		err := env.Znodes.Delete(ctx, o.Path, expected(o.Version, o.planned))
		return ZnodeDone{"done": "Znode " + o.Path + " deleted.", "deleted": o.Path, "znodes": 1}.result(), err
	}
	n, err := o.deleteSubtree(ctx, env.Znodes)
	done := fmt.Sprintf("Znode %s deleted, %s in total.", o.Path, human.Plural(n, "znode"))
	return ZnodeDone{"done": done, "deleted": o.Path, "znodes": n}.result(), err
}

func (o DeleteZnode) deleteSubtree(ctx context.Context, c *znodes.Client) (int, error) {
	if o.paths != nil {
		return c.DeletePaths(ctx, o.paths)
	}
	if o.Version != znodes.AnyVersion { // the children go first, so ZooKeeper would compare the version too late
		if _, err := planZnode(ctx, c, o); err != nil {
			return 0, err
		}
	}
	return c.DeleteAll(ctx, o.Path)
}
