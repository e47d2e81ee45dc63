// What speaks against an item, with the codes, ranks and words of ledger/summary and ledger/telling. A test compares them.
import { foundCountries, isRed, listedItem } from './advice.js';
import { partsOf, upstreamChecked } from './goods.js';
import { findsOtherNature, objects, statedSource } from './papers.js';
import { soldWith, stagesOf } from './route.js';
import { schema } from './schema.js';
import { ISSUER, countriesOf, pastsOf, sourceKey } from './sources.js';
import { confirmersOf, namesOther } from './standing.js';
import { papersOfPart, undisclosedTreatments } from './treatments.js';
import { concernText, noun } from './words.js';

const ranks = ['stop', 'warning', 'note'];
export const isAdverse = concern => concern.rank !== 'note';

/** Returns the concerns of an item with `rank` and `text`, the most serious first. `since` has what a node adds. */
export function concernsOf(item, since) {
  const recorded = [...togetherWith(item).flatMap(part => stateConcerns(part, item, since)), ...partConcerns(item)];
  const isNews = ({ code, later }) => later || !recorded.some(other => other.code === code && !other.scope);
  const all = [...recorded, ...(since ?? []).filter(Boolean).map(laterConcern).filter(isNews)];
  if (!listedItem(item)) all.push({ code: 'not-checked', ground: upstreamChecked(item) ? 'recalls' : 'advisories' });
  else if (!since && hasPartialPart(item)) all.push({ code: 'not-checked', ground: 'parts' });
  const worded = all.map(concern => {
    const { rank = 'warning', order = 0 } = schema.concerns.codes[concern.code] ?? {};
    return { ...concern, order, rank: concern.scope ? 'note' : rank, text: concernText(concern) };
  });
  return orderedConcerns(worded);
}

/** Orders concerns that have their text, and drops repeats. */
export const orderedConcerns = concerns => [...new Map(concerns.map(concern => [concern.text, concern])).values()]
  .sort((a, b) => ranks.indexOf(a.rank) - ranks.indexOf(b.rank) || a.order - b.order);

/** The item, what is set in it and what it is set in. */
export function togetherWith(item) {
  const together = new Set([item]);
  for (const part of together) {
    for (const child of part.goods.children) if (child.within === part) together.add(child);
    if (part.within) together.add(part.within);
  }
  return [...together];
}

function laterConcern(name) {
  if (name.startsWith('upheld-')) return { code: 'dispute-upheld', ground: name.slice('upheld-'.length), later: true };
  return { code: name === 'disputed' ? 'dispute-open' : name };
}

function stateConcerns(part, item, since) {
  const bodies = ids => part.events.filter(({ id }) => ids.has(id)).map(({ body }) => body);
  const explains = paper => paper.about === part && objects(paper) && undisclosedTreatments(paper, part.goods).length;
  return [
    ...['stolen', 'lost', 'damaged'].map(code => part[code] && { code }),
    ...bodies(part.holds).map(({ authority }) => ({ code: 'held', ground: authority })),
    ...bodies(part.disputes).map(({ ground }) => ({ code: 'dispute-open', ground })),
    ...part.upheld.map(({ item: id, ground, time }) =>
      ({ code: 'dispute-upheld', ground, time, detail: id === item.id || id === part.id ? '' : 'inherited' })),
    part.contested && numberConcern(part, since),
    part.version.examined.differ && !part.version.papers.some(explains) && { code: 'documents-differ', ground: 'treatment' },
  ].filter(Boolean);
}

/** Anybody can register a number a second time. Only a list tells that the other claim is the later one. */
function numberConcern(item, since) {
  const isAgainst = advisory => isRed(advisory) && ['reused', 'stolen_number'].includes(advisory.kind);
  const advisories = listedItem(item)?.list.advisories;
  if (advisories?.some(isAgainst)) return null; // that advisory is the concern
  return { code: advisories && (!since || since.includes('claimed-first')) ? 'claimed-first' : 'number-contested' };
}

/** A bundle may lack the later entries of an item that is not its subject. */
const hasPartialPart = item => item.goods.children.some(child => !child.isSubject || hasPartialPart(child));

/** A concern names its material unless all parts have it. */
function partConcerns(item) {
  const parts = partsOf(item.goods), byCause = new Map();
  for (const part of parts) {
    for (const concern of [...warningConcerns(part), ...paperConcerns(part)]) {
      const key = JSON.stringify({ ...concern, paper: concern.paper?.id });
      byCause.set(key, (byCause.get(key) ?? new Map()).set(part, concern));
    }
  }
  const placed = [...byCause.values()].flatMap(found => [...found].map(([part, concern]) =>
    found.size === parts.length || concern.paper?.severalStones ? concern : { ...concern, material: noun({ ...part, count: 1 }) }));
  const unplaced = (item.news ?? []).filter(({ advisory }) => !placed.some(concern => concern.key === advisory.key));
  return [...placed, ...unplaced.map(concernOf)];
}

