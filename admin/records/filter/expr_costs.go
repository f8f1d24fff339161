package filter

import (
	"encoding/json"
	"math"
	"math/big"
	"regexp"
)

// cost is an estimate for one call of a function: the size of its result, and the number of its comparisons.
type cost struct{ size, steps float64 }

// costs has the functions of gojq that can take far more time or memory than their operands suggest. The operands are those of an
// operator, or the input and the first argument.
var costs = map[string]func(a, b operand) cost{
	"*": repeatCost, "join": joinCost, "setpath": pathCost, "transpose": transposeCost, "jn": besselCost, "yn": besselCost,

	"-": searchCost, "contains": searchCost, "inside": searchCost, "indices": patternCost, "index": patternCost, "rindex": patternCost,

	"test": patternCost, "match": patternCost, "capture": patternCost, "sub": patternCost,
	"scan": matchesCost, "splits": matchesCost, "gsub": matchesCost,
}

// operand is a value with the limit for its size.
type operand struct {
	value any
	limit int
}

func (o operand) size() float64 { return float64(o.limit - roomAfter(o.value, o.limit, maxDepth)) }

// elements returns nil if the value is no array.
func (o operand) elements() []any {
	list, _ := o.value.([]any)
	return list
}

// textBytes returns 0 if the value is no text.
func (o operand) textBytes() float64 {
	text, _ := o.value.(string)
	return float64(len(text))
}

// count returns the value as a number of repetitions: 0 if it is negative or no number.
func (o operand) count() (n float64) {
	switch v := o.value.(type) {
	case int:
		n = float64(v)
	case float64:
		n = v
	case *big.Int:
		n, _ = v.Float64()
	case json.Number:
		n, _ = v.Float64() // infinite if it is out of range
	}
	if math.IsNaN(n) {
		return 0
	}
	return min(max(n, 0), math.MaxInt64)
}

func repeatCost(a, b operand) cost {
	return cost{size: a.textBytes()*b.count() + b.textBytes()*a.count()}
}

func joinCost(list, separator operand) cost {
	members, _ := list.value.(map[string]any)
	return cost{size: float64(len(list.elements())+len(members)) * separator.textBytes()}
}

// pathCost counts the nulls that fill an array up to an index.
func pathCost(_, path operand) (c cost) {
	for _, step := range path.elements() {
		c.size += operand{value: step}.count()
	}
	return c
}

// transposeCost counts the nulls that fill all rows up to the longest.
func transposeCost(rows, _ operand) (c cost) {
	for _, row := range rows.elements() {
		c.size = max(c.size, float64(len(rows.elements())*len(operand{value: row}.elements())))
	}
	return c
}

func besselCost(_, order operand) cost { return cost{steps: order.count()} }

// searchCost is for a function that compares each element of one operand with each of the other. It searches a text in linear time.
func searchCost(a, b operand) cost {
	if a.textBytes() > 0 {
		return cost{}
	}
	return patternCost(a, b)
}

// patternCost is for a function that may try all of a pattern at each position.
func patternCost(input, pattern operand) cost { return cost{steps: input.size() * pattern.size()} }

// matchesCost is for a function that finds all matches. For each, gojq counts the characters from the beginning of the text.
func matchesCost(input, pattern operand) cost {
	const bytesPerStep = 10
	c := patternCost(input, pattern)
	perMatch, allowed := input.textBytes()/bytesPerStep, float64(input.limit)*stepsPerByte
	if c.steps > allowed || perMatch*input.textBytes() < allowed { // the number of matches cannot change the decision
		return c
	}

	text, _ := input.value.(string)
	source, isText := pattern.value.(string)
	if compiled, err := regexp.Compile(source); isText && err == nil {
		c.steps += perMatch * float64(len(compiled.FindAllStringIndex(text, int(allowed/perMatch)+1)))
	}
	return c
}
