// Goods, origins and events in a customer's words. A test holds `nameOf` against ledger/telling.
import { foundCountries } from './advice.js';
import { sum, unique } from './bytes.js';
import { partsOf } from './goods.js';
import { findsOtherNature } from './papers.js';
import { saidOf } from './reports.js';
import { replacedLead } from './route.js';
import { schema } from './schema.js';
import { toldCountries } from './slip.js';
import { COPY, ISSUER, countriesOf, isMined, isPrecious, sortedSet } from './sources.js';
import { confirmersOf, gradesKey, gradingOf, namesOther, wordOfOrigins } from './standing.js';

const regions = new Intl.DisplayNames('en', { type: 'region' });
export const country = code => regions.of(code).replace(/^(?=United |Netherlands|Philippines|.*(Republic|Islands)$)/, 'the ');
export const word = (type, value) => schema.words[type][value?.replaceAll('-', '_')];
export const kindWord = (kind, harvested) =>
  harvested && isMined({ kind }) ? 'harvested' : word('OriginKind', kind === 'grown_in' ? 'lab_grown' : kind);
export const phrase = (...words) => words.filter(Boolean).join(' ');
export const capital = text => text.charAt(0).toUpperCase() + text.slice(1);
export const withArticle = text => `${/^[aeiou]/.test(text) ? 'an' : 'a'} ${text}`;
const listFormats = Object.fromEntries(['conjunction', 'disjunction'].map(type => [type, new Intl.ListFormat('en-GB', { type })]));
export const listed = (words, type = 'conjunction') => listFormats[type].format(words);
export const day = ms => new Date(ms).toLocaleDateString('en-GB', { dateStyle: 'long', timeZone: 'UTC' }).replace(' ', '\u00a0');

export const isStone = goods => ['diamond', 'gem', 'pearl'].includes(goods.material);
export const stonesOf = goods => partsOf(goods).filter(isStone).sort((a, b) => b.mass / (b.count || 1) - a.mass / (a.count || 1));
const idsOf = part => part.outside_ids.length ? part.outside_ids : part.graded ?? [];
const numberText = ({ kind, issuer, number }) => phrase(issuer || kind === 'laboratory_report' && 'report', number);
export const numbersOf = goods => unique([goods, ...partsOf(goods)].flatMap(idsOf).map(numberText));

/**
 * Returns the issuer and number that a customer reads. Those of a commercial document would name a supplier.
 * @param {{kind: string, issuer?: string, number?: string}} paper
 * @returns {{issuer?: string, number?: string}}
 */
export const shownPaper = paper => schema.commercial.includes(paper.kind) ? { issuer: paper.issuer && 'a supplier' } : paper;

export const accredited = issuers => listed(unique(issuers.map(({ name, associations }) => `${name}, accredited by ${listed(associations)}`)));

const publicIssuer = ({ body }) => schema.commercial.includes(body.kind) ? undefined : body.issuer;

/** Names a document within a sentence: a grading report of GIA. */
export const documentTitle = document => phrase(withArticle(word('DocumentKind', document.kind)), document.issuer && `of ${document.issuer}`);
export const documentName = paper => documentTitle({ kind: paper.body.kind, issuer: publicIssuer(paper) });

/** Returns a filed document as a summary has it. */
const summarizedPaper = paper =>
  ({ kind: paper.body.kind, issuer: publicIssuer(paper), confirmed_by_other: publicIssuer(paper) && namesOther(paper, paper.issuers) });

/** Names the accredited issuers of a claim. */
export function confirmers(claim) {
  const named = unique(claim.documents.filter(document => document.confirmed_by_other).map(({ issuer }) => issuer ?? 'the party'));
  const others = named.length ? `, not by ${listed(named, 'disjunction')}, which the filed copy names as its issuer` : '';
  return `${accredited(claim.issuers)}${claim.more_issuers ? ', and other accredited issuers' : ''}${others}`;
}

