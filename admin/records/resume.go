package records

import (
	"fmt"
	"strings"
)

// Rest is the part of a topic that an interrupted copy has not reached.
type Rest struct {
	From  Place
	Until Place // the end of the first run; nil if it is unknown
}

const restSeparator = ".."

// String formats a rest for a command line: 0:123,1:456..0:900,1:870.
func (r Rest) String() string {
	if len(r.Until) == 0 {
		return r.From.String()
	}
	return r.From.String() + restSeparator + r.Until.String()
}

// ParseRest parses the format of [Rest.String].
func ParseRest(text string) (rest Rest, err error) {
	from, until, hasEnd := strings.Cut(text, restSeparator)
	if rest.From, err = ParsePlace(from); err != nil || !hasEnd {
		return rest, err
	}
	if rest.Until, err = ParsePlace(until); err != nil {
		return rest, err
	}
	for partition := range rest.From {
		if _, ok := rest.Until[partition]; !ok {
			return rest, fmt.Errorf("%q has no end for partition %d: copy the whole position from the error message", text, partition)
		}
	}
	return rest, nil
}

// lower moves the position of a partition back to an offset, or adds it.
func (p *Place) lower(partition int32, offset int64) {
	if partition == noOrigin {
		return
	}
	if *p == nil {
		*p = Place{}
	}
	if known, isKnown := (*p)[partition]; !isKnown || offset < known {
		(*p)[partition] = offset
	}
}

func (p *Place) lowerAll(other Place) {
	for partition, offset := range other {
		p.lower(partition, offset)
	}
}
