// A signed summary in the words of ledger/telling. A test compares them.
import { sum, unique } from './bytes.js';
import { changesText } from './changes.js';
import { changesUnderReport, removedClauses, splitRemoved } from './fixes.js';
import { isOpinion, treatmentByReports } from './opinions.js';
import { schema } from './schema.js';
import { COPY, ISSUER, SELLER, sortedSet } from './sources.js';
import { confirmers, country, day, groupNames, isStone, kindWord, listed, noun, partLabel, phrase, qualified } from './words.js';
import { makersClause, routeText, sourcesOf, statedRefinersClause, stonesOf, treatmentWords, whoSays, withUnknownTreatments } from './words.js';
/** @import { Change, Concern, Origin, Part, Summary, Word } from './summarytypes.js' */

/**
 * @typedef {object} Material Parts of which a customer reads one statement.
 * @property {string} name
 * @property {Part[]} parts
 * @property {string} place '' if it is unknown
 * @property {boolean} partial the rest is unknown
 * @property {boolean} disputed
 * @property {Word} word
 * @property {string} who
 * @property {string} asides
 * @property {string} makers of the bars that any of its metals was made of, as a clause
 * @property {string} alsoNamed the other countries of the record, as a clause
 * @property {boolean} namedLate late news names one of those
 * @property {boolean} sorted
 */

/** @type {(origin: Origin) => boolean} */
const isKnownOrigin = ({ kind }) => kind !== 'unknown' && kind !== 'grandfathered';

/** @type {(summary: Summary) => Material[]} Stones come first, the largest first. */
export function materialsOf(summary) {
  const { goods, parts: all, concerns } = summary;
  /** @type {Map<string, Part[]>} */
  const groups = new Map();
  const rest = all.filter(part => !isStone(part)).sort((a, b) => (a.unlisted ?? 0) - (b.unlisted ?? 0) || b.mass - a.mass);
  for (const part of /** @type {Part[]} */ ([...stonesOf(goods), ...rest])) {
    const origins = isStone(part) ? part.origin.map(o => [part.nature, o.kind, o.countries, o.level, o.word.basis]) : [];
    const key = JSON.stringify([noun(part), origins]);
    groups.set(key, [...groups.get(key) ?? [], part]);
  }
  const names = groupNames([...groups.values()]);
  return [...groups.values()].map((parts, i) => {
    /** @type {Origin[]} */
    const origins = parts.flatMap(sourcesOf);
    const known = origins.filter(isKnownOrigin), word = weakestWord(known);
    const own = concerns.filter(({ part }) => !part || parts.some(({ position }) => position === part));
    const corrected = known.some(o => o.downgraded) && known.some(o => o.level === 'stated');
    const split = parts.flatMap(part => sourcesOf(part).map((/** @type {Origin} */ origin) => ({ origin, ...splitRemoved(summary, part, origin) })));
    const others = otherCountries(split);
    return {
      name: names[i], parts, word, place: placeClause(known, parts[0].nature === 'lab_grown'), partial: known.length < origins.length,
      disputed: known.some(o => o.disputed) || own.some(concern => namesOtherCountry(concern, known)),
      who: corrected ? "according to an owner's correction" : whoSaysOrigins(word, known), asides: originAsides(origins),
      makers: makersOfParts(parts),
      alsoNamed: [...others.length ? [`the record also names ${listed(others.map(country))}`] : [], ...removedClauses(split.flatMap(s => s.removed))].join(', '),
      namedLate: origins.some(o => o.late_countries.some(code => others.includes(code))),
      sorted: own.some(({ code }) => code === 'sorted'),
    };
  });
}

/** @type {(parts: Part[]) => string} A part with too many makers lists none. */
function makersOfParts(parts) {
  const named = makersClause(sortedSet(parts.flatMap(part => part.origin).flatMap(origin => origin.makers)));
  const mayLackMakers = parts.some(part => part.names_omitted && (part.material === 'metal' || part.unlisted));
  return [named, mayLackMakers && 'the record names more businesses than this summary lists'].filter(Boolean).join(', ');
}

