package epcis

import (
	"time"
)

// utcText writes an ISO 8601 time in UTC with milliseconds, the fourth digit
// rounded half up; false if it is not such a time.
func utcText(text string) (string, bool) {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return "", false
	}
	return at.Round(time.Millisecond).UTC().Format("2006-01-02T15:04:05.000Z"), true
}
