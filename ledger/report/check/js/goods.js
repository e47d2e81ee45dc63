// What the items of a verified bundle are and where they came from. Unlike ledger/provenance it does not follow how much
// came from each source, so in doubt it names more countries and a lower level, never fewer or a higher one.
import { sum, unique } from './bytes.js';

export const levels = ['unknown', 'stated', 'documented', 'examined', 'source_matched'];
const STATED = 1, DOCUMENTED = 2;

/** Gives every item its `goods` and its `inputs`, the items that it was made of. */
export function traceGoods(state) {
  for (const { type, body } of state.events.values()) {
    if (type === 'attest_withdraw') state.events.get(body.attestation).withdrawn = true;
  }
  for (const event of state.events.values()) {
    for (const item of event.made) item.inputs = event.named.slice(0, 1);
    goodsEffects[event.type]?.(event.named[0], event);
    for (const item of event.made) item.whole = item.goods; // before parts are taken from it
  }
}

/** The goods with an origin of their own: these, or what a piece consists of. */
export const partsOf = goods => goods.form === 'piece' ? [...goods.children.flatMap(item => partsOf(item.goods)), ...goods.bill] : [goods];

/** The item and all that it was made of. */
export function upstreamOf(item) {
  const items = new Set([item]);
  for (const { inputs } of items) for (const input of inputs) items.add(input);
  return [...items];
}

export const weakest = sources => Math.min(...sources.map(source => source.level));
export const countriesOf = sources => unique(sources.flatMap(source => source.countries)).sort();
export const isMined = source => source.kind === 'mined' || source.kind === 'by_product';

const sourceFields = ['metal', 'kind', 'mine', 'producer', 'state_ownership', 'ownership_as_of_ms'];
const atLevel = (source, level) => ({ ...source, level: source.kind === 'unknown' ? 0 : level });
const unknownSource = ({ metal }) => ({ metal, kind: 'unknown', countries: [], level: 0 });

function described(said) {
  const sources = said.origin?.length ? said.origin : (said.composition.length ? said.composition : [{}]).map(unknownSource);
  return {
    ...said, mass: said.mass.micrograms, origin: sources.map(source => atLevel(source, STATED)), treatments: said.treatments?.codes ?? [],
    description: said.description ?? {}, outside_ids: said.outside_ids ?? [], bill: said.bill?.map(described) ?? [], children: [],
  };
}

function pooled(sources) {
  const pool = new Map();
  for (const source of sources) {
    const key = JSON.stringify([source.countries, ...sourceFields.map(field => source[field])]);
    pool.set(key, atLevel(source, weakest([source, pool.get(key) ?? source])));
  }
  return [...pool.values()];
}

/** The origin of a part of unsorted goods: any stone of it may be from any of the sources. */
function mixed({ material, origin, composition }) {
  if (material === 'metal') return composition.flatMap(({ metal }) => origin.filter(source => source.metal === metal));
  const source = { countries: countriesOf(origin) };
  for (const field of sourceFields) if (origin.every(other => other[field] === origin[0][field])) source[field] = origin[0][field];
  source.kind ??= origin.every(isMined) ? 'mined' : 'unknown';
  if (!source.producer) source.state_ownership = source.ownership_as_of_ms = undefined;
  return [atLevel(source, weakest(origin))];
}

function portion(goods, mass, count) {
  const share = n => n && Math.round(n * mass / goods.mass);
  if (goods.count_basis === 'estimated') count = share(goods.count);
  const bill = goods.bill.map(line => portion(line, share(line.mass), share(line.count)));
  return { ...goods, mass, count, bill, origin: mixed(goods) };
}

function inherited(output, process, inputs) {
  const [first] = inputs;
  if (output.bill_line) {
    const { origin, treatments } = first.bill[output.bill_line - 1];
    return { origin, treatments };
  }
  if (output.form === 'piece') return { bill: portion(first, output.mass.micrograms).bill };
  let origin = pooled(inputs.flatMap(input => input.origin));
  if (output.material === 'metal') return { origin: process === 'merge' ? origin : mixed({ ...output, origin }) };
  if (output.allocation.length && origin.length > 1) origin = output.allocation.map(a => atLevel(origin[a.component - 1], STATED));
  else if (process !== 'merge') origin = mixed(first);
  return { origin, treatments: first.treatments };
}

