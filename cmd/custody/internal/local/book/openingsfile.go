package book

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
)

// AppendOpenings adds to a file of openings, one JSON object a line, as earlier versions kept
// them and programs may still ask for. They are on disk on return.
func AppendOpenings(path string, openings []Opening) error {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return fmt.Errorf("open the file of private values: %w", err)
	}
	var lines bytes.Buffer
	if endsMidLine(file) {
		lines.WriteByte('\n')
	}
	for _, o := range openings {
		if err = json.NewEncoder(&lines).Encode(o.text()); err != nil {
			break
		}
	}
	if err == nil {
		_, err = lines.WriteTo(file)
	}
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return fmt.Errorf("write the file of private values: %w", err)
	}
	return nil
}

// endsMidLine tells whether a crash cut the last line short.
func endsMidLine(file *os.File) bool {
	if _, err := file.Seek(-1, io.SeekEnd); err != nil {
		return false // it is empty
	}
	last, _ := io.ReadAll(file)
	return string(last) != "\n"
}

// openingLines passes over lines that a crash cut short: they hold nothing that was sent.
func openingLines(content []byte) iter.Seq[openingText] {
	return func(yield func(openingText) bool) {
		for line := range bytes.Lines(content) {
			var text openingText
			if json.Unmarshal(line, &text) == nil && !yield(text) {
				return
			}
		}
	}
}

func findInFile(path string, wanted *openingText) (bool, error) {
	content, err := readIfThere(path)
	for text := range openingLines(content) {
		if text.Event == wanted.Event && text.Field == wanted.Field {
			*wanted = text
			return true, nil
		}
	}
	return false, err
}

func readIfThere(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return content, err
}
