// Package wholezip opens ZIP files, and refuses those that are cut short.
//
// The directory of a ZIP file is at its end. If that end is missing and a member is itself a ZIP file, package zip finds
// the member's directory, and takes all that precedes the member for a self-extracting program.
package wholezip

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
)

// ErrCutShort reports a file that starts as a ZIP file, and has no directory of its own.
var ErrCutShort = errors.New("the ZIP file is cut short or damaged")

// The layout of the header that precedes each member.
const (
	headerSignature   = "PK\x03\x04"
	headerBytes       = 30 // without the name and the extra field
	nameLengthOffset  = 26
	extraLengthOffset = 28
)

// Open is like zip.NewReader, but returns ErrCutShort unless the directory lists the member that the file starts with.
func Open(r io.ReaderAt, size int64) (*zip.Reader, error) {
	header := make([]byte, headerBytes)
	if _, err := r.ReadAt(header, 0); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	archive, err := zip.NewReader(r, size)
	switch {
	case !bytes.HasPrefix(header, []byte(headerSignature)):
		return archive, err
	case errors.Is(err, zip.ErrFormat):
		return nil, ErrCutShort
	case err != nil:
		return nil, err
	}
	nameBytes := binary.LittleEndian.Uint16(header[nameLengthOffset:])
	extraBytes := binary.LittleEndian.Uint16(header[extraLengthOffset:])
	firstData := headerBytes + int64(nameBytes) + int64(extraBytes)
	for _, member := range archive.File {
		if offset, err := member.DataOffset(); err == nil && offset == firstData {
			return archive, nil
		}
	}
	return nil, ErrCutShort
}
