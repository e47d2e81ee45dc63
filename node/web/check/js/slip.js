// Whether a correction or downgrade came before anybody could rely on the record, as ledger/summary has it.
import { foundCountries } from './advice.js';
import { soldWith, stagesOf } from './route.js';
import { pastsOf } from './sources.js';
/** @import { Component, Paper, Warning } from './sources.js' */

/**
 * @typedef {object} LotEvent
 * @property {number} index
 * @property {string} party
 * @property {{kind?: string, reason?: string}} body
 * @property {LotItem[]} named
 * @property {LotItem[]} made
 * @property {boolean} [amendable] whether its first item was, after the event
 * @property {LotItem} [about] of a document
 * @property {boolean} [unconfirmed]
 * @property {LotEvent} [withdrawn]
 *
 * @typedef {object} LotItem
 * @property {string} status
 * @property {LotEvent[]} events
 * @property {LotItem[]} inputs
 * @property {{from: number, owners: string[], within?: LotItem}[]} spans
 * @property {boolean} [isPartial] a bundle may lack its later entries
 */

/** @type {(event: LotEvent) => boolean} */
export function isSlip({ amendable, index, party, named: [first] }) {
  if (!amendable) return false;
  while (first.events[0].named.length) [first] = first.events[0].named;
  const lot = new Set([first]);
  /** @type {(paper: LotEvent) => boolean} */
  const isRetracted = paper => isMistaken(paper) && (paper.withdrawn?.index ?? index) < index;
  for (const item of lot) {
    const spans = item.spans.filter(span => span.from < index), events = item.events.filter(event => event.index < index);
    if (spans.some(({ owners }) => owners.length > 1 || owners[0] !== party)) return false;
    if (events.some(paper => paper.about && lot.has(paper.about) && !paper.unconfirmed && !isRetracted(paper))) return false;
    if (item.isPartial && item.status === 'live' && events.length === item.events.length) return false;
    for (const made of events.flatMap(event => event.made)) if (made.inputs.includes(item)) lot.add(made);
    for (const { within } of spans) if (within) lot.add(within);
  }
  return true;
}

/** @type {(paper: LotEvent | Paper) => boolean} */
const isMistaken = ({ body, withdrawn }) =>
  withdrawn?.body.reason === 'mistake' && (body.kind === 'invoice' || body.kind === 'supplier_declaration');

/**
 * Returns the countries that were ever stated about a component, except those that only slips stated.
 * @param {Component & {history: () => {countries: string[], warnings: Warning[]}}} component
 */
export function toldCountries(component) {
  const part = /** @type {any} */ ({ item: component.past.item, origin: [component] });
  /** @type {(paper: Paper) => boolean} */
  const isSlipped = paper => isMistaken(paper) && !paper.subject.contradicted && !paper.body.found_count &&
    !paper.body.treatments && !soldWith(stagesOf(part), paper);
  const unreplaced = new Set([component.past]);
  for (const { warnings, from } of unreplaced) {
    if (warnings.some(({ code, event }) => code === 'downgraded' && isSlip(/** @type {any} */ (event)))) continue;
    for (const earlier of from) unreplaced.add(earlier);
  }
  const { countries, warnings } = component.history();
  const filed = pastsOf([component]).flatMap(past => past.filed);
  const firm = new Set([
    ...[...unreplaced].flatMap(({ source }) => source.countries),
    ...filed.flatMap(({ paper, main }) => main && !paper.unconfirmed && !isSlipped(paper) && paper.body.countries || []),
    ...warnings.flatMap(({ advisory }) => advisory ? foundCountries(advisory) : []),
  ]);
  return countries.filter(code => firm.has(code));
}
