// Carries level and basis through changes of matter, and lets documents raise them (SPEC.md section 19).
import { levelGiven } from './papers.js';
import { mixReports, setReported, takeReport, weakestOf } from './reports.js';
import { DOCUMENTED, SELLER, STATED, countriesOf, documentedMetal, familyOf, fitsNature, isUnweighed, sortedSet } from './sources.js';
import { sourceKey, unknownSource, unlistedGoods, widened } from './sources.js';
/** @import { Component, Goods, Paper, Source, Strength, Version } from './sources.js' */

/**
 * Derives the components of a version. Those of what it is made of must be there.
 * @param {Version} version
 */
export function weighVersion(version) {
  const { goods, from, flow, output, event } = version, unlistedBefore = flow === 'line' ? [] : from.flatMap(v => v.unlisted);
  version.parts = [goods, ...goods.bill].map((part, line) => {
    const inflow = from.flatMap(v => v.parts[flow === 'line' ? output.bill_line : line] ?? []);
    const components = carry(version, line, part, inflow);
    if (line && !inflow.length && event.type === 'specify') for (const c of components) c.past.from = unlistedBefore.map(u => u.past);
    return components;
  });
  version.unlisted = goods.bill_incomplete ? carry(version, 0, unlistedGoods, unlistedBefore) : [];
  for (const [line, part] of [goods, ...goods.bill].entries()) applyPapers(version, line, part, version.parts[line]);
  applyPapers(version, 0, unlistedGoods, version.unlisted);
}

/** @type {(component: Component) => void} */
function restate(component) {
  setReported(component);
  if (component.kind !== 'unknown') Object.assign(component, { level: STATED, basis: SELLER });
}

/** @type {(version: Version, line: number, part: Goods, inflow: Component[]) => Component[]} */
function carry(version, line, part, inflow) {
  return part.origin.map(source => {
    /** @type {Component} */
    const component = {
      ...source, level: 0, basis: 0, issuers: [], mixedIn: [],
      past: { item: version.item, source, makers: version.makers, filed: [], supports: [], warnings: [], from: [] },
    };
    restate(component);
    if (inflow.length) derive(component, version, line, part, inflow);
    const { reported } = component;
    if (reported && !fitsNature(reported, part.nature)) {
      component.past.warnings.push({ code: 'contrary_finding', event: reported.paper, paper: reported.paper });
      setReported(component);
    }
    return component;
  });
}

/** @type {(component: Component, version: Version, line: number, part: Goods, inflow: Component[]) => void} */
function derive(component, { event, flow, output }, line, part, inflow) {
  const { type, body } = event, key = sourceKey(component), own = (/** @type {Source} */ other) => sourceKey(other) === key;
  if (type === 'correct' && line === 0) {
    const wider = (/** @type {number} */ i) => body.origin.find((/** @type {{component: number}} */ o) => o.component === i + 1)?.countries;
    const places = [...inflow.keys()].filter(i => own(widened(inflow[i], wider(i))));
    inherit(component, places.map(i => inflow[i]));
    if (!places.some(wider)) return;
    restate(component);
    component.past.warnings.push({ code: 'corrected', event });
  } else if (type === 'downgrade' && (body.bill_line ?? 0) === line && part.material) {
    const anew = body.nature && body.nature !== 'composite';
    inherit(component, anew ? inflow : inflow.filter(own));
    if (anew) restate(component);
    component.past.warnings.push({ code: 'downgraded', event });
  } else if (flow === 'unsorted' && part.material !== 'metal') {
    inherit(component, inflow);
  } else if (flow === 'sorted' && inflow.length > 1) {
    inherit(component, inflow.filter(own));
    restate(component);
  } else {
    inherit(component, inflow.filter(own));
    const melted = output && flow === 'joined' && body.process !== 'rework';
    if (melted && addedSources(body.additions).some(own)) dilute(component);
  }
}

/** @type {(additions: Goods[]) => Source[]} The metal without an id that goes into a melt. */
const addedSources = additions => additions.flatMap(line => line.metal ? [line, { metal: 'other' }] : line.composition).map(unknownSource);

/** @type {(component: Component) => void} Mixes in something of which nothing is reported. */
function dilute(component) {
  component.mixedIn = sortedSet([...component.mixedIn, ...component.reported?.countries ?? []]);
  setReported(component);
}

/** @type {(component: Component, inputs: Component[]) => void} */
function inherit(component, inputs) {
  if (!inputs.length) return;
  component.past.from = inputs.map(input => input.past);
  component.mixedIn = sortedSet(inputs.flatMap(input => [...input.mixedIn, ...inputs.length > 1 ? input.reported?.countries ?? [] : []]));
  if (component.kind === 'unknown') setReported(component, inputs.map(input => input.reported).reduce(mixReports));
  else Object.assign(component, weakestOf(inputs));
}

/** @type {(version: Version, line: number, part: Goods, components: Component[]) => void} */
function applyPapers(version, line, part, components) {
  const papers = version.papers.filter(({ body }) => !body.bill_line || body.bill_line === line);
  for (const component of components) {
    const main = component.metal === documentedMetal(part);
    component.past.filed = [...version.outer, ...papers].map(paper => ({ paper, main }));
    for (const paper of papers) {
      if (component.kind !== 'unknown') raise(component, paper, offerOf(version, paper, part));
      else if (main && !paper.subject.several && covers(version, paper, [paper])) takeReport(component, paper, part);
    }
  }
}

/** @type {(version: Version, paper: Paper, drawing: Paper[]) => boolean} Whether some documents cover the subject of one. */
function covers({ goods }, { body }, drawing) {
  const { mass } = body.bill_line ? goods.bill[body.bill_line - 1] : goods;
  return !body.drawn || mass > 0 && drawing.reduce((drawn, paper) => drawn + paper.body.drawn.micrograms, 0) >= mass;
}

/** @type {(paper: Paper) => boolean} */
export function bearsOut(paper) {
  const { body, subject } = paper;
  const fits = String(body.countries) === String(countriesOf(subject.recorded)) || !body.countries.length && Boolean(body.origin_kind);
  return fits && !subject.contradicted && levelGiven(paper, 'origin') > 0;
}

/** @type {(version: Version, paper: Paper, part: Goods) => Strength | undefined} */
function offerOf(version, paper, part) {
  const partial = (/** @type {Paper} */ p) => p.body.bill_line === paper.body.bill_line && !covers(version, p, [p]) && bearsOut(p);
  const papers = covers(version, paper, [paper]) ? [paper] : version.papers.filter(partial);
  if (!bearsOut(paper) || !covers(version, paper, papers)) return undefined;
  const offer = weakestOf(papers.map(p => ({ ...p, level: levelGiven(p, 'origin') })));
  const most = isUnweighed(part) ? STATED : paper.subject.several ? DOCUMENTED : offer.level;
  return { ...offer, level: Math.min(offer.level, most) };
}

/** @type {(component: Component, paper: Paper, offer?: Strength) => void} */
function raise(component, paper, offer) {
  const { body } = paper;
  const sameKind = !body.origin_kind || familyOf({ kind: body.origin_kind, countries: [] }) === familyOf(component);
  if (!offer || !sameKind || !component.countries.length !== !body.countries.length) return;
  component.past.supports.push(paper);
  const better = offer.level - component.level || offer.basis - component.basis;
  if (better >= 0) Object.assign(component, weakestOf(better ? [offer] : [component, offer]));
}
