package tables

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// rowWriter turns the entries of a ledger, in their order, into the rows of all tables.
type rowWriter struct {
	events, parties, transfers, itemVersions, contents, origins, documents *table
	links, statements, backing, recalls                                    *table

	eventTypes map[protoreflect.FullName]string // the name of the field of Event that holds a body, by the body's message
	partyIDs   map[ledger.PartyID]bool
	before     map[ledger.ItemID]beforeTransfer

	names         map[string]bool // of all producers and refiners
	recallEntries []provenance.Applied
}

func newRowWriter(files *fileSet) *rowWriter {
	w := &rowWriter{
		events:    files.create("events", "entry recorded_at occurred_at type detail party other_parties from_country country event refers_to"),
		parties:   files.create("parties", "party role public_name country admitted_entry sponsors suspended"),
		transfers: files.create("transfers", "entry recorded_at type mode from_party to_party moves_custody moves_title item micrograms weight unit"),
		itemVersions: files.create("item_versions",
			"entry item lineage status holder owner shares set_in material form count micrograms weight unit outside_ids flags report_numbers"),
		contents: files.create("contents", "entry item part line material metal species nature stage treatments micrograms weight unit"),
		origins:  files.create("origins", "entry item part line material metal kind countries mine producer refiner micrograms weight unit"),
		documents: files.create("documents",
			"entry item part line kind own issuer number country issued_at expires_at claims countries producer treatments micrograms weight unit sha256"),
		links:      files.create("links", "entry item source how line same_lot"),
		statements: files.create("statements", "entry item material topic value"),
		backing:    files.create("backing", "entry item line has_document"),
		recalls:    files.create("recalls", "entry ground recalled topic value"),
		names:      map[string]bool{},
		eventTypes: map[protoreflect.FullName]string{}, partyIDs: map[ledger.PartyID]bool{}, before: map[ledger.ItemID]beforeTransfer{},
	}
	bodies := new(custodyv1.Event).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
	for i := range bodies.Len() {
		w.eventTypes[bodies.Get(i).Message().FullName()] = string(bodies.Get(i).Name())
	}
	return w
}

// typesWithoutEvent names the entries that no party signs.
var typesWithoutEvent = map[ledger.Kind]string{
	ledger.KindGenesis: "genesis", ledger.KindHandover: "handover", ledger.KindActivation: "activation", ledger.KindRecovery: "recovery",
}

func (w *rowWriter) writeGenesis(genesis *ledger.Genesis) {
	founding := provenance.Applied{RecordedAt: genesis.CreatedMs, Changes: rules.Genesis(genesis)}
	w.writeEntry(founding, auditor.StateAfter{Kind: ledger.KindGenesis})
}

func (w *rowWriter) writeEntry(applied provenance.Applied, state auditor.StateAfter) {
	for _, party := range applied.Changes.Parties {
		w.partyIDs[party.ID] = true
	}
	entry, recordedAt, event := number(applied.Index), instant(applied.RecordedAt), applied.Event
	if event == nil {
		w.events.add(entry, recordedAt, "", typesWithoutEvent[state.Kind], "", "", "", "", "", "", "")
		return
	}

	eventType, about := w.eventTypes[proto.MessageName(event.Body.(proto.Message))], particularsOf(event)
	w.events.add(entry, recordedAt, instant(event.OccurredAt), eventType, about.detail, event.Party.String(),
		list(about.otherParties, " ", ledger.PartyID.String), text(about.fromCountry), text(about.country), event.ID.String(), hex.EncodeToString(about.refersTo))

	if t, ok := w.transferOf(event, state); ok {
		matter, _ := state.Matter(t.item)
		micrograms, inUnit, unit := weight(matter.Mass, matter.Material)
		w.transfers.add(entry, recordedAt, eventType, t.mode, t.from, t.to, flag(t.movesCustody), flag(t.movesTitle), t.item.String(), micrograms, inUnit, unit)
	}
	if document, ok := event.Body.(*custodyv1.Attest); ok {
		w.writeDocument(entry, document, state)
	}
	for _, item := range applied.Changes.Items {
		w.writeItemVersion(entry, item, lineageOf(item, applied), state)
		w.rememberForTransfers(item)
	}
	for _, l := range linksOf(applied) {
		w.links.add(entry, l.item.String(), l.source.String(), l.how, number(l.line), flag(l.isSameLot))
	}
	w.writeStatements(entry, applied, state)
	w.writeBacking(entry, applied, state)
}

