// What rules version 4 adds to events on goods. The page verifies all of it, but does not interpret most.
/** @import { LedgerEvent } from './sources.js' */

/** @type {(event: LedgerEvent) => boolean} Whether only the associations' summary can say what became of the goods. */
export function needsSummary({ type, body }) {
  const goods = [body, ...body.bill ?? [], ...body.additions ?? [], ...body.added ?? []];
  const kinds = [body.origin_kind, ...goods.flatMap(({ origin }) => origin ?? []).map(({ kind }) => kind)];
  return Boolean(type === 'amend' || body.line_removal || body.past) || kinds.includes('farmed_in') || kinds.includes('grown_in');
}
