// Reads and verifies a file of signed summaries (SPEC.md section 22).
import { Reader, concat, demand, hex, same, unhex, utf8 } from './bytes.js';
import { varint } from './format.js';
import { schema } from './schema.js';
import { isSelfKept, restsOnIssuer } from './selfkept.js';
import { sha256 } from './sha2.js';
import { demandStatementSigned, verifyBundle } from './verify.js';
/** @import { Field } from './schema.js' */
/** @import { Concern, Members, Origin, Part, Summary } from './summarytypes.js' */

export const summariesMagic = 'custody-summaries/v1\n';
const payloadBytesMax = 1 << 20, originsMax = 64;

/** @type {(bytes: Uint8Array, start: string) => {proof: Uint8Array, statements: any[]}} Also splits an endorsement. */
export function splitSigned(bytes, start) {
  const r = new Reader(bytes, 'the file'), magic = concat(start);
  demand(same(r.take(magic.length), magic), 'form', 'it is another kind of file, or one of a newer version');
  const proof = r.sized(4), signature = () => ({ node: r.number(1), bytes: r.take(64) });
  const statement = () => ({ payload: r.sized(4), signatures: r.list(1, 64, signature) });
  const statements = r.list(4, Math.floor(bytes.length / 100), statement);
  r.end();
  return { proof, statements };
}

/** @type {(moment: {ledger: string, size: number, root: Uint8Array}, members: Members) => void} */
export function demandContinues({ ledger, size, root }, { ledger: own, note, demandsWitness }) {
  demand(ledger === own, 'trust', 'what was signed is of another ledger');
  demand(!demandsWitness || size === note.size, 'unwitnessed', 'a witness that the policy file demands has signed only another size of the ledger');
  demand(size > note.size || size === note.size && same(root, note.root), 'changed', 'what was signed does not continue the checkpoint');
}

/** @type {(bytes: Uint8Array, trust: object) => Promise<{members: Members, summaries: Summary[]}>} */
export async function verifySummaries(bytes, trust) {
  const { proof, statements } = splitSigned(bytes, summariesMagic);
  const members = /** @type {Members} */ (/** @type {unknown} */ (await verifyBundle(proof, trust)));
  demand(statements.length, 'missing', 'the file has no summary');
  demand(!members.subjects.length, 'form', 'its proof of the members has goods');
  /** @type {Summary[]} */
  const summaries = [];
  for (const signed of statements) {
    const signers = await demandStatementSigned(members, signed, 'summary.v1');
    const summary = { ...parseSummary(signed.payload), signers };
    demandContinues(summary, members);
    demand(!isSelfKept(members.name) || !restsOnIssuer(summary), 'form', 'a shop keeps its ledger alone, yet it names an accredited issuer');
    demand((summaries.at(-1)?.id ?? '') < summary.id, 'form', 'a summary is repeated or out of order');
    summaries.push(summary);
  }
  return { members, summaries };
}

/** @type {(summary: Summary, fileHash: string) => string} The hash under which a summary lists a document's file. */
export const keyedHash = ({ id }, fileHash) =>
  hex(sha256('custody/summary-file/v1\n', unhex(id), unhex(fileHash)).subarray(0, 16));

/** @type {(payload: Uint8Array) => Omit<Summary, 'signers'>} */
export function parseSummary(payload) {
  const r = new Reader(payload, 'a summary'), version = r.number(1);
  demand(version <= 4, 'unable', 'the summary is of a newer version; get this page again from an association');
  const head = {
    ledger: r.hex(32), id: r.hex(20), cutOff: r.number(8), portion: r.number(1),
    size: r.number(8), root: r.take(32), time: r.number(8),
  };
  demandCanonical(version > 0 && head.portion <= 1 && head.cutOff < head.size && payload.length <= payloadBytesMax);
  const body = readCanonical('Summary', r), parts = body.parts.map(summaryPart);
  demandCanonical(body.status && parts.length);
  for (const { code, rank, part = 0 } of body.concerns) demandCanonical(code && rank && part <= parts.length);
  const hasLateFields = body.concerns.some((/** @type {Concern} */ { via }) => via) ||
    parts.some((/** @type {Part} */ { origin }) => origin.some(hasLateField));
  demandCanonical(version >= 2 ? body.late_news : !body.late_news && !hasLateFields);
  const hasReports = parts.some((/** @type {Part} */ part) => part.reports.length || part.reports_omitted);
  demandCanonical(version >= 3 ? body.lists_reports : !body.lists_reports && !hasReports);
  const hasMakers = parts.some((/** @type {Part} */ { origin }) => origin.some(listsMakers));
  demandCanonical(version >= 4 ? body.lists_makers : !body.lists_makers && !hasMakers);
  const goods = body.matter.form === 'piece' ? { ...summaryGoods(body), bill: parts } : parts[0];
  return { version, ...head, ...body, parts, goods };
}

