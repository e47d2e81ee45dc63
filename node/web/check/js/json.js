// The subset of JSON that all parsers read alike (SPEC.md section 23.2).
import { Refusal, demand } from './bytes.js';

const jsonDepthMax = 32, jsonTokensMax = 20e6, jsonObjectsMax = 500e3;

/** @type {(text: string, file: string) => any} */
export function parseStrictJSON(text, file) {
  /** @type {Set<string>[]} */
  const open = [];
  let last = '', count = 0, objects = 0;
  for (const [token] of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"?|[{}[\]:,.-]|\d[eE]/g)) {
    if (token === '{') objects++;
    demand(++count <= jsonTokensMax && objects <= jsonObjectsMax, 'unable',
      'it is too large for this page; check it with “custody verify”');
    if (token[0] === '"') {
      last = token;
    } else if (token === ':') {
      const allowed = /^"([a-z0-9_.]*|[0-9A-Z]{33})"$/.test(last) && !open.at(-1)?.has(last);
      demand(allowed, 'form', `a name in ${file} is repeated or not allowed`);
      open.at(-1)?.add(last);
    } else if ('{['.includes(token)) {
      demand(open.push(new Set()) <= jsonDepthMax, 'form', `the file ${file} is nested too deeply`);
    } else if ('}]'.includes(token)) {
      open.pop();
    } else {
      demand(token === ',', 'form', `a number in ${file} has a sign, a fraction or an exponent`);
    }
  }
  try {
    return JSON.parse(text);
  } catch {
    throw new Refusal('form', `the file ${file} is not JSON`);
  }
}

/**
 * Returns the fields of a value that a shape has, in the shape's order. A shape has zero values, which stand in for
 * absent ones, and one element in each list.
 * @type {<T>(value: any, shape: T) => T}
 */
export function shaped(value, shape) {
  const isList = Array.isArray(shape), isScalar = typeof shape !== 'object';
  value ??= isList ? [] : isScalar ? shape : {};
  demand(typeof value === typeof shape && Array.isArray(value) === isList, 'form', 'a value has the wrong type');
  if (isScalar) return value;
  if (isList) return value.map((/** @type {unknown} */ element) => shaped(element, shape[0]));
  /** @type {any} */
  const fields = {};
  for (const name in shape) fields[name] = shaped(value[name], shape[name]);
  return fields;
}
