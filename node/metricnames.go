package node

import (
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	model "github.com/prometheus/client_model/go"
)

var wordBoundary = regexp.MustCompile(`([a-z0-9])([A-Z])`)

// snakeCase gives raft's metrics the names that Prometheus expects: raft_commit_time for
// raft_commitTime, and _total after a counter. With keepOld they have both.
func snakeCase(from prometheus.Gatherer, keepOld bool) prometheus.Gatherer {
	return prometheus.GathererFunc(func() (all []*model.MetricFamily, err error) {
		families, err := from.Gather()
		for _, family := range families {
			name := strings.ToLower(wordBoundary.ReplaceAllString(family.GetName(), "${1}_$2"))
			if family.GetType() == model.MetricType_COUNTER && !strings.HasSuffix(name, "_total") {
				name += "_total"
			}
			all = append(all, &model.MetricFamily{Name: &name, Help: family.Help, Type: family.Type, Metric: family.Metric})
			if keepOld && name != family.GetName() {
				all = append(all, family)
			}
		}
		slices.SortFunc(all, func(a, b *model.MetricFamily) int { return strings.Compare(a.GetName(), b.GetName()) })
		return all, err
	})
}
