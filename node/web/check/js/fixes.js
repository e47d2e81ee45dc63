// What the fixes in a summary mean for its origins, as in ledger/telling. A test compares them.
import { unique } from './bytes.js';
import { schema } from './schema.js';
import { country, day, isStone, listed, mainMetal, qualified, withArticle, word } from './words.js';
/** @import { Chain, Change, Concern, Former, Matter, Origin, Owner, Part, Summary } from './summarytypes.js' */

/** @type {(goods: Matter) => string | undefined} It follows summary.MaterialOf for stones. */
export const stoneMaterial = ({ material, species }) => material === 'gem' && species !== 'other' ? species : material;

/** @type {(part: Part) => string | undefined} */
export const materialOf = part => part.material === 'metal' ? mainMetal(part)?.metal : stoneMaterial(part);

/** @type {(concerns: Concern[], position: number) => Concern[]} */
export const concernsOfPart = (concerns, position) => concerns.filter(({ part }) => !part || part === position);

/** @type {(concern: Concern) => boolean} */
export const isAmendment = ({ code }) => code === 'amended';

/** @type {(concern: Concern) => boolean} */
export const isRestatement = concern => isAmendment(concern) && concern.ground === 'owner';

/** @type {(concern: Concern) => number} The start of the month of a restatement, or 0. */
export const revisedMonth = ({ code, detail = '' }) =>
  ['amended', 'upgraded', 'origin-corrected'].includes(code) && /^\d{4}-(0[1-9]|1[0-2])$/.test(detail) ? Math.max(0, Date.parse(detail)) : 0;

/** @type {(time: number) => string} */
export const monthText = time => day(time).replace(/^\d+\s/, '');

/** @type {(value?: string) => string[]} */
export const codesIn = value => value ? value.split(' ') : [];

/** @type {(material?: string) => boolean} */
export const isMetalName = material => material === 'metal' || material !== 'other' && Boolean(word('Metal', material));

/** @type {(summary: Summary, note: Concern) => boolean} It follows telling.UndoesMetalWork. */
function undoesMetalWork({ version, concerns }, { detail, changes = [] }) {
  const upgrades = concerns.filter(other => other.code === 'upgraded' && other.detail === detail);
  const gains = upgrades.flatMap(upgrade => upgrade.changes ?? []).map(change => JSON.stringify(change));
  const isMetalWeight = (/** @type {Change} */ { field, of }) => field === 'weight' && (!of || isMetalName(of));
  const isLighter = (/** @type {Change} */ change) => isMetalWeight(change) && Number(change.now) < Number(change.was);
  const undoes = (/** @type {Change} */ change) => isMetalWeight(change) && gains.includes(JSON.stringify(change)) ||
    change.field === 'material' && !change.now && isMetalName(change.was);
  const others = changes.filter(change => !isLighter(change));
  return version >= 4 && upgrades.every(({ rank }) => rank === 'note') && others.length > 0 && others.every(undoes);
}

/** @type {(part: Part, origin: Origin, replaced: Former, note: Concern) => boolean} It follows telling.keepsShare. */
function keepsShare(part, origin, { matter, on_bill: onBill, origin: { source: was } }, { changes = [] }) {
  if (!onBill || matter.material !== 'metal') return false;
  if (isStone(part)) return true;
  const isSameSource = was.metal === origin.metal && was.kind === origin.kind && (was.countries ?? '') === origin.countries.join(' ');
  const mayBeOwnRecord = origin.kind !== 'unknown' && (isSameSource || Boolean(origin.recorded.kind));
  const isSoleSource = part.origin.filter(({ metal }) => metal === origin.metal).length === 1;
  return part.material === 'metal' && isSoleSource && (!mayBeOwnRecord || changes.some(change => change.upgrade));
}

/** @type {(summary: Summary) => string} The sentence of telling.RestatedText, or '' if no origin has the mark. */
export function restatedMark(summary) {
  const { parts, concerns } = summary;
  const months = parts.flatMap(part => {
    const notes = concernsOfPart(concerns, part.position).filter(isRestatement);
    const begun = part.origin.flatMap(origin => origin.former.flatMap(former => {
      const month = former.dates.begun;
      const leavesMark = (/** @type {Concern} */ note) =>
        revisedMonth(note) === month && !(undoesMetalWork(summary, note) && keepsShare(part, origin, former, note));
      return month && (notes.length >= schema.concerns.repeats_max || notes.some(leavesMark)) ? month : [];
    }));
    return part.screening.former_omitted && part.origin.length ? [...begun, ...notes.map(revisedMonth)] : begun;
  });
  const latest = Math.max(0, ...months);
  return months.length ? restatedFormat(parts.flatMap(part => part.chains)).replace('%s', latest ? ` in ${monthText(latest)}` : '') : '';
}

/** @type {(owners: Owner[]) => string[]} */
const membersAmong = owners => owners.filter(({ role }) => role !== 'consumer' && role !== 'non-member').map(o => `${o.role} ${o.country}`);

