// What the page shows of one verified item.
import { hex, unique } from './bytes.js';
import { movesTitle, sellsOutside } from './custody.js';
import { drawing, el, facts, section } from './dom.js';
import { partsOf, upstreamOf, warningsOf } from './goods.js';
import { stands } from './papers.js';
import { schema } from './schema.js';
import { alertHeadings, alertsOf, confirmedAt, isDoubt } from './verdict.js';
import { capital, country, day, isStone, listed, nameOf, noun, numbersOf, originLines, outsiderName, phrase } from './words.js';
import { accredited, issuerName, shownPaper, stepOf, stonesOf, warningText, weight, withArticle, word } from './words.js';

const drawnMax = 40;

/** `record` has the verified `state` and its `file`; from a node also the `link` and the alerts `since`. */
export function pieceView(item, record) {
  const numbers = numbersOf(item.goods);
  const marks = numbers.length ? `the number ${listed(numbers.slice(0, 3))}` : 'description';
  const compare = item.goods.mass ? `its weight and ${marks}` : numbers.length ? marks : `its ${marks}`;
  return el('div.told',
    el('section',
      el('div.what', picture(item.goods, record.link?.piece), el('h2.name', capital(nameOf(item.goods, record.link?.piece)))),
      firstFacts(item, record),
      el('p', el('strong', 'Is it this piece? '), `A record can be copied. A jeweler can compare ${compare} with the piece in your hand.`)),
    section('Where it has been', el('ol.way', wayOf(item, record))),
    el('div.stack',
      (item.inputs.length || item.goods.bill.length) && section('What it is made of', el('ul.tree', lineageOf(item, new Set(), record.link?.piece))),
      vouchers(item, record)));
}

function picture(goods, own) {
  if (goods.form === 'piece') {
    if (/\bring\b/i.test(own)) return drawing('cut-ring', 'cut');
    goods = stonesOf(goods)[0] ?? goods;
  }
  const single = goods.stage === 'rough' ? 'rough' : goods.material === 'pearl' ? 'pearl' : goods.description.shape;
  const name = !isStone(goods) ? 'metal' : goods.count > 1 ? 'parcel' : single;
  return drawing(document.getElementById(`cut-${name}`) ? `cut-${name}` : 'cut-stone', 'cut');
}

function partyName(id, { state, link }) {
  const party = state.parties.get(id);
  if (link?.shop && link.party === id) return `${link.shop}, ${country(party.country)}`;
  const unnamed = `${withArticle(word('Role', party.role) ?? 'member')} in ${country(party.country)}`;
  return party.association ?? party.accreditation?.issuer.name ?? unnamed;
}

function firstFacts(item, record) {
  const { state, since } = record, alerts = alertsOf(item, since).filter(alert => !isDoubt(alert));
  let outer = item;
  while (outer.within) outer = outer.within;
  const events = [...outer.events].reverse(), asOf = day(confirmedAt(item) ?? events[0].time);
  const sale = events.find(e => e.type === 'release' ? sellsOutside(e.body) : e.moved === outer && movesTitle(e.accepted));
  const holder = state.parties.has(outer.holder) ? partyName(outer.holder, record) : outsiderName(events.find(e => e.type === 'release').body);
  const inRepair = state.parties.has(outer.holder) && !state.parties.has(outer.owners[0]);
  const treated = partsOf(item.goods).flatMap(part => part.treatments.map(code => `${noun(part)}: ${schema.treatments[code]}`));
  const calm = alertsOf(item, since).length ? 'Not reported' : 'Not reported, not disputed';
  const warnings = unique(warningsOf(item.goods).map(warningText));
  return facts({
    'Lost or stolen': alerts.length ? el('strong.bad', alertHeadings(alerts)) : phrase(calm, !since && `up to ${asOf}`),
    'Origin': originLines(item.goods).map(line => el('p', line)),
    'Take note': warnings.length && warnings.slice(0, drawnMax).map(text => el('p', text)),
    'Treatment': capital(unique(treated).join('; ')),
    'Last sold': sale && `${day(sale.time)} by ${partyName(sale.accepted?.from ?? sale.party, record)}`,
    'Held by': `${capital(holder)}${inRepair ? ', for repair' : ''}, as of ${asOf}`,
    'Record ends': since && !state.parties.has(outer.owners[0]) && 'At the sale. Later repairs and changes of weight are not shown.',
    'Confirmed by': `${state.confirmedBy.length} of ${state.policy.nodes.length} trade associations`,
    'Ledger restored': state.recoveries.map(({ time, lost }) => `${day(time)}, after a breakdown. Entries lost: ${lost || 'none known'}.`).join(' '),
  });
}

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
  return [...about].sort(([a], [b]) => a.index - b.index).map(([event, at]) => {
    if (event.type === 'item_register') return beginning(at, event, record, registered.length > 1);
    const heading = stepOf(event, partyName(event.party, record)), which = followed.length > 2 && at !== item && `: ${nameOf(at.whole)}`;
    return heading && el('li', el('h3', heading), el('p', day(event.time) + (which || '')));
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
    body.earlier_item && el('p', `${capital(who)} says that it has an earlier record on this ledger. Nobody has checked that.`));
}