function makeOutputs({ body, made }, inputs, additions) {
  const goods = [...inputs.map(input => input.goods), ...additions];
  for (const [i, output] of body.outputs.entries()) {
    made[i].inputs = [...inputs];
    made[i].goods = { ...described(output), ...inherited(output, body.process, goods), processed_in: body.country };
  }
}

function rework(piece, event, additions) {
  const { body, named } = event, { goods } = piece, filed = named.slice(named.length - body.filings.length);
  const added = named.slice(1, body.inputs.length), removed = body.removed.map(ref => ref.item);
  makeOutputs(event, filed, []);
  for (const [i, item] of filed.entries()) item.goods.mass -= body.filings[i].micrograms;
  piece.inputs = unique([...piece.inputs, ...added]);
  goods.children = [...goods.children.filter(item => !removed.includes(item.id)), ...added];
  goods.bill = [...goods.bill, ...additions];
  goods.mass = sum([...goods.children.map(item => item.goods), ...goods.bill].map(part => part.mass));
}

function treat(goods, { treatments, balances }) {
  goods.treatments = unique([...goods.treatments, ...treatments.codes]).filter(code => code !== 'N');
  goods.mass += sum(balances.map(b => (b.gain_micrograms ?? 0) - (b.loss_micrograms ?? 0) - (b.shortfall_micrograms ?? 0)));
}

function reweigh({ goods }, { body }) {
  goods.mass = body.mass?.micrograms ?? goods.mass;
  goods.count = body.count ?? goods.count;
}

const goodsEffects = {
  item_register(_, { body, made }) {
    made[0].goods = described(body);
  },
  transform(first, event) {
    const { body, named, made } = event, additions = body.additions.map(described);
    if (body.process === 'treat') return treat(first.goods, body);
    if (body.process === 'rework') return rework(first, event, additions);
    makeOutputs(event, body.process === 'disassemble' ? [first] : named, additions);
    if (body.process === 'assemble') Object.assign(made[0].goods, { children: named, bill: additions });
  },
  accept(item, { body: { received }, made: [carved], moved }) {
    if (!received) return;
    const { goods } = item, rest = moved === item ? carved : item;
    moved.goods = portion(goods, received.micrograms, received.count);
    rest.goods = portion(goods, goods.mass - received.micrograms, goods.count - received.count);
    carved.goods.outside_ids = [];
  },
  reweigh,
  reenter: reweigh,
  correct({ goods }, { body }) {
    for (const field of ['description', 'processed_in', 'customs_origin', 'hs_code']) goods[field] = body[field] ?? goods[field];
    if (body.outside_ids.length) goods.outside_ids = body.outside_ids;
    goods.origin = pooled(goods.origin.map((source, i) => {
      const countries = body.origin.find(wider => wider.component === i + 1)?.countries;
      if (!countries) return source;
      return countries.length ? atLevel({ ...source, countries, mine: undefined }, STATED) : unknownSource(source);
    }));
  },
  ruling({ goods }, { body }) {
    if (body.outcome === 'upheld') goods.outside_ids = goods.outside_ids.filter(id => JSON.stringify(id) !== JSON.stringify(body.outside_id));
  },
  attest({ goods }, { body, withdrawn }) {
    let level = levels.indexOf(body.claims.find(made => made.claim === 'origin')?.level);
    if (body.kind === 'grading_report' && !withdrawn) goods.graded = { issuer: body.issuer ?? 'report', number: body.number };
    if (withdrawn || body.drawn?.micrograms < goods.mass) return;
    // A document about a piece does not say which of its parts was examined.
    if (goods.bill.length > 1 || goods.children.length) level = Math.min(level, DOCUMENTED);
    const named = source => source.countries.every(country => body.countries.includes(country));
    for (const part of [goods, ...goods.bill]) {
      part.origin = part.origin.map(source => named(source) ? atLevel(source, Math.max(source.level, level)) : source);
    }
  },
};
