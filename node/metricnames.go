package node

import (
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	model "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/proto"
)

var wordBoundary = regexp.MustCompile(`([a-z0-9])([A-Z])`)

// snakeCase gives raft's metrics the names that Prometheus expects: raft_commit_time for
// raft_commitTime, and _total after a counter.
func snakeCase(from prometheus.Gatherer) prometheus.Gatherer {
	return prometheus.GathererFunc(func() ([]*model.MetricFamily, error) {
		families, err := from.Gather()
		for i, family := range families {
			if strings.HasPrefix(family.GetName(), "raft_") {
				families[i] = rename(family)
			}
		}
		slices.SortFunc(families, func(a, b *model.MetricFamily) int { return strings.Compare(a.GetName(), b.GetName()) })
		return families, err
	})
}

func rename(old *model.MetricFamily) *model.MetricFamily {
	snake := func(name string) *string { return new(strings.ToLower(wordBoundary.ReplaceAllString(name, "${1}_$2"))) }
	family := proto.CloneOf(old)
	family.Name = snake(old.GetName())
	if family.GetType() == model.MetricType_COUNTER {
		*family.Name += "_total"
	}
	for _, metric := range family.Metric {
		for _, label := range metric.Label {
			label.Name = snake(label.GetName())
		}
	}
	return family
}
