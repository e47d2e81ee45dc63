package contract

import (
	"crypto/sha256"
	"fmt"
)

// BookHandle returns the handle of the live book object with a name.
func BookHandle(name string) string {
	sum := sha256.Sum256([]byte(name))
	return fmt.Sprintf("b-%x", sum[:16])
}
