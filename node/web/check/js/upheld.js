// The disputes that associations upheld, and that still count against goods (provenance.UpheldDispute).

/**
 * @typedef {{item: string, ground: string, party: string, ruling: string, index: number, time: number}} Upheld
 * @typedef {object} DisputedItem
 * @property {string} id
 * @property {string} holder
 * @property {string[]} owners
 * @property {Upheld[]} upheld
 * @property {DisputedItem | null} [within]
 * @typedef {object} DisputeEvent
 * @property {string} id
 * @property {string} type
 * @property {string} party
 * @property {number} index
 * @property {number} time
 * @property {any} body
 * @property {DisputedItem[]} named
 * @property {DisputedItem[]} made
 * @typedef {{items: Map<string, DisputedItem>, events: Map<string, DisputeEvent>, anyUpheld?: boolean}} DisputeState
 */

/** @type {(event?: DisputeEvent) => boolean} */
const upholds = event => event?.type === 'ruling' && Boolean(event.body.dispute) && event.body.outcome === 'upheld';

/** @type {(item: DisputedItem) => DisputedItem[]} The item, and the pieces around it from the inside out. */
const withPieces = item => item.within ? [item, ...withPieces(item.within)] : [item];

/** @type {(upheld: Upheld, piece: DisputedItem) => boolean} */
const isSatisfied = ({ ground, party }, { holder, owners }) =>
  ground === 'title' ? owners.length === 1 && owners[0] === party : ground === 'custody' && holder === party;

/** @type {(state: DisputeState, ruling: DisputeEvent) => void} */
function applyRuling(state, ruling) {
  const dispute = state.events.get(ruling.body.dispute), [item] = ruling.named;
  if (dispute?.type !== 'dispute') return;
  const { party, body: { ground, event: disputed } } = dispute;
  const appeal = upholds(ruling) && upholds(state.events.get(disputed));
  for (const part of state.items.values()) {
    if (!withPieces(part).includes(item)) continue;
    part.upheld = part.upheld.filter(old => !(old.party === party && old.ground === ground || appeal && old.ruling === disputed));
  }
  if (!upholds(ruling) || appeal) return;
  item.upheld.push({ item: item.id, ground, party, ruling: ruling.id, index: ruling.index, time: ruling.time });
  state.anyUpheld = true;
}

/** @type {(heirs: DisputedItem[], sources: DisputedItem[]) => void} */
function inheritUpheld(heirs, sources) {
  for (const heir of heirs) heir.upheld = [...new Set([heir, ...sources].flatMap(item => item.upheld))];
}

/** @type {(state: DisputeState, event: DisputeEvent) => void} Updates `upheld` after an event has been applied. */
export function followDisputes(state, event) {
  const { type, body, named, made } = event;
  if (type === 'ruling') applyRuling(state, event);
  if (!state.anyUpheld) return;
  if (type === 'accept') {
    inheritUpheld(made, named);
  } else if (type === 'transform') {
    const inputs = named.slice(0, body.inputs.length), rest = named.slice(inputs.length);
    if (body.process === 'rework') {
      inheritUpheld(made, rest.slice(body.removed.length));
      inheritUpheld(rest.slice(0, body.removed.length), [named[0]]);
    } else if (body.process === 'disassemble') {
      inheritUpheld([...made, ...inputs.slice(1)], [named[0]]);
    } else if (body.process !== 'assemble') { // its parts keep their own
      inheritUpheld(made, inputs);
    }
  }
  for (const item of state.items.values()) {
    if (!item.upheld.length) continue;
    const [piece] = withPieces(item).slice(-1);
    item.upheld = item.upheld.filter(upheld => !isSatisfied(upheld, piece));
  }
}
