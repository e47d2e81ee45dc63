// What the page shows of one verified item.
import { hex, unique } from './bytes.js';
import { concernOf, concernsOf, isAdverse } from './concerns.js';
import { concernText } from './concerntext.js';
import { movesTitle, sellsOutside } from './custody.js';
import { drawing, el, facts, section } from './dom.js';
import { partsOf, upstreamChecked, upstreamOf, warningsOf, weakest } from './goods.js';
import { fingerprintOf } from './link.js';
import { findsOtherNature, stands } from './papers.js';
import { routeOf, stagesOf } from './route.js';
import { schema } from './schema.js';
import { levels } from './sources.js';
import { wordOfPaper } from './standing.js';
import { papersOfPart, treatmentsOf, undisclosedTreatments } from './treatments.js';
import { concernView, confirmedAt, statusOf } from './verdict.js';
import { capital, country, day, isStone, listed, nameOf, numbersOf, originLines, outsiderName, phrase, qualified } from './words.js';
import { changesOf, documentName, gradingLines, shownPaper, sourcesOf, stepOf, stonesOf, weightTogether, weight } from './words.js';
import { lossOf, partLabel, routeText, treatmentWords, whoSays, withArticle, withUnknownTreatments, word } from './words.js';

const drawnMax = 40;
const warningText = warning => concernText(concernOf(warning));
export const shopNote = shop => `The shop chose the name "${shop}" itself. Nobody has checked it.`;
export const recoveriesText = ({ recoveries }) =>
  recoveries.map(({ time, lost }) => `${day(time)}, after a breakdown or a fork. Entries lost: ${lost ? `at least ${lost}` : 'number unknown'}.`).join(' ');
export const sellerNote = '“The seller” is the business that made the statement or filed the document. It may be an earlier supplier.';

/** `record` has the verified `state` and its `file`. */
export function pieceView(item, record) {
  const numbers = numbersOf(item.goods), contrary = contraryPapers(item);
  const marks = numbers.length ? `the number ${listed(numbers.slice(0, 3))}` : 'description';
  const compare = item.goods.mass ? `its weight and ${marks}` : numbers.length ? marks : `its ${marks}`;
  return el('div.told',
    el('section',
      el('div.what', picture(item.goods), el('h2.name', capital(nameOf(item.goods)))),
      firstFacts(item, record),
      el('p', el('strong', 'Is it this piece? '), `A record can be copied. A jeweler can compare ${compare} with the piece in your hand.`)),
    section('Where it has been', el('ol.way', wayOf(item, record))),
    el('div.stack',
      (item.inputs.length || item.goods.bill.length) && section('What it is made of', el('ul.tree', lineageOf(item, new Set()))),
      vouchers(item, contrary),
      documents(item, contrary),
      aboutRecord(item, record)));
}

export function picture(goods, own) {
  if (goods.form === 'piece') {
    if (/\bring\b/i.test(own)) return drawing('cut-ring', 'cut');
    goods = stonesOf(goods)[0] ?? goods;
  }
  const single = goods.stage === 'rough' ? 'rough' : goods.material === 'pearl' ? 'pearl' : goods.description.shape;
  const name = !isStone(goods) ? 'metal' : goods.count > 1 ? 'parcel' : single;
  return drawing(document.getElementById(`cut-${name}`) ? `cut-${name}` : 'cut-stone', 'cut');
}

function partyName(id, { state }) {
  const party = state.parties.get(id);
  const unnamed = `${withArticle(word('Role', party.role) ?? 'member')} in ${country(party.country)}`;
  return party.association ?? party.accreditation?.issuer.name ?? unnamed;
}

