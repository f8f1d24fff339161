package records

import (
	"bytes"
	"errors"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

var errUTF16 = errors.New("it is not UTF-16, though it begins like that: save it as UTF-8")

// fromUTF16 converts UTF-16, which Windows calls Unicode, to UTF-8.
func fromUTF16(in io.Reader, order unicode.Endianness) io.Reader {
	utf16 := unicode.UTF16(order, unicode.IgnoreBOM)
	return transform.NewReader(in, strictDecoder{utf16.NewDecoder(), utf16.NewEncoder()})
}

// strictDecoder fails where its decoder would replace invalid input by U+FFFD. That character may also be a part of the text.
type strictDecoder struct {
	*encoding.Decoder
	encoder *encoding.Encoder
}

func (d strictDecoder) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	written, read, err = d.Decoder.Transform(dst, src, atEOF)
	if replaced := bytes.Index(dst[:written], []byte("\ufffd")); replaced >= 0 {
		if again, _ := d.encoder.Bytes(dst[:written]); !bytes.Equal(again, src[:read]) { // valid UTF-8 is always encoded
			return replaced, read, errUTF16
		}
	}
	return written, read, err
}