// particulars are the columns of an event that depend on its type.
type particulars struct {
	detail               string
	otherParties         []ledger.PartyID
	fromCountry, country string
	refersTo             []byte // the id of an earlier event
}

func particularsOf(event *ledger.Event) (p particulars) {
	p.otherParties = event.Parties()[1:]
	switch body := event.Body.(type) {
	case *custodyv1.PartyAdmit:
		p.otherParties = []ledger.PartyID{event.Subject()}
	case *custodyv1.PartySuspend:
		p.detail = word(body.Reason)
	case *custodyv1.KeyRevoke:
		p.detail = word(body.Reason)
	case *custodyv1.PolicyApprove:
		p.refersTo = body.Proposal
	case *custodyv1.ItemRegister:
		p.detail = word(body.Acquisition)
	case *custodyv1.ItemVoid:
		p.detail = word(body.Reason)
	case *custodyv1.Transform:
		p.detail, p.country = word(body.Process), body.Country
	case *custodyv1.Correct:
		p.detail = word(body.Reason)
	case *custodyv1.Amend:
		p.detail = word(body.Revision.GetKind())
	case *custodyv1.Offer:
		p.detail = word(body.Mode)
	case *custodyv1.Accept:
		p.refersTo = body.Offer
	case *custodyv1.Decline:
		p.detail, p.refersTo = word(body.Reason), body.Offer
	case *custodyv1.Withdraw:
		p.refersTo = body.Offer
	case *custodyv1.Release:
		p.detail, p.country = word(body.Reason), body.Country
	case *custodyv1.BorderCross:
		p.fromCountry, p.country, p.refersTo = body.From, body.To, body.Certificate
	case *custodyv1.Attest:
		p.detail = word(body.Kind)
	case *custodyv1.AttestWithdraw:
		p.detail, p.refersTo = word(body.Reason), body.Attestation
	case *custodyv1.AttestReview:
		p.detail, p.refersTo = word(body.Outcome), body.Attestation
	case *custodyv1.Dispute:
		p.detail, p.refersTo = word(body.Ground), body.Event
	case *custodyv1.Ruling:
		p.detail, p.refersTo = word(body.Outcome), body.Dispute
	case *custodyv1.Hold:
		p.detail = word(body.Authority)
	case *custodyv1.HoldRelease:
		p.refersTo = body.Hold
	case *custodyv1.Incident:
		p.detail = word(body.Kind)
	case *custodyv1.AccreditRevoke:
		if body.ForCause {
			p.detail = "for cause"
		}
	case *custodyv1.Recall:
		p.detail = word(body.Ground)
	case *custodyv1.Dismiss:
		p.refersTo = body.Event
	}
	return p
}

func (w *rowWriter) writeDocument(entry string, document *custodyv1.Attest, state rules.View) {
	// The goods that the document is about decide the unit of its weight.
	goods := subjectOf(document, state)[0]
	micrograms, inUnit, unit := weight(document.Drawn.GetMicrograms(), goods.Material)
	claims := list(document.Claims, "; ", func(c *custodyv1.ClaimMade) string { return word(c.Claim) + ": " + word(c.Level) })
	w.documents.add(entry, itemID(document.Item), itemID(document.Part), number(document.BillLine), word(document.Kind), flag(document.Own),
		text(document.Issuer), text(document.Number), text(document.Country), instant(document.IssuedMs), instant(document.ExpiresMs), claims,
		text(strings.Join(document.Countries, " ")), text(document.Producer), text(strings.Join(document.Treatments.GetCodes(), " ")),
		micrograms, inUnit, unit, hex.EncodeToString(document.DocumentSha256))
}

// writeParties writes every party as it is in a state, in the order of admission.
func (w *rowWriter) writeParties(state rules.View) {
	var parties []rules.Party
	for id := range w.partyIDs {
		party, _ := state.Party(id)
		parties = append(parties, party)
	}
	slices.SortFunc(parties, func(a, b rules.Party) int {
		return cmp.Or(cmp.Compare(a.Admitted, b.Admitted), slices.Compare(a.ID[:], b.ID[:]))
	})
	for _, party := range parties {
		role, name := word(party.Role), party.Name
		switch {
		case party.Association && party.Left != 0:
			role = "former association"
		case party.Association:
			role = "association"
		case party.Accreditation != nil && party.Accreditation.Revoked == 0:
			name = party.Accreditation.Name
		}
		sponsors := list(party.Memberships, " ", func(m rules.Membership) string { return m.Association.String() })
		w.parties.add(party.ID.String(), role, text(name), text(party.Country), number(party.Admitted), sponsors, flag(party.Suspended()))
	}
}
