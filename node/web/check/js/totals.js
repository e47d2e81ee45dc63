// The totals of a declaration in the words of its document, so that a reader can compare the two line by line.
// A test holds them against that document.
import { sum } from './bytes.js';
import { groupedBy, materialFacts, totalKeyOf } from './facts.js';
import { removedClauses, splitRemoved } from './fixes.js';
import { schema } from './schema.js';
import { country, kindWord, listed, metricWeight, phrase, word } from './words.js';
/** @import { Origin, Part, Summary } from './summarytypes.js' */

/**
 * @typedef {object} TotalLine One origin of one part.
 * @property {ReturnType<typeof materialFacts>[0]} facts
 * @property {Part} part
 * @property {string} material
 * @property {string} origin
 * @property {string} unattributed the origin, without saying which removed stone had its other countries
 * @property {boolean} ofAlloy it is a lesser metal, and has only the origin that was stated for its alloy
 */

/** @type {(part: Part, code: string, metal?: string) => string} */
function totalMaterial({ unlisted, material, nature, nature_unknown: natureUnknown, species, stage, metal: unweighedMetal }, code, metal) {
  if (unlisted) return 'parts not listed';
  if (code.endsWith('/plating')) return schema.concerns.possibly_plating;
  if (material === 'metal') return word('Metal', metal ?? unweighedMetal) ?? material;
  const isGem = material === 'gem', isUnnamedGem = isGem && species === 'other';
  const name = material === 'pearl' ? phrase(species, material) : isUnnamedGem ? 'stone' : species ?? (material === 'other' ? 'other material' : material);
  const traits = [word('Nature', nature), !(isGem && stage === 'polished') && word('Stage', stage)];
  return phrase(...nature === 'natural' ? traits : traits.reverse(), name, natureUnknown && 'of unknown nature', isUnnamedGem && '(kind not recorded)');
}

/** @type {(origin: Origin, others: string[]) => string} */
function totalOrigin({ kind = 'unknown', countries, harvested }, others) {
  const place = listed(countries.map(country), 'disjunction'), where = kind === 'unknown' ? `; some of it from ${place}` : ` in ${place}`;
  return kindWord(kind, harvested) + (place && where) + (others.length ? `; the record also names ${listed(others.map(country))}` : '');
}

/** @type {(origin: Origin, part: Part) => boolean} It follows telling.RepeatsOrigin. */
function repeatsOrigin({ alloying, metal, kind = 'unknown', countries }, part) {
  const isRepeated = part.origin.some(main => !main.alloying && main.kind === kind && String(main.countries) === String(countries));
  return Boolean(alloying) && kind !== 'unknown' && (metal === 'other' || isRepeated);
}

/** @type {(summary: Summary, part: Part) => TotalLine[]} */
const totalLines = (summary, part) => materialFacts(part, summary).map((facts, i) => {
  const origin = part.unlisted ? undefined : part.origin[i], material = totalMaterial(part, facts.material_code, origin?.metal);
  if (!origin) return { facts, part, material, origin: 'unknown', unattributed: 'unknown', ofAlloy: false };
  const ofAlloy = repeatsOrigin(origin, part), lead = ofAlloy ? schema.concerns.alloy_recorded_as : '';
  const unattributed = lead + phrase(facts.disputed && 'disputed:', totalOrigin(origin, facts.other_countries));
  const { alsoNamed, removed } = splitRemoved(summary, part, origin);
  const attributed = lead + [totalOrigin(origin, alsoNamed), ...removedClauses(removed)].join('; ');
  return { facts, part, material, origin: removed.length && !facts.disputed ? attributed : unattributed, unattributed, ofAlloy };
});

/** @type {(count: number, noun: string) => string} */
export const counted = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** @type {(mass: {micrograms: number, unweighed: number}, material?: string) => string} */
export const totalWeight = ({ micrograms, unweighed }, material) =>
  metricWeight({ material, mass: micrograms }) + (micrograms && unweighed ? `, plus ${counted(unweighed, 'unweighed part')}` : '');

/** @type {(summaries: Summary[]) => {material: string, origin: string, weight: string}[]} */
export function totalsOf(summaries) {
  const all = summaries.flatMap(summary => summary.parts.flatMap(part => totalLines(summary, part)));
  return groupedBy(all, line => totalKeyOf(line.facts)).map(lines => {
    // A metal's own origin speaks for the total before the origin of an alloy does.
    const own = lines.filter(line => !line.ofAlloy), leading = own.length ? own : lines, [first] = leading;
    const origin = leading.every(line => line.origin === first.origin) ? first.origin : first.unattributed;
    const ofAlloy = lines.length - leading.length;
    const mass = { micrograms: sum(lines.map(line => line.facts.mass.micrograms)), unweighed: sum(lines.map(line => line.facts.mass.unweighed)) };
    return {
      material: first.material, weight: totalWeight(mass, first.part.material),
      origin: ofAlloy ? `${origin}; in ${ofAlloy} of ${counted(lines.length, 'line')}, that is stated only of the alloy` : origin,
    };
  }).sort((a, b) => a.material.localeCompare(b.material));
}
