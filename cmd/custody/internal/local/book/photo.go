package book

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"image"
	_ "image/gif" // registers the format, as do the other blank imports
	"image/jpeg"
	_ "image/png"
	"sync"

	_ "golang.org/x/image/bmp"
	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp"
)

// This file makes pictures safe to hand out: only their pixels are kept.

// PhotoMediaType is the type of what Clean returns.
const PhotoMediaType = "image/jpeg"

const (
	pixelsMax     = 52_000_000 // a phone's "50 megapixels" are a little more than that
	sidePixelsMax = 1600       // 13 cm at 300 dpi
	quality       = 88
	cacheBytesMax = 64 << 20
)

var errUnreadable = errors.New("this picture is damaged, or of a kind that cannot be read; save it as JPEG or PNG")

// cache holds recent results by the hash of the original. Its lock also keeps a page of
// thumbnails from decoding many originals at once.
var cache = struct {
	sync.Mutex
	results map[[sha256.Size]byte][]byte
	bytes   int
}{results: map[[sha256.Size]byte][]byte{}}

// cleanPhoto returns a picture upright, scaled down and without metadata. Cleaning the result again changes
// nothing. It is safe for concurrent use; the caller must not modify the result.
func cleanPhoto(data []byte) ([]byte, error) {
	config, _, err := image.DecodeConfig(bytes.NewReader(data))
	switch {
	case err != nil || config.Width < 1 || config.Height < 1:
		return nil, errUnreadable
	case config.Width > pixelsMax/config.Height:
		return nil, fmt.Errorf("this picture has %d by %d pixels; save it with at most 50 megapixels", config.Width, config.Height)
	case max(config.Width, config.Height) <= sidePixelsMax && isBareJPEG(data):
		return data, nil
	}
	key := sha256.Sum256(data)
	cache.Lock()
	defer cache.Unlock()
	if result, ok := cache.results[key]; ok {
		return result, nil
	}
	result, err := convert(data)
	if err != nil {
		return nil, err
	}
	if cache.bytes += len(result); cache.bytes > cacheBytesMax {
		clear(cache.results)
		cache.bytes = len(result)
	}
	cache.results[key] = result
	return result, nil
}

func convert(data []byte) ([]byte, error) {
	decoded, format, err := image.Decode(bytes.NewReader(data))
	if err != nil || decoded.Bounds().Empty() {
		return nil, errUnreadable
	}
	// Two steps smooth nearly as well as a wide kernel, in far less memory.
	small := fit(fit(decoded, 2*sidePixelsMax), sidePixelsMax)
	var out bytes.Buffer
	err = jpeg.Encode(&out, upright(small, orientation(exif(format, data))), &jpeg.Options{Quality: quality})
	return out.Bytes(), err
}

// fit draws a picture on white, with no side longer than sideMax.
func fit(from image.Image, sideMax int) *image.RGBA {
	size := from.Bounds().Size()
	if longest := max(size.X, size.Y); longest > sideMax {
		size = size.Mul(sideMax).Div(longest)
	}
	to := image.NewRGBA(image.Rect(0, 0, max(size.X, 1), max(size.Y, 1)))
	draw.Draw(to, to.Rect, image.White, image.Point{}, draw.Src)
	draw.ApproxBiLinear.Scale(to, to.Rect, from, from.Bounds(), draw.Over, nil)
	return to
}

// upright applies an Exif orientation: 2 to 4 mirror the picture, and 5 to 8 swap its sides first.
func upright(from *image.RGBA, orientation uint16) *image.RGBA {
	if orientation < 2 || orientation > 8 {
		return from
	}
	swapped := func(p image.Point) image.Point {
		if orientation >= 5 {
			return image.Pt(p.Y, p.X)
		}
		return p
	}
	size := swapped(from.Rect.Size())
	to := image.NewRGBA(image.Rectangle{Max: size})
	mirror := (orientation - 1) % 4
	for y := range from.Rect.Dy() {
		for x := range from.Rect.Dx() {
			p := swapped(image.Pt(x, y))
			if mirror == 1 || mirror == 2 {
				p.X = size.X - 1 - p.X
			}
			if mirror >= 2 {
				p.Y = size.Y - 1 - p.Y
			}
			to.SetRGBA(p.X, p.Y, from.RGBAAt(x, y))
		}
	}
	return to
}
