// The facts of a declaration, computed from signed summaries (SPEC.md section 23.5).
import { demand, sum } from './bytes.js';
import { shaped } from './json.js';
import { ITEM_ID, idText } from './link.js';
import { bases, sortedSet } from './sources.js';
import { isBareGold, isStone, mainMetal } from './words.js';
/** @import { Origin, Part, Summary } from './summarytypes.js' */

const massShape = { micrograms: 0, unweighed: 0 };
const totalKey = { material_code: '', origin_kind: '', possible_countries: [''], other_countries: [''], disputed: false };
const refinerKey = { name: '', id: '' };
const concernShape = { code: '', rank: '', scope: '', part: 0, found: { countries: [''] } };
const routeShape = {
  processed_in: [''], customs_origin: [''], exported_from: [''], imported_to: [''], businesses_in: [''], replaced: [''],
};
const materialShape = {
  ...totalKey, mass: massShape, alloying: false, mine: '', producer: '', refiner: '', refiner_id: '', treatments: [''],
  evidence: '', basis: '',
};
export const factsShape = {
  format: '', fingerprint: '', ledger: '', basis: '', proof_day: '', signed: false, declarant: { party: '', for: '' },
  counts: { items: 0, materials: 0, unknown_origin: 0, disputed_origin: 0, unweighed: 0 },
  totals: [{ ...totalKey, lines: 0, mass: massShape }],
  gold_refiners: [{ ...refinerKey, lines: 0, mass: massShape }],
  concerns: [{ item: '', ...concernShape }],
  items: [{ item: '', mass: massShape, count: 0, portion: false, concerns: [concernShape], route: routeShape, materials: [materialShape] }],
};

/** @typedef {typeof factsShape} Facts */
/** @typedef {typeof materialShape} MaterialFacts */

/** @type {(name?: string) => string} */
const enumCode = (name = '') => name.replaceAll('_', '-');

/** @type {(micrograms?: number) => typeof massShape} */
const massFacts = (micrograms = 0) => ({ micrograms, unweighed: Number(!micrograms) });

/** @type {(origin: Origin) => string} */
function originCode({ kind = 'unknown', harvested }) {
  if (harvested && ['mined', 'by_product'].includes(kind)) return 'harvested';
  return kind === 'by_product' ? 'mined as a by-product' : enumCode(kind);
}

/** @type {(part: Part, summary: Summary) => MaterialFacts[]} */
export function materialFacts(part, { parts, concerns }) {
  const { material, metal, species, stage, found_treatments: found } = part;
  const nature = enumCode(part.nature) || isStone(part) && 'unknown';
  const blank = {
    material_code: [material, metal, species, nature, stage].filter(Boolean).join('/') || 'unlisted',
    treatments: found.length ? sortedSet([...part.treatments.filter(code => code !== 'N'), ...found]) : part.treatments,
    origin_kind: 'unknown', evidence: 'unknown', mass: massFacts(part.mass),
  };
  if (part.unlisted || !part.origin.length) return [shaped(blank, materialShape)];
  const plating = isBareGold(part) && parts.some(other => other.material === 'metal' && mainMetal(other)?.metal !== 'gold');
  const otherNature = isStone(part) && concerns.some(c => c.code === 'nature-found' && !c.scope && (!c.part || c.part === part.position));
  return part.origin.map(o => {
    const others = o.earlier.countries.filter(code => !o.slips.countries.includes(code));
    const disputed = Boolean(o.disputed || otherNature && !o.downgraded), refiner = o.refined_by.join('; ') || o.refiner;
    return shaped({
      ...blank, material_code: (o.metal ? `metal/${o.metal}` : blank.material_code) + (plating ? '/plating' : ''),
      origin_kind: originCode(o), possible_countries: disputed ? [...o.countries, ...others].sort() : o.countries,
      other_countries: others, disputed, mass: massFacts(o.micrograms), alloying: Boolean(o.metal && o.alloying),
      mine: o.mine, producer: o.producer, refiner, refiner_id: refiner === o.refiner ? o.refiner_id : '',
      evidence: enumCode(o.level ?? 'unknown'), basis: bases[o.word.basis ?? 0],
    }, materialShape);
  });
}