/** The clause that follows a claim, by a summary's `documents` or a bundle's `papers`. A test holds it against ledger/telling. */
export function whoSays(claim, filedBy = ' that the seller filed') {
  const { basis, papers = [], documents = papers.map(summarizedPaper) } = claim;
  if (basis === ISSUER) return `confirmed by ${confirmers({ ...claim, documents })}`;
  if (basis !== COPY) return 'according to the seller';
  const copies = [...new Map(documents.map(document => [documentTitle(document), document.issuer ?? 'its issuer']))].slice(0, 3);
  if (!copies.length) copies.push(['a document', 'its issuer']);
  const unasked = listed(unique(copies.map(([, issuer]) => issuer)), 'disjunction');
  return `according to ${listed(copies.map(([name]) => name))}${filedBy}; not checked with ${unasked}`;
}

function gradingText(stone) {
  const { number, grades, regraded } = stone.grading ?? gradingOf(stone);
  const graded = gradesKey(stone.description) !== gradesKey({}), numbered = numbersOf(stone).length;
  if (regraded) return phrase(`Grades ${whoSays(grades)}, who changed them; they are not a laboratory's.`, numbered && `Number ${whoSays(number)}.`);
  if (graded && numbered && grades.basis !== number.basis) return `Grades ${whoSays(grades)}. Number ${whoSays(number)}.`;
  if (!graded && numbered > 1 && number.basis >= COPY) return `Numbers ${listed(numbersOf(stone))}, one of them ${whoSays(number)}.`;
  return graded || numbered ? `${graded && numbered ? 'Grades and number' : graded ? 'Grades' : `Number ${listed(numbersOf(stone))}`} ${whoSays(graded ? grades : number)}.` : '';
}

/** Whose word the grades and report numbers of the stones are. */
export function gradingLines(goods) {
  const stones = stonesOf(goods), texts = stones.map(gradingText), plain = unique(texts.filter(Boolean));
  const lines = unique(texts.map((text, i) => text && `${capital(nameOf(stones[i]))}: ${text[0].toLowerCase()}${text.slice(1)}`).filter(Boolean));
  return plain.length === 1 && lines.length === stones.length ? plain : lines;
}

function recordedText({ kind, countries, refiner }, material) {
  const places = listed(countries.map(country), 'disjunction');
  const where = !places ? '' : kind === 'unknown' ? `; some of it from ${places}` : ` in ${places}${countries.length > 1 ? '; nothing shows in which' : ''}`;
  return kindWord(kind, material === 'pearl') + where + (refiner ? `; refined by ${refiner}` : '');
}

function correctable({ material, origin, description: d, outside_ids: ids, processed_in, customs_origin, exported_from, hs_code }) {
  const sides = [d.length_um, d.width_um, d.height_um].filter(Boolean).map(um => (um / 1000).toFixed(3).replace(/0$/, ''));
  const percent = permyriad => permyriad && `${(permyriad / 100).toFixed(2)} %`, named = code => code && country(code);
  return {
    'origin': listed(unique(origin.map(source => recordedText(source, material)))),
    'color': d.colour, 'clarity': d.clarity, 'cut': d.cut, 'grade': d.grade, 'shape': d.shape,
    'size': sides.length && `${sides.join(' × ')} mm`, 'depth': percent(d.depth_permyriad), 'table': percent(d.table_permyriad),
    'number': listed(unique(ids.map(id => phrase(id.issuer, id.number)))), 'country of processing': named(processed_in),
    'customs origin': named(customs_origin), 'country of export': named(exported_from), 'tariff code': hs_code,
  };
}

/** The old and new values of a correction, each as: color was K, now D. */
export function changesOf({ before, after }, except) {
  const [old, now] = [before, after].map(correctable);
  return Object.keys(old).filter(name => name !== except && old[name] !== now[name])
    .map(name => `${name} was ${old[name] || 'not given'}, now ${now[name] || 'not given'}`);
}