/** @type {(origin: Origin) => boolean} */
const hasLateField = ({ late, late_countries: countries, former }) =>
  Boolean(late) || countries.length > 0 || former.some(({ origin }) => hasLateField(origin));

/** @type {(origin: Origin) => boolean} */
const listsMakers = ({ makers, former }) => makers.length > 0 || former.some(({ origin }) => listsMakers(origin));

/** @type {(holds: unknown) => void} */
const demandCanonical = holds => demand(holds, 'form', 'a summary is malformed');

/** @type {(name: string, r: Reader) => any} Absent lists and messages are empty, and absent scalars undefined. */
function readCanonical(name, r) {
  const fields = schema.messages[name];
  /** @type {Record<string, any>} */
  const message = {};
  for (let last = 0; !r.done;) {
    const tag = varint(r), number = Math.floor(tag / 8), field = fields[number];
    demandCanonical(field);
    const repeats = field.list && !(field.type in schema.enums); // enums are packed
    demandCanonical(number > last || number === last && repeats);
    const sized = field.list || ['bytes', 'string'].includes(field.type) || field.type in schema.messages, n = varint(r);
    demandCanonical(tag % 8 === (sized ? 2 : 0) && (n > 0 || repeats));
    const value = sized ? sizedValue(field, r.take(n)) : scalarValue(field, n);
    if (repeats) (message[field.name] ??= []).push(value);
    else message[field.name] = value;
    last = number;
  }
  for (const field of Object.values(fields)) {
    if (field.list) message[field.name] ??= [];
    else if (field.type in schema.messages) message[field.name] ??= sizedValue(field, new Uint8Array());
  }
  return message;
}

/** @type {(field: Field, bytes: Uint8Array) => unknown} */
function sizedValue(field, bytes) {
  if (field.type === 'bytes') return hex(bytes);
  if (field.type === 'string') {
    const text = utf8(bytes);
    demandCanonical(!/\p{Cc}/u.test(text));
    return text;
  }
  const r = new Reader(bytes, 'a summary'), packed = [];
  if (field.type in schema.messages) return readCanonical(field.type, r);
  while (!r.done) packed.push(scalarValue(field, varint(r)));
  return packed;
}

/** @type {(field: Field, n: number) => unknown} An enum becomes its name, except a basis, which is ordered. */
function scalarValue({ type }, n) {
  const names = schema.enums[type];
  demandCanonical(names ? !n || names[n] : type === 'bool' ? n === 1 : type === 'uint64' || n < 2 ** 32);
  return names && type !== 'Basis' ? names[n] : n;
}

/** @type {(message: any) => object} Returns a summary or a part in the shape that words.js takes goods in. */
function summaryGoods({ matter, description, numbers }) {
  return {
    mass: 0, count: 0, ...matter, fineness_permyriad: matter.fineness, bill: [], children: [], outside_ids: numbers,
    nature_unknown: !matter.nature && ['diamond', 'gem', 'pearl'].includes(matter.material),
    description: { ...description, species: matter.species },
  };
}

/** @type {(message: any, index: number) => Part} */
function summaryPart(message, index) {
  demandCanonical(message.origins.length <= originsMax);
  /** @type {Origin[]} */
  const origin = [];
  for (const { source, ...rest } of message.origins) {
    const next = { ...rest, ...source, source, countries: source.countries?.split(' ') ?? [] };
    const shared = sharedCountries(origin.at(-1), next), stated = next.earlier.countries;
    demandCanonical(next.same_countries ? shared.length && !stated.length : !stated.length || !same(stated, shared));
    if (next.same_countries) next.earlier.countries = shared;
    origin.push(next);
  }
  return { nature_disputed: 0, ...message, ...summaryGoods(message), origin, position: index + 1 };
}

/** @type {(before: Origin | undefined, next: Origin) => string[]} The countries that `same_countries` stands for. */
function sharedCountries(before, next) {
  if (!before?.earlier.countries.length || before.metal !== next.metal) return [];
  return [...before.earlier.countries, ...before.countries].filter(code => !next.countries.includes(code)).sort();
}
