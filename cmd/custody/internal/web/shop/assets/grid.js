// Saves each row of a list's review as it is edited. Without this script, every button saves the page.

const form = /** @type {HTMLFormElement} */ (document.getElementById('grid'));
const selectPage = /** @type {HTMLElement} */ (document.getElementById('select-page'));
const boxes = [...form.querySelectorAll('input')].filter(input => input.name === 'selected');

/** @type {Set<HTMLElement>} */
const unsaved = new Set();
let saving = Promise.resolve();

/** @param {HTMLElement} row */
async function send(row) {
  if (!unsaved.delete(row)) return;
  const body = new window.URLSearchParams();
  for (const input of form.querySelectorAll('input')) {
    const isOwn = row.contains(input) || input.parentElement === form;
    if (isOwn && (input.checked || !['checkbox', 'radio'].includes(input.type))) body.append(input.name, input.value);
  }
  const id = `outcome-${row.dataset.row}`;
  const page = await fetch(form.action, { method: 'POST', body, keepalive: true }).then(answer => answer.text()).catch(() => '');
  const outcome = new DOMParser().parseFromString(page, 'text/html').getElementById(id);
  document.getElementById(id)?.replaceChildren(...outcome?.childNodes ?? ['Not saved. Choose Save to try again.']);
}

function save() {
  for (const row of unsaved) saving = saving.then(() => send(row));
}

/** @param {HTMLElement} field that has changed */
function touch(field) {
  const row = field.closest('[data-row]');
  if (!(row instanceof window.HTMLElement) || field.matches('[name=selected]')) return;
  unsaved.add(row);
  row.querySelector('[name^=shown-]')?.remove(); // so that a change back is saved too
}

function countSelection() {
  const count = boxes.filter(box => box.checked).length;
  document.getElementById('selected')?.replaceChildren(`(${count} selected)`);
  selectPage.textContent = count === boxes.length ? 'Select none' : 'Select this page';
}

form.addEventListener('input', event => {
  const field = /** @type {HTMLElement} */ (event.target), last = field.closest('.material:last-of-type');
  touch(field);
  if (!last) return;
  const next = /** @type {HTMLElement} */ (last.cloneNode(true));
  for (const input of next.querySelectorAll('input')) input.value = '';
  last.after(next);
});

form.addEventListener('change', event => boxes.some(box => box === event.target) ? countSelection() : save());
document.addEventListener('visibilitychange', () => unsaved.forEach(send));
form.addEventListener('submit', () => unsaved.clear());

form.addEventListener('keydown', event => {
  const field = /** @type {HTMLElement} */ (event.target);
  if (event.key !== 'Enter' || !field.matches('[data-row] input, #materials')) return;
  event.preventDefault();
  if (field.id === 'materials') document.getElementById('replace')?.click();
  else save();
});

form.addEventListener('click', event => {
  const material = /** @type {HTMLElement} */ (event.target).closest('.remove')?.parentElement;
  if (!material) return;
  touch(material);
  material.nextElementSibling?.querySelector('input')?.focus();
  material.remove();
  save();
});

selectPage.addEventListener('click', () => {
  const checked = !boxes.every(box => box.checked);
  for (const box of boxes) box.checked = checked;
  countSelection();
});

for (const button of form.querySelectorAll('button[type=button]')) button.removeAttribute('hidden');
