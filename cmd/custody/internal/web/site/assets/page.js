// Conveniences. Every page works without them.

addEventListener('keydown', event => {
  if (event.key !== '/' || event.target.matches('input, select, textarea')) return;
  event.preventDefault();
  document.getElementById('q')?.focus();
});

addEventListener('focusin', ({ target }) => target.readOnly && target.select());

/**
 * Puts a copy of the framed paper in the place of the page until printing ends.
 * The browser's own Print command would otherwise print the page's advice, and cut the paper off at the frame's edge.
 * @returns {void}
 */
function showOnlyPaper() {
  const paper = document.querySelector('iframe')?.contentDocument;
  if (!paper?.querySelector('style')) return; // it has not loaded yet
  const page = document.body;
  const pageStyles = [...document.styleSheets];
  const copy = document.importNode(paper.body, true);
  const paperStyles = [...paper.head.querySelectorAll('style')].map(style => document.importNode(style, true));

  for (const sheet of pageStyles) sheet.disabled = true;
  page.style.display = 'none';
  document.head.append(...paperStyles);
  page.before(copy);

  addEventListener('afterprint', () => {
    for (const added of [copy, ...paperStyles]) added.remove();
    for (const sheet of pageStyles) sheet.disabled = false;
    page.style.display = '';
  }, { once: true });
}

const print = document.getElementById('print');
if (print) {
  print.hidden = false;
  addEventListener('beforeprint', showOnlyPaper);
  print.addEventListener('click', () => document.querySelector('iframe').contentWindow.print());
  if (print.hasAttribute('data-at-once') && !history.state?.printed) {
    history.replaceState({ printed: true }, ''); // coming back to the page does not print again
    addEventListener('load', () => print.click());
  }
}

document.querySelector('.skip').addEventListener('click', event => {
  event.preventDefault(); // the link would load a posted page again
  document.getElementById('main').focus();
});
