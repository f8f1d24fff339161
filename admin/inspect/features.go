package inspect

import (
	"context"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/phrases"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Features lists the features of the cluster, such as metadata.version, with their levels.
type Features struct{}

// Feature is a feature of the cluster. Brokers must support its level before an upgrade can finalize it.
type Feature struct {
	Name string `json:"name"` // such as metadata.version
	// Level is the level that the cluster uses, 0 if the feature is off.
	Level int16 `json:"level"`
	Min   int16 `json:"min"` // the lowest level that all answering brokers support
	Max   int16 `json:"max"` // the highest level that all answering brokers support
}

// Read implements Page.
func (Features) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	features, omissions, err := ReadFeatures(ctx, c)
	if err != nil {
		return nil, err
	}
	list := &List{
		Columns: []Column{{Title: "feature", Kind: tabular.Name, Fill: true}, {Title: "level", Kind: tabular.Figure}, {Title: "supported"}},
	}
	list.omit(listing.Minor(omissions...)...) // each broker knows the levels
	for _, f := range features {
		list.Rows = append(list.Rows, f.row())
	}
	return list, nil
}

func (f *Feature) row() Row {
	level := tabular.Cell{Text: "off", Role: themes.Dim}
	if f.Level > 0 {
		level = tabular.Cell{Text: phrases.LevelName(f.Name, f.Level), Order: float64(f.Level)}
	}
	r := Row{
		ID: f.Name, Value: f,
		Cells: []tabular.Cell{
			{Text: f.Name, Role: themes.Strong},
			level,
			{Text: phrases.LevelName(f.Name, f.Min) + " to " + phrases.LevelName(f.Name, f.Max)},
		},
	}
	if words := phrases.LevelWords(f.Name, f.Level); f.Name == phrases.MetadataVersion {
		r.Facts = append(r.Facts, Fact{Name: "level", Value: words}, Fact{Name: "highest", Value: phrases.LevelWords(f.Name, f.Max)})
	}
	if meaning := phrases.FeatureMeaning(f.Name); meaning != "" {
		r.Facts = append(r.Facts, Fact{Value: meaning})
	}
	return r
}

// ReadFeatures returns the features by name, and the brokers that did not answer.
func ReadFeatures(ctx context.Context, c *kclient.Client) (all []*Feature, omissions []listing.Omission, err error) {
	answers, err := askBrokers(ctx, c, kclient.APIVersions)
	if err != nil {
		return nil, nil, err
	}
	features := map[string]*Feature{}
	epoch := int64(-1)
	for _, a := range answers {
		if a.err != nil {
			omissions = append(omissions, a.silence("The levels"))
			continue
		}
		versions := a.resp.(*kmsg.ApiVersionsResponse)
		for _, s := range versions.SupportedFeatures {
			f, known := features[s.Name]
			if !known {
				f = &Feature{Name: s.Name, Min: s.MinVersion, Max: s.MaxVersion}
				features[s.Name] = f
			}
			f.Min, f.Max = max(f.Min, s.MinVersion), min(f.Max, s.MaxVersion)
		}
		if versions.FinalizedFeaturesEpoch <= epoch { // another broker knows newer levels
			continue
		}
		epoch = versions.FinalizedFeaturesEpoch
		for _, f := range features {
			f.Level = 0
		}
		for _, now := range versions.FinalizedFeatures {
			if f, ok := features[now.Name]; ok {
				f.Level = now.MaxVersionLevel
			} else {
				features[now.Name] = &Feature{Name: now.Name, Level: now.MaxVersionLevel}
			}
		}
	}
	for _, f := range features {
		all = append(all, f)
	}
	slices.SortFunc(all, func(a, b *Feature) int { return strings.Compare(a.Name, b.Name) })
	return all, omissions, nil
}
