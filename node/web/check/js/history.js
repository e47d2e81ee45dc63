// What was ever stated about a component, and what speaks against it (SPEC.md section 19.6).
import { adviseHistory } from './advice.js';
import { findsOtherNature, objects, statedSource } from './papers.js';
import { countriesOf, hasName, pastsOf, sortedSet } from './sources.js';
/** @import { Component, LedgerEvent, Paper, Source, Warning } from './sources.js' */

/**
 * @param {Component} component
 * @param {LedgerEvent[]} recalls all that the bundle has
 */
export function historyOf(component, recalls) {
  const history = recordedHistory(component, recalls);
  adviseHistory(history, component.past.item, history.papers);
  return { ...history, warnings: distinctWarnings(history.warnings), notices: distinctWarnings(history.notices) };
}

/**
 * Returns what the entries alone say.
 * @param {Component} component
 * @param {LedgerEvent[]} recalls
 */
export function recordedHistory(component, recalls) {
  const pasts = pastsOf([component]);
  const filed = pasts.flatMap(past => past.filed), counted = filed.filter(({ paper }) => !paper.unconfirmed);
  const stated = [...pasts.map(past => past.source), ...counted.filter(({ main }) => main).map(({ paper }) => newsOf(paper))];
  const producers = sortedSet(stated.map(source => source.producer)), refiners = sortedSet(stated.map(source => source.refiner));

  const items = new Set(pasts.map(past => past.item.id));
  for (let piece = component.past.item.within; piece; piece = piece.within) items.add(piece.id);
  const concerns = (/** @type {LedgerEvent} */ { body }) => items.has(body.item) ||
    body.producer && hasName([...producers, ...refiners], body.producer) ||
    counted.some(({ paper }) => paper.body.document_sha256 === body.document_sha256);
  const warnings = distinctWarnings([
    ...counted.flatMap(({ paper }) => paperWarnings(paper)),
    ...pasts.flatMap(past => past.warnings),
    ...recalls.filter(concerns).map(event => ({ code: 'recalled', event })),
  ]);
  const unconfirmed = [...new Set(filed.map(({ paper }) => paper).filter(paper => paper.unconfirmed))].sort((a, b) => a.index - b.index);
  return {
    countries: countriesOf(stated), producers, refiners, makers: sortedSet(pasts.flatMap(past => past.makers)),
    warnings, notices: /** @type {Warning[]} */ ([]), unconfirmed, papers: filed.map(({ paper }) => paper),
  };
}

/** @type {(paper: Paper) => Source} What it names and the record of its subject did not. */
function newsOf(paper) {
  const said = statedSource(paper), { recorded } = paper.subject;
  const unrecorded = (/** @type {'producer' | 'refiner'} */ field) => recorded.some(source => source[field] === said[field]) ? undefined : said[field];
  const countries = said.countries.filter(code => !countriesOf(recorded).includes(code));
  return { countries, producer: unrecorded('producer'), refiner: unrecorded('refiner') };
}

/** @type {(paper: Paper) => Warning[]} */
function paperWarnings(paper) {
  const contrary = objects(paper) && (paper.subject.contradicted || findsOtherNature(paper));
  const raised = { contrary_finding: contrary && paper, withdrawn: paper.withdrawn, denied: paper.denied, issuer_revoked: paper.issuerRevoked };
  return Object.entries(raised).flatMap(([code, event]) => event ? { code, event, paper } : []);
}

/** @type {(warnings: Warning[]) => Warning[]} By entry and code, each once, without those that were dismissed. */
export function distinctWarnings(warnings) {
  const standing = warnings.filter(({ event, advisory }) => advisory || !('dismissed' in event));
  const distinct = new Map(standing.map(warning => [`${warning.code} ${warning.event.index} ${warning.advisory?.key}`, warning]));
  return [...distinct.values()].sort((a, b) => a.event.index - b.event.index || a.code.localeCompare(b.code));
}
