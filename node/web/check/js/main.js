// Checks what a node put into the page, or the files that a reader drops on it.
import { documentKind, holdsDeclaration } from './archive.js';
import { Refusal, concat, demand, hex, same, unbase64 } from './bytes.js';
import { parsePolicyFile } from './checkpoint.js';
import { declarationView, selfKeptGoodsView } from './declarationview.js';
import { el } from './dom.js';
import { bundleBytesMax, listsMagic } from './format.js';
import { traceGoods, upstreamOf } from './goods.js';
import { verifyLink } from './link.js';
import { fileView, pieceView } from './piece.js';
import { isSelfKept, selfKeptTrust } from './selfkept.js';
import { sha256 } from './sha2.js';
import { splitSigned, summariesMagic, verifySummaries } from './summary.js';
import { listedFileView, summariesView, unlistedFileView } from './summaryview.js';
import { refusalView, summaryNeededView, verdictView } from './verdict.js';
import { verifyBundle, verifyLists } from './verify.js';
import { needsSummary } from './version4.js';

const result = document.getElementById('result');
const chooser = document.getElementById('bundle');
const listChooser = document.getElementById('lists');
const documentChooser = document.getElementById('document');
const documentResult = document.getElementById('document-result');
const trustChooser = document.getElementById('trust');

async function contentOf(file) {
  demand(file.size <= bundleBytesMax, 'form', 'the file is larger than any bundle');
  return new Uint8Array(await file.arrayBuffer());
}

/** A reader's own genesis or policy file counts only from its own field: a forger would send one along with the bundle. */
async function chosenTrust() {
  const [file] = trustChooser?.files ?? [];
  if (!file) return { ledger: result.dataset.ledger };
  const bytes = await contentOf(file), text = await file.text();
  return text.startsWith('{') ? { ledger: hex(sha256(bytes)) } : { policy: parsePolicyFile(text) };
}

/** A bundle may have what its items were made of as subjects too; those appear in the lineage. */
function shownItems({ subjects }) {
  const upstream = new Set(subjects.flatMap(item => upstreamOf(item).slice(1)));
  return subjects.filter(item => !upstream.has(item) || item.status === 'live' && !item.within);
}

/** A list that does not verify is left out, and the reader is told. */
async function recordView(file, lists) {
  const content = await contentOf(file), state = await verifyBundle(content, selfKeptTrust(content) ?? await chosenTrust());
  if (isSelfKept(state.name)) return selfKeptGoodsView(state.subjects.map(subject => ({ subject, state })));
  const useLists = async bytes => demand(await verifyLists(bytes, state), 'missing', 'it is for other goods');
  const refused = lists?.size && await contentOf(lists).then(useLists).then(() => null, error => error);
  if ([...state.events.values()].some(needsSummary)) return { elements: [summaryNeededView(state.subjects)] };
  traceGoods(state);
  const items = shownItems(state);
  demand(items.length, 'form', 'the file is about no piece');
  const problem = refused ? [el('p.under.problem', el('strong.bad', 'The advisory list was left out: '), `${refused.message}.`)] : [];
  return {
    elements: [verdictView(items, { state, refused }), ...problem, ...items.map(item => pieceView(item, { state, file }))],
    findDocument: (name, hash) => fileView(items, name, hash),
  };
}

async function signedView(file, token) {
  const content = await contentOf(file), trust = selfKeptTrust(splitSigned(content, summariesMagic).proof) ?? await chosenTrust();
  const { members, summaries } = await verifySummaries(content, trust);
  if (isSelfKept(members.name)) return selfKeptGoodsView(summaries.map(summary => ({ summary })));
  const link = token && await verifyLink(token, members, summaries), shown = link ? [link.item] : summaries;
  return {
    elements: summariesView(shown, { members, link, address: URL.createObjectURL(file) }),
    findDocument(name, hash) {
      const found = listedFileView(shown, name, hash);
      return found.length ? found : unlistedFileView(shown, name);
    },
  };
}

async function linkView(token) {
  demand(location.protocol !== 'file:', 'unable', 'this is a saved copy of the page; open the link or scan the QR code again');
  demand(token, 'trust', 'the address has no link');
  return signedView(new Blob([unbase64(result.dataset.summary)]), token);
}

let latest, documentFinder, chosenFiles = [];

const asMember = file => ({ name: file.name, size: file.size, read: async () => new Uint8Array(await file.arrayBuffer()) });
const isArchive = async file => /\.zip$/i.test(file.name) || await beginsWith(file, 'PK') && await holdsDeclaration(asMember(file));
const anyOf = async (files, test) => (await Promise.all(files.map(test))).includes(true);

/** A bundle lacks late news, so the page judges goods by the summary that comes beside their bundle, under the same name. */
async function withoutSummarizedBundles(files) {
  const stemOf = file => file.name.replace(/\.[^.]*$/, '');
  const areSummaries = await Promise.all(files.map(file => beginsWith(file, summariesMagic)));
  const areBundles = await Promise.all(files.map(file => beginsWith(file, 'custody-bundle/')));
  const summarized = files.filter((_, i) => areSummaries[i]).map(stemOf);
  return files.filter((file, i) => !areBundles[i] || !summarized.includes(stemOf(file)));
}

