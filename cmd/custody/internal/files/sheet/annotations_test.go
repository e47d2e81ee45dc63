package sheet

import (
	"strings"
	"testing"
)

func FuzzAnnotations(f *testing.F) {
	f.Add(`<c><commentList><comment><text><r><t>made up</t></r></text></comment></commentList></c>`)
	f.Add(`<d><sp><txBody><p><r><t>made up</t></r></p></txBody></sp></d>`)
	f.Add(`<w><headerFooter><oddFooter>&amp;C&amp;"Arial"made up</oddFooter></headerFooter></w>`)
	f.Fuzz(func(t *testing.T, part string) {
		_, err := ReadAnnotations(workbookWith(parts{"comments1.xml": part, "drawings/drawing1.xml": part, "worksheets/two.xml": part}))
		if err != nil && strings.Contains(err.Error(), "runtime error") {
			t.Fatal(err)
		}
	})
}
