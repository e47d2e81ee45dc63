package summary

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A supplier's answer that contradicts the record stays in the buyer's private book until the buyer files it as a
// finding. Meanwhile the book raises the concern AnswerUnrecorded, and the buyer's own outputs add that concern to
// the summary with [Summary.WithAnswers]. No signed summary has it.

// The grounds of AnswerUnrecorded. A concern without a ground is about an answer of which the book knows only that it
// contradicts the record.
const (
	OtherOrigin = "origin" // Found has the supplier's origin, and Was has the recorded one
	OtherNature = "nature" // Found.Nature
)

// IsContraryAnswer reports whether the concern is a supplier's answer that only a private book has.
func (c Concern) IsContraryAnswer() bool { return c.Code == AnswerUnrecorded }

// IsUnrecorded reports whether the concern is bad news that only a dealer's book has, and that the dealer's papers give.
func (c Concern) IsUnrecorded() bool { return c.IsContraryAnswer() || c.Code == RepairPartUnrecorded }

// WithAnswers returns the summary as it would be if the contrary answers among concerns were on the record. Each answer
// becomes a concern, disputes the origin that it is about, and adds its countries and names to those that screening
// judges. It also adds RepairPartUnrecorded. Other concerns are ignored, and so are answers that the record already has.
// The receiver is not changed.
func (s *Summary) WithAnswers(concerns Concerns) *Summary {
	answers := concerns.Filter(func(c Concern) bool { return c.IsUnrecorded() && !s.HasAnswer(c) })
	if len(answers) == 0 {
		return s
	}
	with := *s
	with.Parts = slices.Clone(s.Parts)
	with.Concerns = slices.Clone(s.Concerns)
	for _, answer := range answers {
		parts := s.PartsMeantBy(answer)
		for _, index := range parts {
			with.Parts[index].dispute(answer)
		}
		if !slices.Contains(parts, answer.Part-1) {
			answer.Part = 0
		}
		with.Concerns = append(with.Concerns, answer)
	}
	with.Concerns = List(with.Concerns...)
	return &with
}

// PartsMeantBy returns the indexes of the parts that a contrary answer is about. The answer may have been placed in
// a summary with other parts, as before a repair. It is then about every part of its material.
func (s *Summary) PartsMeantBy(answer Concern) (indexes []int) {
	fits := func(p Part) bool { return answer.Material == "" || answer.Material == MaterialOf(p.Matter) }
	if index := answer.Part - 1; index >= 0 && index < len(s.Parts) && fits(s.Parts[index]) {
		return []int{index}
	}
	for index, p := range s.Parts {
		if fits(p) {
			indexes = append(indexes, index)
		}
	}
	return indexes
}

// HasAnswer reports whether the record says what a contrary answer says, so that the answer is no longer news.
// That is so after the record was corrected, or while a filing of the answer stands.
func (s *Summary) HasAnswer(answer Concern) bool {
	parts := s.PartsMeantBy(answer)
	for _, index := range parts {
		isFiled := slices.ContainsFunc(s.Concerns.OfPart(index+1).Adverse(), answer.isRepeatedBy)
		if !isFiled && !s.Parts[index].agreesWith(answer) {
			return false
		}
	}
	return len(parts) > 0
}

// isRepeatedBy reports whether a concern of the record is a finding that says as much as the answer.
// A withdrawn finding does not, because it weighs less in screening than the answer that still stands.
func (c Concern) isRepeatedBy(finding Concern) bool {
	if !slices.Contains([]Code{OriginFound, NatureFound, DocumentsDiffer}, finding.Code) {
		return false
	}
	said, found := c.Found, finding.Found
	switch c.Ground {
	case OtherNature:
		return found.Nature == said.Nature || found.Kind == said.Nature
	case OtherOrigin:
		hasPlace := len(without(said.Countries, found.Countries...)) == 0 && isAbsentOrEqual(said.Kind, found.Kind)
		return hasPlace && isAbsentOrEqual(said.Producer, found.Producer) && isAbsentOrEqual(said.Refiner, found.Refiner)
	}
	return false
}

