// Bytes, and the error with which everything here refuses a file.

/** A file that does not verify. `kind` chooses the plain sentence; the message has the detail. */
export class Refusal extends Error {
  constructor(kind, message) {
    super(message);
    this.kind = kind;
  }
}

export function demand(holds, kind, message) {
  if (!holds) throw new Refusal(kind, message);
}

export const hex = bytes => Array.from(bytes, b => b.toString(16).padStart(2, '0')).join('');
export const unhex = text => Uint8Array.from(text.match(/../g) ?? [], pair => parseInt(pair, 16));
export const same = (a, b) => a.length === b.length && a.every((value, i) => value === b[i]);
export const u32 = n => [n >>> 24, n >>> 16 & 255, n >>> 8 & 255, n & 255];
export const sum = numbers => numbers.reduce((a, b) => a + b, 0);
export const unique = values => [...new Set(values)];

const encoder = new TextEncoder();

/** Joins bytes, arrays of numbers and strings, the last as UTF-8. */
export function concat(...parts) {
  const arrays = parts.map(part => typeof part === 'string' ? encoder.encode(part) : part);
  const joined = new Uint8Array(sum(arrays.map(array => array.length)));
  let at = 0;
  for (const array of arrays) {
    joined.set(array, at);
    at += array.length;
  }
  return joined;
}

/** What a key signs: DSSE's pre-authentication encoding. */
export function signingBytes(name, payload) {
  const type = `application/vnd.custody.${name}`;
  return concat(`DSSEv1 ${type.length} ${type} ${payload.length} `, payload);
}

export function utf8(bytes) {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw new Refusal('form', 'a text is not UTF-8');
  }
}

/** Accepts only the canonical encoding, so that no bit of a file can change unnoticed. */
export function unbase64(text) {
  const wellFormed = text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
  demand(wellFormed && btoa(atob(text)) === text, 'form', 'a signature or hash is not base64');
  return Uint8Array.from(atob(text), c => c.charCodeAt(0));
}

/** Takes big-endian values from the front of bytes. */
export class Reader {
  constructor(bytes, what) {
    Object.assign(this, { bytes, what, at: 0 });
  }

  get done() { return this.at === this.bytes.length; }

  take(count) {
    demand(count <= this.bytes.length - this.at, 'form', `${this.what} is cut short`);
    return this.bytes.subarray(this.at, this.at += count);
  }

  hex(count) { return hex(this.take(count)); }

  number(width) { return this.take(width).reduce((n, b) => n * 256 + b, 0); }

  /** Bytes behind a length of `width` bytes. */
  sized(width) { return this.take(this.number(width)); }

  /** Elements behind a count of `width` bytes. */
  list(width, most, element) {
    const length = this.number(width);
    demand(length <= most, 'form', `${this.what} has a list of ${length}, at most ${most} are allowed`);
    return Array.from({ length }, element);
  }

  end() { demand(this.done, 'form', `${this.what} has bytes left over`); }
}

/** @type {(packed: Uint8Array, size: number) => Promise<Uint8Array>} Inflates exactly `size` bytes, and stops at more. */
export async function inflate(packed, size) {
  let inflater;
  try {
    inflater = new DecompressionStream('deflate-raw');
  } catch {
    throw new Refusal('unable', 'this browser is too old to read a ZIP file');
  }
  const step = 1 << 14, content = new Uint8Array(size); // a step inflates to at most 17 MB
  let from = 0, at = 0;
  const pull = source => from < packed.length ? source.enqueue(packed.subarray(from, from += step)) : source.close();
  const write = chunk => content.set(chunk, (at += chunk.length) - chunk.length); // throws beyond the end
  const ended = await new ReadableStream({ pull }).pipeThrough(inflater).pipeTo(new WritableStream({ write })).then(() => true, () => false);
  demand(ended && at === size, 'form', 'a file in the archive does not unpack to its stated size');
  return content;
}
