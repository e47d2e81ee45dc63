// What the items of a verified bundle are, and the origin that the rules record for them. It does not follow how much came from
// each source. Where rounding or the limit on sources makes the rules drop one, it keeps it, and so never names fewer countries.
import { discreditPapers, isRed, listedItem, listedNews } from './advice.js';
import { sum, unique } from './bytes.js';
import { isRemovedByDismissal } from './dismissal.js';
import { handleOf } from './format.js';
import { distinctWarnings, historyOf, recordedHistory } from './history.js';
import { survivesMelts } from './melt.js';
import { weighVersion } from './levels.js';
import { attachPaper, settlePapers, stands } from './papers.js';
import { countriesOf, isMined, isPrecious, sourceFields, sourceKey, unknownSource, unlistedGoods, widened } from './sources.js';
import { compareExaminations } from './treatments.js';

/**
 * Gives every item its `goods`, its goods as they began (`whole`) and its `inputs`, the items that it was made of.
 * The edition is the version of summaries whose rules apply; only a stored declaration needs an older one. The rules on
 * growth and places (SPEC.md sections 26.4 and 26.5) are about amendments, which the page leaves to a summary.
 */
export function traceGoods(state, edition = 4) {
  const events = [...state.events.values()], versions = [];
  settlePapers(state.events);
  discreditPapers([...state.items.values()], state.events);
  for (const event of events) {
    for (const item of event.made) item.inputs = event.named.slice(0, 1);
    const changes = goodsEffects[event.type]?.(event.named[0], event, { items: state.items, edition }) ?? [];
    // All outputs of an event are made of the versions before it.
    const made = changes.map(({ item, from = [item], flow = 'same', goods, output }) => (
      { item, event, goods, flow, output, from: from.map(input => input.version), papers: [], outer: [], makers: [] }));
    for (const version of made) Object.assign(version.item, { version, first: version.item.first ?? version, goods: { ...version.goods } });
    versions.push(...made);
    if (edition >= 4) addMakers(event);
  }
  versions.forEach(weighVersion);
  versions.forEach(compareExaminations);
  const recalls = events.filter(event => event.type === 'recall');
  for (const item of state.items.values()) {
    item.goods = withOrigins(item.goods, item.version, recalls);
    item.whole = withOrigins(item.first.goods, item.first, recalls);
  }
  for (const item of [...state.items.values()].filter(({ list }) => list?.advisories.length)) {
    const shown = partsOf(item.goods).flatMap(part => part.origin).flatMap(component => recordedHistory(component, recalls).warnings);
    item.news = listedNews(item.list.advisories, shown, { events: state.events, last: item.events.at(-1), handleOf: event => handleOf(item, event) });
    const behind = item.news.filter(({ advisory }) => advisory.scope === 'behind_melt');
    const causes = new Map(behind.length ? events.map(event => [handleOf(item, event), event]) : []);
    for (const warning of behind) warning.survives = survivesMelts(item, warning, causes.get(warning.advisory.handle));
  }
}

/** Gives the issuers of an event's bar serials to the present version of their item (SPEC.md section 26.1). */
function addMakers({ type, body, named, made }) {
  const records = { item_register: [body], correct: [body], transform: body.outputs }[type] ?? [];
  for (const [i, { outside_ids: ids }] of records.entries()) {
    const { version } = type === 'correct' ? named[0] : made[i];
    version.makers.push(...ids.filter(id => id.kind === 'bar_serial').map(id => id.issuer));
  }
}

/** Puts components in place of sources. Each has a function that returns its `history`. */
function withOrigins(goods, { item, parts, unlisted }, recalls) {
  const told = components => components.map(component => ({ ...component, history: () => historyOf(component, recalls) }));
  const bill = goods.bill.map((line, i) => ({ ...line, item, line: i + 1, origin: told(parts[i + 1]) }));
  if (unlisted.length) bill.push({ ...described(unlistedLine), item, unlisted: true, origin: told(unlisted) });
  return { ...goods, item, bill, origin: told(parts[0]) };
}

