// Prepares a walk through the page by Tab. The result is the number of key presses that it may take.
// window.tabFaults then lists what was wrong. Controls around the main part are left out if they are among knownFrames.
knownFrames => {
  const selector = 'a[href], button, input, select, textarea, summary, [tabindex]:not([tabindex="-1"])';
  const main = document.querySelector('main');
  const all = [...document.querySelectorAll(selector)].filter(e => e.checkVisibility() && !e.disabled);
  window.tabFrame = all.filter(e => !main?.contains(e)).map(e => e.tagName + e.textContent).join();
  const whole = !main || !knownFrames?.includes(window.tabFrame);
  const controls = all.filter(e => whole || main.contains(e));
  const reached = new Set(), faults = new Set();
  const report = (fault, e) => faults.add(`${fault}: ${e.outerHTML.slice(0, 120)}`);

  document.activeElement?.blur();
  const start = Object.assign(document.createElement('span'), { tabIndex: -1 });
  (whole ? document.body : main).prepend(start);
  start.focus();

  const watch = ({ target: e }) => {
    if (e === start || reached.has(e)) return;
    reached.add(e);
    const style = getComputedStyle(e), box = e.getBoundingClientRect();
    if (style.outlineStyle === 'none' || parseFloat(style.outlineWidth) < 1) report('the focus is not visible', e);
    let clipped = box.width < 2 || box.height < 2 || box.bottom + scrollY <= 0 || box.right + scrollX <= 0;
    for (let around = e; around; around = around.parentElement) clipped ||= getComputedStyle(around).clipPath === 'inset(50%)';
    if (clipped) report('the focus is on something hidden', e);
  };
  addEventListener('focusin', watch);

  const isReached = e => reached.has(e) || e.type === 'radio' && [...reached].some(other => other.name === e.name);
  const missing = () => controls.filter(e => e.isConnected && !isReached(e));
  window.tabsMissing = () => missing().length;
  window.tabFaults = () => {
    removeEventListener('focusin', watch);
    start.remove();
    for (const e of missing()) report('Tab does not reach', e);
    const before = controls.filter(e => main && !main.contains(e) && e.compareDocumentPosition(main) & Node.DOCUMENT_POSITION_FOLLOWING);
    if (before.length > 1) {
      const [first] = reached;
      if (first?.hash === `#${main.id}`) first.click();
      if (document.activeElement !== main) report('the first control does not skip to the content', first ?? main);
    }
    document.activeElement?.blur();
    scrollTo(0, 0);
    return [...faults].slice(0, 8);
  };
  return controls.length;
}
