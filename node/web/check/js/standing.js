// Whose word a claim is (SPEC.md section 19.8).
import { levelGiven, stands } from './papers.js';
import { ISSUER, SELLER, pastsOf } from './sources.js';
/** @import { Component, Issuer, Paper } from './sources.js' */

/**
 * @typedef {{basis: number, issuers: Issuer[], papers: Paper[]}} Word
 * @typedef {{colour?: string, clarity?: string, cut?: string, grade?: string}} Grades
 * @typedef {object} Stone
 * @property {{reports?: Paper[], corrections?: {index: number, before: {description: Grades}}[]}} item
 * @property {number} [line]
 * @property {Grades} description
 * @property {{kind: string, number: string}[]} outside_ids
 */

/** @type {(paper: Paper) => Word} */
export const wordOfPaper = paper => ({ basis: paper.basis, issuers: paper.issuers, papers: [paper] });

/** @type {(components: Component[]) => Word} The weakest word among their origins. */
export function wordOfOrigins(components) {
  const basis = Math.min(...components.map(component => component.basis)), weakest = components.filter(component => component.basis === basis);
  const papers = new Set([...pastsOf(weakest).flatMap(past => past.supports), ...weakest.flatMap(component => component.reported?.paper ?? [])]);
  const issuers = new Map(weakest.flatMap(component => component.issuers).map(issuer => [JSON.stringify(issuer), issuer]));
  return { basis, issuers: [...issuers.values()], papers: [...papers].filter(paper => paper.basis === basis).sort((a, b) => a.index - b.index) };
}

/** @type {(grades: Grades) => string} */
export const gradesKey = ({ colour, clarity, cut, grade }) => [colour, clarity, cut, grade].join('|');

/** @type {(stone: Stone) => {number: Word, grades: Word, regraded: boolean}} */
export function gradingOf({ item, line, description, outside_ids: ids }) {
  const seller = { basis: SELLER, issuers: [], papers: [] }, numbers = ids.filter(id => id.kind === 'laboratory_report').map(id => id.number);
  const fits = (/** @type {Paper} */ { body }) => body.bill_line === line && (Boolean(line) || !numbers.length || numbers.includes(body.number));
  const report = (item.reports ?? []).filter(paper => stands(paper) && fits(paper)).sort((a, b) => b.basis - a.basis || b.index - a.index)[0];
  const correction = line ? undefined : item.corrections?.find(({ index }) => index > (report?.index ?? 0));
  const regraded = Boolean(correction && gradesKey(correction.before.description) !== gradesKey(description));
  const number = report ? wordOfPaper(report) : seller;
  // An issuer that confirms a copy has seen neither the stone nor the grades that the seller typed.
  const unseen = number.basis > SELLER && (!levelGiven(report, 'identity') || number.basis === ISSUER && !report.body.own);
  return { number, grades: regraded || unseen ? seller : number, regraded };
}

const minorWords = 'ag and bv co for gmbh inc limited llc ltd nv of pvt sa the'.split(' ');

/** @type {(name: string) => string[]} */
const majorWords = name => (name.toLowerCase().replaceAll('.', '').match(/[\p{L}\p{N}]+/gu) ?? []).filter(part => !minorWords.includes(part));

/** @type {(paper: Paper, issuers: Issuer[]) => boolean} Whether it is a copy that names an issuer, and none of these. */
export function namesOther({ body }, issuers) {
  const key = majorWords(body.issuer ?? '').join('');
  const isNamed = (/** @type {Issuer} */ { name }) => {
    const parts = majorWords(name);
    return key !== '' && (key === parts.join('') || parts.length > 1 && key === parts.map(part => [...part][0]).join(''));
  };
  return !body.own && Boolean(body.issuer) && !issuers.some(isNamed);
}

/** @type {(paper: Paper) => Issuer[]} The accredited parties that signed a document, or confirmed it as theirs. */
export const confirmersOf = paper => namesOther(paper, paper.issuers) ? [] : paper.issuers;