/** @type {(word: Word, origins: Origin[]) => string} The asides say who filed a late document. */
function whoSaysOrigins(word, origins) {
  if (word.basis === COPY && origins.some(o => o.late)) return whoSays(word, '');
  if (word.basis === SELLER && origins.every(o => o.late)) return `according to ${schema.concerns.first_recorder}`;
  if (!isOpinion(word)) return whoSays(word);
  return word.basis === ISSUER ? `in the opinion of ${confirmers(word)}` : `in a laboratory's opinion, ${whoSays(word)}`;
}

/** @type {(concern: Concern, origins: Origin[]) => boolean} */
const namesOtherCountry = ({ code, rank, found }, origins) => rank !== 'note' &&
  ['origin-found', 'documents-differ'].includes(code) &&
  origins.some(({ earlier }) => found.countries.some(named => earlier.countries.includes(named)));

/** @type {(origins: Origin[], namedGrown: boolean) => string} */
function placeClause(origins, namedGrown) {
  const harvested = origins[0]?.harvested;
  const ways = unique(origins.filter(o => !o.countries.length).map(o => kindWord(o.kind, harvested)));
  for (const kind of ['mined', 'farmed_in', 'grown_in']) {
    const codes = unique(origins.filter(o => (o.kind.endsWith('_in') ? o.kind : 'mined') === kind).flatMap(o => o.countries));
    const way = namedGrown && kind === 'grown_in' ? 'grown' : kindWord(kind, harvested);
    if (codes.length) ways.push(`${way} in ${listed(codes.map(country), 'disjunction')}`);
  }
  return ways.length > 1 ? `partly ${ways.join(' and partly ')}` : ways[0] ?? '';
}

/** @type {(origins: Origin[]) => Word} */
function weakestWord(origins) {
  const basis = origins.length && Math.min(...origins.map(({ word }) => word.basis ?? 0));
  const words = origins.map(({ word }) => word).filter(word => word.basis === basis);
  return {
    basis, issuers: words.flatMap(word => word.issuers), documents: words.flatMap(word => word.documents),
    more_issuers: sum(words.map(word => word.more_issuers ?? 0)),
  };
}

/** @type {(split: {origin: Origin, alsoNamed: string[]}[]) => string[]} The countries that the record names beside the place. */
function otherCountries(split) {
  const said = split.map(({ origin }) => origin).filter(isKnownOrigin).flatMap(o => o.countries);
  const told = split.flatMap(({ origin, alsoNamed }) => [...origin.countries, ...alsoNamed]);
  return unique(told.filter(code => !said.includes(code)));
}

/** @type {(origins: Origin[]) => string} Refiners, and the month of a reported origin. */
function originAsides(origins) {
  const refinedBy = unique(origins.flatMap(o => o.refined_by));
  const reported = Math.max(0, ...origins.map(o => o.reported_month ?? 0));
  const reporter = origins.some(o => o.late) && `by ${schema.concerns.first_recorder}`;
  const refiners = refinedBy.length > 1 ? `the accredited refiners ${listed(refinedBy)}` : `${refinedBy}, an accredited refiner`;
  return [
    refinedBy.length && phrase(origins.some(o => !o.refined_by.length) && 'partly', 'refined by', refiners),
    statedRefinersClause(origins.map(o => o.refined_by.includes(o.refiner ?? '') ? {} : o)),
    reported && phrase('reported in', day(reported).replace(/^\d+\s/, ''), reporter),
  ].filter(Boolean).join(', ');
}

/** @type {(part: Part) => string} A found treatment overrides "not treated". */
const partTreatments = ({ treatments, found_treatments: found }) =>
  treatmentWords(found.length ? sortedSet([...treatments.filter(code => code !== 'N'), ...found]) : treatments);

/** @type {(summary: Summary, treatmentsOf?: (part: Part) => string) => string} */
export const summaryTreatments = ({ goods, parts }, treatmentsOf = partTreatments) => unique(parts.filter(treatmentsOf).map(part => {
  const others = parts.filter(other => treatmentsOf(other) !== treatmentsOf(part));
  return phrase(goods.form === 'piece' && partLabel(part, others), treatmentsOf(part));
})).join('; ');

