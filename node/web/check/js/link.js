// Share links (SPEC.md section 17).
import { Reader, concat, demand, signingBytes, unhex, utf8 } from './bytes.js';
import { signatureHolds } from './ed25519.js';
import { keyId } from './format.js';

const base32 = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

/** The short form of a ledger's id: its first 125 bits in five groups. */
export function fingerprintOf(ledger) {
  const bits = Array.from(unhex(ledger), byte => byte.toString(2).padStart(8, '0')).join('').slice(0, 125);
  return bits.match(/.{25}/g).map(group => group.match(/.{5}/g).map(digit => base32[parseInt(digit, 2)]).join('')).join('-');
}

export const ITEM_ID = 1, PARTY_ID = 2;

/** @type {(id: string, kind: number) => string} Returns a hexadecimal id as people read it (SPEC.md section 4). */
export function idText(id, kind) {
  const digits = Array.from(BigInt(`0x${id}`).toString(32).padStart(32, '0'), digit => parseInt(digit, 32));
  const double = value => value < 16 ? 2 * value : 2 * value ^ 37;
  return [...digits, digits.reduce((check, digit) => double(check ^ digit), double(kind))].map(digit => base32[digit]).join('');
}

/** Demands that a link is signed for the ledger and an item of a verified file, so that a node cannot answer with another. */
export async function verifyLink(token, state, subjects) {
  const bits = Array.from(token.toUpperCase(), digit => base32.indexOf(digit).toString(2).padStart(5, '0')).join('');
  const bytes = Uint8Array.from(bits.match(/.{8}/g) ?? [], byte => parseInt(byte, 2));
  const r = new Reader(bytes, 'the link');
  const link = { version: r.number(1), id: r.hex(20), key: r.hex(32), expires: r.number(4), shop: utf8(r.sized(1)), piece: utf8(r.sized(1)) };
  const signed = signingBytes('share-link.v1', concat(unhex(state.ledger), bytes.subarray(0, r.at)));
  demand(await signatureHolds(unhex(link.key), signed, bytes.subarray(r.at)), 'trust', 'the link is not signed for this ledger');
  link.item = subjects.find(item => item.id === link.id);
  demand(link.item, 'changed', 'the record is of another piece than the link names');
  link.party = state.keys.get(keyId('01' + link.key))?.party;
  return link;
}