/**
 * A mass in pennyweights or troy ounces if it evidently was weighed in them, else ''. It follows telling.TroyWeight.
 * @param {number} micrograms
 */
function troyWeight(micrograms) {
  const hundredth = 155517384, scaled = micrograms * 10000, n = Math.round(scaled / hundredth);
  if (micrograms > 100e9 || !n || Math.abs(scaled - n * hundredth) > 20000) return '';
  const isBar = n >= 60000 && n % 2 === 0 && micrograms % 10000 !== 0;
  if (isBar) return `${n / 2000} ozt`;
  if (micrograms % 100 === 0) return '';
  return n % 2000 === 0 || n >= 10000 && n % 20 === 0 ? `${n / 2000} ozt` : `${n / 100} dwt`;
}

/** A weight as a scale shows it. It follows telling.ScaleWeight. */
export function weight(goods) {
  return !isStone(goods) && goods.mass && troyWeight(goods.mass) ? tagWeight(goods) : metricWeight(goods);
}

/** @type {(goods: {mass?: number, material?: string}) => string} Like weight, but always in grams or carats. */
export function metricWeight(goods) {
  if (!goods.mass) return tagWeight(goods);
  const stone = isStone(goods);
  const millionths = goods.mass * (stone ? 5 : 1);
  const atLimit = step => stone && millionths % step && [500000, 1000000].includes(millionths - millionths % step);
  const step = [10000, 1000, 100, 10].find(step => millionths >= 10 * step && !atLimit(step)) ?? 1;
  const shown = (stone ? Math.floor : Math.round)(millionths / step) * step;
  return `${(shown / 1000000).toFixed(6).replace(/0{1,4}$/, '')} ${stone ? 'ct' : 'g'}`;
}

/** A weight with up to three decimals, for changes and losses. It follows telling.TagWeight. */
export function tagWeight(goods) {
  if (!goods.mass) return 'weight unknown';
  const troy = !isStone(goods) && troyWeight(goods.mass);
  if (troy) return `${troy} (${(Math.round(goods.mass / 10000) / 100).toFixed(2)} g)`;
  const [unit, micrograms] = isStone(goods) ? ['ct', 200000] : ['g', 1000000];
  const step = goods.mass < 1000 ? 1 : micrograms / 1000;
  const mass = (isStone(goods) ? Math.floor : Math.round)(goods.mass / step) * step;
  return `${(mass / micrograms).toFixed(6).replace(/0{1,4}$/, '')} ${unit}`;
}

/** The metal that names an alloy: gold if it has a third of it, as 8 k has, else the one it has most of. */
export function mainMetal({ composition, metal: named, fineness_permyriad: permyriad }) {
  if (named) return { metal: named, fineness: !isPrecious(named) ? 1000 : permyriad && Math.round(permyriad / 10) };
  const total = sum(composition.map(c => c.micrograms));
  const shares = composition.map(({ metal, micrograms }) => ({ metal, fineness: Math.round(1000 * micrograms / total) }));
  return shares.find(share => share.metal === 'gold' && share.fineness >= 333) ?? shares.sort((a, b) => b.fineness - a.fineness)[0];
}

/** @type {(metal: string) => string} */
const metalName = metal => metal === 'other' ? 'base metal' : word('Metal', metal);

/** @type {(part: {metal?: string, fineness_permyriad?: number, mass?: number}) => boolean} Plating is recorded like this. */
export const isBareGold = part => part.metal === 'gold' && !part.fineness_permyriad && !part.mass;

function alloyName(goods) {
  const { metal, fineness } = mainMetal(goods), karats = schema.karats[fineness];
  if (fineness === undefined) return `${word('Metal', metal)} of unknown fineness`;
  return metal === 'gold' && karats ? `${karats}K gold` : phrase(metalName(metal), fineness < 1000 && fineness);
}

