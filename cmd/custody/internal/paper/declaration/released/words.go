package released

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/rangetable"
	"google.golang.org/protobuf/reflect/protoreflect"
)

var unicode15 = rangetable.Assigned("15.0.0")

// OneLine replaces each run of spaces and of characters that Unicode 15 cannot print by one space.
func OneLine(text string) string {
	isBreak := func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) || !unicode.Is(unicode15, r) }
	return strings.Join(strings.FieldsFunc(text, isBreak), " ")
}

func date(ms uint64) string { return time.UnixMilli(int64(ms)).UTC().Format(time.DateOnly) }

func day(ms uint64) string { return time.UnixMilli(int64(ms)).UTC().Format("2 January 2006") }

func listOf(words []string, conjunction string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}

func plural(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

func phrase(words ...string) string {
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

func joinCommas(texts []string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), ", ")
}

func capital(text string) string {
	_, size := utf8.DecodeRuneInString(text)
	return strings.ToUpper(text[:size]) + text[size:]
}

func addOnce(list []string, texts ...string) []string {
	for _, text := range texts {
		if !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return list
}

func optionalWord(choice protoreflect.Enum) string {
	if choice.Number() == 0 {
		return ""
	}
	return enumWord(choice)
}

func join(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(parts), func(part string) bool { return part == "" }), separator)
}

func after(label, value string) string {
	if value == "" {
		return ""
	}
	return label + value
}

func withArticle(word string) string {
	if strings.IndexAny(word, "aeiouAEIO") == 0 {
		return "an " + word
	}
	return "a " + word
}

func enumWord(value protoreflect.Enum) string {
	values := value.Descriptor().Values()
	d := values.ByNumber(value.Number())
	if value.Number() == 0 || d == nil {
		return "not declared"
	}
	name := strings.TrimPrefix(string(d.Name()), strings.TrimSuffix(string(values.ByNumber(0).Name()), "UNSPECIFIED"))
	return cmp.Or(enumWords[d.Name()], strings.ReplaceAll(strings.ToLower(name), "_", " "))
}

var enumWords = map[protoreflect.Name]string{
	"MATERIAL_OTHER":                      "other material",
	"NATURE_LAB_GROWN":                    "laboratory-grown",
	"METAL_OTHER":                         "other metal",
	"ORIGIN_KIND_BY_PRODUCT":              "mined as a by-product",
	"ORIGIN_KIND_LAB_GROWN":               "laboratory-grown",
	"EVIDENCE_SOURCE_MATCHED":             "source-matched",
	"MODE_TITLE":                          "title only",
	"OUTSIDE_REASON_SOLD":                 "sold to a non-member",
	"OUTSIDE_REASON_MEMO":                 "on memo to a non-member",
	"OUTSIDE_REASON_CONSUMER":             "sold to a consumer",
	"OUTSIDE_REASON_SERVICE":              "with a non-member for service",
	"OUTSIDE_REASON_CARRIER":              "with a carrier that is no member",
	"OUTSIDE_REASON_LOAN":                 "on loan to a non-member",
	"DOCUMENT_KIND_KIMBERLEY_CERTIFICATE": "Kimberley certificate",
	"DOCUMENT_KIND_SELF_CERTIFICATION":    "self-certification",
	"DOCUMENT_KIND_G7_CERTIFICATE":        "G7 certificate",
	"DOCUMENT_KIND_LOCATION_AT_DATE":      "location at a date",
	"ATTEST_WITHDRAW_REASON_RETRACTED":    "retracted by its issuer",
	"HOLD_AUTHORITY_SANCTIONS":            "sanctions authority",
}

func countryName(code string) string { return cmp.Or(countryNames[code], code) }

func countryList(codes, conjunction string) string { return listOf(countriesOf(codes), conjunction) }

func countriesOf(codes string) (names []string) {
	for code := range strings.FieldsSeq(codes) {
		names = append(names, countryName(code))
	}
	return names
}

