package shop

import (
	"cmp"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
)

// tagsPage shows tags, with the choice of what to print them on.
type tagsPage struct {
	papers.TagsRequest
	Tags    []certificate.Tag
	On      certificate.Stationery
	Size    string // of a roll, as typed
	Papers  []option
	Address string // of the printout
}

func (v *visit) readTags() (p tagsPage, err error) {
	query := v.R.URL.Query()
	q, _, err := tableQuery(query)
	if err != nil {
		return p, err
	}
	p = tagsPage{
		TagsRequest: papers.TagsRequest{Items: q.Items, WithPrice: query.Has("price")},
		Size:        strings.TrimSpace(query.Get("size")), Address: "tags/paper?" + query.Encode(),
		Papers: []option{{"roll", "Roll, for a tag printer"}, {"letter", "Letter sheet, Avery 5160"}, {"a4", "A4 sheet, 3 × 7"}},
	}
	paper := query.Get("paper")
	if paper == certificate.Roll.Name() {
		paper = cmp.Or(p.Size, paper)
	}
	if p.On, err = v.Shop.Papers.Stationery(paper); err == nil {
		p.Tags, err = v.Shop.Papers.Tags(p.TagsRequest)
	}
	return p, err
}

func (v *visit) showTags() error {
	p, err := v.readTags()
	if err != nil {
		return err
	}
	return v.Render("tags", "Tags", p)
}

func (v *visit) sendTags() error {
	p, err := v.readTags()
	if err != nil {
		return err
	}
	return certificate.Tags(v.W, p.Tags, p.On)
}
