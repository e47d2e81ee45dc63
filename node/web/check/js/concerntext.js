// The sentence of a concern, from the table of ledger/telling.
import { changesText } from './changes.js';
import { schema } from './schema.js';
import { accredited, capital, country, day, listed, phrase, treatmentWords, withArticle, word } from './words.js';
/** @import { Finding } from './summarytypes.js' */

/** @type {(finding?: Finding) => string} */
export function findingText({ nature, kind, countries = [], producer, refiner, treatments = [] } = {}) {
  const place = listed(countries.map(country), 'disjunction') || word('OriginKind', kind);
  const names = [producer && `produced by ${producer}`, refiner && `refined by ${refiner}`];
  return [word('Nature', nature), place, ...names, treatmentWords(treatments)].filter(Boolean).join(', ');
}

/** @type {(concern: any) => boolean} As telling.IsParcelFinding. */
export const isParcelFinding = ({ code, scope, ground, issuers = [] }) =>
  ['origin-found', 'nature-found', 'treatment-found'].includes(code) && scope === 'related' && !issuers.length && ground !== 'confirmed';

/** @type {(concern: any) => string} Takes a concern of a summary, or one that concerns.js has found in entries. */
export function concernText(concern) {
  const { code, rank = 'warning', scope, via, material, ground = '', detail = '', issuers = [], found, was, count, changes = [] } = concern;
  const { paper, document = paper?.body.kind, at, time = at, later } = concern, { codes, scopes, grounds, past } = schema.concerns;
  /** @type {{label: string, text: string, cases?: Record<string, string>}} */
  const known = Object.hasOwn(codes, code) && codes[code] || { label: code, text: `a ${rank} that this program does not know ({label})` };
  const { ways, late_past: latePast } = schema.concerns, isRecorders = via === 'first-recorder';
  const { text, cases } = concern.past ? { text: isRecorders ? latePast : past, cases: undefined } : known;
  /** @type {Record<string, any>} */
  const values = {
    ground: grounds[ground] ?? ground.replaceAll('_', '-'), detail, document: withArticle(word('DocumentKind', document) ?? 'document'),
    issuers: accredited(issuers), found: findingText(found), was: findingText(was), day: time && day(time),
    stones: count && `${count} ${count > 1 ? 'stones' : 'stone'}`, count: String(count ?? 0), label: known.label, changes: changesText(changes),
    month: /^\d{4}-(0[1-9]|1[0-2])$/.test(detail) && day(Date.parse(detail)).replace(/^\d+\s/, ''),
  };
  /** @type {(match: string, before: string | undefined, optional: string, after: string | undefined, name?: string) => string} */
  const fill = (_, before = '', optional, after = '', name = optional) => values[name] ? before + values[name] + after : '';
  const chosen = !ground && !detail && cases?.bare || cases?.[ground] || cases?.[`:${detail}`] || text;
  /** @type {(formats: Record<string, string>, key: string, inner: string) => string} */
  const framed = (formats, key, inner) => Object.hasOwn(formats, key) ? formats[key].replace('%s', () => inner) : inner;
  const frame = isParcelFinding(concern) ? 'parcel-finding' : scope;
  const clause = framed(scopes, frame, framed(ways, via, chosen.replace(/\[([^{]*)\{(\w+)\}([^\]]*)\]|\{(\w+)\}/g, fill)));
  return `${capital(phrase(material && `${material}:`, clause, later && 'after the last entry shown'))}.`;
}
