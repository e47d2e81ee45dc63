// Origins, and the types that the modules on origin share (SPEC.md section 19).

/**
 * @typedef {object} Source Where something came from, as recorded or as a document states it.
 * @property {string[]} countries
 * @property {string} [kind]
 * @property {string} [metal]
 * @property {string} [mine]
 * @property {string} [producer]
 * @property {string} [refiner]
 * @property {string} [refiner_id]
 * @property {string} [state_ownership]
 * @property {number} [ownership_as_of_ms]
 *
 * @typedef {object} Goods An item's matter, or a line of its bill. A mass of 0 is unknown.
 * @property {number} mass
 * @property {Source[]} origin
 * @property {{metal: string, micrograms: number}[]} composition
 * @property {Goods[]} bill
 * @property {Item[]} children
 * @property {string[]} treatments
 * @property {string} [form]
 * @property {string} [material]
 * @property {string} [nature]
 * @property {string} [metal]
 * @property {boolean} [nature_unknown]
 * @property {boolean} [bill_incomplete]
 *
 * @typedef {{id: string, version: Version, events: LedgerEvent[], within?: Item, list?: {advisories: Advisory[]}, news?: Warning[]}} Item
 * @typedef {{id: string, index: number, time: number, party: string, type: string, body: any, voided?: boolean}} LedgerEvent
 * @typedef {{party: string, name: string, associations: string[]}} Issuer
 * @typedef {{code: string, event: LedgerEvent, paper?: Paper, advisory?: Advisory}} Warning
 * @typedef {{scope: string, kind: string, finding: string, detail: string, document: string, handle: string, key: string}} Advisory
 *
 * @typedef {object} Version What an item was made of between two changes of its matter.
 * @property {Item} item
 * @property {LedgerEvent} event
 * @property {Goods} goods
 * @property {Version[]} from
 * @property {'same' | 'unsorted' | 'sorted' | 'joined' | 'line'} flow
 * @property {any} [output] that made it
 * @property {string[]} makers the issuers of the bar serials that its item got
 * @property {Paper[]} papers about it
 * @property {Paper[]} outer about a whole piece that it was set in
 * @property {Component[][]} parts its own components, then those of each line
 * @property {Component[]} unlisted
 * @property {{found?: string, differ?: boolean}} [examined] what laboratories say of its treatments
 *
 * @typedef {object} Standing What is known of a document beside its body.
 * @property {boolean} byOwner
 * @property {boolean} onLiveGoods its item, or the outermost piece around that item, was live when it was filed
 * @property {boolean} unconfirmed
 * @property {{event: LedgerEvent, issuer: Issuer, denies?: boolean}[]} signatures
 * @property {number} basis
 * @property {Issuer[]} issuers
 * @property {{several: boolean, unweighed: boolean, natureUnknown: boolean, contradicted: boolean, recorded: Source[]}} subject
 * @property {string[]} disclosed the treatments on record when it was filed
 * @property {boolean} severalStones
 * @property {LedgerEvent} [withdrawn]
 * @property {LedgerEvent} [denied]
 * @property {LedgerEvent} [issuerRevoked]
 * @property {LedgerEvent} [dismissed]
 * @property {Paper} [whenDismissed] the document as it stood at its last dismissal
 * @property {Advisory} [advised] by which a list discredits it
 * @typedef {LedgerEvent & Standing} Paper
 *
 * @typedef {{level: number, basis: number, issuers: Issuer[]}} Strength
 * @typedef {Source & Strength & {paper: Paper}} Report
 * @typedef {object} Past A component's own history, and that of what it is made of.
 * @property {Item} item
 * @property {Source} source
 * @property {string[]} makers those of its version
 * @property {{paper: Paper, main: boolean}[]} filed
 * @property {Warning[]} warnings
 * @property {Paper[]} supports the documents that bear it out
 * @property {{paper: Paper, before: Source}[]} [revisions] the documents that differ from an earlier one
 * @property {Past[]} from
 * @typedef {Source & Strength & {reported?: Report, mixedIn: string[], past: Past}} Component
 */