export function noun(goods) {
  if (goods.unlisted) return 'parts not listed';
  if (goods.material === 'metal') return metalName(mainMetal(goods).metal);
  if (goods.material === 'gem' && goods.description.species === 'other') return goods.count > 1 ? 'stones' : 'stone';
  const { species } = goods.description, name = goods.material === 'gem' ? species : phrase(species, word('Material', goods.material));
  return goods.count > 1 && goods.material !== 'other' ? name + (goods.material === 'gem' ? ' stones' : 's') : name;
}

/** Puts the nature of a stone beside its name, unless it is natural. It follows telling.QualifiedNoun. */
export const qualified = (goods, name = noun(goods)) =>
  phrase(goods.nature !== 'natural' && word('Nature', goods.nature), name, goods.nature_unknown && 'of unknown nature');

const sameMaterial = (a, b) => noun({ ...a, count: 1 }) === noun({ ...b, count: 1 });

/** The number of stones in some parts, such as "about 300"; '' if a part is not counted. */
export function stoneCount(parts) {
  const counts = parts.map(part => part.count || Number(part.form === 'single'));
  return counts.includes(0) ? '' : phrase(parts.some(part => part.count_basis === 'estimated') && 'about', sum(counts));
}

/**
 * The weight of some weighed parts together. It says "total weight" unless they are metal or one stone, as telling.Tag.WeightOf does.
 * @param {any[]} parts
 * @returns {string}
 */
export function weightTogether(parts) {
  const [first] = parts, isSeveral = parts.length > 1 || first.count > 1 || first.form === 'bulk';
  return phrase(weight({ ...first, mass: sum(parts.map(part => part.mass)) }), isStone(first) && isSeveral && 'total weight');
}

/** Names the stones after the first, by number if they are of its kind. */
function otherStones([first, ...rest]) {
  const count = stoneCount(rest), isAlike = part => sameMaterial(part, first) && part.nature === first.nature;
  if (!count || !rest.every(isAlike)) return count === '1' ? 'another stone' : 'other stones';
  return phrase(count, 'more', qualified({ ...first, count: count === '1' ? 1 : 2 }));
}

/** Calls a part by its noun or, if one of the `others` has the same material, by count and weight too. */
export const partLabel = (part, others) => !others.some(other => sameMaterial(part, other)) ? qualified(part) :
  phrase(isStone(part) && stoneCount([part]) === '1' && '1', nameOf(part));

/**
 * Adds the stones whose treatment nobody knows to the words for the known treatments. It follows telling.ShopNotes.Treatments.
 * @template {{material?: string}} P
 * @param {string} known
 * @param {P[]} parts
 * @param {(part: P) => boolean} isKnown
 */
export function withUnknownTreatments(known, parts, isKnown) {
  const unknown = unique(parts.filter(part => isStone(part) && !isKnown(part)).map(part => partLabel(part, parts.filter(isKnown))));
  if (!unknown.length) return known;
  return known ? `${known}; not known for the ${listed(unknown)}` : 'not known';
}

/** `own` is what the shop calls a piece, such as "ring". */
export function nameOf(goods, own) {
  if (goods.form === 'piece') {
    const stones = stonesOf(goods), metals = partsOf(goods).filter(part => part.material === 'metal');
    const [metal] = metals.sort((a, b) => b.mass - a.mass || isBareGold(a) - isBareGold(b));
    const kind = goods.count > 1 ? phrase(own && `${own},`, `${goods.count} equal pieces`) : own || 'piece of jewelry';
    return [kind, metal && alloyName(metal), stones[0] && nameOf(stones[0]), stones[1] && `and ${otherStones(stones)}`].filter(Boolean).join(', ');
  }
  if (goods.unlisted) return noun(goods);
  const mass = goods.mass ? weightTogether([goods]) : `(${weight(goods)})`;
  if (goods.material === 'metal') return phrase(alloyName(goods), mass);
  const { shape, colour, clarity, grade } = goods.description;
  const cut = goods.stage === 'rough' ? 'rough' : { emerald: 'emerald-cut', rose: 'rose-cut', other: '' }[shape] ?? shape;
  const count = goods.count > 1 && phrase(goods.count_basis === 'estimated' && 'about', goods.count);
  return phrase(count, cut, qualified(goods), mass, colour, clarity, grade);
}

