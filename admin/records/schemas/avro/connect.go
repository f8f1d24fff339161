package avro

import (
	"encoding/json"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"github.com/twmb/avro"

	"kdrill/admin/records"
)

// Connect's AvroConverter names a type in the attribute connect.name. For Debezium's types, it adds no logical type of Avro.

// mostDigits limits the decimals that have no precision of their own.
const mostDigits = 2000

// addDecimalType gives Connect's Decimal the logical type decimal, unless it has one. Times stay numbers, which programs compare.
func addDecimalType(schema map[string]any) {
	if schema["connect.name"] != records.ConnectDecimal || schema["logicalType"] != nil {
		return
	}
	parameters, _ := schema["connect.parameters"].(map[string]any)
	if scale, err := strconv.Atoi(fmt.Sprint(parameters["scale"])); err == nil {
		schema["logicalType"] = "decimal"
		schema["scale"] = scale
		schema["precision"] = mostDigits
	}
}

func hasVariableScale(node *avro.SchemaNode) bool {
	return node.Type == "record" && fullName(node.Name, node.Namespace) == records.VariableScaleDecimal
}

func decodeVariableScale(value any, node *avro.SchemaNode) (any, error) {
	fields, _ := value.(map[string]any)
	if len(fields) != 2 || !hasVariableScale(node) {
		return value, nil
	}
	scale, hasScale := fields["scale"].(int32)
	unscaled, _ := fields["value"].([]byte)
	if number, ok := records.Decimal(unscaled, int(scale)); ok && hasScale {
		return number, nil
	}
	return value, nil
}

// encodeVariableScale returns the fields of a VariableScaleDecimal. Like Java's BigDecimal, 1.50 has the scale 2.
func encodeVariableScale(number json.Number) (any, error) {
	mantissa, exponent, hasExponent := strings.Cut(strings.ToLower(string(number)), "e")
	if !hasExponent {
		exponent = "0"
	}
	whole, fraction, _ := strings.Cut(mantissa, ".")
	shift, err := strconv.ParseInt(exponent, 10, 64)
	scale := int64(len(fraction)) - shift
	if err != nil || scale != int64(int32(scale)) || len(mantissa) > 2*mostDigits {
		return nil, fmt.Errorf("%.60s is too long or too large for a decimal", number)
	}
	unscaled, _ := new(big.Int).SetString(whole+fraction, 10) // the parser of JSON has checked the digits
	return map[string]any{"scale": int32(scale), "value": twosComplement(unscaled)}, nil
}

// twosComplement returns the shortest encoding of a number, like Java's BigInteger.toByteArray.
func twosComplement(n *big.Int) []byte {
	if n.Sign() >= 0 {
		return n.FillBytes(make([]byte, n.BitLen()/8+1))
	}
	data := twosComplement(new(big.Int).Not(n))
	for i := range data {
		data[i] = ^data[i]
	}
	return data
}
