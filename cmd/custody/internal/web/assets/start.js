// Conveniences of the start pages. Each works without them.

const POLL_MS = 1000;

const printButton = document.getElementById('print');
if (printButton) {
  printButton.hidden = false;
  printButton.addEventListener('click', () => window.print());
}

/**
 * Reloads the waiting page once it is out of date.
 * @param {string | undefined} shown the state that the page shows
 */
async function follow(shown) {
  const state = await fetch('start/state').then(answer => answer.ok ? answer.text() : shown).catch(() => shown);
  if (state === shown) {
    setTimeout(follow, POLL_MS, shown);
  } else {
    location.reload();
  }
}

const waiting = document.getElementById('waiting');
if (waiting) follow(waiting.dataset.state);