export const levels = ['unknown', 'stated', 'documented', 'examined', 'source_matched'];
export const STATED = 1, DOCUMENTED = 2;
export const bases = ['', 'seller', 'copy', 'issuer'];
export const SELLER = 1, COPY = 2, ISSUER = 3;

const preciousMetals = ['gold', 'silver', 'platinum', 'palladium', 'rhodium', 'iridium', 'ruthenium'];
/** @type {(metal?: string) => boolean} */
export const isPrecious = metal => preciousMetals.includes(metal ?? '');

/** @type {(texts: (string | undefined)[]) => string[]} Each once, ascending, without empty ones. */
export const sortedSet = texts => [...new Set(texts.flatMap(text => text || []))].sort();

/** @type {(components: Component[]) => Past[]} Their own pasts, and those of all that they are made of. */
export function pastsOf(components) {
  const pasts = new Set(components.map(component => component.past));
  for (const past of pasts) for (const earlier of past.from) pasts.add(earlier);
  return [...pasts];
}

/** @type {(sources: Source[]) => string[]} */
export const countriesOf = sources => sortedSet(sources.flatMap(source => source.countries));

/** @type {(source: Source) => boolean} */
export const isMined = source => source.kind === 'mined' || source.kind === 'by_product';

/** @type {(source: Source) => string | undefined} */
export const familyOf = source => isMined(source) ? 'mined' : source.kind;

/** @type {(keyof Source)[]} */
export const sourceFields = ['metal', 'kind', 'mine', 'producer', 'refiner', 'refiner_id', 'state_ownership', 'ownership_as_of_ms'];

/** @type {(source: Source) => string} */
export const sourceKey = source => JSON.stringify([source.countries, ...sourceFields.map(field => source[field])]);

/** @type {(of: {metal?: string}) => Source} */
export const unknownSource = ({ metal }) => ({ metal, kind: 'unknown', countries: [] });

/** @type {Goods} Stands for whatever an incomplete bill leaves out. */
export const unlistedGoods = { mass: 0, origin: [unknownSource({})], composition: [], bill: [], children: [], treatments: [] };

/** @type {(goods: Goods) => boolean} */
export const isUnweighed = goods => !goods.mass || goods.material === 'metal' && !goods.composition.length;

/** @type {(source: Source, wider?: string[]) => Source} What a correction makes of a source. */
export const widened = (source, wider) => !wider ? source : wider.length ? { ...source, countries: wider, mine: undefined } : unknownSource(source);

/** @type {(names: (string | undefined)[], name: string) => boolean} */
export const hasName = (names, name) => names.some(other => other?.toLowerCase() === name.toLowerCase());

/**
 * Returns the metal that a document about an alloy speaks of.
 * @param {Goods} goods
 */
export function documentedMetal({ metal, composition }) {
  const total = composition.reduce((mass, c) => mass + c.micrograms, 0);
  if (composition.some(c => c.metal === 'gold' && c.micrograms * 2000 >= total * 665)) return 'gold';
  const precious = composition.filter(c => isPrecious(c.metal));
  return (precious.length ? precious : [...composition]).sort((a, b) => b.micrograms - a.micrograms)[0]?.metal ?? metal;
}

/** @type {(goods: Goods) => Source[]} */
export const mainSources = goods => goods.origin.filter(source => source.metal === documentedMetal(goods));

/** @type {(a: Source, b: Source) => boolean} Whether two origins exclude each other by kind or country. */
export function placesDiffer(a, b) {
  const definite = [a, b].every(({ kind }) => kind && kind !== 'unknown' && kind !== 'grandfathered');
  if (definite && familyOf(a) !== familyOf(b)) return true;
  return a.countries.length > 0 && b.countries.length > 0 && !a.countries.some(code => b.countries.includes(code));
}

/** @type {(source: Source, nature?: string) => boolean} */
export const fitsNature = (source, nature) => nature === 'lab_grown' ? !isMined(source) : !nature || source.kind !== 'lab_grown';
