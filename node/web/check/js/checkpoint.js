// Signed checkpoints, and the policies that say when one is final (SPEC.md section 10).
import { concat, demand, hex, same, unbase64, unhex, utf8 } from './bytes.js';
import { signatureHolds } from './ed25519.js';
import { sha256 } from './sha2.js';

const LOG = 1, COSIGNER = 4, ML_DSA = 6;

export function parseNote(bytes) {
  const match = /^(([^\n]+)\n(0|[1-9]\d{0,14})\n(\S{44})\n)\n((?:— [^\s+]+ \S+\n){1,100})$/.exec(utf8(bytes));
  demand(match, 'form', 'a checkpoint cannot be read');
  const [, text, origin, size, root, signed] = match;
  const lines = signed.trimEnd().split('\n').map(line => {
    const [, name, encoded] = line.split(' '), decoded = unbase64(encoded);
    return { name, id: hex(decoded.subarray(0, 4)), signature: decoded.subarray(4) };
  });
  return { text, origin, size: Number(size), root: unbase64(root), lines };
}

function noteKey(name, type, key) {
  return { name, type, key, id: hex(sha256(name, '\n', [type], key).subarray(0, 4)), text: `${name} ${type} ${hex(key)}` };
}

export const rawKey = wireForm => unhex(wireForm).subarray(1);
export const cosignerKey = node => noteKey(`${node.association}/custody-validator`, COSIGNER, rawKey(node.cosigner_key));
export const placeOfLine = (line, keys) => keys.findIndex(key => key.name === line.name && key.id === line.id);

/** A ledger's policy in the shape of a policy file. Its keys have the order of a bundle's lines. */
export function notePolicy({ origin, nodes, quorum }) {
  const keys = nodes.flatMap(node => [noteKey(origin, LOG, rawKey(node.log_key)), cosignerKey(node)]);
  return { origin, keys, quorum: { least: quorum, members: nodes.map(cosignerKey) } };
}

function parseVerifierKey(text, type) {
  const [, name, id, encoded = ''] = /^([^+]+)\+([0-9a-f]{8})\+(.+)$/.exec(text) ?? [];
  const decoded = unbase64(encoded);
  const readable = decoded[0] === ML_DSA ? type === COSIGNER && decoded.length === 1313 : decoded[0] === type && decoded.length === 33;
  demand(readable, 'trust', 'the policy file has a key that cannot be read');
  const key = noteKey(name, decoded[0], decoded.subarray(1));
  demand(key.id === id, 'trust', 'the policy file has a key with a wrong id');
  return key;
}

export function parsePolicyFile(text) {
  const policy = { keys: [] }, named = new Map([['none', { least: 0, members: [] }]]);
  for (const line of text.split('\n')) {
    const [keyword, name, value, ...rest] = line.trim().split(/\s+/);
    if (keyword === 'log') {
      policy.keys.push(parseVerifierKey(name, LOG));
      policy.origin = policy.keys.at(-1).name;
    } else if (keyword === 'witness') {
      policy.keys.push(parseVerifierKey(value, COSIGNER));
      named.set(name, policy.keys.at(-1));
    } else if (keyword === 'group') {
      const members = [...new Set(rest)].map(member => named.get(member));
      const least = { any: 1, all: members.length }[value] ?? Number(value);
      demand(members.every(Boolean) && least >= 1, 'trust', 'the policy file has a group that cannot be read');
      named.set(name, { name, least, members });
    } else if (keyword === 'quorum') {
      policy.quorum = named.get(name);
    } else {
      demand(keyword === '' || keyword.startsWith('#'), 'trust', 'the policy file has a line that cannot be read');
    }
  }
  demand(policy.origin && policy.quorum, 'trust', 'the policy file names no log or no quorum');
  return policy;
}

/** Tells whether the signers fill a group, or include a single witness. */
export function filled(quorum, signers) {
  if (!quorum.members) return signers.some(key => key.text === quorum.text);
  return quorum.members.filter(member => filled(member, signers)).length >= quorum.least;
}

/** Lists the keys of a group, and of the groups in it. */
export const keysOfGroup = group => group.members ? group.members.flatMap(keysOfGroup) : [group];

/** Divides a policy file that demands outside witnesses beside the associations. */
export function splitPolicy(policy) {
  const { least, members = [] } = policy.quorum, own = members.find(member => member.members && member.name === 'associations');
  if (!own || least !== members.length || least === 1) return { own: policy };
  return { own: { ...policy, quorum: own }, outside: { least: least - 1, members: members.filter(member => member !== own) } };
}

/** A damaged line of a node still has its name or its key id, and is no outside witness's. */
export const isOutside = ({ name, id }, { origin, keys }) => name !== origin && !name.endsWith('/custody-validator') && keys.every(key => key.id !== id);

export function samePolicy(a, b) {
  const counted = ({ keys, quorum }) => [...keys.filter(key => key.type === LOG), ...quorum.members ?? []].map(key => key.text).sort();
  return a.quorum.least === b.quorum.least && same(counted(a), counted(b));
}

function lineHolds(note, { signature }, { type, key }) {
  if (type === LOG) return signatureHolds(key, concat(note.text), signature);
  if (signature.length !== 72 || signature[0] > 127) return false;
  const time = BigInt('0x' + hex(signature.subarray(0, 8)));
  return signatureHolds(key, concat(`cosignature/v1\ntime ${time}\n`, note.text), signature.subarray(8));
}

/** Demands that a note's lines fill a quorum, and gives the keys that signed it. */
export async function demandCosigned(note, { keys, quorum }, lacking, kind = 'quorum') {
  const signers = [], unchecked = [];
  for (const line of note.lines) {
    const key = keys[placeOfLine(line, keys)];
    if (key?.type === ML_DSA) {
      unchecked.push(key);
    } else if (key) {
      demand(await lineHolds(note, line, key), 'quorum', 'a signature under the checkpoint does not hold');
      signers.push(key);
    }
  }
  demand(filled(quorum, [...signers, ...unchecked]), kind, lacking);
  demand(filled(quorum, signers), 'unable', "the policy file demands an ML-DSA-44 witness, which only 'custody verify' checks");
  return signers;
}

/** Demands that a note is final, and gives the keys that signed it. */
export async function demandFinal(note, policy) {
  demand(note.origin === policy.origin, 'trust', 'the checkpoint is of another ledger');
  const lacking = 'too few associations signed the checkpoint', signers = await demandCosigned(note, policy, lacking);
  demand(signers.some(key => key.type === LOG), 'quorum', lacking);
  return signers;
}
