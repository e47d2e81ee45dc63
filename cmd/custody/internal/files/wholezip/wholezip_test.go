package wholezip

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"testing"
)

func pack(t testing.TB, method uint16, members ...[]byte) []byte {
	t.Helper()
	var packed bytes.Buffer
	z := zip.NewWriter(&packed)
	for n, content := range members {
		w, err := z.CreateHeader(&zip.FileHeader{Name: fmt.Sprint(n), Method: method})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write(content); err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return packed.Bytes()
}

// Released programs stored the archives inside a reply as they are.
func TestEveryCutIsRefused(t *testing.T) {
	inner := pack(t, zip.Deflate, []byte("made up"))
	for _, method := range []uint16{zip.Store, zip.Deflate} {
		whole := pack(t, method, inner, inner, []byte("letter"))
		if z, err := Open(bytes.NewReader(whole), int64(len(whole))); err != nil || len(z.File) != 3 {
			t.Fatalf("method %d, the whole file: %v", method, err)
		}
		for size := len(headerSignature); size < len(whole); size++ {
			if _, err := Open(bytes.NewReader(whole[:size]), int64(size)); !errors.Is(err, ErrCutShort) {
				t.Errorf("method %d, %d of %d bytes: %v", method, size, len(whole), err)
			}
		}
		padded := append(whole, "\r\n"...)
		if _, err := Open(bytes.NewReader(padded), int64(len(padded))); err != nil {
			t.Errorf("method %d, with a line break after the end: %v", method, err)
		}
	}
}

func FuzzOpen(f *testing.F) {
	f.Add(pack(f, zip.Store, pack(f, zip.Deflate, []byte("made up"))))
	f.Fuzz(func(t *testing.T, file []byte) {
		if z, err := Open(bytes.NewReader(file), int64(len(file))); z == nil && err == nil {
			t.Error("neither an archive nor an error")
		}
	})
}
