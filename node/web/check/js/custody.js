// Who holds and who owns each item, and what stands in its way (SPEC.md section 14, "Events on items").
import { demand } from './bytes.js';
import { itemId, outsider } from './format.js';
import { followDisputes } from './upheld.js';

export const movesCustody = offer => offer.mode !== 'memo_to_sale' && offer.mode !== 'title';
export const movesTitle = offer => offer.mode === 'sale' || !movesCustody(offer);
export const sellsOutside = release => release.reason === 'sold' || release.reason === 'consumer';

/** The items that an event names, in the order of its entry's links. Those that it advances have a `prev`. */
export function itemsOf({ type, body }) {
  if (type === 'transform') return [...body.inputs, ...body.removed, ...body.filings.map(filing => filing.item)];
  if (type === 'downgrade' && body.part) return [body.item, body.part];
  if (type === 'amend' && body.revision) return [body.item, ...body.revision.pieces];
  if (!body.item) return [];
  return [typeof body.item === 'string' ? { item: body.item } : body.item];
}

/** Applies an event, and notes in it the items that it `named` and `made`. */
export function applyToItems(state, event) {
  event.made = [];
  event.named = itemsOf(event).map(({ item: id, prev }) => {
    const item = state.items.get(id);
    if (prev) {
      demand(item.status === 'live' && item.last === prev, 'rules', 'it does not follow the last event on its item');
      item.last = event.id;
    }
    item.events.push(event);
    return item;
  });
  itemEffects[event.type]?.(event.named[0], event, state);
  event.amendable = event.named[0]?.amendable;
  for (const item of event.made) state.items.set(item.id, item);
  for (const item of [...event.named, ...event.made]) addSpan(item, event);
  followDisputes(state, event);
}

/** Begins a new span if the item has another holder, owner or piece around it. */
function addSpan({ spans, holder, owners, within }, { index }) {
  const last = spans.at(-1);
  if (last?.holder === holder && last.owners === owners && last.within === within) return;
  if (last) last.to = index;
  spans.push({ from: index, to: Infinity, holder, owners, within });
}

/** Drops the time outside the ledger, and marks the release as `voided`. */
function voidRelease({ spans, events }) {
  while (spans.length > 1 && spans.at(-1).holder.startsWith('outside')) spans.pop();
  spans.at(-1).to = Infinity;
  events.findLast(({ type }) => type === 'release').voided = true;
}

function makeItem(event, { holder, owners, damaged, amendable }) {
  const item = {
    id: itemId(event, event.made.length), status: 'live', holder, owners, damaged, amendable, last: event.id, events: [event],
    offers: new Map(), disputes: new Set(), holds: new Set(), upheld: [], spans: [],
  };
  event.made.push(item);
  return item;
}

const demandHolder = (item, party) => demand(item.holder === party, 'rules', 'its signer did not hold the item');
const demandOwner = (item, party) => demand(item.owners[0] === party, 'rules', 'its signer did not own the item');
const releasedBy = (holder, party) => holder.startsWith(outsider(party, ''));

function demandFree(item, titleMoves) {
  const stopped = item.within || item.lost || item.stolen || item.holds.size || titleMoves && item.disputes.size;
  demand(!stopped, 'rules', 'the item was not free to move');
}

function demandMayOffer(item, party, offer) {
  if (movesCustody(offer)) demandHolder(item, party);
  if (movesTitle(offer)) demandOwner(item, party);
  demandFree(item, movesTitle(offer));
}

/** A revision names its item, and then the pieces around it. The title of the outermost piece counts. */
function demandMayRevise({ party, body, named }) {
  const outermost = named.at(-1);
  if (!releasedBy(outermost.owners[0], party)) demandOwner(outermost, party);
  demandFree(outermost, true);
  demand(named.slice(1).every((piece, i) => named[i].within === piece), 'rules', 'its item was not set in the pieces that it names');
  if (body.revision.kind !== 'undo') return;
  const undone = named[0].events.at(-2);
  const isOwnRestatement = undone.body.revision?.kind === 'restate' && undone.party === party && undone.named[0] === named[0];
  demand(isOwnRestatement && named.every(item => item.events.at(-2) === undone), 'rules', 'it does not follow the restatement that it undoes');
}

function takeOut(piece, parts) {
  for (const part of parts) {
    demand(part.within === piece, 'rules', 'it takes out what was not set in the piece');
    Object.assign(part, { within: null, holder: piece.holder, owners: piece.owners });
  }
}

/** Returns the public name and associations of a party, if it is now accredited for a kind of document. */
function issuerFor(state, party, kind) {
  const { accreditation } = state.parties.get(party);
  return accreditation?.kinds.includes(kind) ? accreditation.issuer : undefined;
}

