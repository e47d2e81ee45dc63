// Finds the countries and businesses of a part that the built-in import rules list. The TypeScript package uses it too.
import { nameMatcher } from './names.js';
import { schema } from './schema.js';
import { sortedSet } from './sources.js';
/** @import { ListingRule } from './schema.js' */
/** @import { Origin, Part } from './summarytypes.js' */

/** @typedef {'mine' | 'producer' | 'refiner' | 'maker'} BusinessRole */

/** @type {(list: string[], value?: string) => boolean} */
const ruleAllows = (list, value = '') => !list.length || list.includes(value);

/** @type {(origin: Origin, field: 'countries' | 'producers' | 'refiners') => string[]} Leaves out what only a slip stated. */
const alsoNamedIn = ({ earlier, slips }, field) => earlier[field].filter(value => !slips[field].includes(value));

/** @type {(origin: Origin, code: string) => boolean} */
const namesCountry = (origin, code) => origin.countries.includes(code) || alsoNamedIn(origin, 'countries').includes(code);

/** @type {(part: Part) => string[]} It follows screen.Policy.Lists. */
export function listedCountries(part) {
  const { hands, exported_from: exported, processed_in: processed, customs_origin: customs } = part.screening;
  /** @type {(rule: ListingRule, origin: Origin) => boolean} */
  const covers = (rule, origin) => Boolean(part.unlisted) ||
    ruleAllows(rule.materials, part.material) && ruleAllows(rule.metals, origin.metal) && ruleAllows(rule.species, part.species);
  return sortedSet(schema.listed.rules.flatMap(rule => part.origin.filter(origin => covers(rule, origin)).flatMap(origin => [
    [[...origin.countries, ...origin.earlier.countries], rule.mined_in], [hands, rule.party_countries],
    [exported.countries, rule.exported_from], [processed.countries, rule.processed_in], [customs.countries, rule.customs_origin],
  ].flatMap(([stated, ofRule]) => stated.filter(code => ofRule.includes(code))))));
}

/** @type {{rule: ListingRule, isMine: (name: string) => boolean, isProducer: (name: string) => boolean}[] | undefined} */
let nameListings;

/** @type {(part: Part, origin: Origin, role: BusinessRole, name: string) => boolean} It follows builtin.ListedNames. */
function isListedName(part, origin, role, name) {
  nameListings ??= schema.listed.rules.filter(rule => rule.mines.length || rule.producers.length)
    .map(rule => ({ rule, isMine: nameMatcher(rule.mines, false), isProducer: nameMatcher(rule.producers, true) }));
  return nameListings.some(({ rule, isMine, isProducer }) => {
    const isFromThere = !rule.only_from.length || rule.only_from.some(code => namesCountry(origin, code));
    const isCovered = ruleAllows(rule.materials, part.material) && ruleAllows(rule.metals, origin.metal) && isFromThere;
    return isCovered && (role === 'mine' ? isMine : isProducer)(name);
  });
}

/** @type {(part: Part, origin: Origin) => Record<BusinessRole, (string | undefined)[]>} */
function businessesOf(part, origin) {
  // A summary before version 4, or with too many makers, lists none. A bar then still has its own serial.
  const ownMakers = origin.alloying ? [] : part.numbers.filter(({ kind }) => kind === 'bar_serial').map(({ issuer }) => issuer);
  return {
    mine: [origin.mine, ...origin.alternatives.map(source => source.mine)],
    producer: [origin.producer, ...alsoNamedIn(origin, 'producers')],
    refiner: [origin.refiner, ...origin.refined_by, ...alsoNamedIn(origin, 'refiners')],
    maker: origin.makers.length ? origin.makers : ownMakers,
  };
}

/** @type {BusinessRole[]} */
const roles = ['mine', 'producer', 'refiner', 'maker'];

/** @type {(part: Part) => {role: BusinessRole, name: string}[]} */
export const listedBusinesses = part => part.origin.flatMap(origin => roles.flatMap(role => businessesOf(part, origin)[role].flatMap(stated =>
  stated && isListedName(part, origin, role, stated) ? { role, name: stated.trim().replace(/\s+/g, ' ') } : [])));
