// Keeps an open page current: the count of what waits, new arrivals, and the content of Today, Shipments and Backup.

const FIRST_MS = 1000;
const POLL_MS = 4000;
const HIDDEN_POLL_MS = 30000;
const TIMEOUT_MS = 20000;

/**
 * Fetches and parses a page.
 * @param {string} address
 * @returns {Promise<Document | null>} null if the program does not answer, or answers with an error
 */
export async function load(address) {
  try {
    const answer = await fetch(address, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    return answer.ok ? new DOMParser().parseFromString(await answer.text(), 'text/html') : null;
  } catch {
    return null;
  }
}

/**
 * @param {string} id of an element that the frame always has
 * @param {Document} page
 */
const part = (id, page = document) => /** @type {HTMLElement} */ (page.getElementById(id));

/**
 * Returns a block's markup without the ids that are new in each answer.
 * @param {Element} block
 */
const markupOf = block => block.outerHTML.replace(/name="request-id" value="\w*"/g, '');

/** The markup that each block had when it came. @type {WeakMap<Element, string>} */
const original = new WeakMap([...part('content').children].map(block => [block, markupOf(block)]));

/** @type {WeakSet<Element>} */
const edited = new WeakSet();
addEventListener('input', ({ target }) => {
  const block = /** @type {Element} */ (target).closest('#content > *');
  if (block) edited.add(block);
});

/**
 * Replaces the blocks that have changed, unless the person is using one of them or pointing at a button.
 * @param {HTMLElement} shown
 * @param {HTMLElement} next
 * @returns {boolean} whether shown is current now
 */
function merge(shown, next) {
  const stale = [...shown.children];
  const blocks = [...next.children].map(block => {
    const markup = markupOf(block), at = stale.findIndex(old => original.get(old) === markup);
    original.set(block, markup);
    return at < 0 ? block : stale.splice(at, 1)[0];
  });
  if (!stale.length && blocks.length === shown.children.length) return true;
  const inUse = stale.some(block => block.contains(document.activeElement) || edited.has(block));
  // A button that signs must not move under a pointer, nor come to stand for other terms.
  const forms = blocks.flatMap(block => [...block.querySelectorAll('form')]).map(markupOf);
  const termsChanged = stale.some(block => [...block.querySelectorAll('form')].some(form => !forms.includes(markupOf(form))));
  if (inUse || termsChanged || shown.querySelector('button:hover, :active') || document.body.ariaBusy) return false;
  for (const block of stale) block.remove();
  blocks.reduceRight((/** @type {Element | null} */ after, block) => {
    if (block.parentNode !== shown) shown.insertBefore(block, after);
    return block;
  }, null);
  return true;
}

/**
 * Copies an element's content if it differs, so that a screen reader says it once.
 * @param {HTMLElement} shown
 * @param {Element} next
 */
function copy(shown, next) {
  if (shown.innerHTML !== next.innerHTML) shown.replaceChildren(...next.cloneNode(true).childNodes);
}

const title = document.title.replace(/^\(\d+\) /, '');
let seen = part('news').dataset.seen;
let version = '';

async function update() {
  const page = await load(`news?seen=${seen}`);
  const report = page?.getElementById('report');
  if (!page || !report) {
    copy(part('current'), /** @type {HTMLTemplateElement} */ (part('closed')).content.children[0]);
    return;
  }
  for (const id of ['current', 'waiting', 'as-of', 'arrivals']) copy(part(id), part(id, page));
  const { waiting, arrived, version: latest = '' } = report.dataset;
  document.title = waiting === '0' ? title : `(${waiting}) ${title}`;
  part('dismiss').hidden = arrived === seen;
  part('dismiss').onclick = () => {
    seen = arrived;
    part('arrivals').replaceChildren();
    part('dismiss').hidden = true;
    part('main').focus({ preventScroll: true });
  };
  if (latest !== version && 'live' in part('content').dataset) {
    const next = await load(location.href);
    if (!next) return;
    part('changed').hidden = merge(part('content'), part('content', next));
    if (part('changed').hidden) version = latest;
  }
}

/** @type {ReturnType<typeof setTimeout> | null} null during an update */
let timer = setTimeout(poll, FIRST_MS);

async function poll() {
  timer = null;
  try {
    await update();
  } finally {
    timer = setTimeout(poll, document.hidden ? HIDDEN_POLL_MS : POLL_MS);
  }
}

document.addEventListener('visibilitychange', () => {
  if (document.hidden || timer === null) return;
  clearTimeout(timer);
  poll();
});
