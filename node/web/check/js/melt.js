// Which stops outlast a melt, as ledger/summary has it.
import { hasName } from './sources.js';
/** @import { Goods, LedgerEvent, Warning } from './sources.js' */
/** @typedef {{id: string, goods: Goods, events: LedgerEvent[], inputs: Lot[]}} Lot */

/** @type {(item: Lot) => boolean} */
const isMelted = ({ events: [making] }) => ['melt', 'refine'].includes(making.body.process);

/** @type {(item: Lot) => number} */
function countLots(item) {
  const all = new Set([item]);
  for (const at of all) for (const input of at.inputs) all.add(input);
  return [...all].filter(({ events }) => events[0].type === 'item_register').length;
}

/** @type {(event: LedgerEvent, item: Lot) => boolean} */
function isRecalledBy({ type, body }, item) {
  if (type !== 'recall') return false;
  if (body.producer) return hasName(item.goods.origin.flatMap(({ producer, refiner }) => [producer, refiner]).filter(Boolean), body.producer);
  if (body.document_sha256) return item.events.some(event => event.type === 'attest' && event.body.document_sha256 === body.document_sha256);
  return body.item === item.id;
}

/**
 * Whether no melt of several lots came before an advisory's cause, which is undefined if the entries lack it.
 * @type {(item: Lot, warning: Warning, cause?: LedgerEvent) => boolean}
 */
export function survivesMelts(item, { code, paper }, cause) {
  if (!paper && code !== 'recalled' && code !== 'stolen_number') return false; // the document may be that of related goods
  let melted = false, mixed = false;
  const open = new Set([item]);
  for (const at of open) {
    if (melted && (paper?.body.item === at.id || cause && isRecalledBy(cause, at))) return true;
    if (isMelted(at)) {
      if ((!cause || cause.index > at.events[0].index) && countLots(at) > 1) {
        mixed = true;
        continue;
      }
      melted = true;
    }
    for (const input of at.inputs) open.add(input);
  }
  return melted && !mixed;
}