/** @type {(chain: Chain) => boolean} */
const showsSeveralMembers = ({ pooled, owners }) => unique(membersAmong([...pooled, ...owners])).length > 1 ||
  owners.some((_, i) => membersAmong(owners.slice(i, i + 2)).length === 2);

/** @type {(chains: Chain[]) => string} */
function restatedFormat(chains) {
  if (chains.some(showsSeveralMembers)) return schema.concerns.restated;
  const mayHaveOthers = chains.some(({ pooled, owners, earlier }) => pooled.length || membersAmong(owners).length > 1 || earlier.owners.length);
  return mayHaveOthers ? schema.concerns.restated_record : '';
}

/** @type {(part: Part) => boolean} Its origin has a document today, and had none in any replaced record. */
function wasUndocumented({ origin, screening }) {
  const isDocumented = (/** @type {Origin} */ { level }) => Boolean(level) && level !== 'stated';
  return !screening.former_omitted && origin.every(o => isDocumented(o) && o.former.length && !o.former.some(f => isDocumented(f.origin)));
}

/** @type {(summary: Summary, part: Part) => Change[]} */
function fixesOfStone({ parts, concerns, corrections }, part) {
  const material = materialOf(part);
  const isBeforeReport = (/** @type {Concern} */ note) =>
    note.changes?.some(({ field, of }) => field === 'weight' && of === material) && (!isRestatement(note) || wasUndocumented(part));
  const notes = concernsOfPart(concerns, part.position).filter(note => isAmendment(note) && !isBeforeReport(note));
  const hasTwin = parts.some(other => other !== part && materialOf(other) === material);
  const hasNewValue = (/** @type {Change} */ { now }) => now === part.description.shape || (Number(now) || 0) === part.mass;
  return [...notes, ...corrections].flatMap(({ changes }) => changes ?? []).filter(change => change.of === material && (!hasTwin || hasNewValue(change)));
}

/** @type {(summary: Summary, part: Part) => Change[]} The changes that make a stone another than its report may describe. */
export function changesUnderReport(summary, part) {
  const restsOnReport = part.origin.some(({ word }) => word.documents.some(({ kind }) => ['origin_report', 'grading_report'].includes(kind)));
  if (!isStone(part) || part.form !== 'single' || !restsOnReport) return [];
  const fixes = fixesOfStone(summary, part);
  const shapes = [...new Map(fixes.filter(({ field, was }) => field === 'shape' && was).map(fix => [JSON.stringify(fix), fix])).values()];
  const losses = fixes.filter(({ field, was, now }) => field === 'weight' && Number(now) < Number(was));
  const heaviest = Math.max(0, ...losses.map(({ was }) => Number(was)));
  const lightest = Math.max(part.mass, Math.min(...losses.map(({ now }) => Number(now))));
  const loss = { of: materialOf(part), field: 'weight', was: String(heaviest), now: String(lightest) };
  return 10 * lightest < 9 * heaviest ? [...shapes, loss] : shapes;
}

/** @typedef {{countries: string[], subject: string, clause: string}} RemovedStone */

/**
 * Returns the countries that the record also names for an origin itself, and the removed stones that had the others.
 * @type {(summary: Summary, part: Part, origin: Origin) => {alsoNamed: string[], removed: RemovedStone[]}}
 */
export function splitRemoved(summary, part, origin) {
  const named = origin.earlier.countries.filter(code => !origin.slips.countries.includes(code));
  if (!origin.former.length || origin.disputed) return { alsoNamed: named, removed: [] };
  const concerns = concernsOfPart(summary.concerns, part.position), material = materialOf(part);
  const own = [
    ...origin.late_countries, ...origin.alternatives.flatMap(source => source.metal ? codesIn(source.countries) : []),
    ...concerns.flatMap(({ found, was }) => [...found.countries, ...was.countries ?? []]),
    ...concerns.flatMap(({ changes }) => changes ?? []).flatMap(({ field, of, was }) => field === 'countries' && of === material ? codesIn(was) : []),
  ];
  const dropped = concerns.filter(isAmendment).flatMap(({ changes }) => changes ?? []).filter(({ field, now }) => field === 'material' && !now);
  const isInherited = (/** @type {string} */ code) => named.includes(code) && !own.includes(code);
  const removed = origin.former.flatMap(({ matter, origin: { source }, on_bill: onBill }) => {
    const countries = codesIn(source.countries);
    if (!onBill || !isStone(matter) || !dropped.some(({ was }) => was === stoneMaterial(matter)) || !countries.some(isInherited)) return [];
    const stone = qualified({ ...matter, nature_unknown: !matter.nature, description: { species: matter.species } });
    const subject = `${withArticle(stone)} removed from the record`;
    return { countries, subject, clause: `${subject} had been listed as from ${listed(countries.map(country), 'disjunction')}` };
  });
  return { alsoNamed: named.filter(code => !isInherited(code) || !removed.some(stone => stone.countries.includes(code))), removed };
}

/** @type {(removed: RemovedStone[]) => string[]} */
export const removedClauses = removed => unique(removed.map(stone => stone.clause));
