package listing

import (
	"fmt"
	"slices"

	"kdrill/admin"
)

// Doubt is something that cannot be judged.
type Doubt struct {
	Subject string `json:"subject,omitempty"` // empty if the reason names no single subject
	Reason  string `json:"reason"`            // why the problem could not be ruled out
}

// AllDoubts returns what cannot be judged, with an entry for each subject.
func AllDoubts(j *admin.Judgement) []Doubt {
	all := []Doubt{}
	for _, line := range j.Unjudged {
		i := slices.IndexFunc(j.Shared, func(d admin.SharedDoubt) bool { return d.Line == line })
		if i < 0 {
			all = append(all, Doubt{Reason: line})
			continue
		}
		for _, subject := range j.Shared[i].Subjects {
			all = append(all, Doubt{Subject: subject, Reason: fmt.Sprintf(j.Shared[i].Sentence, subject)})
		}
	}
	return all
}
