// Follows long work without reloading, and keeps a form from being sent twice.

import { load } from './live.js';

const POLL_MS = 300; // the program holds each answer back for up to two seconds
const RETRY_MS = 2000;
const SPEAK_MS = 10000;
const RESEND_MS = 10000;

let spokenAt = 0;

/**
 * Shows the progress that a later state of the page has. A screen reader hears it now and then.
 * @param {Document} next
 */
function show(next) {
  const shown = document.getElementById('progress'), latest = next.getElementById('progress');
  const spoken = document.getElementById('spoken');
  if (!shown || !latest || !spoken) return;
  shown.replaceChildren(...latest.childNodes);
  if (Date.now() - spokenAt >= SPEAK_MS) {
    spokenAt = Date.now();
    spoken.textContent = shown.textContent;
  }
}

async function follow() {
  const next = await load(location.href);
  if (next ? next.body.dataset.follows !== document.body.dataset.follows : await load('news')) {
    location.reload(); // it has ended, has a question, or has failed
    return;
  }
  if (next) show(next);
  setTimeout(follow, next && document.getElementById('progress') ? POLL_MS : RETRY_MS);
}

if (document.body.dataset.follows) follow();

addEventListener('submit', event => {
  const form = /** @type {HTMLFormElement} */ (event.target), button = event.submitter;
  if (form.getAttribute('method') !== 'post' || event.defaultPrevented) return;
  if (form.querySelector('[aria-disabled]')) {
    event.preventDefault();
    return;
  }
  // A disabled button would not send its value.
  button?.setAttribute('aria-disabled', 'true');
  const release = () => button?.removeAttribute('aria-disabled');
  setTimeout(release, RESEND_MS);
  addEventListener('pageshow', release, { once: true });
});
