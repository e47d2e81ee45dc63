package parse

import "strings"

var tariffSeparators = strings.NewReplacer(".", "", " ", "", "-", "")

// TariffCode returns the six international digits of a code such as 7102.39.0050, and any other text unchanged.
func TariffCode(text string) string {
	code := tariffSeparators.Replace(text)
	if len(code) < 6 || len(code) > 13 || strings.Trim(code, digits) != "" {
		return text
	}
	return code[:6]
}
