package report

import (
	"fmt"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"
)

func chart(p picture) g.Node {
	return h.Div(
		h.Class("chart"),
		g.Map(p.Ticks, func(m mark) g.Node { return h.Div(h.Class("tick"), m.position(), g.Text(m.Text)) }),
		g.Map(p.Faults, func(m mark) g.Node { return h.Div(h.Class("fault"), m.position(), h.Title(m.Text)) }),
		g.Map(p.Lanes, chartLane),
	)
}

func (m mark) position() g.Node { return h.Style(fmt.Sprintf("left:%v%%", m.X)) }

func chartLane(lane row) g.Node {
	bars := g.Map(lane.Bars, func(b bar) g.Node {
		return h.I(h.Class(b.Class()), h.Style(fmt.Sprintf("left:%v%%;width:%v%%", b.X, b.Width)), h.Title(b.Title))
	})
	levels := h.SVG(g.Attr("viewBox", "0 0 100 16"), g.Attr("preserveAspectRatio", "none"), g.El("polyline", g.Attr("points", lane.Curve)))
	marks := g.Map(lane.Marks, func(m mark) g.Node { return h.B(m.position(), g.Text(m.Text)) })
	return h.Div(
		h.Class("lane"), g.Text(lane.Name+" "), h.Span(g.Text(lane.Note)),
		h.Div(h.Class("bar"), bars, g.If(lane.Curve != "", levels), marks),
	)
}

func chartLegend() g.Node {
	return h.P(
		h.Class("key"),
		h.I(), g.Text(" node down or paused "),
		h.I(h.Class("cluster-stall")), g.Text(" the cluster takes no writes "),
		h.I(h.Class("client-stall")), g.Text(" a client cannot write "),
		h.I(h.Class("read-stall")), g.Text(" a group reads nothing"),
	)
}
