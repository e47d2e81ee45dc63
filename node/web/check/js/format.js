// The binary formats: bundles, entries, events and statements (SPEC.md sections 5, 6, 12 and 13). Ids become hexadecimal text.
import { Reader, concat, demand, hex, same, signingBytes, u32, unhex, utf8 } from './bytes.js';
import { sha256 } from './sha2.js';
import { schema } from './schema.js';

export const GENESIS = 1, EVENT = 2, GOVERNANCE = 3, HANDOVER = 4, ACTIVATION = 5, RECOVERY = 7;
export const bundleBytesMax = 32 << 20;

const shortId = (name, ...parts) => hex(sha256(`custody/${name}-id/v1\n`, ...parts).subarray(0, 20));
export const keyId = wireForm => shortId('key', unhex(wireForm));
export const partyId = firstKey => shortId('party', unhex(keyId(firstKey)));
export const itemId = (event, position) => shortId('item', unhex(event.id), u32(position));

export function parseBundle(bytes) {
  const r = new Reader(bytes, 'the file'), magic = concat('custody-bundle/v1\n');
  demand(same(bytes.subarray(0, magic.length), magic), 'form', 'it is not a bundle, or one of a newer version');
  r.take(magic.length);
  const proof = () => r.list(1, 64, () => r.take(32));
  const signature = () => ({ node: r.number(1), bytes: r.take(64) });
  const bundle = {
    subjects: r.list(2, 1000, () => r.hex(20)),
    note: r.sized(2),
    entries: r.list(2, 65535, () => ({ ...parseEntry(r.sized(2)), proof: proof() })),
    handovers: r.list(2, 1000, proof),
    statements: r.list(2, 1000, () => ({ payload: r.sized(2), signatures: r.list(1, 64, signature) })),
  };
  r.end();
  return bundle;
}

function parseEntry(bytes) {
  const r = new Reader(bytes, 'an entry'), version = r.number(1);
  const entry = {
    bytes, kind: r.number(1), index: r.number(8), time: r.number(8), prev: r.hex(32), links: r.list(2, 517, () => r.number(8)),
  };
  // Newer rules may have other entries. The replay stops at their activation, before it refuses these.
  if (version !== 1 || ![GENESIS, EVENT, GOVERNANCE, HANDOVER, ACTIVATION, RECOVERY].includes(entry.kind)) return { ...entry, kind: null };
  if (entry.kind === HANDOVER) {
    entry.content = r.sized(2);
    r.list(1, 65, () => r.take(32)); // the nodes' own proof; the bundle has one to its checkpoint
  } else {
    if (entry.kind === EVENT || entry.kind === GOVERNANCE) entry.signatures = r.list(1, 8, () => r.sized(2));
    entry.content = r.sized(4);
  }
  r.end();
  return entry;
}

/** Gives the event of an entry with its `type`, such as "offer", and the `body` of that type. */
export function parseEvent({ content, index, time }) {
  const event = parseMessage('Event', content), signed = signingBytes('event.v1+protobuf', content);
  const types = schema.bodies.filter(name => event[name]);
  demand(types.length === 1, 'form', 'an event has not exactly one body');
  return { ...event, signed, id: hex(sha256(signed)), index, time, type: types[0], body: event[types[0]] };
}

/** Gives the motion of an activation or a recovery with its `id`, and its `votes` in the shape of entries. */
export function parseResolution({ content, index, time }) {
  const r = new Reader(content, 'a resolution'), motion = r.sized(4);
  const votes = r.list(1, 64, () => ({ signatures: r.list(1, 8, () => r.sized(2)), content: r.sized(4), index, time }));
  r.end();
  return { ...parseMessage('Motion', motion), id: hex(sha256('custody/motion/v1\n', motion)), votes };
}

export function varint(r) {
  for (let value = 0, scale = 1; ; scale *= 128) {
    const byte = r.number(1);
    value += (byte & 127) * scale;
    demand(Number.isSafeInteger(value) && byte > 0 || scale === 1, 'form', `a number in ${r.what} is not canonical`);
    if (byte < 128) return value;
  }
}

