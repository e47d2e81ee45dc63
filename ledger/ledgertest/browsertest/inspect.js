// Lists what is wrong with the page as it is shown now.
() => {
  const faults = new Set();
  const all = selector => [...document.querySelectorAll(selector)].filter(e => e.checkVisibility());
  const demand = (holds, fault, e) => holds || faults.add(e ? `${fault}: ${e.outerHTML.slice(0, 120)}` : fault);

  // Contrast as WCAG 2 defines it.
  function luminance(colour) {
    const [r, g, b] = colour.match(/[\d.]+/g).map(v => v / 255).map(v => v <= .04045 ? v / 12.92 : ((v + .055) / 1.055) ** 2.4);
    return .2126 * r + .7152 * g + .0722 * b + .05;
  }
  function ground(e) {
    const colour = getComputedStyle(e).backgroundColor;
    return colour === 'rgba(0, 0, 0, 0)' && e.parentElement ? ground(e.parentElement) : luminance(colour);
  }

  function inspectText(node, e) {
    const style = getComputedStyle(e), ink = luminance(e.ownerSVGElement ? style.fill : style.color), range = new Range();
    demand(Math.max(ink / ground(e), ground(e) / ink) >= 4.5, 'contrast below 4.5', e);
    demand(parseFloat(style.fontSize) * (e.getScreenCTM?.().a ?? 1) >= 12, 'text below 12 pixels', e);
    for (const word of e.closest('code, pre, .unseen, thead') ? [] : node.data.matchAll(/\b[A-Za-z0-9]{2,20}\b/g)) {
      range.setStart(node, word.index);
      range.setEnd(node, word.index + word[0].length);
      demand(new Set([...range.getClientRects()].map(box => box.top)).size <= 1, `"${word[0]}" is broken`, e);
      demand(range.getBoundingClientRect().right <= (e.ownerSVGElement ?? document.body).getBoundingClientRect().right, 'cut off', e);
    }
  }

  const root = document.documentElement;
  demand(root.lang && document.title && all('main').length === 1, 'no language, title or main part');
  demand(root.scrollWidth <= root.clientWidth, `the page is ${root.scrollWidth} pixels wide`);
  demand(matchMedia('(prefers-color-scheme: dark)').matches === ground(document.body) < .5, 'the colour scheme is not followed');
  demand(!document.querySelector('marquee') && !/\p{Bidi_Control}/u.test(document.body.innerText), 'a name became more than text');
  demand(!/0001-01-01|01\/01\/0001|January (1, )?0001|%!\w\(|<no value>|<nil>/.test(document.body.innerText), 'a missing value is shown');
  demand(all('h1').length === 1, 'not exactly one h1');
  all('h1, h2, h3, h4').reduce((above, e) => (demand(e.tagName[1] <= above + 1, 'a level is skipped', e), Number(e.tagName[1])), 0);
  for (const e of all('input, select, textarea')) demand(e.labels[0]?.textContent.trim(), 'no label', e);
  for (const e of all('a, button, summary')) demand(e.textContent.trim() && e.tabIndex === 0, 'no name, or out of reach of the keyboard', e);
  for (const e of all('button, .button, input, select')) demand(e.offsetHeight >= 44, 'too small for a finger', e);
  for (const e of all('img, svg')) demand(e.matches('[alt], [aria-hidden], [aria-label]') && e.naturalWidth !== (e.complete ? 0 : -1), 'no text or no image', e);
  for (const e of document.querySelectorAll('use')) demand(document.querySelector(e.getAttribute('href')), 'no such drawing', e);
  for (const e of all('[id]')) demand(document.getElementById(e.id) === e, 'id used twice', e);
  for (const e of all('body *')) for (const node of e.childNodes) if (node.nodeType === Node.TEXT_NODE && node.data.trim()) inspectText(node, e);
  return [...faults].slice(0, 8);
}
