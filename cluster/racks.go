package cluster

import (
	"fmt"
	"maps"
	"slices"
)

// rackSetting is the property with the rack of a broker.
const rackSetting = "broker.rack"

// mostRacks is the number of letters, which name the racks.
const mostRacks = 26

// SpreadOverRacks puts the brokers into racks with the names a, b, c and so on. Brokers with adjacent ids share a rack.
func (s *Spec) SpreadOverRacks(racks int) error {
	brokers := s.Role(Broker)
	if most := min(len(brokers), mostRacks); racks < 1 || racks > most {
		return fmt.Errorf("must be 1 to %d: each rack needs a broker, and has a letter as its name", most)
	}
	if len(s.Racks()) > 0 {
		return fmt.Errorf("the settings already contain %s: leave out one of them", rackSetting)
	}
	for i, n := range brokers {
		s.setRack(n, string(rune('a'+i*racks/len(brokers))))
	}
	return nil
}

// Racks returns the number of brokers in each rack.
func (s *Spec) Racks() map[string]int {
	sizes := map[string]int{}
	for _, n := range s.Role(Broker) {
		if rack := s.SettingsOf(n)[rackSetting]; rack != "" {
			sizes[rack]++
		}
	}
	return sizes
}

// joinRack puts a new broker into the smallest rack. Kafka ignores all racks, or refuses new topics, if a broker has none.
func (s *Spec) joinRack(n Node) {
	sizes := s.Racks()
	if len(sizes) == 0 || s.SettingsOf(n)[rackSetting] != "" {
		return
	}
	s.setRack(n, slices.MinFunc(slices.Sorted(maps.Keys(sizes)), func(a, b string) int { return sizes[a] - sizes[b] }))
}

func (s *Spec) setRack(n Node, rack string) {
	settings := map[string]string{rackSetting: rack}
	maps.Copy(settings, s.Settings[n.Name])
	s.set(n.Name, settings)
}
