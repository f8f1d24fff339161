package tui

import (
	"fmt"

	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/widgets/ui"
)

// serve handles a request that needs nothing but the backend.
func (b *backend) serve(r ui.Request) ui.Request {
	switch r := r.(type) {
	case ui.Save:
		return b.save(r)
	case parts.SavePlan:
		return b.savePlan(r)
	case parts.Replan:
		return b.replan(r)
	case parts.SaveValue:
		return b.saveValue(r)
	case parts.Tail:
		return b.tail(r.Name, r.Spec)
	case parts.Untail:
		b.cancel(tailJob(r.Name))
	case parts.ReadLog:
		return b.readLog(r)
	case parts.Unread:
		b.cancel(logJob(r.Node))
	case parts.Browse:
		return b.browseZnodes(r.Spec)
	case parts.Unbrowse:
		b.stopBrowsing()
	case parts.ReadDrills:
		return b.readDrills()
	case parts.StopDrill:
		b.cancel(drillTask)
		return ui.Toast{Text: "Stopping the drill and healing the cluster."}
	case parts.ReadLags:
		return b.readLags(r)
	case parts.ReadConfigs:
		return b.readConfigs(r.Topic)
	case parts.ReadTopicDefaults:
		return b.readTopicDefaults()
	case parts.ReadSubjects:
		return b.readSubjects()
	case parts.ReadSchema:
		return b.readSchema(r.Name)
	case parts.Inspect:
		return b.inspect(r)
	default:
		return ui.Toast{Text: fmt.Sprintf("The console cannot do this: %T.", r), Role: themes.Bad}
	}
	return nil
}
