// The countries and businesses in a record that the built-in import rules list, in the words of a certificate.
// A test holds them against builtin.Listings.
import { unique } from './bytes.js';
import { materialOf, splitRemoved } from './fixes.js';
import { listedBusinesses, listedCountries } from './listed.js';
import { sortedSet } from './sources.js';
import { onePieceOf } from './summarywords.js';
import { capital, country, isStone, listed, phrase, qualified, stoneCount } from './words.js';
/** @import { Part, Summary } from './summarytypes.js' */

/** @typedef {{text: string, countries: string[], name?: string}} Listing Its text is a clause. It is a fact, and no verdict. */

/** @type {(part: Part, isOneOfSeveral: boolean) => string} A count tells stones from the other stones of a piece. */
function listedMaterial(part, isOneOfSeveral) {
  const isCounted = isOneOfSeveral && part.count > 1 && isStone(part);
  if (!isCounted) return `the ${qualified(part)}`;
  return phrase('the', stoneCount([part]), part.nature === 'natural' && 'natural', qualified(part), part.nature_disputed && '(nature disputed)');
}

/** @type {(summary: Summary, part: Part) => Listing[]} It follows telling.ListingsOf. */
function countryListings(summary, part) {
  const split = part.origin.map(origin => ({ origin, ...splitRemoved(summary, part, origin) }));
  /** @type {(lead: string, countries: string[]) => Listing[]} */
  const listing = (lead, countries) => countries.length ? [{ countries, text: `${lead} ${listed(countries.map(country), 'disjunction')}` }] : [];
  const all = listedCountries(part);
  const asOrigin = all.filter(code => split.some(({ origin, alsoNamed }) => origin.countries.includes(code) || alsoNamed.includes(code)));
  const others = all.filter(code => !asOrigin.includes(code))
    .map(code => ({ code, stone: split.flatMap(({ removed }) => removed).find(stone => stone.countries.includes(code)) }));
  /** @type {(code: string) => boolean} */
  const isOnlySlip = code => part.origin.some(({ slips }) => slips.countries.includes(code)) && !Object.values(part.route).flat().includes(code);
  const onRoute = others.filter(({ code, stone }) => !stone && !isOnlySlip(code)).map(({ code }) => code);
  const material = listedMaterial(part, summary.parts.length > 1);
  const leavesDoubt = part.origin.some(o => !o.alloying && (o.disputed || o.kind === 'unknown' || String(o.countries) !== String(asOrigin)));
  return [
    ...others.flatMap(({ code, stone }) => stone ? listing(`${stone.subject} may be from`, [code]) : []),
    ...listing(leavesDoubt ? `${material} may be from` : `the record says that ${material} came from`, asOrigin),
    ...listing('the goods or their materials may have passed through', onRoute),
  ];
}

/** @type {(part: Part) => Listing[]} */
const businessListings = part => listedBusinesses(part)
  .map(({ role, name }) => ({ countries: [], name, text: `the record names ${name} as the ${role} of the ${materialOf(part)}` }));

/**
 * Returns the listings of some goods.
 * @param {Summary} summary
 * @returns {Listing[]}
 */
export function listingsOf(summary) {
  const piece = onePieceOf(summary);
  const all = [...piece.parts.flatMap(part => countryListings(piece, part)), ...piece.parts.flatMap(businessListings)];
  return all.filter((listing, i) => all.findIndex(({ text }) => text === listing.text) === i);
}

/** @type {(listings: Listing[]) => string} A sentence for each listing, and one on why the countries and names matter. */
export function listingsText(listings) {
  const countries = listed(sortedSet(listings.flatMap(listing => listing.countries)).map(country));
  const names = unique(listings.flatMap(({ name }) => name ? `${name} (or a name like it)` : []));
  return phrase(...listings.map(({ text }) => `${capital(text)}.`),
    listings.length && `The import rules of the US, the EU or the UK list ${listed([countries, ...names].filter(Boolean))} for such goods.`);
}
