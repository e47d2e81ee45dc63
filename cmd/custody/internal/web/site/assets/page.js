// Conveniences. Every page works without them.

addEventListener('keydown', event => {
  if (event.key !== '/' || event.target.matches('input, select, textarea')) return;
  event.preventDefault();
  document.getElementById('q')?.focus();
});

addEventListener('focusin', ({ target }) => target.readOnly && target.select());

const print = document.getElementById('print');
if (print) {
  print.hidden = false;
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
