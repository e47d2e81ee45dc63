// Builds elements. Strings only ever become text nodes, so that nothing in a file or link can be markup.

/** Drops marks that reverse text, and keeps a number on one line with its unit. */
const typeset = text => text.replace(/\p{Bidi_Control}/gu, '').replace(/(\d) (ct|g|k)\b/g, '$1\u00a0$2');

/** `name` is a tag with classes, such as "p.soft". Children that are empty or false are left out. */
export function el(name, ...children) {
  const [tag, ...classes] = name.split('.'), element = document.createElement(tag);
  const plain = child => typeof child === 'string' ? typeset(child) : child;
  element.classList.add(...classes);
  element.append(...children.flat().filter(Boolean).map(plain));
  return element;
}

export const section = (title, ...children) => el('section', el('h2', title), ...children);

export const fold = (title, ...children) => el('details.fold', el('summary', title, drawing('icon-down', 'icon')), ...children);

/** A list of terms and values, without the rows whose value is empty. */
export function facts(rows) {
  const given = Object.entries(rows).filter(([, value]) => value);
  return el('dl.facts', given.map(([term, value]) => el('div', el('dt', term), el('dd', value))));
}

export function drawing(symbol, className) {
  const [svg, use] = ['svg', 'use'].map(tag => document.createElementNS('http://www.w3.org/2000/svg', tag));
  use.setAttribute('href', `#${symbol}`);
  svg.setAttribute('class', className);
  svg.setAttribute('aria-hidden', 'true');
  svg.append(use);
  return svg;
}
