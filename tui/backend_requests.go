package tui

import (
	"fmt"

	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// serve handles a request that needs nothing but the backend.
func (b *backend) serve(r ui.Request) ui.Request {
	switch r := r.(type) {
	case ui.Save:
		return b.save(r)
	case contract.SavePlan:
		return b.savePlan(r)
	case contract.Replan:
		return b.replan(r)
	case contract.SaveValue:
		return b.saveValue(r)
	case contract.Tail:
		return b.tail(r.Name, r.Spec)
	case contract.Untail:
		b.cancel(tailJob(r.Name))
	case contract.ReadLog:
		return b.readLog(r)
	case contract.Unread:
		b.cancel(logJob(r.Node))
	case contract.Browse:
		return b.browseZnodes(r.Spec)
	case contract.Unbrowse:
		b.stopBrowsing()
	case contract.ReadDrills:
		return b.readDrills()
	case contract.StopDrill:
		b.cancel(drillTask)
		return ui.Toast{Text: "Stopping the drill and healing the cluster."}
	case contract.ReadLags:
		return b.readLags(r)
	case contract.ReadConfigs:
		return b.readConfigs(r.Topic)
	case contract.ReadTopicDefaults:
		return b.readTopicDefaults()
	case contract.ReadSubjects:
		return b.readSubjects()
	case contract.ReadSchema:
		return b.readSchema(r.Name)
	case contract.Inspect:
		return b.inspect(r)
	default:
		return ui.Toast{Text: fmt.Sprintf("The console cannot do this: %T.", r), Role: themes.Bad}
	}
	return nil
}