/** The sources of goods; of an alloy, those of the metal that names it. */
export const sourcesOf = goods => goods.origin.filter(source => goods.material !== 'metal' || source.metal === mainMetal(goods).metal);

/** The documents that name other mining countries than the record: a `clause` for each, and its `countries`. */
function contraryFindings(components) {
  return components.flatMap(source => {
    const history = source.history(), others = history.countries.filter(code => !saidOf(source).countries.includes(code));
    return history.warnings.filter(({ code }) => code === 'contrary_finding').flatMap(({ paper, advisory }) => {
      const countries = advisory ? foundCountries(advisory) : paper.body.countries, place = listed(countries.map(country), 'disjunction');
      if (!countries.some(code => others.includes(code))) return []; // it is about another part, or finds something else
      if (!paper) return { countries, clause: `a document that is not shown here says ${place}` };
      const issuers = accredited(confirmersOf(paper)), who = issuers ? `confirmed by ${issuers}` : 'not checked with its issuer';
      return { countries, clause: `${withArticle(word('DocumentKind', paper.body.kind))} says ${place} (${who})` };
    });
  });
}

function placeOf(components, findings, material) {
  const sources = components.map(saidOf), known = components.filter((_, i) => sources[i].kind !== 'unknown');
  const countries = countriesOf(sources).map(country);
  const texts = unique(known.map(saidOf).filter(source => !isMined(source)).map(source => word('OriginKind', source.kind)));
  if (countries.length) texts.unshift(`${material === 'pearl' ? 'harvested' : 'mined'} in ${listed(countries, 'disjunction')}`);
  if (!texts.length) return '';
  const whole = known.length === sources.length, text = whole && texts.length === 1 ? texts[0] : listed(texts.map(way => `partly ${way}`));
  const downgraded = known.every(source => source.history().warnings.some(({ code }) => code === 'downgraded') && source.kind === 'lab_grown' && source.level < 2);
  const who = !known.length ? 'according to the seller' : downgraded ? "according to an owner's correction" : whoSays(wordOfOrigins(known));
  const rest = whole ? '' : '; the rest is not on record';
  if (!findings.length) return `${text}, ${who}${rest}`;
  return `disputed: ${listed(unique(findings.map(({ clause }) => clause)))}, but the record says ${text} (${who})${rest}`;
}

/** Follows telling.Refining for the refiners that were only stated. Each of the sources may lack one. */
export function statedRefinersClause(sources) {
  const named = sources.filter(({ refiner }) => refiner).map(({ refiner, refiner_id: id }) => phrase(refiner, id && `(${id})`));
  return named.length ? phrase(named.length < sources.length && 'partly', 'refined by', listed(unique(named))) : '';
}

/** Names every maker of a bar, and not only a listed one: a reader may have newer lists than the page. */
export const makersClause = makers => makers.length ? `maker${makers.length > 1 ? 's' : ''} named on its bars: ${listed(makers)}` : '';

/** Returns '' if nothing at all is known. The makers are those of all metals of the parts. */
export function originOf(components, material, makers = []) {
  const sources = components.map(saidOf);
  const reported = Math.max(0, ...components.map(source => source.reported?.paper.time ?? 0));
  const findings = contraryFindings(components), place = placeOf(components, findings, material), said = countriesOf([...sources, ...place ? findings : []]);
  const earlier = unique(components.flatMap(toldCountries)).sort().filter(code => !said.includes(code));
  const notes = [
    statedRefinersClause(sources), makersClause(makers), reported && `reported on ${day(reported)}`,
    earlier.length && `the record also names ${listed(earlier.map(country))}`,
  ].filter(Boolean);
  return notes.length ? `${place || 'not known'} (${notes.join(', ')})` : place;
}