const unlistedLine = { ...unlistedGoods, mass: undefined, treatments: undefined };

/** The goods with an origin of their own: these, or what a piece consists of. */
export const partsOf = goods => goods.form === 'piece' ? [...goods.bill, ...goods.children.flatMap(item => partsOf(item.goods))] : [goods];

/** What speaks against any part of the goods. */
export function warningsOf(goods) {
  const news = (goods.item.news ?? []).filter(({ advisory }) => isRed(advisory));
  return distinctWarnings([...partsOf(goods).flatMap(part => part.origin).flatMap(source => source.history().warnings), ...news]);
}

/** Whether a list, or statements for all ancestors, show what was said of them later. */
export const upstreamChecked = item => Boolean(listedItem(item)) || upstreamOf(item).every(({ statedAt }) => statedAt);

/** The item and all that it was made of. */
export function upstreamOf(item) {
  const items = new Set([item]);
  for (const { inputs } of items) for (const input of inputs) items.add(input);
  return [...items];
}

export const weakest = sources => Math.min(...sources.map(source => source.level));

function described(said) {
  const unknown = said.form === 'piece' ? [] : (said.composition.length ? said.composition : [said]).map(unknownSource);
  return withComposition({
    ...said, mass: said.mass?.micrograms ?? 0, origin: said.origin?.length ? said.origin : unknown, treatments: said.treatments?.codes ?? [],
    description: said.description ?? {}, outside_ids: said.outside_ids ?? [], bill: said.bill?.map(described) ?? [], children: [],
  });
}

/** A line that names its main metal gets a composition once its mass and fineness are known. */
function withComposition(line) {
  const { metal, mass, fineness_permyriad: fineness } = line;
  if (!metal || !mass || isPrecious(metal) && !fineness) return line;
  const micrograms = fineness ? Number(BigInt(mass) * BigInt(fineness) / 10000n) : mass;
  const rest = micrograms < mass ? [{ metal: 'other', micrograms: mass - micrograms }] : [];
  return { ...line, metal: undefined, composition: [{ metal, micrograms }, ...rest], origin: [...line.origin, ...rest.map(unknownSource)] };
}

const partMasses = piece => [...piece.bill, ...piece.children.map(item => item.goods)].map(part => part.mass);
const isExact = piece => !piece.bill_incomplete && partMasses(piece).every(Boolean);

/** A piece without a gross mass has that of its parts, once all are listed and weighed. */
const withGross = goods => goods.form === 'piece' && !goods.mass && isExact(goods) ? { ...goods, mass: sum(partMasses(goods)) } : goods;

const pooled = sources => [...new Map(sources.map(source => [sourceKey(source), source])).values()];

/** The origin of a part of unsorted goods: any stone of it may be from any of the sources. */
function mixed({ material, origin, composition }) {
  if (material === 'metal' && composition.length) return composition.flatMap(({ metal }) => origin.filter(source => source.metal === metal));
  if (origin.length < 2) return origin;
  const source = { countries: countriesOf(origin) };
  for (const field of sourceFields) if (origin.every(other => other[field] === origin[0][field])) source[field] = origin[0][field];
  source.kind ??= origin.every(isMined) ? 'mined' : 'unknown';
  if (!source.producer) source.state_ownership = source.ownership_as_of_ms = undefined;
  return [source];
}

function portion(goods, mass, count) {
  const ratio = goods.form === 'piece' ? count / goods.count : mass / goods.mass, share = n => n && Math.round(n * ratio);
  if (goods.count_basis === 'estimated') count = share(goods.count);
  const bill = goods.bill.map(line => ({ ...line, mass: share(line.mass), count: share(line.count), origin: mixed(line) }));
  return { ...goods, mass, count, bill, origin: mixed(goods) };
}

