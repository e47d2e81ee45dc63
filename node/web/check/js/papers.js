// Documents: who stands behind them, and what they are about (SPEC.md section 19.2).
import { COPY, ISSUER, SELLER, STATED, countriesOf, fitsNature, hasName, isUnweighed, levels, mainSources, placesDiffer, unlistedGoods } from './sources.js';
/** @import { Goods, Item, LedgerEvent, Paper, Source } from './sources.js' */

/**
 * Derives the basis and fate of every document from all events.
 * @param {Map<string, any>} events by id
 */
export function settlePapers(events) {
  /** @type {Map<string, LedgerEvent>} */
  const revocations = new Map();
  for (const event of events.values()) {
    const { type, body } = event, paper = events.get(body.attestation);
    if (type === 'attest_withdraw') paper.withdrawn = event;
    if (type === 'attest_review' && !paper.body.own) takeReview(paper, event);
    if (type === 'accredit_revoke' && body.for_cause) revocations.set(body.party, event);
    if (type === 'dismiss' && events.has(body.event)) takeDismissal(events.get(body.event), event, revocations);
  }
  for (const event of events.values()) if (event.type === 'attest') settlePaper(event, revocations);
}

/** @type {(dismissed: Paper, event: LedgerEvent, revocations: Map<string, LedgerEvent>) => void} It may be any event. */
function takeDismissal(dismissed, event, revocations) {
  dismissed.dismissed = event;
  if (dismissed.type !== 'attest' || dismissed.index > event.index) return;
  dismissed.whenDismissed = { ...dismissed, whenDismissed: undefined };
  settlePaper(dismissed.whenDismissed, revocations);
}

/** @type {(paper: Paper, event: LedgerEvent & {issuer: import('./sources.js').Issuer}) => void} */
function takeReview(paper, event) {
  const denies = event.body.outcome === 'denied';
  paper.unconfirmed &&= denies;
  paper.signatures = [...paper.signatures.filter(s => s.event.party !== event.party), { event, issuer: event.issuer, denies }];
}

/** @type {(paper: Paper, revocations: Map<string, LedgerEvent>) => void} */
function settlePaper(paper, revocations) {
  paper.issuers = [];
  for (const { event, issuer, denies } of paper.signatures) {
    const revocation = revocations.get(event.party);
    if (denies) paper.denied = event;
    else if (revocation && revocation.index > event.index) paper.issuerRevoked = revocation;
    else paper.issuers.push(issuer);
  }
  if (paper.denied) paper.issuers = [];
  if (paper.issuers.length) paper.issuerRevoked = undefined;
  paper.basis = paper.issuers.length ? ISSUER : paper.body.own ? SELLER : COPY;
}

/** @type {(paper: Paper) => boolean} Whether it may speak for the goods. */
export const stands = paper => !paper.unconfirmed && !paper.withdrawn && !paper.denied && !paper.issuerRevoked && !paper.advised;

/** @type {(paper: Paper) => boolean} Whether what it finds against the goods counts. */
export const objects = ({ unconfirmed, withdrawn, denied, dismissed, advised }) =>
  !unconfirmed && !withdrawn && !denied && !dismissed && !['withdrawn', 'denied'].includes(advised?.kind ?? '');

/** @type {(paper: Paper, claim: string) => number} The most that it can do for a claim; 0 for nothing. */
export function levelGiven(paper, claim) {
  const made = paper.body.claims.find((/** @type {{claim: string}} */ c) => c.claim === claim);
  if (!made || !stands(paper)) return 0;
  return paper.basis === SELLER || paper.subject.unweighed ? STATED : levels.indexOf(made.level);
}

/** @type {(paper: Paper) => boolean} */
export const findsOtherNature = ({ body, subject }) => body.found_count > 0 && !(subject.natureUnknown && body.found_nature === 'natural');

/** @type {(paper: Paper) => Source} The origin that it states. */
export function statedSource({ body: { origin_kind: kind, countries, producer, refiner, refiner_id } }) {
  return { kind: kind === 'unknown' ? undefined : kind ?? (countries.length ? 'mined' : undefined), countries, producer, refiner, refiner_id };
}

/** @type {(said: Source, part: Goods) => boolean} */
function contradicts(said, part) {
  const other = (/** @type {'producer' | 'refiner'} */ field) => {
    const name = said[field], names = part.origin.flatMap(source => source[field] ?? []);
    return name !== undefined && names.length > 0 && !hasName(names, name);
  };
  return mainSources(part).some(source => placesDiffer(said, source)) || !fitsNature(said, part.nature) || other('producer') || other('refiner');
}

/** @type {(goods: Goods) => Goods[]} Without the items that are set in them. */
const ownParts = goods => goods.form !== 'piece' ? [goods] : [...goods.bill, ...goods.bill_incomplete ? [unlistedGoods] : []];

/**
 * Ties a document to the current version of its item and, if it is about a whole piece, of all that is set in it.
 * @param {Paper} paper
 * @param {Item} item
 */
export function attachPaper(paper, { version }) {
  const { body } = paper, goods = body.bill_line ? version.goods.bill[body.bill_line - 1] : version.goods;
  const parts = ownParts(goods), children = [...goods.children];
  version.papers.push(paper);
  for (const { version: set } of children) {
    set.outer.push(paper);
    parts.push(...ownParts(set.goods));
    children.push(...set.goods.children);
  }
  const recorded = parts.flatMap(part => part.origin);
  const repeats = !body.origin_kind && String(body.countries) === String(countriesOf(recorded));
  const said = { ...statedSource(paper), ...repeats && { kind: undefined, countries: [] } };
  paper.disclosed = parts.flatMap(part => part.treatments);
  paper.severalStones = parts.filter(part => part.material !== 'metal').length > 1;
  paper.subject = {
    several: parts.length > 1, unweighed: isUnweighed(goods), natureUnknown: Boolean(goods.nature_unknown),
    contradicted: parts.every(part => contradicts(said, part)), recorded,
  };
}