function parseMessage(name, bytes) {
  const r = new Reader(bytes, 'an event'), fields = schema.messages[name], message = {};
  for (const field of Object.values(fields)) if (field.list) message[field.name] = [];
  for (let last = 0; !r.done;) {
    const tag = varint(r), number = Math.floor(tag / 8), field = fields[number];
    demand(field && (number > last || number === last && field.list), 'form', `${name} has an unknown or misplaced field`);
    const value = parseValue(r, field.type, tag % 8);
    if (field.list) message[field.name].push(value);
    else message[field.name] = value;
    last = number;
  }
  return message;
}

function parseValue(r, type, wireType) {
  const sized = type === 'bytes' || type === 'string' || type in schema.messages, number = varint(r);
  demand(wireType === (sized ? 2 : 0), 'form', 'a field of an event has the wrong type');
  if (type === 'bytes') return r.hex(number);
  if (type === 'string') return utf8(r.take(number));
  if (sized) return parseMessage(type, r.take(number));
  const value = type in schema.enums ? schema.enums[type][number] : number;
  demand(value, 'form', 'a field of an event has an impossible value');
  return value;
}

export const listsMagic = 'custody-advisories/v1\n';
const advisoryScopes = [undefined, 'own', 'related', 'behind_melt'];
const advisoryKinds = [undefined, 'withdrawn', 'denied', 'contrary_finding', 'issuer_revoked', 'recalled', 'stolen_number', 'reused'];

export const handleOf = (item, event) => hex(sha256('custody/advisory/v1\n', unhex(item.id), unhex(event.id)).subarray(0, 16));

/** Reads a file of advisory lists (SPEC.md section 21.1). */
export function parseLists(bytes) {
  const r = new Reader(bytes, 'the advisory file'), magic = concat(listsMagic);
  demand(same(bytes.subarray(0, magic.length), magic), 'form', 'it is not an advisory file, or one of a newer version');
  r.take(magic.length);
  const signature = () => ({ node: r.number(1), bytes: r.take(64) });
  const lists = r.list(4, Math.floor(bytes.length / 100), () => ({ ...parseList(r.sized(4)), signatures: r.list(1, 64, signature) }));
  r.end();
  demand(lists.every((list, i) => list.signatures.length && (i === 0 || lists[i - 1].item < list.item)), 'form', 'its lists are unsigned or out of order');
  return lists;
}

function parseList(payload) {
  const r = new Reader(payload, 'an advisory list');
  demand(r.number(1) === 1, 'form', 'a list is of a newer version than this page');
  function advisory() {
    const start = r.at, scope = advisoryScopes[r.number(1)], kind = advisoryKinds[r.number(1)], finding = utf8(r.sized(1)), detail = utf8(r.sized(1));
    demand(scope && kind && !/\p{Cc}/u.test(finding + detail), 'form', 'an advisory is malformed');
    return { scope, kind, finding, detail, document: r.hex(32), key: hex(payload.subarray(start, r.at)), handle: r.hex(16) };
  }
  const list = {
    payload, ledger: r.hex(32), item: r.hex(20), cutOff: r.number(8), size: r.number(8), root: r.take(32), time: r.number(8),
    advisories: r.list(1, 255, advisory),
  };
  r.end();
  const order = list.advisories.map(({ key, handle }) => key + handle);
  demand(list.cutOff < list.size && order.every((key, i) => i === 0 || order[i - 1] < key), 'form', 'an advisory list is out of order');
  return list;
}

/** A holder is a party's id, or this text for somebody outside the ledger. */
export const outsider = (releasedBy, index) => `outside ${releasedBy} ${index}`;

export function parseStatement(payload) {
  const r = new Reader(payload, 'a statement');
  function holder() {
    if (r.number(1) === 1) return r.hex(20);
    r.take(3); // reason and country are in the release
    const index = r.number(8);
    return outsider(r.hex(20), index);
  }
  const statement = {
    ledger: r.hex(32), item: r.hex(20), status: ['', 'live', 'voided', 'consumed', 'destroyed'][r.number(1)], holder: holder(),
    owners: r.list(1, 64, () => r.take(4) && holder()), terms: r.list(1, 8, () => r.take(30)),
    within: r.hex(20), flags: r.number(1), micrograms: r.number(8), count: r.number(4), offers: r.list(1, 2, () => r.take(130)),
    firstIndex: r.number(8), last: r.hex(32), lastIndex: r.number(8), size: r.number(8), root: r.take(32), time: r.number(8),
  };
  r.end();
  return statement;
}
