package wire

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file is for programs between a client and a broker, which read the frames of both.

// Header is the start of a request.
type Header = header

// ParseHeader splits the payload of a request into its header and the rest.
func ParseHeader(frame []byte) (Header, []byte, error) { return readHeader(frame) }

// ParseRequest decodes the rest. Record batches refer to it.
func ParseRequest(h Header, rest []byte) (kmsg.Request, error) { return readBody(h, rest) }

// FirstString returns the first field of a request without decoding the others. In requests about a group, it is the name of the group.
func FirstString(h Header, rest []byte) string {
	request := kmsg.RequestForKey(h.Key)
	if request == nil || h.Version > request.MaxVersion() {
		return ""
	}
	request.SetVersion(h.Version)
	size := -1
	if request.IsFlexible() {
		rest, err := skipTags(rest)
		length, n := binary.Uvarint(rest)
		if err != nil || n <= 0 || length == 0 || length-1 > uint64(len(rest)-n) {
			return ""
		}
		return string(rest[n:][:length-1])
	}
	if len(rest) >= 2 {
		size = int(int16(binary.BigEndian.Uint16(rest)))
	}
	if size < 0 || size > len(rest)-2 {
		return ""
	}
	return string(rest[2:][:size])
}

// ParseResponse decodes the payload of a response. Record batches refer to it.
func ParseResponse(key, version int16, frame []byte) (kmsg.Response, error) {
	request := kmsg.RequestForKey(key)
	if request == nil || version > request.MaxVersion() || len(frame) < 4 {
		return nil, malformed("response to API %d version %d", key, version)
	}
	request.SetVersion(version)
	return readResponse(frame[4:], request)
}

// AppendFrame appends the frame of a response to dst.
func AppendFrame(dst []byte, correlationID int32, response kmsg.Response) []byte {
	start := len(dst)
	dst = appendResponse(append(dst, 0, 0, 0, 0), correlationID, response)
	binary.BigEndian.PutUint32(dst[start:], uint32(len(dst)-start-4))
	return dst
}
