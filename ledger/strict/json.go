// Package strict reads JSON and YAML that nobody vouches for: one document, and no unknown key.
package strict

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
)

// JSON reads exactly one JSON object that has no field which into does not have.
func JSON(b []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return err
	}
	if _, err := d.Token(); err != io.EOF {
		return errors.New("something follows the JSON object")
	}
	return nil
}
