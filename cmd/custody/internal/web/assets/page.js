// Conveniences. Every page works without them.

addEventListener('keydown', event => {
  if (event.key !== '/' || event.target.matches('input, select')) return;
  event.preventDefault();
  document.getElementById('q').focus();
});

addEventListener('focusin', ({ target }) => target.readOnly && target.select());

const print = document.getElementById('print');
if (print) {
  print.hidden = false;
  print.addEventListener('click', () => document.querySelector('iframe').contentWindow.print());
}

// The page never changes by itself: a button could move under a finger that is about to sign.
const news = document.getElementById('news');

async function lookForNews() {
  const answer = document.hidden ? null : await fetch('version').catch(() => null);
  if (answer?.ok && await answer.text() !== news.dataset.version) {
    news.append(Object.assign(document.createElement('a'), { className: 'button first', href: '.', textContent: 'Show what is new' }));
  } else {
    setTimeout(lookForNews, 3000);
  }
}

if (news) setTimeout(lookForNews, 500);