// agreesWith reports whether the record of a part has come to say what an answer says.
func (p Part) agreesWith(answer Concern) bool {
	switch answer.Ground {
	case OtherNature:
		return name(p.Matter.Nature) == answer.Found.Nature
	case OtherOrigin:
		return slices.ContainsFunc(p.Origins, func(o Origin) bool { return !o.Alloying && o.agreesWith(answer.Found) })
	}
	return false
}

func (o Origin) agreesWith(said Finding) bool {
	if !isAbsentOrEqual(said.Producer, o.Producer) || !isAbsentOrEqual(said.Refiner, o.Refiner) {
		return false
	}
	if len(said.Countries) == 0 {
		return isAbsentOrEqual(said.Kind, name(o.Kind))
	}
	// An answer that names further countries beside the recorded one raises no finding when it is filed.
	// The record then has it as an alternative, until it is withdrawn.
	further := without(said.Countries, strings.Fields(o.Countries)...)
	sharesCountry := len(further) < len(said.Countries)
	for _, other := range o.Alternatives {
		further = without(further, strings.Fields(other.Countries)...)
	}
	return sharesCountry && len(further) == 0
}

func isAbsentOrEqual(said, recorded string) bool { return said == "" || said == recorded }

// dispute marks the origins of the part that an answer contradicts. It replaces the slices that it changes.
func (p *Part) dispute(answer Concern) {
	if answer.Ground == OtherNature && p.Matter.Nature == custodyv1.Nature_NATURE_NATURAL {
		p.NatureDisputed = true
	}

	// A merged lot has several origins. The answer is about the origin that it was compared with, if that is still there.
	wasCompared := func(o Origin) bool { return !o.Alloying && o.Countries == strings.Join(answer.Was.Countries, " ") }
	isMeant := wasCompared
	if !slices.ContainsFunc(p.Origins, wasCompared) {
		isMeant = func(o Origin) bool { return !o.Alloying }
	}

	p.Origins = slices.Clone(p.Origins)
	for i, o := range p.Origins {
		if isMeant(o) {
			p.Origins[i].dispute(answer.Found)
		}
	}
}

func (o *Origin) dispute(said Finding) {
	o.Disputed = o.Disputed || !o.Unknown()
	other := said.source(o.Kind)
	if other != (rules.Source{}) && !slices.Contains(o.Alternatives, other) {
		o.Alternatives = append(slices.Clip(o.Alternatives), other)
	}
	o.Earlier.Countries = union(o.Earlier.Countries, without(said.Countries, strings.Fields(o.Countries)...)...)
	o.Earlier.Producers = union(o.Earlier.Producers, without([]string{said.Producer}, o.Producer)...)
	o.Earlier.Refiners = union(o.Earlier.Refiners, without([]string{said.Refiner}, o.Refiner)...)
	o.Slips.Countries = without(o.Slips.Countries, said.Countries...)
}

// source is the reverse of FindingOf. A finding does not say whether goods were mined, grown or farmed in its
// countries, so that follows the recorded kind.
func (f Finding) source(recorded custodyv1.OriginKind) rules.Source {
	s := rules.Source{Countries: strings.Join(f.Countries, " "), Producer: f.Producer, Refiner: f.Refiner}
	switch {
	case s.Countries == "":
		for _, kind := range vocabulary.Choices[custodyv1.OriginKind]() {
			if name(kind) == f.Kind {
				s.Kind = kind
			}
		}
	case f.Nature != "", recorded == custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN, recorded == custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN:
		s.Kind = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
	case recorded == custodyv1.OriginKind_ORIGIN_KIND_FARMED_IN:
		s.Kind = recorded
	default:
		s.Kind = custodyv1.OriginKind_ORIGIN_KIND_MINED
	}
	return s
}
