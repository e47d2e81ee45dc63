package page

func init() {
	what := func(choices ...string) []field {
		return []field{{Name: "what", Label: "What happened", Choices: choices, Required: true, Wide: true, argument: true}}
	}
	forms = append(forms,
		&form{
			Name: "missing", Title: "Report lost or stolen", Button: "Sign", command: "incident", scope: anItem,
			Note:   "Whoever scans its QR code is warned, until you report it found.",
			Fields: what("", "lost", "stolen"),
		},
		&form{
			Name: "found", Title: "Report found", Button: "Sign", command: "incident", scope: anItem,
			Note:   "You sign that it is no longer lost or stolen. It can then be taken back or sold.",
			Fields: what("recovered"),
		},
	)
}
