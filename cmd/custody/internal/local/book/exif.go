package book

import (
	"bytes"
	"encoding/binary"
)

// JPEG markers.
const (
	markerFrame        = 0xc0
	markerHuffman      = 0xc4
	markerScan         = 0xda
	markerQuantization = 0xdb
	markerExif         = 0xe1
)

var exifPrefix = []byte("Exif\x00\x00")

// cutSegment splits off the first segment of a JPEG. The marker is 0 if there is none.
func cutSegment(data []byte) (marker byte, body, rest []byte) {
	if len(data) < 4 || data[0] != 0xff {
		return 0, nil, nil
	}
	end := 2 + int(binary.BigEndian.Uint16(data[2:]))
	if end < 4 || end > len(data) {
		return 0, nil, nil
	}
	return data[1], data[4:end], data[end:]
}

// isBareJPEG reports whether data has just the segments that image/jpeg writes, and nothing after its end.
func isBareJPEG(data []byte) bool {
	data, ok := bytes.CutPrefix(data, []byte{0xff, 0xd8})
	for _, want := range []byte{markerQuantization, markerFrame, markerHuffman, markerScan} {
		marker, _, rest := cutSegment(data)
		ok = ok && marker == want
		data = rest
	}
	scan, ends := bytes.CutSuffix(data, []byte{0xff, 0xd9})
	return ok && ends && bytes.Count(scan, []byte{0xff}) == bytes.Count(scan, []byte{0xff, 0})
}

// exif returns the Exif data of a file that was decoded as format, or nil.
func exif(format string, data []byte) []byte {
	switch format {
	case "jpeg":
		for marker, body, rest := cutSegment(data[2:]); marker != 0; marker, body, rest = cutSegment(rest) {
			if marker == markerExif && bytes.HasPrefix(body, exifPrefix) {
				return body
			}
		}
	case "png":
		for data = skip(data, 8); len(data) >= 8; data = skip(data, 12+uint64(binary.BigEndian.Uint32(data))) {
			if string(data[4:8]) == "eXIf" {
				return data[8:]
			}
		}
	case "webp":
		for data = skip(data, 12); len(data) >= 8; data = skip(data, (9+uint64(binary.LittleEndian.Uint32(data[4:])))&^1) {
			if string(data[:4]) == "EXIF" {
				return data[8:]
			}
		}
	}
	return nil
}

func skip(data []byte, count uint64) []byte { return data[min(count, uint64(len(data))):] }

// orientation returns the orientation in the first directory of Exif data, or 0.
func orientation(data []byte) uint16 {
	const tag, entryBytes = 0x0112, 12
	data = bytes.TrimPrefix(data, exifPrefix)
	if len(data) < 8 {
		return 0
	}
	var order binary.ByteOrder = binary.BigEndian
	if data[0] == 'I' {
		order = binary.LittleEndian
	}
	directory := skip(data, uint64(order.Uint32(data[4:])))
	entries := skip(directory, 2)
	for n := uint16(0); len(entries) >= entryBytes && n < order.Uint16(directory); n++ {
		if order.Uint16(entries) == tag {
			return order.Uint16(entries[8:])
		}
		entries = entries[entryBytes:]
	}
	return 0
}
