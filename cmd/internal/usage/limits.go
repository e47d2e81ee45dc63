package usage

import (
	"strings"

	"github.com/spf13/cobra"
)

// limitsKey is the annotation of a root command that holds the limits of all its commands.
const limitsKey = "limits"

func init() { cobra.AddTemplateFunc("limitsOf", limitsOf) }

// AddLimits ends the help of commands with their limits and special cases. In the text, a line such as
// "== custody shipment send" begins the section of that command. The text is read only when help is printed.
func AddLimits(root *cobra.Command, text string) {
	if root.Annotations == nil {
		root.Annotations = map[string]string{}
	}
	root.Annotations[limitsKey] = text
	root.SetUsageTemplate(root.UsageTemplate() + "{{with limitsOf .}}\nLimits and special cases:\n{{.}}\n{{end}}")
}

// limitsOf returns "" for a command that has no section.
func limitsOf(cmd *cobra.Command) string {
	text := strings.ReplaceAll(cmd.Root().Annotations[limitsKey], "\r\n", "\n")
	_, rest, _ := strings.Cut(text, "== "+cmd.CommandPath()+"\n")
	section, _, _ := strings.Cut(rest, "\n== ")
	return strings.TrimRight(section, "\n")
}
