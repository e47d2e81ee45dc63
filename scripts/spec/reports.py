"""Section 25: the laboratory reports that version 3 adds to a summary.

It needs no advisory lists (21.3) and no revocations, which the vectors of version 3 lack. Its author had read the Go code.
"""
import base64
import hashlib
import types

from restatements import pruned, read_payload, replay
from tables import DocumentKind, Form, Material, ReviewOutcome
from timeline import Timeline, is_undo

KINDS = (DocumentKind.GRADING_REPORT, DocumentKind.ORIGIN_REPORT, DocumentKind.SOURCE_MATCH)
SELLER, COPY, ISSUER = 1, 2, 3
OF_STONE_MAX, OF_SUMMARY_MAX = 4, 256


class ReportTimeline(Timeline):
    """Follows each document's standing (19.2), and leaves it out of the origins, which section 25 does not need."""

    def __init__(self, state):
        super().__init__(state)
        self.filed, self.names = {}, {}

    def on_accredit(self, e, body):
        self.names[body.party] = body.name

    def on_accredit_revoke(self, e, body):
        raise NotImplementedError("a revocation")

    def on_attest(self, e, body):
        item = self.items[body.part or body.item]
        outermost = item.state
        while outermost.within:
            outermost = outermost.within
        is_accredited = self.state.parties[e.party].accredited(body.kind)
        self.filed[e.id] = types.SimpleNamespace(
            body=body, index=e.index, version=item.versions[-1], has_ended=False, reviews={},
            signer=self.names[e.party] if body.own and is_accredited else None,
            counts=is_accredited or outermost.owned_by(e.party) or outermost.custody == e.party)

    def on_attest_review(self, e, body):
        document = self.filed[body.attestation]
        if not document.body.own:
            document.reviews[self.names[e.party]] = body.outcome
            document.counts = document.counts or body.outcome == ReviewOutcome.CONFIRMED

    def on_attest_withdraw(self, e, body):
        self.filed[body.attestation].has_ended = True

    def on_dismiss(self, e, body):
        if body.event in self.filed:
            self.filed[body.event].has_ended = True


def is_single_stone(matter):
    return matter.form == Form.SINGLE and matter.material in (Material.DIAMOND, Material.GEM, Material.PEARL)


def unchanged_versions(part):
    """Yields the versions of a part's item, each with the part's line, back to the last amendment that changed the part."""
    version, line = part.stage.version, part.line
    if line == 0:  # later versions of a stone count too, up to an amendment that the subject does not show
        hidden = part.stage.next_amendment
        version = [v for v in part.item.versions if not hidden or v.event.index < hidden.index][-1]
    while version.item is part.item and line <= len(version.matter.bill):
        yield version, line
        if not version.sources or version.amendment and not version.amendment.is_unchanged(line):
            return
        if version.amendment:
            line = version.amendment.old_line(line)
        elif line and not is_undo(version.event):
            line = version.line_before(line)
        version = version.sources[0]


def reports_on(timeline, part):
    if not is_single_stone(part.matter) or part.line and part.stage.matter.count > 1:
        return
    for version, line in unchanged_versions(part):
        for d in timeline.filed.values():
            stands = d.counts and not d.has_ended and ReviewOutcome.DENIED not in d.reviews.values()
            is_on_part = d.version is version and d.body.bill_line == line
            if stands and is_on_part and d.body.kind in KINDS and (d.body.countries or d.body.treatments):
                if is_single_stone(version.matter.bill[line - 1] if line else version.matter):
                    yield d


def keyed_hash(subject, document):
    """Section 22.1."""
    return hashlib.sha256(b"custody/summary-file/v1\n" + subject.stage.item.state.id + document.document_sha256).digest()[:16]


def entry_of(d, subject):
    body = d.body
    if d.reviews and body.issuer not in d.reviews:
        raise NotImplementedError("a copy that another issuer confirmed")
    basis = ISSUER if d.signer or d.reviews else SELLER if body.own else COPY
    return dict(document=dict(kind=body.kind, basis=basis, issuer=d.signer or body.issuer, count=1), own=body.own,
                number=body.number if d.index < subject.stage.end else "", countries=list(body.countries),
                treatments=list(body.treatments.codes) if body.treatments else [], hash=keyed_hash(subject, body))


def lists_of(subject):
    """Returns the reports of each part, and the number of those that are left out."""
    found = [(d, n) for n, part in enumerate(subject.parts) for d in reports_on(subject.timeline, part) if not subject.is_portion]
    lists = [dict(reports=[], reports_omitted=0) for _ in subject.parts]
    for d, n in sorted(found, key=lambda pair: (not pair[0].signer, not pair[0].reviews, pair[0].index)):
        if len(lists[n]["reports"]) < OF_STONE_MAX and sum(len(one["reports"]) for one in lists) < OF_SUMMARY_MAX:
            lists[n]["reports"].append(entry_of(d, subject))
        else:
            lists[n]["reports_omitted"] += 1
    return lists


def comparisons(log, case):
    """Yields the number of a payload, the name of a value, the derived value, and the value in the vector."""
    timeline = replay(log, list(map(base64.b64decode, case["entries"])), ReportTimeline)
    for number, payload in enumerate(case["payloads"], 1):
        subject, body = read_payload(timeline, base64.b64decode(payload))
        yield number, "version", (3, 1), (subject.version, body.get("lists_reports"))
        for n, (derived, part) in enumerate(zip(lists_of(subject), body["parts"], strict=True), 1):
            for field, value in derived.items():
                yield number, f"part {n}: {field}", pruned(value) or None, pruned(part.get(field)) or None
