// Which warnings a customer reads as a calm line, as on the certificate. A test compares this with telling.IsCalm and CalmLine.
import { sum, unique } from './bytes.js';
import { changedValue } from './changes.js';
import { findingText } from './concerntext.js';
import { codesIn, concernsOfPart, isAmendment, isMetalName, isRestatement, materialOf, monthText, revisedMonth, stoneMaterial } from './fixes.js';
import { schema } from './schema.js';
import { qualifiedIn } from './summarywords.js';
import { capital, day, metricWeight, word } from './words.js';
/** @import { Change, Concern, Summary } from './summarytypes.js' */

/** @type {(summary: Summary, concern: Concern) => boolean} */
export function isCalm(summary, concern) {
  const { code, rank, via, past, scope, ground, document = '' } = concern;
  if (rank === 'stop' || via || past || scope) return false;
  if (code === 'document-withdrawn') return ground === 'mistake' && schema.concerns.calm.documents.includes(document);
  return code === 'upgraded' ? isCalmUpgrade(summary, concern) : code === 'origin-corrected' || code === 'downgraded';
}

/** @type {(summary: Summary, concern: Concern) => Concern[]} */
const concernsBeside = ({ concerns }, { part }) => part ? concernsOfPart(concerns, part) : concerns;

/** @type {(changes: Change[] | undefined, change: Change) => boolean} */
const hasChange = (changes = [], change) => changes.some(other => JSON.stringify(other) === JSON.stringify(change));

/** @type {(summary: Summary, upgrade: Concern) => Change[][]} The changes of each fix that may have raised the warning. */
const fixesBehind = (summary, upgrade) => concernsBeside(summary, upgrade)
  .filter(note => isAmendment(note) && note.detail === upgrade.detail && note.at === upgrade.at)
  .map(note => note.changes ?? []).filter(changes => upgrade.changes?.every(change => hasChange(changes, change)));

/** @type {(material?: string) => boolean} */
const isCommonGem = (material = '') => !isMetalName(material) && !schema.concerns.calm.not_common_gems.includes(material);

/** @type {(summary: Summary, concern: Concern) => boolean} */
function isCalmUpgrade(summary, concern) {
  const { changes = [], ground } = concern, beside = concernsBeside(summary, concern), fixes = fixesBehind(summary, concern);
  const repeats = beside.filter(({ code, part }) => code === 'upgraded' && (!part || part === concern.part));
  if (!changes.length || ground === 'border' || repeats.length >= schema.concerns.repeats_max) return false;
  const holdsForFixes = (/** @type {(fix: Change[]) => boolean} */ holds) => fixes.length > 0 && fixes.every(holds);
  return changes.every(change => {
    switch (change.field) {
      case 'weight': return isSmallGain(beside, change) || isMetalName(change.of) && holdsForFixes(onlyMovesWeightToMetal);
      case 'fineness': return ground === 'document';
      case 'material':
        return isCommonGem(change.was) && isCommonGem(change.now) && !mayConcealWeight(summary, change) &&
          holdsForFixes(fix => !fix.some(other => other.of === change.of && mayImprove(other)));
      default: return false;
    }
  });
}

/** @type {(summary: Summary, concern: Concern) => boolean} */
const isRecalculation = (summary, concern) => concern.code === 'upgraded' && isCalm(summary, concern) &&
  (concern.changes ?? []).every(change => change.field === 'weight' && isMetalName(change.of) && isSmallGain(concernsBeside(summary, concern), change)) &&
  fixesBehind(summary, concern).length > 0 && fixesBehind(summary, concern).every(onlyMovesWeightToMetal);

/** @type {(summary: Summary) => Summary} As telling.WithoutRecalculations. The facts of a declaration need the signed concerns. */
export const withoutRecalculations = summary => ({ ...summary, concerns: summary.concerns.filter(concern => !isRecalculation(summary, concern)) });

/** @type {(summary: Summary, concern: Concern) => Change[]} As telling.CalmChanges. */
function calmChanges(summary, concern) {
  const downgrade = concern.code === 'downgraded' && downgradeIn(summary, concern), { changes = [] } = concern;
  if (downgrade) return [downgrade.change];
  if (concern.code !== 'upgraded') return changes;
  return (fixesBehind(summary, concern)[0] ?? changes).filter(change => hasChange(changes, change) || change.field === 'weight' && change.was && change.now);
}

/** @type {(summary: Summary, calm: Concern[]) => Concern[]} The notes of restatements whose every value a calm line gives. */
export function notesToldCalmly(summary, calm) {
  const told = calm.flatMap(concern => calmChanges(summary, concern));
  return summary.concerns.filter(note => isRestatement(note) && note.changes?.length && note.changes.every(change => hasChange(told, change)));
}

/** @type {(summary: Summary, calm: Concern[]) => boolean} As telling.CalmLinesTellAll. */
export function calmLinesTellAll(summary, calm) {
  const notes = summary.concerns.filter(isRestatement).length;
  return notes > 0 && notes < schema.concerns.repeats_max && notesToldCalmly(summary, calm).length === notes;
}

