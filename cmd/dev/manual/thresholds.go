package main

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/findings/rules"
)

// thresholdsPage returns the page of all rules for findings.
func thresholdsPage() string {
	var out strings.Builder
	out.WriteString(generated + "# The kinds of findings\n\n")
	out.WriteString("This page lists every kind of [problem](findings.md#the-kinds), or finding, that kdrill reports, ")
	out.WriteString("and the rules that detect it. Each paragraph is one rule. ISR stands for a partition's in-sync replicas. ")
	out.WriteString("The rules for groups apply to classic, consumer, streams and share groups.\n\n")
	out.WriteString("A problem is either urgent or a risk. It is urgent if its rule says so, or if it is the cause of another ")
	out.WriteString("problem that is urgent. Every other problem is a risk.\n\n")

	sorted := slices.SortedStableFunc(slices.Values(rules.All), func(a, b *rules.Rule) int {
		return cmp.Or(cmp.Compare(a.Kind.Subject(), b.Kind.Subject()), cmp.Compare(a.Kind, b.Kind))
	})
	var last admin.FindingKind
	for i, r := range sorted {
		if subject := string(r.Kind.Subject()); i == 0 || r.Kind.Subject() != last.Subject() {
			out.WriteString("## " + strings.ToUpper(subject[:1]) + subject[1:] + "s\n\n")
		}
		if r.Kind != last {
			out.WriteString("### " + code(string(r.Kind)) + "\n\n")
		}
		last = r.Kind
		out.WriteString(strings.Replace(r.When.String(), "\n", "\n\n", 1) + "\n\n") // an empty line precedes the list
	}

	var topics []string
	for _, h := range rules.Habits {
		topics = append(topics, h.Topics)
	}
	out.WriteString("## Topics with irregular writes\n\n")
	out.WriteString("For some topics, it is normal that writes pause, or go to only one partition. kdrill recognises ")
	out.WriteString("the following topics by their usual names, and never reports them as `silent` or `hot`:\n\n")
	out.WriteString("- " + strings.Join(topics, "\n- ") + "\n")
	return out.String()
}