async function chosenView(files, lists) {
  if (await anyOf(files, isArchive) || files.some(documentKind)) return declarationView(files.map(asMember), await chosenTrust());
  const proofs = await withoutSummarizedBundles(files), [file] = proofs;
  demand(proofs.length === 1, 'unable', 'choose one proof file, or a proof.zip with its documents');
  return await beginsWith(file, summariesMagic) ? signedView(file) : recordView(file, lists);
}

async function show(pending) {
  const started = performance.now(), view = latest = pending.catch(error => ({ elements: refusalView(error) }));
  result.setAttribute('aria-busy', 'true');
  const { findDocument, elements } = await view;
  if (view !== latest) return; // another file was chosen meanwhile
  documentFinder = findDocument;
  result.replaceChildren(...elements);
  documentResult.replaceChildren();
  documentResult.parentElement.hidden = !findDocument;
  result.removeAttribute('aria-busy');
  document.title = result.querySelector('h1').textContent;
  scrollTo(0, 0);
  performance.measure('check', { start: started });
}

const documentBytesMax = 64 << 20;

async function showDocument(file) {
  const find = documentFinder;
  result.setAttribute('aria-busy', 'true');
  let elements = [el('p', 'This file is empty, or larger than the 64 MB that this page reads.')];
  try {
    if (file.size && file.size <= documentBytesMax) elements = find(file.name, hex(sha256(new Uint8Array(await file.arrayBuffer()))));
  } catch {
    elements = [el('p', 'This file cannot be read.')];
  }
  if (find === documentFinder) documentResult.replaceChildren(...elements);
  result.removeAttribute('aria-busy');
  documentResult.scrollIntoView({ block: 'nearest' });
}

const showChosen = () => chosenFiles.length && show(chosenView(chosenFiles, listChooser?.files[0]));

async function beginsWith(file, text) {
  const magic = concat(text), start = await file.slice(0, magic.length).arrayBuffer().catch(() => {
    throw new Refusal('unable', 'it is a folder, or cannot be read; choose proof.zip, or compress the folder and choose that');
  });
  return same(new Uint8Array(start), magic);
}

function putInto(field, files) {
  const transfer = new DataTransfer();
  for (const file of files) transfer.items.add(file);
  if (field) field.files = transfer.files;
  if (field === chooser) chosenFiles = files;
}

/** Reports whether files are the documents of the archive that was chosen before. */
const joinsArchive = async files => files.every(documentKind) && await anyOf(chosenFiles, isArchive).catch(() => false);

/** Takes the files of the proof's field. */
async function takeProofs(files) {
  const kept = await joinsArchive(files) ? chosenFiles.filter(old => !files.some(file => documentKind(file) === documentKind(old))) : [];
  putInto(chooser, [...kept, ...files]);
  return showChosen();
}

const takeDocument = async files => await joinsArchive(files) ? takeProofs(files) : showDocument(files[0]);

/** Puts each dropped file into its field. Once a record is shown, what is neither a proof nor a list is a document. */
async function takeDropped(files) {
  const isDeclaration = async file =>
    await isArchive(file) && (!documentFinder || /^proof/i.test(file.name) || await holdsDeclaration(asMember(file)));
  if (await anyOf(files, isDeclaration) || await joinsArchive(files)) return takeProofs(files);
  let changed = false;
  for (const file of await withoutSummarizedBundles(files)) {
    const isRecord = !documentFinder || /\.(custody|bundle|summary)$/i.test(file.name) ||
      await beginsWith(file, 'custody-bundle/') || await beginsWith(file, summariesMagic);
    const field = chooser && (await beginsWith(file, listsMagic) ? listChooser : isRecord && chooser);
    putInto(field || documentChooser, [file]);
    if (field) changed = true;
    else if (documentFinder) await showDocument(file);
  }
  if (!changed || !showChosen()) result.removeAttribute('aria-busy');
}

const policyBytesMax = 1 << 20;

async function isPolicyFile(file) {
  const text = file.size <= policyBytesMax ? await file.text().catch(() => '') : '';
  return /^[ \t\ufeff]*log[ \t]+\S+\+[0-9a-f]{8}\+/m.test(text) && /^[ \t]*quorum[ \t]/m.test(text);
}

/** A policy file counts only in its own field. A verdict without it would seem to meet its demands. */
async function refusePolicyFile(files) {
  const found = await Promise.all(files.map(isPolicyFile)), others = files.filter((_, i) => !found[i]);
  if (others.length === files.length) return;
  demand(trustChooser, 'unable', "a QR code's page takes no policy file; reload it, download its proof, and check that on the check page");
  if (others.length) putInto(chooser, others);
  trustChooser.closest('details').open = true;
  throw new Refusal('unable', 'you chose a policy file, which counts only in its own field; choose it under “Which ledger this page trusts”');
}

function receive(files, take) {
  if (!files.length) return;
  result.setAttribute('aria-busy', 'true');
  const chosen = [...files];
  refusePolicyFile(chosen).then(() => take(chosen)).catch(error => show(Promise.reject(error)));
}

addEventListener('change', ({ target }) => {
  if (target === chooser) receive(target.files, takeProofs);
  else if (target === documentChooser) receive(target.files, takeDocument);
  else showChosen();
});
addEventListener('dragover', event => event.preventDefault());
addEventListener('drop', event => {
  event.preventDefault();
  receive(event.dataTransfer.files, takeDropped);
});
if (!chooser) show(linkView(location.pathname.split('/').at(-1)));
