package book

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"image"
	"image/draw"
	"image/gif"
	"image/jpeg"
	"image/png"
	"slices"
	"strings"
	"testing"

	"golang.org/x/image/bmp"
)

const secret = "made-up position"

// samples returns a black picture with a white top left quarter in each format, with metadata.
func samples(t testing.TB, width, height int, orientation byte) map[string][]byte {
	t.Helper()
	picture := image.NewGray(image.Rect(0, 0, width, height))
	draw.Draw(picture, image.Rect(0, 0, width/2, height/2), image.White, image.Point{}, draw.Src)
	var j, p, g, b bytes.Buffer
	err := errors.Join(jpeg.Encode(&j, picture, nil), png.Encode(&p, picture), gif.Encode(&g, picture, nil), bmp.Encode(&b, picture))
	if err != nil {
		t.Fatal(err)
	}
	tiff := slices.Concat([]byte("MM\x00*\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00"), []byte{orientation, 0, 0}, []byte(secret))
	size := byte(len(tiff))
	chunk := append([]byte("eXIf"), tiff...)
	const onePixel = "WEBPVP8L\x0d\x00\x00\x00\x2f\x00\x00\x00\x10\x07\x10\x11\x11\x88\x88\xfe\x07\x00"
	return map[string][]byte{
		"jpeg":    slices.Concat(j.Bytes()[:2], []byte{0xff, markerExif, 0, size + 8}, exifPrefix, tiff, j.Bytes()[2:]),
		"trailer": slices.Concat(j.Bytes(), []byte(secret+"\xff\xd9")),
		"png":     slices.Concat(p.Bytes()[:33], []byte{0, 0, 0, size}, binary.BigEndian.AppendUint32(chunk, crc32.ChecksumIEEE(chunk)), p.Bytes()[33:]),
		"gif":     slices.Concat(g.Bytes()[:g.Len()-1], []byte{0x21, 0xfe, byte(len(secret))}, []byte(secret+"\x00;")),
		"bmp":     append(b.Bytes(), secret...),
		"webp":    slices.Concat([]byte("RIFF"), []byte{34 + size, 0, 0, 0}, []byte(onePixel+"EXIF"), []byte{size, 0, 0, 0}, tiff),
	}
}

func cleaned(t *testing.T, data []byte) image.Image {
	t.Helper()
	result, err := cleanPhoto(data)
	if err != nil {
		t.Fatal(err)
	}
	if again, _ := cleanPhoto(result); bytes.Contains(result, []byte(secret)) || !bytes.Equal(again, result) {
		t.Error("the result has metadata, or changes when it is cleaned again")
	}
	picture, err := jpeg.Decode(bytes.NewReader(result))
	if err != nil {
		t.Fatal(err)
	}
	return picture
}

func TestNoMetadata(t *testing.T) {
	for format, data := range samples(t, 32, 16, 1) {
		t.Run(format, func(t *testing.T) { cleaned(t, data) })
	}
}

func TestOrientation(t *testing.T) {
	for i, white := range []image.Point{{0, 0}, {31, 0}, {31, 15}, {0, 15}, {0, 0}, {15, 0}, {15, 31}, {0, 31}} {
		all := samples(t, 32, 16, byte(i+1))
		for _, format := range []string{"jpeg", "png"} {
			picture := cleaned(t, all[format])
			if red, _, _, _ := picture.At(white.X, white.Y).RGBA(); red < 0x8000 || (picture.Bounds().Dx() == 16) != (i >= 4) {
				t.Errorf("%s with orientation %d is not upright", format, i+1)
			}
		}
		if got := orientation(exif("webp", all["webp"])); int(got) != i+1 {
			t.Errorf("webp: orientation %d, want %d", got, i+1)
		}
	}
}

func TestLimits(t *testing.T) {
	if size := cleaned(t, samples(t, 4000, 10, 1)["png"]).Bounds().Size(); size != image.Pt(sidePixelsMax, 4) {
		t.Errorf("scaled to %v", size)
	}
	for height, want := range map[uint16]string{pixelsMax / 10_000: "damaged", pixelsMax/10_000 + 1: "megapixels"} {
		header := binary.LittleEndian.AppendUint16([]byte("GIF89a\x10\x27"), height)
		if _, err := cleanPhoto(append(header, 0, 0, 0)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("10,000 by %d: %v", height, err)
		}
	}
}

func FuzzClean(f *testing.F) {
	for _, data := range samples(f, 4, 2, 6) {
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		orientation(data)
		if config, _, _ := image.DecodeConfig(bytes.NewReader(data)); config.Width*config.Height > 1<<16 {
			return // only slow
		}
		if result, err := cleanPhoto(data); err == nil && !isBareJPEG(result) {
			t.Error("the result has more than pixels")
		}
	})
}