const revisionsOf = part => pastsOf(part.origin).flatMap(past => past.revisions ?? []);

function warningConcerns(part) {
  const onlyRevises = ({ code, paper, advisory }) =>
    code === 'contrary_finding' && !advisory && !findsOtherNature(paper) && revisionsOf(part).some(revision => revision.paper === paper);
  const weighed = warnings => warnings.filter(warning => !onlyRevises(warning)).map(warning => weighWithdrawal(concernOf(warning), part));
  return part.origin.map(component => component.history()).flatMap(({ warnings, notices }) =>
    [...weighed(warnings), ...weighed(notices).map(concern => ({ ...concern, scope: concern.key ? concern.scope : 'lifted' }))]);
}

function paperConcerns(part) {
  const about = (paper, code, found) => ({ code, paper, issuers: confirmersOf(paper), found });
  const revisions = revisionsOf(part).map(({ paper, before: { kind, countries, producer, refiner } }) =>
    ({ ...about(paper, 'documents-differ', statedSource(paper)), ground: 'origin', was: { kind, countries, producer, refiner } }));
  const findings = papersOfPart(part).filter(objects).map(paper => about(paper, 'treatment-found', { treatments: undisclosedTreatments(paper, part) }));
  return [...revisions, ...findings.filter(({ found }) => found.treatments.length)];
}

/** Refines the concern of a withdrawn document by what the document said. */
function weighWithdrawal(concern, part) {
  const { code, paper, ground } = concern;
  if (code !== 'document-withdrawn' || !paper) return concern;
  const { body, subject: { contradicted } } = paper, treatments = undisclosedTreatments(paper, part);
  const nature = body.found_count && body.found_nature !== 'natural' ? body.found_nature : undefined;
  if (contradicted || nature || treatments.length) {
    const byIssuer = paper.withdrawn?.party === paper.party && body.own && paper.basis === ISSUER;
    return { ...concern, code: byIssuer ? 'finding-cleared' : 'finding-withdrawn', found: { ...contradicted && statedSource(paper), nature, treatments } };
  }
  const harmless = body.kind === 'supplier_declaration' && ground === 'mistake' && !soldWith(stagesOf(part), paper);
  return harmless ? { ...concern, code: 'answer-withdrawn', found: statedSource(paper) } : concern;
}

/** Returns a warning of the entries or of a list as a concern. */
export function concernOf(warning) {
  const { code, paper, advisory } = warning, issuers = paper && code === 'contrary_finding' ? confirmersOf(paper) : [];
  if (!advisory) return { paper, issuers, ...entryConcern(warning) };
  const concern = advisoryConcern(advisory), counts = isRed(advisory) || warning.survives && schema.concerns.codes[concern.code]?.rank === 'stop';
  return { paper, issuers, key: advisory.key, scope: counts ? undefined : advisory.scope.replace('_', '-'), ...concern };
}

const advisoryCodes = { withdrawn: 'document-withdrawn', denied: 'document-denied', reused: 'document-reused' };

function advisoryConcern(advisory) {
  const { kind, finding: ground, detail } = advisory, countries = foundCountries(advisory);
  if (kind === 'withdrawn' && ['forged', 'file'].includes(ground)) return { code: 'document-forged', ground };
  if (kind !== 'contrary_finding') return { code: advisoryCodes[kind] ?? kind.replace('_', '-'), ground, detail };
  if (ground === 'nature') return { code: 'nature-found', found: { nature: detail } };
  return { code: 'origin-found', found: ground === 'producer' ? { producer: detail } : { kind: detail, countries } };
}

function entryConcern({ code, paper, event: { body, issuer, time, before, after } }) {
  switch (code) {
    case 'contrary_finding':
      if (findsOtherNature(paper)) return { code: 'nature-found', found: { nature: body.found_nature }, count: body.found_count };
      return { code: 'origin-found', found: statedSource(paper) };
    case 'withdrawn': return { code: body.reason === 'forged' ? 'document-forged' : 'document-withdrawn', ground: body.reason };
    case 'denied': return namesOther(paper, [issuer]) && !paper.advised ? { code: 'denied-by-other', issuers: [issuer] } : { code: 'document-denied' };
    case 'issuer_revoked': return { code: 'issuer-revoked' };
    case 'recalled': return { code, ground: body.ground, detail: body.document_sha256 ? 'document' : body.producer ?? 'item' };
    case 'corrected': return { code: 'origin-corrected', time, was: changedPlaces(before, after), found: changedPlaces(after, before) };
    default: return { code, found: { nature: body.nature, treatments: body.treatments?.codes } };
  }
}

function changedPlaces(goods, other) {
  const changed = goods.origin.filter(source => !other.origin.map(sourceKey).includes(sourceKey(source)));
  return { kind: changed[0]?.kind, countries: countriesOf(changed) };
}
