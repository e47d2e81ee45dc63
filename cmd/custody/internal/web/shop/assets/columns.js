// Reads the list again after each change on an import's first screen. Without this script, a button does that.

const form = /** @type {HTMLFormElement} */ (document.getElementById('columns'));
form.dataset.live = '';

/** Whether a field has changed since the form was last sent. */
let isStale = false;
/** Whether the person is typing or clicking, which new fields would interrupt. */
let isTyping = false, isPointing = false;
/** The button that was pressed during an update. @type {HTMLElement | null} */
let pressed = null;

/**
 * Sends the form, and waits until the list is read.
 * @returns {Promise<HTMLElement>} the form as the program now shows it
 */
async function send() {
  const body = new window.URLSearchParams();
  new window.FormData(form).forEach((value, name) => body.append(name, String(value)));
  let answer = await fetch(form.action, { method: 'POST', body });
  for (;;) {
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    const next = page.getElementById('columns');
    if (next) return next;
    if (!page.getElementById('progress')) throw new Error('the import has ended');
    answer = await fetch(form.action); // the program waits a while before it answers
  }
}

/**
 * Shows the new form, with the same folds open and the same field in focus.
 * @param {HTMLElement} next
 */
function show(next) {
  const focused = document.activeElement?.getAttribute('name');
  for (const fold of form.querySelectorAll('details[open]')) next.querySelector(`#${fold.id}`)?.setAttribute('open', '');
  form.replaceChildren(...next.childNodes);
  const fields = focused ? [...document.getElementsByName(focused)] : [];
  (fields.find(field => field.matches(':checked')) ?? fields[0])?.focus({ preventScroll: true });
}

async function update() {
  form.ariaBusy = 'true';
  while (isStale) {
    isStale = false;
    const next = await send();
    while (isPointing) await new Promise(resume => setTimeout(resume, 50));
    form.querySelector('#question')?.setAttribute('value', next.querySelector('#question')?.getAttribute('value') ?? '');
    if (!isStale && !isTyping && !pressed) show(next);
  }
  form.ariaBusy = null;
  pressed?.click();
}

form.addEventListener('input', () => { isTyping = true; });
form.addEventListener('pointerdown', ({ target }) => { isPointing = Boolean(/** @type {Element} */ (target).closest('button, .option')); });
for (const type of ['pointerup', 'pointercancel']) addEventListener(type, () => { isPointing = false; });

form.addEventListener('change', ({ target }) => {
  const { name } = /** @type {HTMLInputElement} */ (target);
  document.getElementsByName(`was-${name}`)[0]?.remove(); // so that a change back is sent too
  isTyping = false;
  isStale = true;
  if (!form.ariaBusy) update().catch(() => location.reload());
});

// The program takes one answer at a time, so a button waits for the update.
form.addEventListener('submit', event => {
  if (!form.ariaBusy) return;
  event.preventDefault();
  event.stopPropagation();
  pressed = event.submitter;
});
