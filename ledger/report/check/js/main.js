// Checks what a node put into the page, or the files that a reader drops on it.
import { demand, hex, unbase64 } from './bytes.js';
import { parsePolicyFile } from './checkpoint.js';
import { bundleBytesMax } from './format.js';
import { traceGoods, upstreamOf } from './goods.js';
import { verifyLink } from './link.js';
import { pieceView } from './piece.js';
import { sha256 } from './sha2.js';
import { refusalView, verdictView } from './verdict.js';
import { verifyBundle } from './verify.js';

const result = document.getElementById('result');
const chooser = document.getElementById('bundle');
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

async function recordView(file, token) {
  const state = await verifyBundle(await contentOf(file), await chosenTrust());
  traceGoods(state);
  const link = token && await verifyLink(token, state), since = link && result.dataset.alerts.split(' ');
  const items = link ? [link.item] : shownItems(state);
  demand(items.length, 'form', 'the file is about no piece');
  return [verdictView(items, since), ...items.map(item => pieceView(item, { state, file, link, since }))];
}

let latest;

async function show(file, token) {
  const started = performance.now(), view = latest = recordView(file, token).catch(refusalView);
  result.setAttribute('aria-busy', 'true');
  const elements = await view;
  if (view !== latest) return; // another file was chosen meanwhile
  result.replaceChildren(...elements);
  result.removeAttribute('aria-busy');
  document.title = result.querySelector('h1').textContent;
  scrollTo(0, 0);
  performance.measure('check', { start: started });
}

if (chooser) {
  const showChosen = () => chooser.files.length && show(chooser.files[0]);
  addEventListener('change', showChosen);
  addEventListener('dragover', event => event.preventDefault());
  addEventListener('drop', event => {
    event.preventDefault();
    chooser.files = event.dataTransfer.files;
    showChosen();
  });
} else {
  show(new Blob([unbase64(result.dataset.bundle)]), location.pathname.split('/').at(-1));
}
