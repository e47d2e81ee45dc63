// The band on top of the page. Green means that all is well, not merely that the signatures hold.
import { listedItem } from './advice.js';
import { unique } from './bytes.js';
import { sellsOutside } from './custody.js';
import { drawing, el, section } from './dom.js';
import { partsOf, upstreamChecked, warningsOf } from './goods.js';
import { findsOtherNature } from './papers.js';
import { ISSUER } from './sources.js';
import { capital, day, listed, sourcesOf } from './words.js';

/** Heading and clause of each alert, the gravest first. */
const alertWords = {
  stolen: ['Reported stolen', 'the piece is reported stolen'],
  'stolen-number': ['Number reported stolen', 'goods that had the same number first are reported stolen'],
  lost: ['Reported lost', 'the piece is reported lost'],
  held: ['On hold', 'an authority has put the piece on hold'],
  upheld: ['Dispute upheld'], // upheldClauses has its ground and day
  disputed: ['Disputed', 'there is an open dispute about the piece'],
  contested: ['Number used twice', 'another piece on the ledger has the same number'],
  voided: ['Withdrawn', 'the registration was taken back'],
  destroyed: ['Destroyed', 'the piece is reported destroyed'],
  consumed: ['No longer exists', 'the piece was made into something else'],
  recalled: ['Recalled', 'the associations have recalled the piece or goods that are in it'],
  finding: ['In doubt', 'a document finds stones of another kind in it, or in the lot it came from'],
  contradicted: ['Origin in doubt', 'a document names another origin than the record'],
  discredited: ['Document in doubt', 'a document about it is discredited'],
  reused: ['Document used twice', 'a document about it was used for other goods too'],
};

const refusalWords = {
  form: 'This file is damaged, or is not the record of a piece.',
  changed: 'This record was changed after it was signed.',
  missing: 'Something was left out of this record.',
  quorum: 'The associations have not confirmed this record.',
  signer: 'An entry is signed by somebody who had no right to.',
  rules: 'An entry breaks the rules of the ledger.',
  trust: 'This record is not from the ledger that this page trusts.',
};

function warningAlert({ code, event, paper, advisory }) {
  if (code === 'contrary_finding') return (advisory ? advisory.finding === 'nature' : findsOtherNature(paper)) ? 'finding' : 'contradicted';
  if (code === 'withdrawn') return (advisory?.finding ?? event.body.reason) !== 'mistake' && 'discredited';
  return { recalled: 'recalled', denied: 'discredited', issuer_revoked: 'discredited', stolen_number: 'stolen-number', reused: 'reused' }[code];
}

/** The item, what is set in it and what it is set in. */
function togetherWith(item) {
  const together = new Set([item]);
  for (const part of together) {
    for (const child of part.goods.children) if (child.within === part) together.add(child);
    if (part.within) together.add(part.within);
  }
  return [...together];
}

const groundWords = { title: 'title (ownership)', custody: 'custody (possession)' };
const groundText = ground => groundWords[ground] ?? ground;

/** A clause for each upheld dispute that still counts. Of one after the record ends, the node tells only the ground. */
function upheldClauses(item, since) {
  const recorded = togetherWith(item).flatMap(part => part.upheld).sort((a, b) => a.index - b.index).map(({ item: id, ground, time }) => {
    const about = id === item.id ? `its ${groundText(ground)}` : `the ${groundText(ground)} of goods in its record`;
    return `associations upheld a dispute about ${about} on ${day(time)}`;
  });
  const later = (since ?? []).filter(alert => alert.startsWith('upheld-'))
    .map(alert => `associations upheld a dispute about its ${groundText(alert.slice('upheld-'.length))} after the last entry shown`);
  return unique([...recorded, ...later]);
}

/** Whether an alert is about the origin or nature of goods, not about who may have them. */
export const isDoubt = alert => ['recalled', 'finding', 'contradicted', 'discredited', 'reused'].includes(alert);

/** The alerts of an item, of what is set in it and of what it is set in. `since` are those that the node adds. */
export function alertsOf(item, since) {
  // Anybody can register a number a second time. Only a node or a list tells that this claim is the later one.
  const raised = togetherWith(item).flatMap(part => [
    part.status, part.stolen && 'stolen', part.lost && 'lost', part.holds.size && 'held', part.disputes.size && 'disputed',
    part.contested && since && !since.includes('claimed-first') && 'contested',
  ]);
  raised.push(...warningsOf(item.goods).map(warningAlert), ...since ?? [], upheldClauses(item, since).length && 'upheld');
  return Object.keys(alertWords).filter(alert => raised.includes(alert));
}

