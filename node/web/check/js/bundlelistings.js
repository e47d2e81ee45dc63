// Gives listings.js what it needs of goods that come as a bundle, without a summary.
import { partsOf } from './goods.js';
import { listingsOf } from './listings.js';
import { saidOf } from './reports.js';
import { routeOf, stagesOf } from './route.js';
import { toldCountries } from './slip.js';
import { mainMetal } from './words.js';
/** @import { Listing } from './listings.js' */

/** @type {(component: any, part: any) => object} Returns a component in the shape of a summary's origin. */
function originOfComponent(component, part) {
  const { countries, producers, refiners, makers } = component.history(), told = toldCountries(component);
  return {
    ...saidOf(component), metal: component.metal, alloying: part.material === 'metal' && component.metal !== mainMetal(part).metal,
    earlier: { countries, producers, refiners }, slips: { countries: countries.filter((/** @type {string} */ code) => !told.includes(code)), producers: [], refiners: [] },
    makers, refined_by: [], former: [], alternatives: [],
  };
}

/** @type {(goods: any, parties: Map<string, {country: string}>) => Listing[]} */
export function bundleListings(goods, parties) {
  const parts = partsOf(goods).map((/** @type {any} */ part) => {
    // In a summary, a line of a bill shares the past of all that went into its piece.
    const stages = goods.bill.includes(part) ? partsOf(goods).flatMap(stagesOf) : stagesOf(part);
    const route = Object.fromEntries(routeOf(stages, parties));
    const [processed, customs, exported] = ['processed in', 'customs origin', 'exported from'].map(lead => ({ countries: route[lead] ?? [] }));
    return {
      ...part, species: part.description?.species, numbers: [], route,
      origin: part.origin.map((/** @type {unknown} */ component) => originOfComponent(component, part)),
      screening: { hands: route['passed through businesses in'] ?? [], processed_in: processed, customs_origin: customs, exported_from: exported },
    };
  });
  return listingsOf(/** @type {any} */ ({ goods, parts, concerns: [] }));
}
