// Takes the codes of a keyboard scanner without leaving the page, so that none is lost while another is on its way.

const batchMax = 50;
const retryMs = 2000;

/** @param {string} id */
const byId = id => /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * Calls take with each code that is entered in a field. Enter does not submit the field's form.
 * @param {HTMLInputElement} field
 * @param {(code: string) => void} take
 */
function listen(field, take) {
  field.addEventListener('keydown', event => {
    if (event.key !== 'Enter') return;
    event.preventDefault();
    const code = field.value.trim();
    field.value = '';
    if (code) take(code);
  });
  field.addEventListener('keypress', event => event.key === 'Enter' && event.preventDefault());
  // A scanner types wherever the focus is.
  document.addEventListener('keydown', event => {
    const isTyped = event.key.length === 1 && event.key !== ' ' && !event.ctrlKey && !event.metaKey;
    if (isTyped && !document.activeElement?.matches('input, select, textarea')) field.focus();
  }, true);
}

/**
 * Saves scans in order. Those not saved yet outlast a reload, and sending one twice is harmless.
 * @param {HTMLInputElement} field
 */
function takeStock(field) {
  /** @type {string[]} */
  const queue = JSON.parse(window.sessionStorage.getItem('scans') ?? '[]');
  const remember = () => window.sessionStorage.setItem('scans', JSON.stringify(queue));
  let isSending = false;

  async function send() {
    if (isSending || queue.length === 0) return;
    isSending = true;
    byId('scans').ariaBusy = 'true';
    const batch = queue.slice(0, batchMax);
    const body = new window.URLSearchParams([['fragment', '1'], ...batch.map(code => ['code', code])]);
    const list = await fetch('stock-take', { method: 'POST', body }).then(answer => answer.ok ? answer.text() : null).catch(() => null);
    isSending = false;
    byId('scans').ariaBusy = null;
    if (list === null) {
      byId('scan-problem').textContent = `Scans not saved yet: ${queue.length}. Keep this page open; it tries again.`;
      setTimeout(send, retryMs);
      return;
    }
    queue.splice(0, batch.length);
    remember();
    byId('scan-problem').textContent = '';
    byId('scans').innerHTML = list;
    byId('scan-said').textContent = byId('scan-0')?.textContent ?? '';
    await send();
  }

  listen(field, code => {
    queue.push(code);
    remember();
    send();
  });
  document.querySelector('a[href="stock-take/result"]')?.addEventListener('click', event => {
    if (queue.length === 0) return;
    event.preventDefault();
    byId('scan-problem').textContent = 'The last scans are still being saved. Click again in a moment.';
  });
  send();
}

/**
 * Adds a line to the shipment's form for each code.
 * @param {HTMLInputElement} field
 */
function fillShipment(field) {
  const lines = byId('shipping');
  let last = Promise.resolve();
  let pending = 0;

  /** @param {string} text */
  const complain = text => byId('scan-problem').append(Object.assign(document.createElement('p'), { textContent: text }));

  /** @param {string} code */
  async function add(code) {
    const answer = await fetch('shipping-line?' + new window.URLSearchParams({ code }));
    const text = await answer.text();
    if (!answer.ok) {
      complain(text);
      return;
    }
    const row = /** @type {HTMLElement} */ (document.createRange().createContextualFragment(text).firstElementChild);
    const isNew = !document.getElementById(row.id);
    byId('scan-said').textContent = `${isNew ? 'Added' : 'Already on it'}: ${row.querySelector('p')?.textContent}`;
    if (isNew) lines.append(row);
  }

  listen(field, code => {
    pending++;
    lines.ariaBusy = 'true';
    last = last.then(() => add(code)).catch(() => complain(`${code} was not added; scan it again.`)).then(() => {
      if (--pending === 0) lines.ariaBusy = null;
    });
  });
  field.form?.addEventListener('submit', event => {
    if (pending === 0) return;
    event.preventDefault();
    byId('scan-said').textContent = 'The last scans are still being added. Continue in a moment.';
  });
  lines.addEventListener('click', event => {
    const button = /** @type {HTMLElement} */ (event.target).closest('.remove');
    if (!button) return;
    button.closest('li')?.remove();
    field.focus();
  });
  byId('scanner').hidden = false;
  if (lines.children.length === 0) field.focus();
}

const field = /** @type {HTMLInputElement | null} */ (document.getElementById('scan'));
if (field?.dataset.for === 'stock-take') takeStock(field);
if (field?.dataset.for === 'shipment') fillShipment(field);

const printButton = document.getElementById('print-page');
if (printButton) {
  printButton.hidden = false;
  printButton.addEventListener('click', () => window.print());
}