function firstFacts(item, record) {
  const { state } = record, concerns = concernsOf(item), status = statusOf(item, concerns);
  let outer = item;
  while (outer.within) outer = outer.within;
  const events = outer.events.filter(({ voided }) => !voided).reverse(), asOf = day(confirmedAt(item) ?? events[0].time);
  const sale = events.find(e => e.type === 'release' ? sellsOutside(e.body) : e.moved === outer && movesTitle(e.accepted));
  const holder = state.parties.has(outer.holder) ? partyName(outer.holder, record) : outsiderName(events.find(e => e.type === 'release').body);
  const inRepair = state.parties.has(outer.holder) && !state.parties.has(outer.owners[0]);
  const parts = partsOf(item.goods), notes = concerns.filter(concern => !isAdverse(concern));
  const without = code => parts.filter(part => !treatmentsOf(part).includes(code));
  const treated = parts.flatMap(part => treatmentsOf(part).map(code => `${partLabel(part, without(code))}: ${treatmentWords([code])}`));
  const corrections = upstreamOf(item).flatMap(up => up.corrections ?? []).flatMap(event => {
    const changes = changesOf(event, 'origin'); // that is a warning
    return changes.length ? `On ${day(event.time)}: ${changes.join('; ')}.` : [];
  });
  const origins = originLines(item.goods), namesSeller = [...origins, ...gradingLines(item.goods)].some(line => line.includes('the seller'));
  const paragraphs = texts => texts.length && unique(texts).slice(0, drawnMax).map(text => el('p', text));
  return facts({
    'Status': status ? el('strong.bad', status) : phrase('Not reported lost or stolen, not disputed', `up to ${asOf}`),
    'Total weight': item.goods.form === 'piece' && item.goods.mass > 0 && weight(item.goods),
    'Origin': [...origins.map(line => el('p', line)), ...namesSeller ? [el('p.soft', sellerNote)] : []],
    'Treatment': capital(withUnknownTreatments(unique(treated).join('; '), parts, part => treatmentsOf(part).length > 0)),
    'Route': capital(routeText(routeOf(parts.flatMap(stagesOf), state.parties))),
    'Grading': paragraphs(gradingLines(item.goods)),
    'Corrected': paragraphs(corrections),
    'Good to know': notes.length && notes.slice(0, drawnMax).map(note => concernView('p', note)),
    [sale?.body?.reason === 'sold' ? 'Last passed on' : 'Last sold']:
      sale && `${day(sale.time)} by ${partyName(sale.accepted?.from ?? sale.party, record)}`,
    'Held by': `${capital(holder)}${inRepair ? ', for repair' : ''}, as of ${asOf}`,
    'This record': schema.concerns.lacks_late_news,
    'Ledger fingerprint': el('code', fingerprintOf(state.ledger)),
    'Ledger restored': recoveriesText(state),
  });
}

const reviewFate = ({ type, body }, state) => {
  const paper = type === 'attest_review' && body.outcome === 'confirmed' && state.events.get(body.attestation);
  return paper && !stands(paper) ? '; that document no longer counts' : '';
};

/** Follows the item and each part set in it back to where its record begins; of a lot, the main input and the earliest. */
function wayOf(item, record) {
  const about = new Map(), followed = [item];
  for (const part of followed) {
    if (followed.length < drawnMax) followed.push(...part.goods.children);
    for (let at = part, until = Infinity; at; at = at.goods.children.length ? null : mainInput(at)) {
      for (const event of at.events) if (event.index < until && (event.moved ?? at) === at && !about.has(event)) about.set(event, at);
      until = at.events[0].index;
    }
  }
  const registered = upstreamOf(item).filter(({ events }) => events[0].type === 'item_register').sort((a, b) => a.events[0].index - b.events[0].index);
  about.set(registered[0].events[0], registered[0]);
  return [...about].filter(([{ voided, body }]) => !voided && !body.never_left).sort(([a], [b]) => a.index - b.index).map(([event, at]) => {
    if (event.type === 'item_register') return beginning(at, event, record, registered.length > 1);
    const heading = stepOf(event, partyName(event.party, record)) + reviewFate(event, record.state), which = followed.length > 2 && at !== item && `: ${nameOf(at.whole)}`;
    const changes = event.type === 'correct' ? changesOf(event).join('; ') : lossOf(event);
    return heading && el('li', el('h3', heading), el('p', day(event.time) + (which || '')), changes && el('p', capital(changes)));
  });
}

