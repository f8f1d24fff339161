package txn

import "fmt"

// load reads the transactional ids of a partition.
func (c *Coordinator) load(p *partition) (install func(), err error) {
	all := memory{}
	if err := p.Replay(c.cfg.Store.Read(p.Number), all.read); err != nil {
		return nil, fmt.Errorf("load transactional ids of __transaction_state/%d: %w", p.Number, err)
	}
	return func() { c.install(p, all) }, nil
}

// install creates transactions from the records read, and continues those that are decided but not complete.
func (c *Coordinator) install(p *partition, all memory) {
	for id, m := range all {
		t := &transaction{id: id, partition: p, m: m}
		p.Items[id] = t
		if m.preparing() {
			c.led.Spawn(func() { c.finish(t) })
		}
	}
}