// countryNames are the English names of Unicode CLDR, with the articles that a sentence needs.
var countryNames = map[string]string{
	"AD": "Andorra", "AE": "the United Arab Emirates", "AF": "Afghanistan", "AG": "Antigua & Barbuda",
	"AI": "Anguilla", "AL": "Albania", "AM": "Armenia", "AO": "Angola", "AQ": "Antarctica", "AR": "Argentina",
	"AS": "American Samoa", "AT": "Austria", "AU": "Australia", "AW": "Aruba", "AX": "the Åland Islands",
	"AZ": "Azerbaijan", "BA": "Bosnia & Herzegovina", "BB": "Barbados", "BD": "Bangladesh", "BE": "Belgium",
	"BF": "Burkina Faso", "BG": "Bulgaria", "BH": "Bahrain", "BI": "Burundi", "BJ": "Benin", "BL": "St. Barthélemy",
	"BM": "Bermuda", "BN": "Brunei", "BO": "Bolivia", "BQ": "Caribbean Netherlands", "BR": "Brazil", "BS": "Bahamas",
	"BT": "Bhutan", "BV": "Bouvet Island", "BW": "Botswana", "BY": "Belarus", "BZ": "Belize", "CA": "Canada",
	"CC": "the Cocos (Keeling) Islands", "CD": "Congo - Kinshasa", "CF": "the Central African Republic",
	"CG": "Congo - Brazzaville", "CH": "Switzerland", "CI": "Côte d’Ivoire", "CK": "the Cook Islands", "CL": "Chile",
	"CM": "Cameroon", "CN": "China", "CO": "Colombia", "CR": "Costa Rica", "CU": "Cuba", "CV": "Cape Verde",
	"CW": "Curaçao", "CX": "Christmas Island", "CY": "Cyprus", "CZ": "Czechia", "DE": "Germany", "DJ": "Djibouti",
	"DK": "Denmark", "DM": "Dominica", "DO": "the Dominican Republic", "DZ": "Algeria", "EC": "Ecuador",
	"EE": "Estonia", "EG": "Egypt", "EH": "Western Sahara", "ER": "Eritrea", "ES": "Spain", "ET": "Ethiopia",
	"FI": "Finland", "FJ": "Fiji", "FK": "the Falkland Islands", "FM": "Micronesia", "FO": "the Faroe Islands",
	"FR": "France", "GA": "Gabon", "GB": "the United Kingdom", "GD": "Grenada", "GE": "Georgia",
	"GF": "French Guiana", "GG": "Guernsey", "GH": "Ghana", "GI": "Gibraltar", "GL": "Greenland", "GM": "Gambia",
	"GN": "Guinea", "GP": "Guadeloupe", "GQ": "Equatorial Guinea", "GR": "Greece",
	"GS": "the South Georgia & South Sandwich Islands", "GT": "Guatemala", "GU": "Guam", "GW": "Guinea-Bissau",
	"GY": "Guyana", "HK": "Hong Kong SAR China", "HM": "the Heard & McDonald Islands", "HN": "Honduras",
	"HR": "Croatia", "HT": "Haiti", "HU": "Hungary", "ID": "Indonesia", "IE": "Ireland", "IL": "Israel",
	"IM": "Isle of Man", "IN": "India", "IO": "British Indian Ocean Territory", "IQ": "Iraq", "IR": "Iran",
	"IS": "Iceland", "IT": "Italy", "JE": "Jersey", "JM": "Jamaica", "JO": "Jordan", "JP": "Japan", "KE": "Kenya",
	"KG": "Kyrgyzstan", "KH": "Cambodia", "KI": "Kiribati", "KM": "Comoros", "KN": "St. Kitts & Nevis",
	"KP": "North Korea", "KR": "South Korea", "KW": "Kuwait", "KY": "the Cayman Islands", "KZ": "Kazakhstan",
	"LA": "Laos", "LB": "Lebanon", "LC": "St. Lucia", "LI": "Liechtenstein", "LK": "Sri Lanka", "LR": "Liberia",
	"LS": "Lesotho", "LT": "Lithuania", "LU": "Luxembourg", "LV": "Latvia", "LY": "Libya", "MA": "Morocco",
	"MC": "Monaco", "MD": "Moldova", "ME": "Montenegro", "MF": "St. Martin", "MG": "Madagascar",
	"MH": "the Marshall Islands", "MK": "Macedonia", "ML": "Mali", "MM": "Myanmar (Burma)", "MN": "Mongolia",
	"MO": "Macau SAR China", "MP": "the Northern Mariana Islands", "MQ": "Martinique", "MR": "Mauritania",
	"MS": "Montserrat", "MT": "Malta", "MU": "Mauritius", "MV": "Maldives", "MW": "Malawi", "MX": "Mexico",
	"MY": "Malaysia", "MZ": "Mozambique", "NA": "Namibia", "NC": "New Caledonia", "NE": "Niger",
	"NF": "Norfolk Island", "NG": "Nigeria", "NI": "Nicaragua", "NL": "the Netherlands", "NO": "Norway",
	"NP": "Nepal", "NR": "Nauru", "NU": "Niue", "NZ": "New Zealand", "OM": "Oman", "PA": "Panama", "PE": "Peru",
	"PF": "French Polynesia", "PG": "Papua New Guinea", "PH": "the Philippines", "PK": "Pakistan", "PL": "Poland",
	"PM": "St. Pierre & Miquelon", "PN": "the Pitcairn Islands", "PR": "Puerto Rico", "PS": "Palestinian Territories",
	"PT": "Portugal", "PW": "Palau", "PY": "Paraguay", "QA": "Qatar", "RE": "Réunion", "RO": "Romania",
	"RS": "Serbia", "RU": "Russia", "RW": "Rwanda", "SA": "Saudi Arabia", "SB": "the Solomon Islands",
	"SC": "Seychelles", "SD": "Sudan", "SE": "Sweden", "SG": "Singapore", "SH": "St. Helena", "SI": "Slovenia",
	"SJ": "Svalbard & Jan Mayen", "SK": "Slovakia", "SL": "Sierra Leone", "SM": "San Marino", "SN": "Senegal",
	"SO": "Somalia", "SR": "Suriname", "SS": "South Sudan", "ST": "São Tomé & Príncipe", "SV": "El Salvador",
	"SX": "Sint Maarten", "SY": "Syria", "SZ": "Swaziland", "TC": "the Turks & Caicos Islands", "TD": "Chad",
	"TF": "French Southern Territories", "TG": "Togo", "TH": "Thailand", "TJ": "Tajikistan", "TK": "Tokelau",
	"TL": "Timor-Leste", "TM": "Turkmenistan", "TN": "Tunisia", "TO": "Tonga", "TR": "Turkey",
	"TT": "Trinidad & Tobago", "TV": "Tuvalu", "TW": "Taiwan", "TZ": "Tanzania", "UA": "Ukraine", "UG": "Uganda",
	"UM": "the U.S. Outlying Islands", "US": "the United States", "UY": "Uruguay", "UZ": "Uzbekistan",
	"VA": "Vatican City", "VC": "St. Vincent & Grenadines", "VE": "Venezuela", "VG": "the British Virgin Islands",
	"VI": "the U.S. Virgin Islands", "VN": "Vietnam", "VU": "Vanuatu", "WF": "Wallis & Futuna", "WS": "Samoa",
	"YE": "Yemen", "YT": "Mayotte", "ZA": "South Africa", "ZM": "Zambia", "ZW": "Zimbabwe",
}