function mainInput({ events: [making], inputs }) {
  const size = ({ goods }) => isStone(goods) ? goods.mass / (goods.count || 1) : -1 / goods.mass;
  return inputs.filter(input => making.named.includes(input)).sort((a, b) => size(b) - size(a))[0];
}

function beginning({ whole: goods }, { body, party, time }, record, several) {
  const who = partyName(party, record), text = `${day(time)}: ${nameOf(goods)}`;
  if (body.acquisition === 'produced') return el('li', el('h3', `Produced by ${who}`), el('p', text));
  return el('li.unknown',
    el('h3', `The record ${several ? 'of one part ' : ''}begins with ${who}`),
    el('p', `${text}, ${word('Acquisition', body.acquisition)}`),
    body.earlier_item && el('p', `${capital(who)} says that it has an earlier record on this ledger. Nobody has checked that.` +
      ' Who had it between the two records is not known.'));
}

function lineageOf(item, drawn) {
  const again = drawn.has(item), goods = drawn.size && !item.within ? item.whole : item.goods, branches = [];
  const box = (of, note) => el('div', picture(of), el('p', capital(nameOf(of)), note && el('span.soft', note)));
  const known = of => of.form !== 'piece' && originLines(of).find(line => line !== 'Not known');
  drawn.add(item);
  if (again) return el('li', box(goods, 'The same as above'));
  // The parcel that a part was taken from is no part of the piece.
  const isCut = item.events[0].body.process === 'cut';
  const inputs = goods.form === 'piece' ? goods.children : drawn.size > 1 && item.within && !isCut ? [] : item.inputs;
  for (const input of inputs) if (drawn.size < drawnMax) branches.push(lineageOf(input, drawn));
  if (branches.length < inputs.length) branches.push(el('li', el('div', el('p.soft', `${inputs.length - branches.length} more, in the proof`))));
  branches.push(...goods.bill.map(line => el('li', box(line, known(line)))));
  return el('li', box(goods, !inputs.length && known(goods)), branches.length && el('ul', branches));
}

const papersOf = item => unique(upstreamOf(item).flatMap(({ events }) => events)).filter(event => event.type === 'attest');

function paperTitle({ body, about }) {
  const part = body.bill_line ? about.goods.bill[body.bill_line - 1] : body.part && about.goods;
  return capital(phrase(word('DocumentKind', body.kind), shownPaper(body).number, part && part.form !== 'piece' && `on the ${qualified(part)}`));
}

/** The documents that contradict the record of an item, or an earlier document. */
function contraryPapers(item) {
  const treated = partsOf(item.goods).flatMap(part => papersOfPart(part).filter(paper => undisclosedTreatments(paper, part).length));
  const revising = concernsOf(item).filter(({ code }) => code === 'documents-differ').map(({ paper }) => paper);
  const isContrary = paper => paper.subject.contradicted || findsOtherNature(paper) || treated.includes(paper) || revising.includes(paper);
  return papersOf(item).filter(paper => stands(paper) && isContrary(paper));
}

/** Only accredited issuers vouch, and none that reported against the goods. */
function vouchers(item, contrary) {
  const vouched = new Map();
  for (const paper of papersOf(item).filter(stands)) {
    for (const issuer of paper.issuers) vouched.set(issuer.party, { issuer, titles: [...vouched.get(issuer.party)?.titles ?? [], paperTitle(paper)] });
  }
  for (const { party } of contrary.flatMap(paper => paper.issuers)) vouched.delete(party);
  const entry = ({ issuer, titles }) =>
    el('li', el('h3', issuer.name), el('p', `Accredited by ${listed(issuer.associations)}. ${unique(titles).slice(0, drawnMax).join('; ')}.`));
  const former = unique(papersOf(item).flatMap(paper => paper.signatures).filter(({ denies }) => !denies).map(({ issuer }) => issuer.name));
  const nobody = contrary.some(paper => paper.issuers.length) ? 'Nobody. An accredited issuer has reported against this record.' :
    former.length ? `Nobody now. What ${listed(former)} signed or confirmed no longer counts.` :
    'No accredited laboratory or refiner has confirmed a document that is shown here.';
  return section('Who vouches for it', vouched.size ? el('ul.vouch', [...vouched.values()].slice(0, drawnMax).map(entry)) : el('p.soft', nobody));
}

