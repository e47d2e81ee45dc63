// SHA-256 and SHA-512 (FIPS 180-4). WebCrypto has both, but only asynchronously and in secure contexts.
import { concat, u32, unhex } from './bytes.js';

const primes = [];
for (let n = 2n; primes.length < 80; n++) if (primes.every(p => n % p)) primes.push(n);

const low64 = n => BigInt.asUintN(64, n);
const high32 = n => Number(n >> 32n) | 0;

/** The first 64 bits of the fraction of a root, which is how the standard defines its constants. */
function rootFraction(n, degree) {
  let root = 0n;
  for (let bit = 1n << 68n; bit; bit >>= 1n) if ((root | bit) ** degree <= n << 64n * degree) root |= bit;
  return low64(root);
}

const initial512 = primes.slice(0, 8).map(p => rootFraction(p, 2n));
const rounds512 = primes.map(p => rootFraction(p, 3n));
const initial256 = initial512.map(high32);
const rounds256 = rounds512.map(high32);

function padded(parts, blockSize) {
  const message = concat(...parts, [0x80]);
  const blocks = new Uint8Array(Math.ceil((message.length + blockSize / 8) / blockSize) * blockSize);
  blocks.set(message);
  blocks.set(u32((message.length - 1) * 8), blocks.length - 4); // no bundle has 2^32 bits
  return new DataView(blocks.buffer);
}

const rotate32 = (x, n) => x >>> n | x << 32 - n;
const rotate64 = (x, n) => x >> n | low64(x << 64n - n);

export function sha256(...parts) {
  const view = padded(parts, 64), w = new Int32Array(64);
  let state = initial256;
  for (let at = 0; at < view.byteLength; at += 64) {
    for (let i = 0; i < 16; i++) w[i] = view.getInt32(at + 4 * i);
    for (let i = 16; i < 64; i++) {
      const x = w[i - 15], y = w[i - 2];
      w[i] = w[i - 16] + w[i - 7] + (rotate32(x, 7) ^ rotate32(x, 18) ^ x >>> 3) + (rotate32(y, 17) ^ rotate32(y, 19) ^ y >>> 10);
    }
    let [a, b, c, d, e, f, g, h] = state;
    for (let i = 0; i < 64; i++) {
      const t1 = h + (rotate32(e, 6) ^ rotate32(e, 11) ^ rotate32(e, 25)) + (e & f ^ ~e & g) + rounds256[i] + w[i];
      const t2 = (rotate32(a, 2) ^ rotate32(a, 13) ^ rotate32(a, 22)) + (a & b ^ a & c ^ b & c);
      h = g; g = f; f = e; e = d + t1 | 0;
      d = c; c = b; b = a; a = t1 + t2 | 0;
    }
    state = [a, b, c, d, e, f, g, h].map((word, i) => word + state[i] | 0);
  }
  return concat(...state.map(u32));
}

export function sha512(...parts) {
  const view = padded(parts, 128), w = new BigUint64Array(80);
  let state = initial512;
  for (let at = 0; at < view.byteLength; at += 128) {
    for (let i = 0; i < 16; i++) w[i] = view.getBigUint64(at + 8 * i);
    for (let i = 16; i < 80; i++) {
      const x = w[i - 15], y = w[i - 2];
      w[i] = w[i - 16] + w[i - 7] + (rotate64(x, 1n) ^ rotate64(x, 8n) ^ x >> 7n) + (rotate64(y, 19n) ^ rotate64(y, 61n) ^ y >> 6n);
    }
    let [a, b, c, d, e, f, g, h] = state;
    for (let i = 0; i < 80; i++) {
      const t1 = h + (rotate64(e, 14n) ^ rotate64(e, 18n) ^ rotate64(e, 41n)) + (e & f ^ ~e & g) + rounds512[i] + w[i];
      const t2 = (rotate64(a, 28n) ^ rotate64(a, 34n) ^ rotate64(a, 39n)) + (a & b ^ a & c ^ b & c);
      h = g; g = f; f = e; e = low64(d + t1);
      d = c; c = b; b = a; a = low64(t1 + t2);
    }
    state = [a, b, c, d, e, f, g, h].map((word, i) => low64(word + state[i]));
  }
  return unhex(state.map(word => word.toString(16).padStart(16, '0')).join(''));
}
