package bench

import (
	"bytes"
	"encoding/xml"
	"slices"
	"testing"
)

func TestPlotComparesOnlyEqualLoadsAndKeepsProportions(t *testing.T) {
	rows := []Row{
		{Name: nameStreamed, Clients: 1, Rate: 9000},
		{Name: nameStreamed, Clients: 16, Rate: 5000},
		{Name: nameTransaction, Clients: 16, Rate: 20000},
	}
	for name, c := range map[string]struct {
		report Report
		widths []string
	}{
		"beside etcd":  {Report{Etcd: &Etcd{}, Rows: rows}, []string{"100%", "130.0", "520.0"}},
		"without etcd": {Report{Rows: rows[:2]}, []string{"100%", "520.0", "288.9"}},
		"nothing":      {Report{}, []string{"100%"}},
	} {
		var svg bytes.Buffer
		if err := c.report.plot(&svg); err != nil {
			t.Fatal(err)
		}
		var picture struct {
			Bars []struct {
				Width string `xml:"width,attr"`
			} `xml:"rect"`
		}
		if err := xml.Unmarshal(svg.Bytes(), &picture); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		var widths []string
		for _, bar := range picture.Bars {
			widths = append(widths, bar.Width)
		}
		if !slices.Equal(widths, c.widths) {
			t.Errorf("%s: the background and the bars have the widths %v, want %v", name, widths, c.widths)
		}
	}
}
