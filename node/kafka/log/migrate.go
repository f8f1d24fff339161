package log

// repairEmptied removes the codec from the batches without records that the cleaner of earlier releases wrote. It overwrites raw, which
// consists of complete batches, and returns the shortened slice.
func repairEmptied(raw []byte) []byte {
	end := 0
	for at := 0; at < len(raw); {
		b := Batch(raw[at:])
		b = b[:b.Size()]
		isInPlace := at == end
		at += len(b)

		// A new checksum would hide damage.
		if b.Count() == 0 && b.Attributes()&compressionMask != 0 && b.checkSum() == nil {
			b, isInPlace = b.emptied(), false
		}
		if !isInPlace {
			copy(raw[end:], b)
		}
		end += len(b)
	}
	return raw[:end:end]
}
