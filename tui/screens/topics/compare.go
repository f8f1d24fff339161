package topics

import (
	"cmp"
	"maps"
	"slices"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

const compareRequest = "configs to compare"

// maxCompared limits the responses to about 8 MB.
const maxCompared = 5000

func (s *Screen) compareKey(chosen []string) ui.Key {
	key := ui.Key{Keys: "=", Does: "compare the configs of the marked topics", Act: func() []ui.Request {
		s.isComparing = true
		request := contract.Inspect{Name: compareRequest, Page: inspect.TopicConfigs{Topics: chosen}}
		return []ui.Request{request, ui.Toast{Text: "Reading the configs of " + human.Counted(len(chosen), "topic") + "."}}
	}}
	switch {
	case len(chosen) < 2:
		key.Not = ui.Keyed("mark at least two topics with {space}")
	case len(chosen) > maxCompared:
		key.Not = "mark at most " + human.Counted(maxCompared, "topic")
	case s.data.IsPast:
		key.Not = "configs are only known for the present"
	}
	return key
}

// showComparison opens the result, unless the user has left the screen.
func (s *Screen) showComparison(answer contract.Inspected) []ui.Request {
	if !s.isComparing {
		return nil
	}
	s.isComparing = false
	if answer.Err != nil {
		return []ui.Request{ui.Failure(answer.Err)}
	}

	c := compare(entriesIn(answer.List))
	names := s.data.Names
	pager := &ui.Pager{
		Title: "Configs of " + human.Counted(c.compared+len(c.unread), "topic"),
		Lines: func(width int) []ui.Line { return c.lines(names, width) },
	}
	done := ui.Toast{Text: "Read the configs of " + human.Counted(c.compared, "topic") + "."}
	return []ui.Request{done, ui.Ask{Overlay: pager}}
}

// comparison has the configs whose values in force differ between some topics.
type comparison struct {
	compared    int
	unread      []kclient.TopicEntries
	differences []difference
	equal       int
	hidden      []string // the configs whose values are secret
}

type difference struct {
	config string
	values []sharedValue // the rarest first
}

type sharedValue struct {
	words  string
	topics []string
}

func compare(all []kclient.TopicEntries) (c comparison) {
	var topics []string
	values := map[string]map[string]string{} // by config, then by topic
	isHidden := map[string]bool{}
	for _, t := range all {
		if t.Err != nil {
			c.unread = append(c.unread, t)
			continue
		}
		topics = append(topics, t.Topic)
		for _, e := range t.Entries {
			if values[e.Name] == nil {
				values[e.Name] = map[string]string{}
			}
			values[e.Name][t.Topic] = e.Words()
			isHidden[e.Name] = isHidden[e.Name] || (e.Sensitive && !e.Default)
		}
	}

	c.compared = len(topics)
	for _, config := range slices.Sorted(maps.Keys(values)) {
		switch shared := groupByValue(topics, values[config]); {
		case len(shared) > 1:
			c.differences = append(c.differences, difference{config, shared})
		case isHidden[config]:
			c.hidden = append(c.hidden, config)
		default:
			c.equal++
		}
	}
	return c
}

func groupByValue(topics []string, values map[string]string) (shared []sharedValue) {
	byValue := map[string][]string{}
	for _, topic := range topics {
		words := cmp.Or(values[topic], "not set")
		byValue[words] = append(byValue[words], topic)
	}
	for _, words := range slices.Sorted(maps.Keys(byValue)) {
		shared = append(shared, sharedValue{words, byValue[words]})
	}
	slices.SortStableFunc(shared, func(a, b sharedValue) int { return cmp.Compare(len(a.topics), len(b.topics)) })
	return shared
}

// lines begins with the counts, so that all differences are in view. The names of many topics follow.
func (c comparison) lines(names *ui.Names, width int) (lines []ui.Line) {
	if len(c.unread) > 0 {
		text := "Not compared: " + human.Counted(len(c.unread), "topic") + ". " + human.Sentence(kclient.Reason(c.unread[0].Err))
		lines = ui.Styled(themes.Warn, ui.Clean(text)).Wrap(width)
	}
	if len(c.hidden) > 0 {
		lines = append(lines, ui.Wrap(themes.Warn, "Not compared, because secret: "+human.And(c.hidden)+".", width)...)
	}
	if c.compared < 2 {
		return lines
	}
	lines = append(lines, ui.Styled(themes.Dim, "differ ").Strong(human.Count(int64(len(c.differences)))).
		Dim("   equal ").Text(human.Count(int64(c.equal))))

	var lists []ui.Line
	for _, d := range c.differences {
		lines = append(lines, nil, ui.Styled(themes.Strong, ui.Clean(d.config)))
		lines = append(lines, d.lines(names, width)...)
		for _, v := range d.values {
			if len(v.topics) > maxNamed {
				lists = append(lists, listTopics(d.config+": "+v.words, v.topics, names, width)...)
			}
		}
	}

	var unread []string
	for _, t := range c.unread {
		unread = append(unread, t.Topic)
	}
	return slices.Concat(lines, listTopics("not compared", unread, names, width), lists)
}

// maxNamed is the number of topics that stand beside their value.
const maxNamed = 5

func (d difference) lines(names *ui.Names, width int) (lines []ui.Line) {
	const maxValueWidth = 20
	valueWidth := 0
	for _, v := range d.values {
		valueWidth = max(valueWidth, min(ui.Width(v.words), maxValueWidth))
	}
	left := ui.Indent + valueWidth + ui.Indent

	for _, v := range d.values {
		value := ui.Line{}.Gap(ui.Indent).Add(themes.Strong, ui.Clean(v.words))
		if ui.Width(v.words) > valueWidth { // a value is never cut
			lines = append(lines, value.Wrap(width)...)
			value = nil
		}
		if len(v.topics) > maxNamed {
			lines = append(lines, value.To(left).Text(human.Counted(len(v.topics), "topic")))
			continue
		}
		for _, topic := range v.topics {
			lines = append(lines, value.To(left).Text(names.Among(v.topics...).Short(topic, width-left)))
			value = nil
		}
	}
	return lines
}

func listTopics(heading string, topics []string, names *ui.Names, width int) []ui.Line {
	if len(topics) == 0 {
		return nil
	}
	lines := append([]ui.Line{nil}, ui.Styled(themes.Dim, ui.Clean(heading)).Wrap(width)...)
	names = names.Among(topics...)
	for _, topic := range topics {
		lines = append(lines, ui.Line{}.Gap(ui.Indent).Text(names.Short(topic, width-ui.Indent)))
	}
	return lines
}