/** Whether accredited issuers confirm the origin of `all` parts, of `some` or of `none`. */
export function originConfirmed(items) {
  const confirmed = items.flatMap(item => partsOf(item.goods)).flatMap(sourcesOf).map(source => source.basis === ISSUER);
  return !confirmed.includes(true) ? 'none' : confirmed.includes(false) ? 'some' : 'all';
}

const originVerdicts = {
  all: 'Its origin is confirmed by an accredited issuer.',
  some: 'An accredited issuer confirms the origin of only some of it.',
  none: 'That does not confirm its origin.',
};

export const alertHeadings = alerts => capital(listed(alerts.map(alert => alertWords[alert][0].toLowerCase())));

/** When the associations last confirmed the state of an item; a set stone shares the fate of its piece. */
export const confirmedAt = item => item.within ? item.statedAt && confirmedAt(item.within) : item.statedAt;

function band(tone, sign, heading, text) {
  return el(`header.verdict.${tone}`, el('div', drawing(`sign-${sign}`, 'sign'), el('h1', heading), el('p', text)));
}

/** Whom to ask about an alert. A consumer has a shop, and no association. */
function adviceOn(item, state) {
  const outer = togetherWith(item).find(({ within }) => !within), [owner] = outer.owners;
  const sale = !state.parties.has(owner) && outer.events.findLast(({ type, body }) => type === 'release' && sellsOutside(body));
  const name = state.parties.get(sale ? sale.party : owner)?.admittedBy;
  const association = `the trade association ${name ?? listed(state.confirmedBy, 'disjunction')}`;
  if (sale?.body?.reason !== 'consumer') return `Do not buy, insure or clear it before you have asked ${association}.`;
  return `If it is yours, ask the shop that sold it. If it is offered to you, first ask ${association}.`;
}

/** `refused` is set if the reader added an advisory file that was left out. */
export function verdictView(items, { state, since, refused }) {
  const alerts = unique(items.flatMap(item => alertsOf(item, since)));
  if (alerts.length) {
    const advice = adviceOn(items.find(item => alertsOf(item, since).length), state);
    const clauses = alerts.flatMap(alert => alert === 'upheld' ? unique(items.flatMap(item => upheldClauses(item, since))) : alertWords[alert][1]);
    return band('no', 'alert', alertWords[alerts[0]][0], `The record is genuine, but ${listed(clauses)}. ${advice}`);
  }
  if (since?.includes('claimed-first')) {
    const text = 'This record is genuine. Another record has the same number; this web site says that this one had it first.';
    return band('open', 'alert', 'Number used twice', `${text} Have a jeweler compare the piece with its report.`);
  }
  if (items.flatMap(togetherWith).some(item => item.contested)) {
    return band('open', 'alert', 'Number used twice', 'This record is genuine. Another record has the same number. Have a jeweler compare the piece with its report.');
  }
  if (items.some(item => warningsOf(item.goods).some(({ code }) => code !== 'downgraded'))) {
    return band('open', 'alert', 'Genuine record, with a warning', 'This record is genuine. Read "Take note" below before you rely on its origin.');
  }
  const origin = originVerdicts[originConfirmed(items)];
  if (!since && !items.every(confirmedAt)) {
    return band('open', 'yes', 'Verified as far as it goes', `This record is genuine, but the file does not show whether more has happened since. ${origin}`);
  }
  if (!items.every(upstreamChecked)) {
    const remedy = refused ? ": the advisory file that you added does not fit; ask for this record's own" : ': add the advisory file';
    const missing = `whether a document behind it was withdrawn later${since ? '' : remedy}`;
    return band('open', 'yes', 'Verified as far as it goes', `This record is genuine, but does not show ${missing}. ${origin}`);
  }
  const upTo = day(Math.min(...items.map(item => since && listedItem(item)?.list.time || confirmedAt(item) || item.statedAt)));
  return band('yes', 'yes', 'Verified record', `This record is genuine, ${since ? 'with no warning' : 'and complete'} up to ${upTo}. ${origin}`);
}

/** Nothing that a refused file claims is shown. */
export function refusalView(error) {
  if (error.kind === 'unable') return [band('open', 'alert', 'Not checked', `This page cannot judge the record. ${capital(error.message)}.`)];
  const steps = [
    'Do not buy, insure or clear the piece on this record.',
    'Scan the code on the paper once more, or ask the seller for a new record.',
    "If it is refused again, tell the seller's trade association.",
  ];
  return [
    band('no', 'no', 'Refused', `${refusalWords[error.kind ?? 'form']} Do not rely on it.`),
    el('div.told',
      section('What is wrong', el('p', `${capital(error.message)}. Nothing else of the file is shown.`)),
      section('What to do', el('ol.steps', steps.map(step => el('li', step))))),
  ];
}
