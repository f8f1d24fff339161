package contexts

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"time"
)

// guarded is a context with the guard of a console.
type guarded struct {
	*Guard
	t    *testing.T
	file *File
}

func newGuarded(t *testing.T) guarded {
	t.Helper()
	g := guarded{t: t, file: &File{dir: t.TempDir()}}
	g.must(g.file.Save(Draft{Name: "prod", Bootstrap: []string{"h:1"}}, false))
	g.Guard = GuardOf(g.file.dir, "prod", &Context{Bootstrap: []string{"h:1"}})
	return g
}

func (g guarded) must(err error) {
	g.t.Helper()
	if err != nil {
		g.t.Fatal(err)
	}
}

// do plays a step of the user, in the console or in a shell.
func (g guarded) do(step string) {
	inShell := map[string]func(*Context){
		"unlock":     func(c *Context) { c.ReadOnly = new(false) },
		"lock":       func(c *Context) { c.ReadOnly = new(true) },
		"colour":     func(c *Context) { c.Colour = "red" },
		"move":       func(c *Context) { c.Bootstrap = []string{"other:1"} },
		"tunnel":     func(c *Context) { c.Route.SSH = "bastion" },
		"map":        func(c *Context) { c.Route.Map = []string{"h:1=other:1"} },
		"zookeeper":  func(c *Context) { c.ZooKeeper = "other:2181" },
		"targets":    func(c *Context) { c.Targets = "/other.yaml" },
		"production": func(c *Context) { c.Production = true },
	}
	switch step {
	case "allow", "always":
		g.must(g.Allow(step == "always"))
	case "forbid":
		g.must(g.Forbid())
	case "remove":
		g.must(g.file.Remove("prod"))
	case "damage":
		g.must(os.WriteFile(g.file.Path(), []byte("contexts: ["), 0o600))
	default:
		g.must(g.file.Update(func() error {
			inShell[step](g.file.Contexts["prod"])
			return nil
		}))
	}
	g.Reload()
}

func TestTheLatestDecisionAboutChangesApplies(t *testing.T) {
	for steps, want := range map[string]struct{ console, saved bool }{
		"":                          {false, false},
		"allow":                     {true, false},
		"allow colour":              {true, false},
		"allow forbid":              {false, false},
		"always":                    {true, true},
		"always forbid":             {false, false},
		"always lock":               {false, false},
		"unlock":                    {true, true},
		"unlock forbid colour":      {false, true},
		"allow unlock lock":         {false, false},
		"move unlock":               {false, true},
		"unlock move":               {false, true},
		"unlock tunnel":             {false, true},
		"map unlock":                {false, true},
		"unlock zookeeper":          {false, true},
		"unlock targets":            {false, true},
		"always lock unlock forbid": {false, true},
		"unlock remove":             {false, false},
		"unlock damage":             {false, false},
	} {
		g := newGuarded(t)
		for step := range strings.FieldsSeq(steps) {
			g.do(step)
		}
		file, err := Load(g.file.dir)
		saved := err == nil && file.Contexts["prod"] != nil && !file.Contexts["prod"].Locked()
		if console := g.Check() == nil; console != want.console || saved != want.saved {
			t.Errorf("%s: the console may change: %v, commands: %v, want %+v", steps, console, saved, want)
		}
	}
}

func TestAContextForOtherBrokersIsNotUnlocked(t *testing.T) {
	for _, step := range []string{"move", "tunnel", "remove"} {
		g := newGuarded(t)
		g.do(step)
		if err := g.Allow(true); err == nil || g.Check() == nil {
			t.Errorf("%s: got %v and %+v, want a refusal", step, err, g.Permission())
		}
	}
}

func TestAChangeThatHasBegunMayFinish(t *testing.T) {
	g := newGuarded(t)
	g.do("allow")
	end, err := g.Begin()
	g.must(err)
	g.do("forbid")

	if _, err := g.Begin(); err == nil || g.Check() != nil {
		t.Errorf("a new change gets %v, and the running one %v, want only the new one refused", err, g.Check())
	}
	end()
	if g.Check() == nil {
		t.Error("requests may change the cluster after the end of the change")
	}
}

func TestOnlyItsOwnContextMakesAClusterProduction(t *testing.T) {
	for steps, want := range map[string]bool{"production": true, "move production": false, "production remove": true} {
		g := newGuarded(t)
		for step := range strings.FieldsSeq(steps) {
			g.do(step)
		}
		if got := g.Permission().Production; got != want {
			t.Errorf("%s: got %v, want %v", steps, got, want)
		}
	}
}

func TestAGuardWithoutAContextFollowsNoFile(t *testing.T) {
	saved := newGuarded(t)
	saved.do("unlock")
	t.Chdir(saved.file.dir)
	g := NewGuard("prod", false)
	if g.Reload().IsSaved || g.Check() == nil || g.IsFor(saved.opened) || !g.IsFor(nil) {
		t.Errorf("got %+v, want no connection with the saved cluster of the same name", g.Permission())
	}
}

// Coarse clocks give two versions of the file the same time, and an editor may write it in place.
func TestAGuardNoticesEveryNewVersionOfTheFile(t *testing.T) {
	for name, edit := range map[string]struct {
		locked     string
		isReplaced bool
		later      time.Duration
	}{
		"another file": {locked: "true ", isReplaced: true},
		"another time": {locked: "true ", later: time.Second},
		"another size": {locked: "true"},
	} {
		g := newGuarded(t)
		g.do("unlock")
		path := g.file.Path()
		before, err := os.Stat(path)
		g.must(err)
		text, err := os.ReadFile(path)
		g.must(err)

		if edit.isReplaced {
			g.must(os.Rename(path, path+".old"))
		}
		g.must(os.WriteFile(path, bytes.Replace(text, []byte("false"), []byte(edit.locked), 1), 0o600))
		g.must(os.Chtimes(path, time.Time{}, before.ModTime().Add(edit.later)))
		if g.Reload().IsAllowed {
			t.Errorf("%s: changes are still allowed", name)
		}
		g.must(os.Remove(path))
		if g.Reload().IsSaved {
			t.Errorf("%s: the cluster still counts as saved without the file", name)
		}
	}
}

func TestAGuardWithoutAContextObeysTheOneThatProtectsItsCluster(t *testing.T) {
	var protector *Context
	id, failure, searches := "", error(os.ErrDeadlineExceeded), 0
	g := NewGuard("h:1", true)
	g.Protect(Protection{Dir: t.TempDir(), ClusterID: func() string { return id }, Find: func() (string, *Context, error) {
		if searches++; protector != nil {
			return "prod", protector, nil
		}
		return "", nil, failure
	}})
	mayBegin := func() bool {
		end, err := g.Begin()
		if err == nil {
			end()
		}
		return err == nil
	}

	if mayBegin() {
		t.Error("a change may begin while the cluster is unknown")
	}
	failure = nil
	if first, second := mayBegin(), mayBegin(); !first || !second || searches != 2 {
		t.Errorf("a cluster without protection is refused, or has cost %d searches instead of 2", searches)
	}
	id, protector = "shop", &Context{Production: true}
	if mayBegin() || g.Permission() != (Permission{Production: true, Protector: "prod"}) {
		t.Errorf("got %+v, want the protection of prod", g.Permission())
	}
	if err := g.Allow(false); err != nil || !mayBegin() {
		t.Errorf("the user cannot allow changes: %v", err)
	}
}
