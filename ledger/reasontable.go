package ledger

import "google.golang.org/grpc/codes"

// Reasons is the closed list.
var Reasons = func() (all []Reason) {
	for _, row := range reasonTable {
		all = append(all, row.reason)
	}
	return all
}()

// Explain gives the gRPC status that a reason travels with, and a sentence for whoever sent the
// event. A reason that is not among Reasons has no sentence.
func (r Reason) Explain() (status codes.Code, sentence string) {
	for _, row := range reasonTable {
		if row.reason == r {
			return row.status, row.sentence
		}
	}
	return codes.FailedPrecondition, ""
}

var reasonTable = []struct {
	reason   Reason
	status   codes.Code
	sentence string
}{
	// Form.
	{Malformed, codes.InvalidArgument, "The bytes that were sent are not a signed event: they are damaged or cut short, so sign and send again."},
	{UnknownField, codes.InvalidArgument, "The event holds a field that this ledger's rules do not have; use a version of this program that fits the ledger."},
	{RepeatedField, codes.InvalidArgument, "Something that may appear once appears twice in the event; leave one of them out."},
	{NonCanonical, codes.InvalidArgument, "The event encodes a value in a non-canonical way, which no ledger accepts; sign it with this program."},
	{MissingField, codes.InvalidArgument, "Something that the event must say is missing; add it and sign again."},
	{InvalidField, codes.InvalidArgument, "A value in the event is outside its range; correct it and sign again."},
	{UnknownEventType, codes.InvalidArgument, "This ledger's rules do not have that kind of event; use a version of this program that fits the ledger."},
	{TooLarge, codes.InvalidArgument, "The event is larger than the ledger permits; say less in it, or split it up."},
	{OpeningMismatch, codes.InvalidArgument, "A private value that came along is not the one the event commits to; send the value and salt that were signed."},

	// Signature.
	{WrongLedger, codes.InvalidArgument, "The event is signed for another ledger; use the genesis file of this one and sign again."},
	{BadSignature, codes.InvalidArgument, "The signature does not fit the event: it was changed after signing, or another key signed it."},
	{BadKey, codes.InvalidArgument, "The new key is not fit to be registered; make one with 'custody key new'."},
	{UnknownKey, codes.PermissionDenied, "The key that signed is not registered on this ledger; have it admitted or added first."},
	{ForeignKey, codes.PermissionDenied, "The key that signed belongs to another party, which cannot act for this one."},
	{KeyRevoked, codes.FailedPrecondition, "The key that signed has been revoked; sign with one of the party's other keys."},
	{MissingScope, codes.PermissionDenied, "The key that signed may not do this; use a key that has the scope, or have one added."},
	{WrongSigners, codes.InvalidArgument, "Too few or too many keys signed; the party's key signs, and every new key that the event brings in."},
	{KeyInUse, codes.AlreadyExists, "The new key is on the ledger already; a key belongs to one party and is added once, so make a new one."},
	{LastAdministerKey, codes.FailedPrecondition, "This is the last key that can administer the party; add another one first."},
	{UnknownParty, codes.NotFound, "That party is not on this ledger; check the party id, or have an association admit it."},
	{PartySuspended, codes.FailedPrecondition, "The party is suspended by all its associations; it may still return what it does not own, decline and withdraw, but it may not trade."},
	{NotAssociation, codes.PermissionDenied, "Only an association of this ledger may do this; sign with its governance key."},
	{NotSponsor, codes.FailedPrecondition, "Your association does not sponsor that party now, so there is nothing to suspend."},
	{AlreadySponsor, codes.FailedPrecondition, "Your association sponsors that party already; there is nothing to change."},
	{AssociationExcluded, codes.FailedPrecondition, "Associations admit and suspend; they neither hold nor trade goods, and their keys are in the genesis."},
	{MissingLegalName, codes.InvalidArgument, "The admission does not commit to the party's legal name; make the request with 'custody party request'."},
	{UnknownRevokedKey, codes.NotFound, "The key to revoke is not a key of this party; 'custody party show' lists its keys."},
	{KeyRevokedAlready, codes.FailedPrecondition, "That key has been revoked before; there is nothing to change."},

	// Time.
	{EventExpired, codes.FailedPrecondition, "The event came too late: it was to be recorded by an earlier time; nothing was recorded, so sign it again if it still holds."},
	{NotAfterTooFar, codes.FailedPrecondition, "The event asks to be valid for more than 90 days; sign it with a shorter term."},
	{OccurredAhead, codes.FailedPrecondition, "The event says that it happens in the future; check the clock of this computer."},
	{OccurredBehind, codes.FailedPrecondition, "The event says that it happened before the last one on the item, or before there was an item; check the clock of this computer."},
	{ExpiryInvalid, codes.FailedPrecondition, "The offer must end later than now and within a year; choose another --expires."},
	{MemoTermInvalid, codes.FailedPrecondition, "The term does not fit; choose an --until in the next five years, after --expires and within your own term, and use --may-memo-on for memos only."},

	// Items and movement.
	{UnknownItem, codes.NotFound, "That item is not on this ledger; check the item id."},
	{ItemVoided, codes.FailedPrecondition, "The registration of that item was taken back; nothing can be done with it any more."},
	{StalePrev, codes.Aborted, "Something happened to the item after you last looked; look at it again with 'custody show' and decide again."},
	{ReferenceTaken, codes.AlreadyExists, "You have registered these goods already, under the same stock number or line of the same file."},
	{MassMismatch, codes.InvalidArgument, "The parts of the origin do not add up to the mass of the item; correct one of them."},
	{NatureMismatch, codes.InvalidArgument, "Nature, material and origin contradict each other; state only what fits together."},
	{CountInvalid, codes.InvalidArgument, "A single stone has no count, and a counted parcel has two pieces or more."},
	{DescriptionInvalid, codes.InvalidArgument, "The description does not fit the material: a gem names its species, a diamond does not."},
	{CountryInvalid, codes.InvalidArgument, "A country is missing, does not belong there, or is not an ISO 3166-1 code of two letters such as BW."},
	{NotHolder, codes.FailedPrecondition, "You do not hold this item, so you can neither send it on nor change it."},
	{NotOwner, codes.FailedPrecondition, "You do not own this item; goods that you have from others are returned, or bought first."},
	{OwnGoods, codes.FailedPrecondition, "You own and hold this item yourself; use --mode sale or memo."},
	{ReceiverNotOwner, codes.FailedPrecondition, "A return goes to the owner of the item; send it to that party."},
	{ReceiverNotHolder, codes.FailedPrecondition, "Goods on memo are sold to the party that holds them; send the memo-to-sale to that party."},
	{SelfTransfer, codes.InvalidArgument, "Sender and receiver are the same party; send to another one."},
	{OfferOpen, codes.FailedPrecondition, "The item has been sent already and the answer is open; withdraw that first, or wait for its answer."},
	{UnknownOffer, codes.NotFound, "Nothing like that is open on the item any more; look at it again with 'custody show'."},
	{NotOffered, codes.FailedPrecondition, "The item was sent to another party; only that party can receive or decline it."},
	{NotOfferer, codes.FailedPrecondition, "Another party sent the item; only that party can withdraw it."},
	{OfferExpired, codes.FailedPrecondition, "The time for an answer is over; ask the sender to send the item again."},
	{OfferDeclined, codes.FailedPrecondition, "The item was declined before; the sender has to send it again."},
	{GoodsLeftInvalid, codes.FailedPrecondition, "The receiver of a memo-to-sale has the goods already; leave out --goods-left."},
	{NotRegistrant, codes.FailedPrecondition, "Another party registered the item; only that party can take the registration back."},
	{AlreadyOffered, codes.FailedPrecondition, "The item was sent or released before; its registration can no longer be taken back."},
	{ItemOutside, codes.FailedPrecondition, "The item is with somebody outside the ledger; the party that released it has to bring it back with 'custody reenter'."},
	{ItemNotOutside, codes.FailedPrecondition, "The item is not outside the ledger; there is nothing to bring back."},
	{NotReleaser, codes.FailedPrecondition, "Another party released the item; only that party can bring it back."},

	// The whole trade.
	{SetInPiece, codes.FailedPrecondition, "The item is set in a piece and moves with it; take it out with 'custody transform rework' or take the piece apart."},
	{ItemConsumed, codes.FailedPrecondition, "A change of matter used the item up; go on with what was made of it."},
	{ItemDestroyed, codes.FailedPrecondition, "The item was reported destroyed; nothing can happen to it any more."},
	{ItemStolen, codes.FailedPrecondition, "The item is reported stolen; its owner reports it recovered before it moves."},
	{ItemLost, codes.FailedPrecondition, "The item is reported lost; report it recovered before it moves."},
	{ItemHeld, codes.FailedPrecondition, "An authority holds the item; it moves again when the associations release the hold."},
	{ItemDisputed, codes.FailedPrecondition, "The item is disputed; it cannot be sold or altered until somebody rules or the dispute is settled."},
	{OnMemo, codes.FailedPrecondition, "The holder has the item on memo and may buy it; it comes back before others buy it."},
	{ReceiverIsHolder, codes.FailedPrecondition, "The receiver holds the item already; sell it to them with --mode memo-to-sale."},
	{MayNotLend, codes.FailedPrecondition, "You have the item under terms that do not let you give it on like this; return it first."},
	{PortionInvalid, codes.FailedPrecondition, "The goods have no such part; say a mass below the whole, and a count where they are counted, or split a single piece of metal first."},
	{NotOverdue, codes.FailedPrecondition, "The term has not ended, or has no end; ask for the goods to be returned."},
	{NotLent, codes.FailedPrecondition, "The holder has the item under no term that could have ended."},
	{CountersignerInvalid, codes.FailedPrecondition, "Another party has to countersign this; name the one that the message says."},
	{SharesInvalid, codes.InvalidArgument, "The new owners do not fit the title; name everybody who owns or leaves, each once."},
	{TitleDiffers, codes.FailedPrecondition, "Goods of different owners or under different terms cannot be changed together; settle title first."},
	{MaterialMismatch, codes.FailedPrecondition, "These goods cannot be joined, or made of each other; the message says what differs."},
	{FormInvalid, codes.InvalidArgument, "Goods of this material or process do not have that form."},
	{CompositionInvalid, codes.InvalidArgument, "The metals do not add up to the mass, or are given for goods without metal."},
	{FinenessInvalid, codes.InvalidArgument, "The fineness does not follow from the composition; check the decimal point."},
	{HSCodeInvalid, codes.InvalidArgument, "The customs code is not one for such goods; laboratory-grown stones, for one, have codes of their own."},
	{UnitMismatch, codes.InvalidArgument, "The mass as declared, in its unit, is not the mass in micrograms; check number and unit."},
	{TreatmentInvalid, codes.InvalidArgument, "The treatment contradicts what the goods are, or says nothing new."},
	{OutsideIDInvalid, codes.InvalidArgument, "That is not a number of this kind; check it against the document or the piece."},
	{ConservationViolated, codes.FailedPrecondition, "What comes out, is lost and differs does not add up to what went in; weigh and count again."},
	{LossTooLarge, codes.FailedPrecondition, "More is lost than this process can lose; check the masses."},
	{DifferenceTooLarge, codes.FailedPrecondition, "Scales do not differ by so much; what is missing was lost, or was never there."},
	{AllocationInvalid, codes.FailedPrecondition, "The sorted goods would have origins that the parcel does not have, or more of one than there is."},
	{TooManyOrigins, codes.FailedPrecondition, "One item cannot have so many origins; make several items of them."},
	{ProcessInvalid, codes.InvalidArgument, "This process does not have such inputs or outputs; 'custody transform --help' says what each has."},
	{NotPart, codes.NotFound, "The item or line is not a part of this piece."},
	{CorrectionInvalid, codes.InvalidArgument, "Nothing would be corrected, or more would be claimed than before; corrections only make claims wider."},
	{BuiltOn, codes.FailedPrecondition, "Somebody else has the item now and has relied on what it says; the holder countersigns a correction."},
	{PaperInvalid, codes.InvalidArgument, "A document of this kind cannot have these details; compare number, dates and quantity with it."},
	{PaperExpired, codes.FailedPrecondition, "The document is not valid now; get a new one."},
	{PaperSpent, codes.FailedPrecondition, "The document does not cover so much: other goods have drawn on it, or it lists less."},
	{PaperDiffers, codes.FailedPrecondition, "A document with this number is on the ledger with another content; one of the two is not genuine."},
	{PaperMismatch, codes.FailedPrecondition, "The document does not fit the item: another kind of goods, or other countries."},
	{ClaimTooStrong, codes.InvalidArgument, "A document of this kind cannot show that so well; claim less."},
	{NotIssuer, codes.PermissionDenied, "You may not issue such documents yourself; name who did with --issuer."},
	{UnknownAttestation, codes.NotFound, "The item has no attestation with this event id."},
	{AttestationWithdrawn, codes.FailedPrecondition, "The attestation was taken back before."},
	{NotAttestor, codes.PermissionDenied, "Somebody else attested this; they take it back, or an association that sponsors them."},
	{CertificateRequired, codes.FailedPrecondition, "Rough diamonds cross a border with a Kimberley certificate; attest it and name the attestation."},
	{NotConcerned, codes.PermissionDenied, "You do not appear in this item's record; an association can speak for you."},
	{TooManyOpen, codes.FailedPrecondition, "The item has the most open disputes or holds allowed, or one of yours is open already."},
	{UnknownDispute, codes.NotFound, "No open dispute about the item has this event id."},
	{UnknownHold, codes.NotFound, "No open hold of the item has this event id."},
	{UnknownClaim, codes.NotFound, "This number does not stand as the item's."},
	{TwoBodiesRequired, codes.PermissionDenied, "Two associations decide this together; name the second one with --second."},
	{IncidentInvalid, codes.FailedPrecondition, "The item is already in that state, or there is nothing to take back."},

	// Policy.
	{PolicyStale, codes.FailedPrecondition, "The proposal is based on a policy that is not in force; look at the one that is and propose again."},
	{PolicyPending, codes.FailedPrecondition, "A new policy is adopted and comes into force with the next final checkpoint; propose again after that."},
	{PolicyUnchanged, codes.FailedPrecondition, "The policy in force says the same already; there is nothing to change."},
	{QuorumInvalid, codes.InvalidArgument, "A quorum is more than half of the nodes, and at most all of them."},
	{UnknownNode, codes.NotFound, "Your association has no such node in the policy; it replaces the keys of its own node only."},
	{NoNode, codes.PermissionDenied, "Your association has no node in the policy, so it neither proposes nor approves one."},
	{UnknownProposal, codes.NotFound, "No such proposal is open: it was replaced, or another policy was adopted."},
	{AlreadyApproved, codes.FailedPrecondition, "Your association has approved that proposal already; there is nothing to change."},
	{HandoverInvalid, codes.FailedPrecondition, "The checkpoint does not bring an adopted policy into force."},

	{FormerMember, codes.PermissionDenied, "This association is no longer a member of the ledger; ask one that is."},
	{ChangeInvalid, codes.FailedPrecondition, "The change does not fit today's members; see them with 'custody gov show'."},
	{QuotaUsed, codes.FailedPrecondition, "The association has reached its limit of proposals or changes; withdraw one, or wait."},
	{ResolutionInvalid, codes.FailedPrecondition, "What was voted on does not fit the ledger as it stands; make the file again."},
	{VotesMissing, codes.FailedPrecondition, "Too few associations have signed; pass the file on to another one."},
	{RulesUnknown, codes.FailedPrecondition, "The ledger follows newer rules than this program knows; install the newer release."},
	{TakesNoGoods, codes.FailedPrecondition, "This party takes no new goods: it is an auditor, or is being wound up."},
	{NoNotice, codes.FailedPrecondition, "There is no open notice to replace these keys; the association gives notice first."},
	{NoticeRunning, codes.FailedPrecondition, "The dealer may still object; try again when the notice has run out."},

	{Unweighed, codes.FailedPrecondition, "The weight or fineness of a part is not known; the owner fills it in first."},
	{AlreadyKnown, codes.FailedPrecondition, "This is on record already; only what is unknown can be filled in, and only once."},
	{NotAccredited, codes.PermissionDenied, "The business has no accreditation for this; two associations grant one."},
	{NotInRepair, codes.FailedPrecondition, "Only the shop that sold an item takes it in for repair and hands it back."},
	{NotRecorded, codes.NotFound, "The ledger has no event with this id; copy it again."},
	{GoodsHadLeft, codes.FailedPrecondition, "A sale can be voided for 7 days, if the goods never left; record a return instead."},

	// Groups.
	{GroupIncomplete, codes.InvalidArgument, "Events of a group must be sent together, all of them and in order; nothing was recorded."},
	{GroupMixed, codes.FailedPrecondition, "Some events of the group are recorded already; sign the others as a new group."},
	{GroupTooLarge, codes.InvalidArgument, "The group has too many events for one entry; make smaller groups."},
}
