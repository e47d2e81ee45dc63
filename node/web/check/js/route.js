// Where goods have been, and who owned them, as ledger/summary has it.
import { pastsOf, sortedSet } from './sources.js';
/** @import { Component, LedgerEvent, Paper } from './sources.js' */

/**
 * @typedef {{processed_in?: string, customs_origin?: string, exported_from?: string}} Places
 * @typedef {{from: number, to: number, owners: string[], within?: Traveler}} Span
 * @typedef {{goods: Places, events: LedgerEvent[], spans: Span[], corrections?: {before: Places, index: number}[]}} Traveler
 * @typedef {{item: Traveler, to: number, events: LedgerEvent[], spans: Span[]}} Stage An item, with its events and owners of some time.
 */

/** @type {(item: Traveler, from: number, to: number) => Stage[]} The item, and the pieces that it was set in. */
function stagesBetween(item, from, to) {
  const spans = item.spans.map(span => ({ ...span, from: Math.max(from, span.from), to: Math.min(to, span.to) })).filter(span => span.from < span.to);
  const own = { item, to, events: item.events.filter(({ index }) => index >= from && index < to), spans: spans.filter(span => !span.within) };
  return [own, ...spans.flatMap(span => span.within ? stagesBetween(span.within, span.from, span.to) : [])];
}

/** @type {(part: {item: Traveler, origin: Component[]}) => Stage[]} What happened to a parcel after the part left it is left out. */
export function stagesOf(part) {
  /** @type {Map<any, number>} */
  const left = new Map([[part.item, Infinity]]);
  /** @type {(input: unknown, into: {events: LedgerEvent[]}) => unknown} */
  const moved = (input, into) => left.set(input, Math.max(left.get(input) ?? 0, into.events[0].index));
  const open = new Set(left.keys());
  for (const at of open) {
    const { flow, goods, parts } = at.first;
    if (goods.form === 'piece' || flow === 'sorted' || flow === 'line') { // it has only some of its inputs' past
      for (const { item, from } of pastsOf(at === part.item ? part.origin : parts[0])) {
        for (const input of from) if (input.item !== item) moved(input.item, item);
      }
      continue;
    }
    for (const input of at.inputs) {
      moved(input, at);
      open.add(input);
    }
  }
  return [...left].flatMap(([item, to]) => stagesBetween(item, 0, to));
}

/** @type {(stages: Stage[], paper: Paper) => boolean} Whether the goods changed owners while a withdrawn document stood. */
export const soldWith = (stages, { index, party, withdrawn }) => stages.flatMap(stage => stage.spans)
  .some(({ from, owners }) => from > index && from < (withdrawn?.index ?? Infinity) && owners[0] !== party);

/** @type {(places: Places) => (string | undefined)[]} */
const placesOf = places => [places.processed_in, places.customs_origin, places.exported_from];

/** Returns the item of a stage without the corrections after it. @param {Stage} stage */
function describedThen({ item: { goods, events, corrections = [] }, to }) {
  const later = corrections.find(({ index }) => index >= to);
  return { goods: later?.before ?? goods, events, corrections: corrections.filter(({ index }) => index < to) };
}

export const replacedLead = 'before a correction, the route named';

/** @type {(stages: Stage[], parties: Map<string, {country: string}>) => [string, string[]][]} Words, and their countries. */
export function routeOf(stages, parties) {
  const items = stages.map(describedThen), events = stages.flatMap(stage => stage.events);
  const [changes, crossings, releases] = ['transform', 'border_cross', 'release'].map(type => events.filter(event => event.type === type));
  const members = [...stages.flatMap(stage => stage.spans).flatMap(span => span.owners), ...changes.map(({ party }) => party)];
  const sales = releases.filter(({ body }) => body.reason === 'sold');
  const [buyers, voided] = [undefined, true].map(state => sales.filter(sale => sale.voided === state).map(({ body }) => body.country));
  return Object.entries({
    'processed in': sortedSet([...items.map(({ goods }) => goods.processed_in), ...changes.map(({ body }) => body.country)]),
    'customs origin': sortedSet(items.map(({ goods }) => goods.customs_origin)),
    'exported from': sortedSet([...items.map(({ goods }) => goods.exported_from), ...crossings.map(({ body }) => body.from)]),
    'imported to': sortedSet(crossings.map(({ body }) => body.to)),
    'passed through businesses in': sortedSet([...members.map(id => parties.get(id)?.country), ...buyers]),
    [replacedLead]: sortedSet(items.flatMap(({ goods, events: [making], corrections = [] }) =>
      corrections.flatMap(({ before }) => placesOf(before)).filter(code => code !== making.body.country && !placesOf(goods).includes(code))).concat(voided)),
  }).filter(([, countries]) => countries.length);
}
