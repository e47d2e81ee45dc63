package api

import (
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"net/http"
	"net/url"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// strictJSON refuses text that is not Unicode. Package json would replace each bad character with U+FFFD, so that
// two different stock numbers could become the same one.
var strictJSON = huma.Format{
	Marshal: huma.DefaultJSONFormat.Marshal,
	Unmarshal: func(body []byte, value any) error {
		if err := checkUnicode(body); err != nil {
			return err
		}
		return unmarshalWholeNumbers(body, value)
	},
}

// unmarshalWholeNumbers is like json.Unmarshal, but takes 2.0 and 2e1 for integers, as JSON Schema does.
func unmarshalWholeNumbers(body []byte, value any) error {
	err := json.Unmarshal(body, value)
	if _, isWrongType := errors.AsType[*json.UnmarshalTypeError](err); !isWrongType {
		return err
	}
	var untyped any
	if err := json.Unmarshal(body, &untyped); err != nil {
		return err
	}
	plain, err := json.Marshal(untyped) // writes a whole number without a fraction
	if err != nil {
		return err
	}
	return json.Unmarshal(plain, value)
}

// checkUnicode returns an error if JSON text is not UTF-8, or has an escape for half of a surrogate pair.
func checkUnicode(body []byte) error {
	if !utf8.Valid(body) {
		return errors.New("the text is not UTF-8; encode it as UTF-8, whatever charset the request names")
	}
	// The library calls half of a pair a syntax error. Package json words the other syntax errors.
	if !jsontext.Value(body).IsValid(jsontext.AllowDuplicateNames(true)) && json.Valid(body) {
		return errors.New("the text has an escape for half of a surrogate pair; send whole characters")
	}
	return nil
}

// checkURL returns a problem unless the path and the query are UTF-8 once they are unescaped.
func checkURL(u *url.URL) error {
	query, err := url.QueryUnescape(u.RawQuery)
	if err != nil || !utf8.ValidString(u.Path) || !utf8.ValidString(query) {
		return newProblem(http.StatusBadRequest, fault.Invalid, "the path or query is not percent-encoded UTF-8; write Ö as %C3%96, for example")
	}
	return nil
}