/** Parts of which a customer reads one statement: a metal, or stones of one kind, nature and origin. */
function originGroups(goods) {
  const groups = new Map();
  for (const part of unique([...stonesOf(goods), ...partsOf(goods).sort((a, b) => Boolean(a.unlisted) - Boolean(b.unlisted))])) {
    const key = phrase(noun(part), isStone(part) && `${part.nature} ${originOf(part.origin)}`);
    groups.set(key, [...groups.get(key) ?? [], part]);
  }
  return [...groups.values()];
}

const isPlural = parts => isStone(parts[0]) && (parts.length > 1 || parts[0].count > 1);

/** @type {(metal: string) => number} Base metal ranks below silver, and silver below the other precious metals. */
const worth = metal => !isPrecious(metal) ? 0 : metal === 'silver' ? 1 : 2;

/**
 * Whether a part may be only a plating on one of the piece's metals. It follows telling.MayBeCoating.
 * @param {{metal?: string, fineness_permyriad?: number, mass?: number}} part
 * @param {string[]} metals
 */
function mayBeCoating({ metal, fineness_permyriad: fineness, mass }, metals) {
  if (!metal || fineness || mass) return false;
  return metals.some(other => metal === 'gold' ? other !== 'gold' : worth(other) < worth(metal));
}

/** Names groups of parts so that a reader can tell them apart. */
export function groupNames(groups) {
  const metals = groups.filter(([part]) => part.material === 'metal').map(([part]) => mainMetal(part).metal);
  return groups.map(parts => parts.every(part => mayBeCoating(part, metals)) ? `${noun(parts[0])} (possibly plating)` :
    groupName(parts, groups.filter(([other]) => sameMaterial(parts[0], other))));
}

/** Calls a group by its noun or, if several groups are `alike` in material, by count, weight, nature and number too. */
function groupName(parts, alike) {
  const [first] = parts, name = qualified({ ...first, count: isPlural(parts) ? 2 : 1 });
  if (alike.length === 1) return name;
  const mass = parts.every(part => part.mass) && weight({ ...first, mass: sum(parts.map(part => part.mass)) });
  const [number] = parts.length === 1 ? numbersOf(first) : [];
  const nature = first.nature === 'natural' && 'natural'; // the name has any other
  const findsNature = ({ code, paper, advisory }) => code === 'contrary_finding' && (advisory ? advisory.finding === 'nature' : findsOtherNature(paper));
  const isDisputed = part => part.nature_disputed ?? part.origin.some(source => source.history().warnings.some(findsNature));
  const disputed = first.nature === 'natural' && parts.some(isDisputed), count = isPlural(parts) && stoneCount(parts);
  const isUncounted = isStone(first) && !stoneCount(parts);
  const amount = count || !isUncounted && mass || stoneCount(parts) === '1' && alike.some(isPlural) && 'single';
  const total = mass && (count ? `(${mass} in all)` : isUncounted && `(${mass} total weight)`);
  return phrase(amount, nature, name, total, number && `(${number})`, disputed && '(nature disputed)');
}

/** One line for each group of stones and each metal, and one for all that is unknown. */
export function originLines(goods) {
  const groups = originGroups(goods), labels = groupNames(groups);
  const makersOf = parts => sortedSet(parts.flatMap(part => part.origin).flatMap(component => component.history().makers));
  const origins = groups.map(parts => originOf(parts.flatMap(sourcesOf), parts[0].material, makersOf(parts)));
  if (origins.every(origin => !origin)) return ['Not known'];
  if (groups.length === 1) return [capital(origins[0])];
  const unknown = labels.filter((_, i) => !origins[i]);
  const lines = labels.map((name, i) => origins[i] && `${name}: ${origins[i]}`);
  return [...lines, unknown.length && `${listed(unknown)}: not known`].filter(Boolean).map(capital);
}