/** @type {(concerns: Concern[], gain: Change) => boolean} */
function isSmallGain(concerns, gain) {
  const shown = concerns.flatMap(({ changes }) => changes ?? []).filter(({ field, of, was }) => field === 'weight' && of === gain.of && was);
  const lowest = Math.min(...[gain, ...shown].map(({ was }) => Number(was) || 0));
  return 100 * (Number(gain.now) || 0) <= (100 + schema.concerns.calm.gain_percent) * lowest;
}

/** @type {(fix: Change[]) => boolean} */
const onlyMovesWeightToMetal = fix => sum(fix.map(({ field, of, was, now }) => {
  const gain = field === 'weight' && of && Number(now) - Number(was) || 0;
  return isMetalName(of) ? Math.max(0, gain) : gain;
})) <= 0;

/** @type {(summary: Summary, change: Change) => boolean} A signed summary hides the weights of a loose parcel. */
const mayConcealWeight = ({ parts }, { was, now }) => parts.some(part => !part.line && part.form !== 'single' && materialOf(part) === now ||
  part.origin.flatMap(o => o.former).some(({ on_bill: onBill, matter }) => !onBill && matter.form !== 'single' && stoneMaterial(matter) === was));

/** @type {(change: Change) => boolean} */
function mayImprove({ field, was, now }) {
  if (field === 'treatments') return now === 'N' || codesIn(was).some(code => code !== 'N' && !codesIn(now).includes(code));
  if (!was || !now) return false;
  if (field === 'weight') return Number(now) > Number(was);
  const { scales } = schema.concerns.calm;
  return Object.hasOwn(scales, field) && (!scales[field].includes(was) || scales[field].indexOf(now) < scales[field].indexOf(was));
}

/** @type {(summary: Summary, concern: Concern) => {note: Concern, change: Change} | undefined} */
const downgradeIn = (summary, concern) => concernsBeside(summary, concern).filter(isAmendment)
  .flatMap(note => (note.changes ?? []).map(change => ({ note, change })))
  .find(({ change: { field, was, now } }) => field === 'nature' && now && now === concern.found.nature ||
    field === 'treatments' && concern.found.treatments?.some(code => codesIn(now).includes(code) && !codesIn(was).includes(code)));

/** @type {(summary: Summary, change: Change) => string} */
function correctedValue({ parts }, change) {
  const { field, of, was, now } = change;
  if (field === 'material') return `the stone is ${qualifiedIn(parts, now)}, not ${was}`;
  const subject = `the ${qualifiedIn(parts, of) ?? 'piece'}`;
  if (field === 'weight') return `${subject} weighs ${correctedWeights(change).join(', not ')}`;
  return `${subject} is ${changedValue(change, now)}, not ${changedValue(change, was)}`;
}

/** @type {(change: Change) => string[]} The new and the old weight, with more decimals only if they would look equal. */
function correctedWeights({ of, was, now }) {
  const isMetal = !of || of === 'metal' || Boolean(word('Metal', of)), masses = [Number(now) || 0, Number(was) || 0];
  let texts = masses.map(mass => metricWeight({ mass, material: isMetal ? 'metal' : 'gem' }));
  for (let decimals = 3; texts[0] === texts[1] && masses[0] !== masses[1] && decimals <= 6; decimals++) {
    const step = 10 ** (6 - decimals), steps = masses.map(mass => isMetal ? Math.round(mass / step) : Math.floor(5 * mass / step));
    texts = steps.map(count => `${(count / 10 ** decimals).toFixed(decimals)} ${isMetal ? 'g' : 'ct'}`);
  }
  return texts;
}

/** @type {(concern: Concern) => Concern} Drops a ground whose words speak of a lot, as telling.WithoutLot does. */
export const withoutLot = concern =>
  concern.code === 'upgraded' && ['sale', 'split'].includes(concern.ground ?? '') ? { ...concern, ground: '' } : concern;

/** @type {(summary: Summary, concern: Concern) => string} */
export function calmLine(summary, concern) {
  const { code, part, material, was, found } = concern;
  const ofMaterial = material ? ` of the ${qualifiedIn(part ? [summary.parts[part - 1]] : summary.parts, material)}` : '';
  let dated = concern, clause;
  if (code === 'origin-corrected') {
    clause = `the origin${ofMaterial} was corrected from ${findingText(was) || 'unknown'} to ${findingText(found) || 'unknown'}`;
  } else if (code === 'document-withdrawn') {
    const document = concern.document === 'invoice' ? 'an invoice in the record' : "a supplier's statement on the origin";
    clause = `${document}${ofMaterial} was withdrawn, because it had been filed by mistake`;
  } else if (code === 'downgraded') {
    const fix = downgradeIn(summary, concern), from = fix ? fix.change.was && changedValue(fix.change, fix.change.was) : found.nature && 'natural';
    dated = fix?.note ?? concern;
    clause = `the description${ofMaterial} was corrected${from ? ` from ${from}` : ''} to ${findingText(found)}`;
  } else {
    clause = `the record was corrected: ${unique(calmChanges(summary, concern).map(change => correctedValue(summary, change))).join('; ')}`;
  }
  const when = dated.at ? `on ${day(dated.at)}, ` : revisedMonth(dated) ? `in ${monthText(revisedMonth(dated))}, ` : '';
  return `${capital(when + clause)}.`;
}