function inherited(output, process, inputs) {
  const [first] = inputs;
  if (output.bill_line) {
    const { origin, treatments } = first.bill[output.bill_line - 1];
    return { origin, treatments };
  }
  if (output.form === 'piece') return { bill: portion(first, 0, output.count ?? 1).bill, bill_incomplete: first.bill_incomplete };
  let origin = pooled(inputs.flatMap(input => input.origin));
  if (output.material === 'metal') return { origin: process === 'merge' ? origin : mixed({ ...output, origin }) };
  if (output.allocation.length && origin.length > 1) origin = output.allocation.map(a => origin[a.component - 1]);
  else if (process !== 'merge') origin = mixed(first);
  return { origin, treatments: first.treatments };
}

function flowOf(output, process) {
  if (output.bill_line) return 'line';
  if (output.material === 'metal' || process !== 'cut' && process !== 'split') return 'joined';
  return output.allocation.length && output.form !== 'piece' ? 'sorted' : 'unsorted'; // the rules ignore that of equal pieces
}

function makeOutputs({ body, made }, inputs, additions) {
  const before = [...inputs.map(input => input.goods), ...additions];
  return body.outputs.map((output, i) => {
    made[i].inputs = [...inputs];
    const goods = { ...described(output), ...inherited(output, body.process, before), processed_in: body.country };
    return { item: made[i], from: inputs, flow: flowOf(output, body.process), goods, output };
  });
}

function assemble({ body, named, made: [item] }, bill) {
  item.inputs = [...named];
  return [{ item, from: [], goods: withGross({ ...described(body.outputs[0]), children: named, bill, processed_in: body.country }) }];
}

function rework(piece, event, additions) {
  const { body, named } = event, before = piece.goods, filed = named.slice(named.length - body.filings.length);
  const added = named.slice(1, body.inputs.length), removed = body.removed.map(ref => ref.item);
  const children = [...before.children.filter(item => !removed.includes(item.id)), ...added];
  const goods = { ...before, children, bill: [...before.bill, ...additions] };
  const known = sum(partMasses(goods)) - sum(body.filings.map(filing => filing.micrograms));
  if (before.mass && !isExact(before)) goods.mass += known - sum(partMasses(before));
  else goods.mass = isExact(goods) ? known : 0;
  piece.inputs = unique([...piece.inputs, ...added]);
  const lighter = filed.map((item, i) => ({ item, goods: { ...item.goods, mass: item.goods.mass - body.filings[i].micrograms } }));
  return [...makeOutputs(event, filed, []), ...lighter, { item: piece, goods }];
}

function loseOfLine(piece, { bill_line, micrograms }) {
  const lighter = goods => goods.mass ? { ...goods, mass: goods.mass - micrograms } : goods;
  const goods = changedAt(piece.goods, bill_line, lighter);
  return [{ item: piece, goods: isExact(goods) ? { ...goods, mass: sum(partMasses(goods)) } : lighter(goods) }];
}

const withTreatments = (goods, added) => ({ ...goods, treatments: unique([...goods.treatments, ...added.codes]).filter(code => code !== 'N') });

function treat(item, { treatments, balances }) {
  const gain = sum(balances.map(b => (b.gain_micrograms ?? 0) - (b.loss_micrograms ?? 0) - (b.shortfall_micrograms ?? 0)));
  return [{ item, goods: { ...withTreatments(item.goods, treatments), mass: item.goods.mass + gain } }];
}

function reweigh(item, { body }) {
  const { goods } = item;
  if (goods.form === 'piece' && !isExact(goods)) return []; // its gross mass bounds its parts, and stays
  return [{ item, goods: { ...goods, mass: body.mass?.micrograms ?? goods.mass, count: body.count ?? goods.count } }];
}

function specifiedLine(line, { mass, count, fineness_permyriad, nature } = {}) {
  return withComposition({
    ...line, ...mass && { mass: mass.micrograms }, ...count && { count }, ...fineness_permyriad && { fineness_permyriad },
    ...nature && { nature, nature_unknown: false },
  });
}