/** @type {(summary: Summary) => string} It also names the stones whose treatment nobody knows. */
export function treatmentsForCustomer(summary) {
  /** @type {(part: Part) => string} */
  const treatmentsOf = part => partTreatments(part) || treatmentByReports(summary, part);
  return withUnknownTreatments(summaryTreatments(summary, treatmentsOf), summary.parts, part => Boolean(treatmentsOf(part)));
}

const routeLeads = {
  processed_in: 'processed in', customs_origin: 'customs origin', exported_from: 'exported from', imported_to: 'imported to',
  businesses: 'passed through businesses in', replaced: 'before a correction, the route named',
};

/** @type {(summary: Summary) => string} */
export const summaryRoute = ({ parts }) => routeText(Object.entries(routeLeads)
  .map(([field, lead]) => [lead, sortedSet(parts.flatMap(part => part.route[field]))]).filter(([, codes]) => codes.length));

/** @type {(parts: Part[], material?: string) => string | undefined} Adds the natures that a material has in some parts. */
export function qualifiedIn(parts, material) {
  const isOfIt = (/** @type {Part} */ part) =>
    isStone(part) && material === (part.material === 'gem' && noun({ ...part, count: 1 }) !== 'stone' ? noun({ ...part, count: 1 }) : part.material);
  return listed(unique(parts.filter(isOfIt).map(part => qualified(part, material))), 'disjunction') || material;
}

/** @type {(parts: Part[], changes?: Change[]) => Change[]} */
const qualifiedChanges = (parts, changes = []) =>
  changes.map(change => change.field === 'nature' ? change : { ...change, of: qualifiedIn(parts, change.of) });

/** @type {(concern: Concern, parts: Part[]) => Concern} It follows telling.Qualified. */
export function qualifiedConcern(concern, parts) {
  const about = concern.part ? parts.slice(concern.part - 1, concern.part) : parts;
  return { ...concern, material: qualifiedIn(about, concern.material), changes: qualifiedChanges(about, concern.changes) };
}

/** @type {(summary: Summary) => string[]} */
export function summaryCorrections({ parts, corrections, corrections_omitted: omitted }) {
  const lines = unique(corrections.map(({ of, at, changes }) =>
    phrase('Corrected', of && `for the ${qualifiedIn(parts, of)} that went into it,`, `on ${day(at)}: ${changesText(qualifiedChanges(parts, changes))}.`)));
  return omitted ? [...lines, `The record has ${omitted} earlier correction${omitted > 1 ? 's' : ''}.`] : lines;
}

/** @type {(summary: Summary) => {code: string, rank: string, text: string}[]} The warnings of telling.OriginNotesOf. */
export const changedStones = summary => summary.parts.flatMap(part => {
  const values = [qualified(part), changesText(qualifiedChanges([part], changesUnderReport(summary, part)))];
  return values[1] ? { code: 'stone-changed', rank: 'warning', text: schema.concerns.stone_changed.replace(/%s/g, () => values.shift() ?? '') } : [];
});

/** @type {(lot: Summary, pieces: number) => Summary} It follows summary.OnePiece. */
export function onePiece(lot, pieces) {
  /** @type {(goods: {mass: number, count: number}) => object} */
  const share = ({ mass, count }) =>
    ({ mass: Math.floor(mass / pieces), count: Math.round(count / pieces), ...count % pieces ? { count_basis: 'estimated' } : {} });
  const parts = lot.parts.map(part => ({ ...part, ...share(part) }));
  const goods = { ...lot.goods, ...share(lot.goods), bill: parts };
  return { ...lot, parts, goods };
}

/** @type {(summary: Summary) => Summary} Returns one piece of a lot of equal pieces, and any other goods as they are. */
export const onePieceOf = summary =>
  ['piece', 'part'].includes(summary.goods.form ?? '') && summary.goods.count > 1 ? onePiece(summary, summary.goods.count) : summary;