/** @type {<T>(list: T[], keyOf: (element: T) => unknown) => T[][]} */
export function groupedBy(list, keyOf) {
  const groups = new Map();
  for (const element of list) {
    const key = JSON.stringify(keyOf(element));
    if (groups.has(key)) groups.get(key).push(element);
    else groups.set(key, [element]);
  }
  return [...groups.values()];
}

/** @type {(material: MaterialFacts) => typeof totalKey} Materials with the same key are added up. */
export const totalKeyOf = material => shaped(material, totalKey);

/** @type {(materials: MaterialFacts[], keyOf: (material: MaterialFacts) => object) => object[]} */
const summedBy = (materials, keyOf) => groupedBy(materials, keyOf).map(group => {
  const mass = { micrograms: sum(group.map(m => m.mass.micrograms)), unweighed: sum(group.map(m => m.mass.unweighed)) };
  demand(Number.isSafeInteger(mass.micrograms), 'unable', 'a total is too large for this page');
  return { ...keyOf(group[0]), lines: group.length, mass };
});

/** @type {(heading: object, summaries: Summary[]) => Facts} */
export function declarationFacts(heading, summaries) {
  const items = summaries.map(summary => {
    const { id, matter, portion, concerns, parts } = summary;
    const route = Object.fromEntries(Object.keys(routeShape)
      .map(name => [name, sortedSet(parts.flatMap(part => part.route[name === 'businesses_in' ? 'businesses' : name]))]));
    const materials = parts.flatMap(part => materialFacts(part, summary));
    return { item: idText(id, ITEM_ID), mass: massFacts(matter.mass), count: matter.count, portion: portion > 0, concerns, route, materials };
  });
  const all = items.flatMap(item => item.materials), main = all.filter(m => !m.alloying);
  const known = main.filter(m => m.origin_kind !== 'unknown');
  return shaped({
    ...heading, items,
    counts: {
      items: items.length, materials: main.length, unknown_origin: main.length - known.length,
      disputed_origin: known.filter(m => m.disputed).length, unweighed: sum(main.map(m => m.mass.unweighed)),
    },
    totals: summedBy(all, totalKeyOf),
    gold_refiners: summedBy(all.filter(m => m.material_code.startsWith('metal/gold')), m => ({ name: m.refiner, id: m.refiner_id })),
    concerns: items.flatMap(({ item, concerns }) => concerns.map(concern => ({ ...concern, item }))),
  }, factsShape);
}

/** @type {(value: any, name: string, keeps: (element: any) => boolean) => string} Equal facts give equal texts. */
function factText(value, name, keeps) {
  if (typeof value !== 'object') return JSON.stringify(value);
  if (!Array.isArray(value)) return `{${Object.keys(value).map(field => factText(value[field], field, keeps))}}`;
  const elements = value.filter(keeps).map(element => factText(element, '', keeps));
  return `[${name === 'materials' ? elements : elements.sort()}]`;
}

/**
 * Returns the names of the facts that differ, after filling in the mines and producers that `claimed` omits.
 * Entries can give another day and further notes, so those do not count beside bundles.
 * @type {(claimed: Facts, own: Facts) => string[]}
 */
export function differingFacts(claimed, own) {
  const byItem = new Map(own.items.map(({ item, materials }) => [item, materials])), byEntries = own.basis === 'entries';
  for (const { item, materials } of claimed.items) {
    for (const [i, material] of materials.entries()) {
      material.mine ||= byItem.get(item)?.[i]?.mine ?? '';
      material.producer ||= byItem.get(item)?.[i]?.producer ?? '';
    }
  }
  /** @type {(facts: any, name: string) => string} */
  const textOf = (facts, name) => factText(facts[name], name, element => !byEntries || element.rank !== 'note');
  return Object.keys(own).filter(name => !(byEntries && name === 'proof_day') && textOf(claimed, name) !== textOf(own, name));
}