function downgraded(goods, { nature, treatments }) {
  if (nature) goods = { ...goods, nature, treatments: goods.treatments.filter(code => code !== 'N' || nature === 'cultured') };
  if (nature && nature !== 'composite') goods.origin = [{ kind: nature === 'lab_grown' ? nature : 'unknown', countries: [] }];
  return treatments ? withTreatments(goods, treatments) : goods;
}

/** Changes the goods or, from 1, one line of their bill. */
const changedAt = (goods, line, change) => line ? { ...goods, bill: goods.bill.map((old, i) => i + 1 === line ? change(old) : old) } : change(goods);

/** Each returns the changes of matter: an `item`, its new `goods`, the items it is made `from`, and how origins `flow`. */
const goodsEffects = {
  item_register: (_, { body, made: [item] }) => [{ item, from: [], goods: withGross(described(body)) }],
  transform(first, event) {
    const { body, named } = event, additions = body.additions.map(described);
    if (body.process === 'treat') return treat(first, body);
    if (body.line_loss) return loseOfLine(first, body.line_loss);
    if (body.process === 'rework') return rework(first, event, additions);
    if (body.process === 'assemble') return assemble(event, additions);
    return makeOutputs(event, body.process === 'disassemble' ? [first] : named, additions);
  },
  accept(item, { body: { received }, made: [carved], moved }) {
    if (!received) return [];
    const { goods } = item, { micrograms = 0, count } = received;
    const taken = portion(goods, micrograms, count), left = portion(goods, goods.mass - micrograms, goods.count - count);
    const [own, other] = moved === item ? [taken, left] : [left, taken];
    return [{ item, flow: 'unsorted', goods: own }, { item: carved, from: [item], flow: 'unsorted', goods: { ...other, outside_ids: [] } }];
  },
  reweigh,
  reenter: reweigh,
  specify(item, { body }) {
    const before = item.goods, lines = before.bill.map((line, i) => specifiedLine(line, body.lines.find(details => details.line === i + 1)));
    const goods = withGross({
      ...before, mass: body.mass?.micrograms ?? before.mass, bill: [...lines, ...body.added.map(described)],
      bill_incomplete: before.bill_incomplete && !body.bill_complete,
    });
    const known = sum(partMasses(goods)), tolerance = Math.max(Math.floor(known / 200), 2000);
    if (!isExact(before) && isExact(goods) && goods.mass - known > tolerance) goods.bill_incomplete = true;
    return [{ item, goods }];
  },
  downgrade(_, { body, named }) {
    const item = named.at(-1);
    return [{ item, goods: changedAt(item.goods, body.bill_line, goods => downgraded(goods, body)) }];
  },
  correct(item, event) {
    const { goods } = item, { body } = event;
    event.before = { ...goods };
    item.corrections = [...item.corrections ?? [], event];
    for (const field of ['description', 'processed_in', 'customs_origin', 'exported_from', 'hs_code']) goods[field] = body[field] ?? goods[field];
    if (body.outside_ids.length) goods.outside_ids = body.outside_ids;
    const origin = goods.origin.map((source, i) => widened(source, body.origin.find(wider => wider.component === i + 1)?.countries));
    event.after = { ...goods, origin: pooled(origin) };
    return body.origin.length ? [{ item, goods: event.after }] : [];
  },
  ruling({ goods }, { body }) {
    if (body.outcome === 'upheld') goods.outside_ids = goods.outside_ids.filter(id => JSON.stringify(id) !== JSON.stringify(body.outside_id));
  },
  attest(named, paper, { items, edition }) {
    const { body } = paper, item = items.get(body.part) ?? named;
    attachPaper(paper, item);
    if (edition >= 4 && isRemovedByDismissal(paper)) paper.unconfirmed = true;
    paper.about = item;
    if (body.kind === 'grading_report') item.reports = [...item.reports ?? [], paper];
    if (body.kind !== 'grading_report' || !body.number || !stands(paper)) return;
    item.goods = changedAt(item.goods, body.bill_line, goods => ({ ...goods, graded: { issuer: body.issuer ?? 'report', number: body.number } }));
  },
};
