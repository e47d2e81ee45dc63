// Goods, origins and events in a customer's words. A test holds `nameOf` against ledger/telling.
import { sum, unique } from './bytes.js';
import { sellsOutside } from './custody.js';
import { countriesOf, isMined, levels, partsOf, weakest } from './goods.js';
import { schema } from './schema.js';

const regions = new Intl.DisplayNames('en', { type: 'region' });
export const country = code => regions.of(code).replace(/^(?=United |Netherlands|Philippines|.*(Republic|Islands)$)/, 'the ');
export const word = (type, value) => schema.words[type][value];
export const phrase = (...words) => words.filter(Boolean).join(' ');
export const capital = text => text.charAt(0).toUpperCase() + text.slice(1);
export const listed = (words, type = 'conjunction') => new Intl.ListFormat('en-GB', { type }).format(words);
export const day = ms => new Date(ms).toLocaleDateString('en-GB', { dateStyle: 'long', timeZone: 'UTC' }).replace(' ', '\u00a0');

export const isStone = goods => ['diamond', 'gem', 'pearl'].includes(goods.material);
export const stonesOf = goods => partsOf(goods).filter(isStone).sort((a, b) => b.mass / (b.count || 1) - a.mass / (a.count || 1));
const idsOf = part => part.outside_ids.length ? part.outside_ids : part.graded ?? [];
export const numbersOf = goods => unique([goods, ...partsOf(goods)].flatMap(idsOf).map(id => phrase(id.issuer, id.number)));

/**
 * Returns the issuer and number that a customer reads. Those of a commercial document would name a supplier.
 * @param {{kind: string, issuer?: string, number?: string}} paper
 * @returns {{issuer?: string, number?: string}}
 */
export const shownPaper = paper => schema.commercial.includes(paper.kind) ? { issuer: paper.issuer && 'a supplier' } : paper;

export function weight(goods) {
  const [unit, micrograms] = isStone(goods) ? ['ct', 200000] : ['g', 1000000];
  const step = goods.mass < 1000 ? 1 : micrograms / 1000;
  const mass = (isStone(goods) ? Math.floor : Math.round)(goods.mass / step) * step;
  return `${(mass / micrograms).toFixed(6).replace(/0{1,4}$/, '')} ${unit}`;
}

/** The metal that names an alloy: gold if it has a third of it, as 8 k has, else the one it has most of. */
function mainMetal({ composition }) {
  const total = sum(composition.map(c => c.micrograms));
  const shares = composition.map(({ metal, micrograms }) => ({ metal, fineness: Math.round(1000 * micrograms / total) }));
  return shares.find(share => share.metal === 'gold' && share.fineness >= 333) ?? shares.sort((a, b) => b.fineness - a.fineness)[0];
}

function alloyName(goods) {
  const { metal, fineness } = mainMetal(goods), karats = schema.karats[fineness];
  return metal === 'gold' && karats ? `${karats} k gold` : phrase(word('Metal', metal), fineness < 1000 && fineness);
}

export function noun(goods) {
  if (goods.material === 'metal') return word('Metal', mainMetal(goods).metal);
  const { species } = goods.description, name = goods.material === 'gem' ? species : phrase(species, word('Material', goods.material));
  return goods.count > 1 && goods.material !== 'other' ? name + (goods.material === 'gem' ? ' stones' : 's') : name;
}

/** `own` is what the shop calls a piece, such as "ring". */
export function nameOf(goods, own) {
  if (goods.form === 'piece') {
    const stones = stonesOf(goods), [metal] = partsOf(goods).filter(part => part.material === 'metal').sort((a, b) => b.mass - a.mass);
    const kind = own || (goods.count > 1 ? `${goods.count} equal pieces` : 'piece of jewelry');
    return [kind, metal && alloyName(metal), stones[0] && nameOf(stones[0]), stones[1] && 'and other stones'].filter(Boolean).join(', ');
  }
  if (goods.material === 'metal') return phrase(alloyName(goods), weight(goods));
  const { shape, colour, clarity, grade } = goods.description;
  const cut = goods.stage === 'rough' ? 'rough' : { emerald: 'emerald-cut', rose: 'rose-cut', other: '' }[shape] ?? shape;
  const count = goods.count > 1 && phrase(goods.count_basis === 'estimated' && 'about', goods.count);
  return phrase(count, cut, goods.nature !== 'natural' && word('Nature', goods.nature), noun(goods), weight(goods), colour, clarity, grade);
}

