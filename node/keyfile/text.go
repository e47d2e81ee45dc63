package keyfile

import (
	"bytes"

	"golang.org/x/text/encoding/unicode"
)

// ReadText is like ReadLimited for a text file that an editor, a mail program or a shell
// may have saved again. It returns the content as DecodeText does.
func ReadText(path string, bytesMax int64) ([]byte, error) {
	b, err := ReadLimited(path, bytesMax)
	if err != nil {
		return nil, err
	}
	return DecodeText(b), nil
}

// DecodeText converts UTF-16 with a byte order mark to UTF-8, drops the mark, and turns all line ends into LF.
// It leaves other bytes alone, so text that the programs wrote comes back byte for byte.
func DecodeText(b []byte) []byte {
	if bytes.HasPrefix(b, []byte("\xff\xfe")) || bytes.HasPrefix(b, []byte("\xfe\xff")) {
		// The mark decides the byte order. The decoder replaces invalid input and does not fail.
		b, _ = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder().Bytes(b[:len(b)&^1])
	}
	b = bytes.TrimLeft(b, "\ufeff")
	if bytes.IndexByte(b, '\r') < 0 {
		return b
	}
	for _, end := range []string{"\r\r\n", "\r\n", "\r"} {
		b = bytes.ReplaceAll(b, []byte(end), []byte("\n"))
	}
	return b
}

func hasByteOrderMark(b []byte) bool {
	return bytes.HasPrefix(b, []byte("\ufeff")) || bytes.HasPrefix(b, []byte("\xff\xfe")) || bytes.HasPrefix(b, []byte("\xfe\xff"))
}