const downgradeOf = ({ nature, treatments }) =>
  [nature && `${word('Nature', nature)}, not natural`, ...treatments?.codes.map(code => schema.treatments[code]) ?? []].filter(Boolean).join('; ');

export const treatmentWords = codes => listed(codes.map(code => schema.treatments[code] ?? code));

export const routeText = route => route
  .filter(([lead, codes]) => lead !== replacedLead || codes.some(code => !route.some(([other, named]) => other !== lead && named.includes(code))))
  .map(([lead, countries]) => `${lead} ${listed(countries.map(country))}`).join('; ');

export const outsiderName = release => `${release.reason === 'consumer' ? 'a private customer' : 'a non-member'} in ${country(release.country)}`;

const processWords = {
  cut: 'Cut', split: 'Sorted out of a lot', merge: 'Joined into one lot', melt: 'Melted', refine: 'Refined', treat: 'Treated',
  assemble: 'Recorded as one piece', disassemble: 'Taken apart', rework: 'Reworked',
};
const modeWords = {
  sold: 'Ownership passed to', consumer: 'Sold to',
  memo: 'On memo with', service: 'For service with', carrier: 'Carried by', loan: 'On loan to', return: 'Returned to',
};

const fateOf = paper => paper.withdrawn ? ', since withdrawn' : paper.denied ? ', since denied' : paper.advised ? ', since discredited' : '';

/**
 * Says how much metal an event took off a piece, if any.
 * @param {{type: string, body: {line_loss?: {micrograms: number}, filings: {micrograms: number}[]}}} event
 * @returns {string}
 */
export function lossOf({ type, body }) {
  if (type !== 'transform') return '';
  const mass = body.filings.reduce((total, filing) => total + filing.micrograms, body.line_loss?.micrograms ?? 0);
  return mass ? `${tagWeight({ material: 'metal', mass })} of metal less than before` : '';
}

/** The heading of a step on the way of goods; nothing for events that a customer need not read. `who` is the signer. */
export function stepOf(event, who) {
  const { type, body, accepted } = event;
  switch (type) {
    case 'transform': {
      const onlyLoss = lossOf(event) && body.inputs.length + body.additions.length + body.removed.length === 1;
      return `${onlyLoss ? 'A loss of metal recorded' : processWords[body.process]} by ${who}`;
    }
    case 'accept': return `${modeWords[accepted.mode] ?? 'Sold to'} ${who}`;
    case 'release': return `${modeWords[body.reason]} ${outsiderName(body)}`;
    case 'reenter': case 'reclaim': return `Back with ${who}`;
    case 'border_cross': return `Taken from ${country(body.from)} to ${country(body.to)}`;
    case 'attest': {
      if (event.unconfirmed) return '';
      return capital(body.own ? `${word('DocumentKind', body.kind)} of ${who}` : `copy of ${documentName(event)} filed by ${who}`) + fateOf(event);
    }
    case 'attest_review': return `A filed document ${word('ReviewOutcome', body.outcome)} by ${event.issuer.name}`;
    case 'specify': return `Details filled in by ${who}`;
    case 'downgrade': return `Downgraded by ${who}: ${downgradeOf(body)}`;
    case 'repair': return body.hand_back ? 'Back with its owner after the repair' : `In for repair with ${who}`;
    case 'recall': return `Recalled by the associations${event.dismissed ? ', since lifted' : ''}`;
    case 'dismiss': return 'A warning lifted by the associations';
    case 'correct': return `Record corrected by ${who}`;
    case 'incident': return `Reported ${word('IncidentKind', body.kind)}`;
    case 'dispute': return capital(`${word('DisputeGround', body.ground)} disputed`);
    case 'ruling': return `Dispute ${word('RulingOutcome', body.outcome)}`;
    case 'hold': return `Put on hold: ${word('HoldAuthority', body.authority)}`;
    case 'hold_release': return 'Hold lifted';
    default: return '';
  }
}
