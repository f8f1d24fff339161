package cluster

import "fmt"

// AddRegistry appends a schema registry.
func (s *Spec) AddRegistry() (Node, error) {
	if has := s.Role(Registry); len(has) > 0 {
		return Node{}, fmt.Errorf("cluster %s already has the schema registry %s: kdrill ps shows its address", s.Name, has[0].Name)
	}
	if s.Attached != nil {
		return Node{}, fmt.Errorf("kdrill did not start cluster %s: it cannot add a schema registry there", s.Attached.Name)
	}
	return s.addNext(Registry), nil
}

// RegistryURL returns the URL of the cluster's schema registry, empty if it has none.
func (s *Spec) RegistryURL() string {
	for _, address := range addresses(s.Role(Registry)) {
		return "http://" + address
	}
	return ""
}
