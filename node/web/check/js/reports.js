// The origin that later documents give goods of unknown origin (SPEC.md section 19.4).
import { levelGiven, stands, statedSource } from './papers.js';
import { ISSUER, STATED, countriesOf, familyOf, hasName, mainSources, placesDiffer, sourceKey } from './sources.js';
/** @import { Component, Goods, Paper, Report, Source, Strength } from './sources.js' */

/** @type {(all: Strength[]) => Strength} */
export function weakestOf(all) {
  const basis = Math.min(...all.map(s => s.basis));
  const issuers = new Map(all.flatMap(s => s.issuers).map(issuer => [JSON.stringify(issuer), issuer]));
  return { level: Math.min(...all.map(s => s.level)), basis, issuers: basis === ISSUER ? [...issuers.values()] : [] };
}

/** @type {(source: Source) => boolean} */
const saysSomething = source => Boolean(source.kind || source.countries.length || source.producer || source.refiner);

/** @type {(component: Component, reported?: Report) => void} */
export function setReported(component, reported) {
  const { level, basis, issuers } = reported?.kind ? reported : { level: 0, basis: 0, issuers: [] };
  Object.assign(component, { reported, level, basis, issuers });
}

/** @type {(component: Component) => Source} The reported origin if there is one, else the recorded one. */
export function saidOf(component) {
  const { reported: r } = component;
  if (!r) return component;
  const place = r.kind && { kind: r.kind, countries: r.countries };
  return { ...component, ...place, producer: component.producer ?? r.producer, refiner: component.refiner ?? r.refiner };
}

/** @type {(component: Component, paper: Paper, part: Goods) => void} Applies a document about all of the component. */
export function takeReport(component, paper, part) {
  const said = statedSource(paper), byIssuer = paper.basis === ISSUER, before = component.reported;
  if (!(paper.byOwner || byIssuer) || !stands(paper) || paper.subject.contradicted || !saysSomething(said)) return;
  if (before && !paper.dismissed && revises(paper, before)) (component.past.revisions ??= []).push({ paper, before });
  const narrows = [...component.mixedIn, ...countriesOf(mainSources(part))].some(code => !said.countries.includes(code));
  if (said.kind && narrows) return;
  const level = byIssuer ? levelGiven(paper, 'origin') || levelGiven(paper, 'producer') : STATED;
  let report = { ...said, level, basis: paper.basis, issuers: paper.issuers, paper };
  if (before) {
    const differs = placesDiffer(before, said);
    if (differs) component.past.warnings.push({ code: 'contrary_finding', event: paper, paper });
    if (before.basis === ISSUER && !byIssuer) return;
    if (!differs && (before.basis === ISSUER) === byIssuer) report = completed(report, before);
  }
  setReported(component, report);
}

/** @type {(paper: Paper, before: Source) => boolean} A laboratory may narrow a list of countries; a supplier may not. */
function revises(paper, before) {
  const said = statedSource(paper), differ = (a = '', b = '') => Boolean(a && b) && !hasName([a], b);
  const narrows = paper.body.kind !== 'supplier_declaration' && said.countries.every(code => before.countries.includes(code));
  return placesDiffer(before, said) || differ(String(before.countries), String(said.countries)) && !narrows ||
    differ(before.producer, said.producer) || differ(before.refiner, said.refiner) || differ(before.refiner_id, said.refiner_id);
}

/** @type {(report: Report, before: Report) => Report} */
function completed(report, before) {
  const { kind, countries } = report.kind ? report : before, { refiner, refiner_id } = report.refiner ? report : before;
  const whole = { ...report, kind, countries, refiner, refiner_id, producer: report.producer ?? before.producer };
  return sourceKey(whole) === sourceKey(report) ? report : { ...whole, ...weakestOf([report, before]) };
}

/** @type {(a?: Report, b?: Report) => Report | undefined} What two reports allow to be said of their goods together. */
export function mixReports(a, b) {
  if (!a || !b) return undefined;
  const alike = familyOf(a) === familyOf(b), sameRefiner = a.refiner === b.refiner && a.refiner_id === b.refiner_id;
  const mixed = {
    kind: a.kind === b.kind ? a.kind : alike ? 'mined' : undefined,
    countries: alike && a.countries.length && b.countries.length ? countriesOf([a, b]) : [],
    producer: a.producer === b.producer ? a.producer : undefined,
    ...sameRefiner && { refiner: a.refiner, refiner_id: a.refiner_id },
  };
  return saysSomething(mixed) ? { ...mixed, ...weakestOf([a, b]), paper: b.paper.index > a.paper.index ? b.paper : a.paper } : undefined;
}