/** The sources of goods; of an alloy, those of the metal that names it. */
export const sourcesOf = goods => goods.origin.filter(source => goods.material !== 'metal' || source.metal === mainMetal(goods).metal);

export function originOf(sources) {
  const known = sources.filter(source => source.kind !== 'unknown'), countries = countriesOf(sources).map(country);
  const texts = unique(known.filter(source => !isMined(source)).map(source => word('OriginKind', source.kind)));
  if (countries.length) texts.unshift(`mined in ${listed(countries, 'disjunction')}`);
  if (!texts.length) return '';
  const whole = known.length === sources.length, text = whole && texts.length === 1 ? texts[0] : listed(texts.map(way => `partly ${way}`));
  return `${text}, ${word('Evidence', known.length ? levels[weakest(known)] : 'stated')}${whole ? '' : '; the rest is not on record'}`;
}

/** One line for each kind of stone and metal, and one for all that is unknown. */
export function originLines(goods) {
  const parts = unique([...stonesOf(goods), ...partsOf(goods)]), names = unique(parts.map(noun));
  const origins = names.map(name => originOf(parts.filter(part => noun(part) === name).flatMap(sourcesOf)));
  if (origins.every(origin => !origin)) return ['Not known'];
  if (names.length === 1) return [capital(origins[0])];
  const labels = names.map(name => names.includes(name.slice(0, -1)) ? `other ${name}` : name);
  const unknown = labels.filter((_, i) => !origins[i]);
  const lines = labels.map((name, i) => origins[i] && `${name}: ${origins[i]}`);
  return [...lines, unknown.length && `${listed(unknown)}: not known`].filter(Boolean).map(capital);
}

export const outsiderName = release => `${release.reason === 'consumer' ? 'a private customer' : 'a non-member'} in ${country(release.country)}`;

const processWords = {
  cut: 'Cut', split: 'Sorted out of a lot', merge: 'Joined into one lot', melt: 'Melted', refine: 'Refined', treat: 'Treated',
  assemble: 'Made into a piece', disassemble: 'Taken apart', rework: 'Reworked',
};
const modeWords = { memo: 'On memo with', service: 'For service with', carrier: 'Carried by', loan: 'On loan to', return: 'Returned to' };

/** The heading of a step on the way of goods; nothing for events that a customer need not read. `who` is the signer. */
export function stepOf({ type, body, accepted, withdrawn }, who) {
  switch (type) {
    case 'transform': return `${processWords[body.process]} by ${who}`;
    case 'accept': return `${modeWords[accepted.mode] ?? 'Sold to'} ${who}`;
    case 'release': return `${sellsOutside(body) ? 'Sold to' : modeWords[body.reason]} ${outsiderName(body)}`;
    case 'reenter': case 'reclaim': return `Back with ${who}`;
    case 'border_cross': return `Taken from ${country(body.from)} to ${country(body.to)}`;
    case 'attest': return capital(`${word('DocumentKind', body.kind)} of ${shownPaper(body).issuer ?? who}${withdrawn ? ', since withdrawn' : ''}`);
    case 'correct': return `Record corrected by ${who}`;
    case 'incident': return `Reported ${word('IncidentKind', body.kind)}`;
    case 'dispute': return capital(`${word('DisputeGround', body.ground)} disputed`);
    case 'ruling': return `Dispute ${word('RulingOutcome', body.outcome)}`;
    case 'hold': return `Put on hold: ${word('HoldAuthority', body.authority)}`;
    case 'hold_release': return 'Hold lifted';
    default: return '';
  }
}