function lineageOf(item, drawn, own) {
  const again = drawn.has(item), goods = drawn.size && !item.within ? item.whole : item.goods, branches = [];
  const box = (of, note, name) => el('div', picture(of, name), el('p', capital(nameOf(of, name)), note && el('span.soft', note)));
  const known = of => of.form !== 'piece' && originLines(of).find(line => line !== 'Not known');
  drawn.add(item);
  if (again) return el('li', box(goods, 'The same as above'));
  const inputs = goods.children.length ? goods.children : item.inputs;
  for (const input of inputs) if (drawn.size < drawnMax) branches.push(lineageOf(input, drawn));
  if (branches.length < inputs.length) branches.push(el('li', el('div', el('p.soft', `${inputs.length - branches.length} more, in the proof`))));
  branches.push(...goods.bill.map(line => el('li', box(line, known(line)))));
  return el('li', box(goods, !inputs.length && known(goods), own), branches.length && el('ul', branches));
}

/** Returns the heading and text for a document. `who` filed it. */
function paperTexts(paper, who) {
  const { body, about, issuers } = paper, part = body.bill_line ? about.goods.bill[body.bill_line - 1] : body.part && about.goods;
  const name = phrase(word('DocumentKind', body.kind), shownPaper(body).number, part && part.form !== 'piece' && `on the ${noun(part)}`);
  const sentences = [phrase(name, !body.own && `(a copy, filed by ${who})`), issuers.length && `${body.own ? 'Signed' : 'Confirmed'} by ${accredited(issuers)}`];
  return [issuerName(paper, who), sentences.filter(Boolean).join('. ')].map(capital);
}

function vouchers(item, record) {
  const { state, link, since, file } = record, { goods } = item;
  const papers = upstreamOf(item).flatMap(({ events }) => events).filter(event => event.type === 'attest' && stands(event));
  const voucher = (name, text) => el('li', el('h3', name), el('p', text));
  const download = Object.assign(el('a', 'Download'), { href: URL.createObjectURL(file), download: 'piece.custody' });
  return section('Who vouches for it',
    el('ul.vouch',
      voucher(listed(state.confirmedBy), 'Trade associations. Each keeps the whole ledger, and confirmed this record.'),
      unique(papers).slice(0, drawnMax).map(paper => voucher(...paperTexts(paper, partyName(paper.party, record)))),
      link?.shop && voucher(link.shop, 'Signed this link, under a name of its own choosing.')),
    el('details', el('summary', 'For customs, insurers and auditors'), facts({
      'Tariff': goods.hs_code && `HS ${goods.hs_code.slice(0, 4)}.${goods.hs_code.slice(4)}`,
      'Weight': capital(weight(goods)),
      'Numbers': numbersOf(goods).join(', '),
      'Made in': goods.processed_in && country(goods.processed_in),
      'Customs origin': goods.customs_origin && country(goods.customs_origin),
      'Evidence': 'Stated: somebody says so. Documented: a paper says so. Examined: a laboratory found so.',
      'Loss and theft': since && !confirmedAt(item) && 'What was reported after the last entry shown is the word of this web site, not proven.',
      'Ledger': [`${state.name}, ${state.note.size} entries, root `, el('code', hex(state.note.root))],
      'Proof': [download, ` (${Math.ceil(file.size / 1000)} KB), to be checked without a network`],
    })));
}