/** Whether a document counts, and whose word it is. */
function standingText(paper) {
  if (stands(paper)) {
    if (paper.issuers.length) return `${capital(whoSays(wordOfPaper(paper)))}.`;
    return paper.body.own ? "The seller's own paper." : `A copy of ${documentName(paper)} that the seller filed; not checked with its issuer.`;
  }
  const [code, event] = Object.entries({ withdrawn: paper.withdrawn, denied: paper.denied, issuer_revoked: paper.issuerRevoked }).find(([, by]) => by) ?? [];
  if (paper.unconfirmed) return 'It does not count: it was filed by somebody who neither owned nor held the goods.';
  return `It does not count. ${warningText({ code, event, paper, advisory: event ? undefined : paper.advised })}`;
}

function documents(item, contrary) {
  const papers = papersOf(item).filter(paper => !paper.unconfirmed);
  const entry = paper => el('li', el('h3', paperTitle(paper)), el('p', contrary.includes(paper) && 'It differs from the record. ', standingText(paper)));
  return papers.length && section('Documents on record', el('ul.vouch', papers.slice(0, drawnMax).map(entry)));
}

/** Says whether a file with this SHA-256 is on the record of the items. */
export function fileView(items, name, hash) {
  const papers = unique(items.flatMap(papersOf)).filter(paper => !paper.unconfirmed && paper.body.document_sha256 === hash);
  if (!papers.length) {
    return [el('p', el('strong.bad', 'Not on record. '), `No document of this record is the file "${name}". A new scan or a copy saved again is another file.`)];
  }
  const recalls = items.flatMap(item => warningsOf(item.goods)).filter(({ code }) => code === 'recalled');
  return papers.slice(0, drawnMax).map(paper => {
    const recall = recalls.find(warning => warning.paper === paper || warning.event.body.document_sha256 === hash && !warning.advisory);
    const counts = stands(paper) && !recall, unchecked = counts && !items.every(upstreamChecked) && 'Whether it was withdrawn later is not checked.';
    return el('p',
      counts ? el('strong', 'On record. ') : el('strong.bad', 'On record, but discredited. '),
      phrase(`"${name}" is the file of: ${paperTitle(paper)}.`, recall ? `It does not count. ${warningText(recall)}` : standingText(paper), unchecked));
  });
}

function aboutRecord(item, { state, file }) {
  const { goods } = item, level = weakest(partsOf(goods).flatMap(sourcesOf));
  const download = Object.assign(el('a', 'Download'), { href: URL.createObjectURL(file), download: 'piece.custody' });
  const signers = `${state.confirmedBy.length} of ${state.policy.nodes.length} trade associations: ${listed(state.confirmedBy)}`;
  return section('Who keeps the record',
    el('p', `Signed by ${signers}. They confirm who recorded what, and when. They have not checked origin or grades.`),
    state.witnesses && el('p', `Witnessed by ${listed(state.witnesses)}, as your policy file demands.`),
    el('p', 'Your device checked the entries themselves.'),
    el('details', el('summary', 'For customs, insurers and auditors'), facts({
      'Tariff': goods.hs_code && `HS ${goods.hs_code.slice(0, 4)}.${goods.hs_code.slice(4)}`,
      'Weight': capital(goods.mass ? weightTogether([goods]) : weight(goods)),
      'Numbers': numbersOf(goods).join(', '),
      'Made in': goods.processed_in && country(goods.processed_in),
      'Customs origin': goods.customs_origin && country(goods.customs_origin),
      'Evidence': levels[level] && level > 0 && `${capital(word('Evidence', levels[level]))}, for the origin of its weakest part`,
      'Ledger': [`${state.name}, ${state.note.size} entries, root `, el('code', hex(state.note.root))],
      'Proof': [download, ` (${Math.ceil(file.size / 1000)} KB), to be checked without a network`],
    })));
}
