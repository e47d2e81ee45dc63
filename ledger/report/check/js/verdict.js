// The band on top of the page. Green means that all is well, not merely that the signatures hold.
import { unique } from './bytes.js';
import { drawing, el, section } from './dom.js';
import { upstreamOf, warningsOf } from './goods.js';
import { findsOtherNature } from './papers.js';
import { capital, day, listed } from './words.js';

/** Heading and clause of each alert, the gravest first. */
const alertWords = {
  stolen: ['Reported stolen', 'the piece is reported stolen'],
  'stolen-number': ['Number reported stolen', 'goods that had the same number first are reported stolen'],
  lost: ['Reported lost', 'the piece is reported lost'],
  held: ['On hold', 'an authority has put the piece on hold'],
  disputed: ['Disputed', 'there is an open dispute about the piece'],
  contested: ['Number used twice', 'another piece on the ledger has the same number'],
  voided: ['Withdrawn', 'the registration was taken back'],
  destroyed: ['Destroyed', 'the piece is reported destroyed'],
  consumed: ['No longer exists', 'the piece was made into something else'],
  recalled: ['Recalled', 'the associations have recalled the piece or goods that are in it'],
  finding: ['In doubt', 'a laboratory found stones of another kind in it, or in the lot it came from'],
  contradicted: ['Origin in doubt', 'a document names another origin than the record'],
  discredited: ['Document in doubt', 'a document about it is discredited'],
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

function warningAlert({ code, paper }) {
  if (code === 'contrary_finding') return findsOtherNature(paper) ? 'finding' : 'contradicted';
  return { recalled: 'recalled', denied: 'discredited', issuer_revoked: 'discredited' }[code];
}

/** Whether an alert is about the origin or nature of goods, not about who may have them. */
export const isDoubt = alert => ['recalled', 'finding', 'contradicted', 'discredited'].includes(alert);

/** The alerts of an item, of what is set in it and of what it is set in. `since` are those that the node adds. */
export function alertsOf(item, since = []) {
  const together = new Set([item]);
  for (const part of together) {
    for (const child of part.goods.children) if (child.within === part) together.add(child);
    if (part.within) together.add(part.within);
  }
  const raised = [...together].flatMap(part => [
    part.status, part.stolen && 'stolen', part.lost && 'lost', part.holds.size && 'held', part.disputes.size && 'disputed',
    part.contested && !since.includes('claimed-first') && 'contested',
  ]);
  raised.push(...warningsOf(item.goods).map(warningAlert));
  // A finding on the rest of a lot is not in the history of what was taken from it before.
  const papers = upstreamOf(item).flatMap(({ events }) => events).filter(event => event.type === 'attest' && !event.body.bill_line && !event.body.part);
  if (papers.some(paper => findsOtherNature(paper) && !paper.unconfirmed && !paper.withdrawn && !paper.denied && !paper.dismissed)) raised.push('finding');
  return Object.keys(alertWords).filter(alert => raised.includes(alert) || since.includes(alert));
}

export const alertHeadings = alerts => capital(listed(alerts.map(alert => alertWords[alert][0].toLowerCase())));

/** When the associations last confirmed the state of an item; a set stone shares the fate of its piece. */
export const confirmedAt = item => item.within ? item.statedAt && confirmedAt(item.within) : item.statedAt;

function band(tone, sign, heading, text) {
  return el(`header.verdict.${tone}`, el('div', drawing(`sign-${sign}`, 'sign'), el('h1', heading), el('p', text)));
}

export function verdictView(items, since) {
  const alerts = unique(items.flatMap(item => alertsOf(item, since))).map(alert => alertWords[alert]);
  if (alerts.length) {
    const advice = 'Do not buy, insure or clear it before you have asked the association.';
    return band('no', 'alert', alerts[0][0], `The record is genuine, but ${listed(alerts.map(([, clause]) => clause))}. ${advice}`);
  }
  if (since?.includes('claimed-first')) {
    const text = 'This record is genuine. Another record has the same number; this web site says that this one had it first.';
    return band('open', 'alert', 'Number used twice', `${text} Have a jeweler compare the piece with its report.`);
  }
  if (since) return band('yes', 'yes', 'Verified', 'This record is genuine. Your own device has just checked it.');
  if (items.every(confirmedAt)) {
    return band('yes', 'yes', 'Verified', `This record is genuine, and complete up to ${day(items[0].statedAt)}. Your own device checked it.`);
  }
  return band('open', 'yes', 'Verified as far as it goes', 'This record is genuine, but the file does not show whether more has happened since.');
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
