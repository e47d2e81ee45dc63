"""Section 19.2, for the documents in the vectors of restatements and of version 4.

Those cover their subject, and have no part and no review, and no accredited issuer states an origin.
Others raise NotImplementedError.
"""
from changes import main_metal
from matter import Matter, Source
from tables import Claim, DocumentKind, Nature, OriginKind

STATED, DOCUMENTED = 1, 2
MISTAKE = 2  # the reason of a withdrawal
UNLISTED_MATTER = Matter(0, 0, origin={Source(): 0})


class Document:
    def __init__(self, event, version, inner_versions, filer):
        body = event.body
        is_partial = body.drawn and (version.matter.piece or body.drawn.micrograms < min(version.matter.mass, version.matter.book))
        if is_partial or body.part or body.own and (body.countries or body.producer):
            raise NotImplementedError("a document on less than an item, on a part, or with an issuer's own statement of origin")
        self.event, self.body, self.index, self.line = event, body, event.index, body.bill_line
        self.version, self.inner_versions = version, inner_versions
        self.withdrawal = self.dismissal = None
        outermost = version.item.state
        while outermost.within:
            outermost = outermost.within
        self.by_owner = outermost.owned_by(event.party)
        self.is_unconfirmed = not (self.by_owner or outermost.custody == event.party or filer.accredited(body.kind))
        self.by_issuer = bool(body.own and filer.accredited(body.kind))  # whether its basis is issuer
        self.goods = version.matter.bill[self.line - 1] if self.line else version.matter
        self.judge([part for m in (self.goods, *(v.matter for v in inner_versions)) for part in own_parts(m)])

    def judge(self, parts):
        """Compares the document with the parts of its subject."""
        body = self.body
        kind = 0 if body.origin_kind == OriginKind.UNKNOWN else body.origin_kind or (OriginKind.MINED if body.countries else 0)
        self.stated = Source(0, kind, tuple(body.countries), "", body.producer, (0, 0), (body.refiner, body.refiner_id))
        self.has_several_parts = len(parts) > 1
        self.recorded = names_of(*(source for part in parts for source in part.origin))
        self.names_recorded_countries = set(body.countries) == {name for sort, name in self.recorded if sort == "countries"}
        said = self.stated._replace(kind=0, countries=()) if self.names_recorded_countries and not body.origin_kind else self.stated
        self.contradicts = all(contradicts(said, part) for part in parts)

    @property
    def stands(self):
        return not self.is_unconfirmed and not self.withdrawal

    @property
    def is_effective(self):
        return self.stands and not self.dismissal

    @property
    def past(self):
        return self.body.past if self.by_owner else None

    @property
    def past_names(self):
        if not self.past:
            return set()
        countries = [*self.past.stated_countries, *(country for c in self.past.concerns for country in c.countries)]
        lists = dict(countries=countries, producers=self.past.stated_producers, refiners=self.past.stated_refiners)
        return {(sort, name) for sort, names in lists.items() for name in names} - self.recorded

    @property
    def new_names(self):
        """The names that 19.6 adds for the document."""
        return names_of(self.stated) - self.recorded | self.past_names

    @property
    def is_mistaken_paperwork(self):
        is_paperwork = self.body.kind in (DocumentKind.INVOICE, DocumentKind.SUPPLIER_DECLARATION)
        return is_paperwork and bool(self.withdrawal) and self.withdrawal.body.reason == MISTAKE

    @property
    def is_superseded_by_change(self):
        """Whether a restatement supersedes the document if it changes the part, but keeps its origin (19.12)."""
        claims = {c.claim for c in self.body.claims}
        measures = self.body.kind == DocumentKind.GRADING_REPORT or claims & {Claim.IDENTITY, Claim.MASS, Claim.FINENESS}
        return measures and not claims & {Claim.ORIGIN, Claim.PRODUCER}

    def contradicts_place_of(self, part):
        is_recorded = set(self.body.countries) == {country for source in part.origin for country in source.countries}
        return (self.body.origin_kind or not is_recorded) and contradicts(Source(0, *self.stated[1:3]), part)

    def exposes(self, index):
        is_taken_back = self.is_mistaken_paperwork and self.withdrawal.index < index
        return self.index < index and not self.is_unconfirmed and not is_taken_back

    def gives(self, claim):
        level = next((c.level for c in self.body.claims if c.claim == claim), 0) if self.stands else 0
        is_weighed = self.goods.mass if self.goods.piece else self.goods.weighed
        return level if is_weighed else min(level, STATED)

    @property
    def bears_out(self):
        is_same_place = self.names_recorded_countries or self.body.origin_kind and not self.body.countries
        return self.gives(Claim.ORIGIN) and not self.contradicts and is_same_place


def own_parts(m):
    return [*m.bill, *[UNLISTED_MATTER] * m.incomplete] if m.piece else [m]


def names_of(*sources):
    """Returns countries and names as pairs of a field of Mentions and a value."""
    pairs = {("countries", country) for s in sources for country in s.countries}
    pairs |= {pair for s in sources for pair in zip(("producers", "refiners", "refiner_ids"), (s.producer, *s.refiner))}
    return {(sort, name) for sort, name in pairs if name}


def family(kind):
    if kind in (OriginKind.BY_PRODUCT, OriginKind.FARMED_IN):
        return OriginKind.MINED
    return OriginKind.LAB_GROWN if kind == OriginKind.GROWN_IN else kind


def differ(a, b):
    is_definite = not {a.kind, b.kind} & {0, OriginKind.UNKNOWN, OriginKind.GRANDFATHERED}
    shares_no_country = a.countries and b.countries and not set(a.countries) & set(b.countries)
    return bool(is_definite and family(a.kind) != family(b.kind) or shares_no_country)


def fits(kind, part):
    if part.nature == Nature.LAB_GROWN:
        return family(kind) != OriginKind.MINED
    return not part.nature or kind != OriginKind.LAB_GROWN


def contradicts(said, part):
    def is_other(name, recorded):
        return name and any(recorded) and name.casefold() not in map(str.casefold, recorded)

    if any(differ(said, source) for source in part.origin if source.metal == main_metal(part)) or not fits(said.kind, part):
        return True
    return bool(is_other(said.producer, [s.producer for s in part.origin])
                or is_other(said.refiner[0], [s.refiner[0] for s in part.origin]))