const itemEffects = {
  item_register: (_, event) => makeItem(event, { holder: event.party, owners: [event.party], amendable: true }),
  item_void(item, { party }) {
    demandOwner(item, party);
    item.status = 'voided';
  },
  transform(first, event) {
    const { process, inputs, outputs, removed } = event.body, used = event.named.slice(0, inputs.length);
    for (const item of process === 'disassemble' ? [first] : used) {
      demandHolder(item, event.party);
      demandFree(item, true);
    }
    const damaged = ['split', 'merge'].includes(process) && used.some(item => item.damaged);
    outputs.forEach(() => makeItem(event, { ...first, damaged, amendable: first.amendable && process === 'split' }));
    for (const item of event.named) item.amendable = false;
    if (process === 'assemble') {
      for (const item of used) item.within = event.made[0];
    } else if (process === 'rework') {
      for (const item of used.slice(1)) item.within = first;
      takeOut(first, event.named.slice(inputs.length, inputs.length + removed.length));
    } else if (process === 'disassemble') {
      takeOut(first, used.slice(1));
      first.status = 'consumed';
    } else if (process !== 'treat') {
      for (const item of used) item.status = 'consumed';
    }
  },
  reweigh: (item, { party }) => demandHolder(item, party),
  border_cross: (item, { party }) => demandHolder(item, party),
  correct: (item, { party }) => demand(item.events[0].party === party, 'rules', 'its signer did not register the item'),
  offer(item, { id, party, body }) {
    demandMayOffer(item, party, body);
    item.offers.set(id, { ...body, from: party });
  },
  accept(item, event) {
    const { party, body, time } = event, offer = item.offers.get(body.offer);
    const open = offer?.to === party && offer.from === body.from && (offer.goods_left || time <= offer.expires_at_ms);
    demand(open, 'rules', 'it accepts an offer that was not open');
    demandMayOffer(item, offer.from, offer);
    item.offers.delete(body.offer);
    const carved = body.received && makeItem(event, item);
    event.accepted = offer;
    event.moved = offer.part ? carved : item;
    event.moved.amendable = false;
    if (carved) carved.amendable = false;
    if (movesCustody(offer)) event.moved.holder = party;
    if (movesTitle(offer)) event.moved.owners = [party];
  },
  decline: (item, { body }) => item.offers.delete(body.offer),
  withdraw: (item, { body }) => item.offers.delete(body.offer),
  release(item, { party, body, index }) {
    demandOwner(item, party);
    if (!releasedBy(item.holder, party)) demandHolder(item, party);
    demandFree(item, sellsOutside(body));
    item.holder = outsider(party, index);
    if (sellsOutside(body)) item.owners = [item.holder];
  },
  reenter(item, { party, body }) {
    demand(releasedBy(item.holder, party), 'rules', 'its signer had not released the item');
    if (item.owners[0] === item.holder) item.owners = [party];
    item.holder = party;
    if (body.never_left) voidRelease(item);
  },
  reclaim(item, { party }) {
    demandOwner(item, party);
    item.holder = party;
  },
  share(item, { body }) {
    const owners = body.owners.map(owner => owner.party);
    demand(item.owners.every(owner => owners.includes(owner) || body.leaving.includes(owner)), 'rules', 'an owner did not agree');
    item.owners = owners;
    item.amendable = false;
  },
  incident(item, { party, body: { kind } }, { council }) {
    const forBuyer = council && releasedBy(item.owners[0], party) && ['lost', 'stolen', 'recovered'].includes(kind);
    if (!forBuyer && (item.holder !== party || kind === 'destroyed' || kind === 'recovered' && item.stolen)) demandOwner(item, party);
    if (kind === 'recovered') item.lost = item.stolen = false;
    else if (kind === 'destroyed') item.status = kind;
    else if (kind === 'repaired') item.damaged = false;
    else if (['lost', 'stolen', 'damaged'].includes(kind)) item[kind] = true;
  },
  specify: (item, { party }) => demandOwner(item, party),
  amend: (item, event) => event.body.revision ? demandMayRevise(event) : demandOwner(item, event.party),
  downgrade: (item, { party }, { council }) => council.version >= 4 && releasedBy(item.owners[0], party) || demandOwner(item, party),
  repair(item, { party, body }) {
    demand(releasedBy(item.owners[0], party), 'rules', 'its signer had not sold the item');
    if (body.hand_back) demandHolder(item, party);
    else demand(item.holder.startsWith('outside'), 'rules', 'the item was in for repair already');
    item.holder = body.hand_back ? item.owners[0] : party;
  },
  attest(item, event, state) {
    const { party, body } = event, issuer = issuerFor(state, party, body.kind);
    while (item.within) item = item.within;
    event.byOwner = item.owners.includes(party);
    event.onLiveGoods = item.status === 'live';
    event.unconfirmed = !event.byOwner && item.holder !== party && !issuer;
    event.signatures = issuer && body.own ? [{ event, issuer }] : [];
  },
  attest_review(_, event, state) {
    event.issuer = issuerFor(state, event.party, state.events.get(event.body.attestation)?.body.kind);
    demand(event.issuer, 'rules', 'its signer was not accredited for the document');
  },
  dispute: (item, { id }) => item.disputes.add(id),
  ruling: (item, { body }) => item.disputes.delete(body.dispute),
  hold: (item, { id }) => item.holds.add(id),
  hold_release: (item, { body }) => item.holds.delete(body.hold),
};
