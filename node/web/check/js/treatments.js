// The treatments that documents find, as ledger/summary has them.
import { objects, stands } from './papers.js';
import { DOCUMENTED, levels, pastsOf, sortedSet } from './sources.js';
/** @import { Component, Goods, Paper, Version } from './sources.js' */
/** @typedef {Omit<Goods, 'origin'> & {origin: Component[]}} Part */

const UNTREATED = 'N', USUAL = 'E', usualTreatments = ['B', 'H', 'O', 'W'];
/** @type {Record<string, string>} These codes only repeat a nature. */
const natureCodes = { lab_grown: 'SYN', imitation: 'IMIT', composite: 'ASBL' };

/** @type {(part: Part) => Paper[]} The documents in its history, without those of strangers. */
export const papersOfPart = part => [...new Set(pastsOf(part.origin).flatMap(past => past.filed).map(({ paper }) => paper))]
  .filter(paper => !paper.unconfirmed);

/** @type {(paper: Paper, goods: Goods) => string[]} */
function unrecordedTreatments({ body }, { material, nature = '', treatments }) {
  const known = [UNTREATED, natureCodes[nature], ...treatments];
  return material === 'metal' ? [] : (body.treatments?.codes ?? []).filter((/** @type {string} */ code) => !known.includes(code));
}

/** @type {(paper: Paper, goods: Goods) => string[]} What it finds against the record, both of today and of its filing. */
export function undisclosedTreatments(paper, goods) {
  const treatments = [...goods.treatments, ...paper.disclosed];
  if (treatments.includes(USUAL)) treatments.push(...usualTreatments);
  if (treatments.some(code => code !== UNTREATED)) treatments.push(USUAL);
  return unrecordedTreatments(paper, { ...goods, treatments });
}

/** @type {(part: Part) => string[]} Those recorded or found. */
export function treatmentsOf(part) {
  const found = papersOfPart(part).filter(paper => objects(paper) && !paper.severalStones).flatMap(paper => unrecordedTreatments(paper, part));
  return found.length ? sortedSet([...part.treatments.filter(code => code !== UNTREATED), ...found]) : part.treatments;
}

/** @type {(version: Version) => void} Notes whether examinations of the same goods name different treatments. */
export function compareExaminations(version) {
  const { flow, from: [before], goods, event } = version;
  const divided = flow === 'sorted' || flow === 'unsorted' && event.body.process !== 'cut';
  const carried = before && (divided || flow === 'same' && String(goods.treatments) === String(before.goods.treatments));
  const examined = version.examined = carried ? { ...before.examined } : {};
  const examines = (/** @type {{claim: string, level: string}} */ c) => c.claim === 'treatment' && levels.indexOf(c.level) > DOCUMENTED;
  for (const { body } of version.papers.filter(stands)) {
    const found = body.treatments?.codes.join();
    if (!found || body.bill_line || !body.claims.some(examines)) continue;
    examined.differ ||= found !== (examined.found ?? found);
    examined.found = found;
  }
}
