package glob

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"

	"kdrill/internal/testkit/seed"
)

func randomText(random *rand.Rand, parts []string, maxParts int) (text string) {
	for range 1 + random.IntN(maxParts) {
		text += parts[random.IntN(len(parts))]
	}
	return text
}

func TestPatternsMatchAsInAShell(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	letters := strings.Split("a b p P 1 . - _ / !", " ")
	parts := append(strings.Fields(`* * * ? ? [ab] [!p] [!a-p] [a-p] [0-9] [!0-9.] [-a] [a-] []a] [!]a] [a!] [[:digit:]] [![:alpha:]] \*`),
		letters...)

	type pair struct{ pattern, name string }
	var pairs []pair
	var script strings.Builder
	for range 5000 {
		p := pair{randomText(random, parts, 3) + "*"[:random.IntN(2)], randomText(random, append(letters, "*", "]"), 3)}
		if HasWildcard(p.pattern) {
			pairs = append(pairs, p)
			fmt.Fprintf(&script, "p='%s'; case '%s' in $p) echo true;; *) echo false;; esac\n", p.pattern, p.name)
		}
	}
	sh := exec.CommandContext(t.Context(), "sh")
	sh.Env, sh.Stdin = []string{"LC_ALL=C"}, strings.NewReader(script.String())
	out, err := sh.Output()
	answers := strings.Fields(string(out))
	if err != nil || len(answers) != len(pairs) || strings.Count(string(out), "true") < len(pairs)/10 {
		t.Fatalf("sh has answered %d of %d cases, %d with true: %v", len(answers), len(pairs), strings.Count(string(out), "true"), err)
	}

	for i, p := range pairs {
		list, err := Compile(p.pattern)
		if got := fmt.Sprint(list.Match(p.name)); got != answers[i] || err != nil {
			t.Errorf("%s matches %s: got %s and %v, but sh says %s", p.pattern, p.name, got, err, answers[i])
		}
	}
}

func TestAMalformedPatternIsRefused(t *testing.T) {
	for _, word := range []string{"shop.[a", "shop.[!ab*", "[z-a]", `*\`, "[[:vowel:]]", "\xff*["} {
		if list, err := Compile("orders", word); err == nil || list.Match("orders") {
			t.Errorf("%q is accepted, or the rest of its list still matches", word)
		}
	}
}

func TestAQuotedNameMatchesOnlyItself(t *testing.T) {
	for name, other := range map[string]string{"job[1]": "job1", "a*": "ab", `a\?`: "a?", "job[": "job"} {
		list, err := Compile(Quote(name))
		if err != nil || !list.Match(name) || list.Match(other) {
			t.Errorf("%s: matches itself: %t, matches %s: %t, %v", name, list.Match(name), other, list.Match(other), err)
		}
	}
}
