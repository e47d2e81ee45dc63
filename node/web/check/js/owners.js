// The owners of each material of a summary, by role and country.
import { unique } from './bytes.js';
import { el, fold } from './dom.js';
import { schema } from './schema.js';
import { capital, country, phrase, word } from './words.js';
/** @import { Chain, Owner } from './summarytypes.js' */
/** @import { Material } from './summarywords.js' */

/** @type {(owner: Owner) => string} */
export const roleOf = ({ role = 'owner' }) => role === 'consumer' ? 'private customer' : role;

/** @type {(owner: Owner) => string} */
const homeOf = owner => owner.country ? country(owner.country).replace(/^the /, '') : '';

/** @type {(owner: Owner, note?: string) => unknown} */
const ownerStep = (owner, note) =>
  el('li', el('p', el('b', capital(roleOf(owner))), note && el('small', note)), el('small', homeOf(owner)));

/** @type {(title: string, owners: Owner[]) => unknown} */
function unorderedStep(title, owners) {
  const names = owners.map(owner => phrase(roleOf(owner), owner.country && `in ${country(owner.country)}`));
  return names.length && el('li', el('p', el('b', title), el('small', capital(names.join(', ')))));
}

/** @type {(chain: Chain) => unknown} */
function chainView({ gap, earlier, pooled, owners, acquired }) {
  const supplier = 'According to a supplier';
  const ways = acquired.map(way => word('Acquisition', way) ?? 'added in a workshop').join('; ');
  return el('ol.chain',
    gap && el('li.gap', el('span', 'Not recorded')),
    earlier.unordered ? unorderedStep(`${supplier}, in no known order`, earlier.owners) :
      earlier.owners.map(owner => ownerStep(owner, supplier)),
    unorderedStep('Before it was mixed', pooled),
    owners.map((owner, i) => ownerStep(owner, i || pooled.length ? '' : capital(ways))));
}

/** @type {(materials: Material[]) => unknown} */
export function ownersCard(materials) {
  const folds = materials.map(({ name, parts }, i) => {
    const chains = [...new Map(parts.flatMap(part => part.chains).map(chain => [JSON.stringify(chain), chain])).values()];
    const { gaps } = schema.concerns;
    return Object.assign(fold(`The ${name}`,
      chains.flatMap((chain, n) => [chains.length > 1 && el('small', `Source ${n + 1} of ${chains.length}`), chainView(chain)]),
      unique(parts.flatMap(part => part.gaps)).map(code => el('small', gaps[code] ?? gaps['']))), { open: i === 0 });
  });
  const limit = 'Up to the sale or offer that this record was made for, if any, which may include its buyer. Owners and repairs after that are not shown.';
  return el('section.card.owners', el('header', el('h2', 'Who has owned it'), el('p.soft', limit)), folds);
}
