// Ed25519 verification by the rule of SPEC.md section 3. Nothing here is secret, so nothing runs in constant time.
import { hex } from './bytes.js';
import { sha512 } from './sha2.js';

const P = 2n ** 255n - 19n;
const L = 2n ** 252n + 27742317777372353535851937790883648493n;

const reduced = n => (n % P + P) % P;
const littleEndian = bytes => BigInt('0x' + hex([...bytes].reverse()));

function power(base, exponent) {
  let result = 1n;
  for (const bit of exponent.toString(2)) result = result * result * (bit === '1' ? base : 1n) % P;
  return reduced(result);
}

const D = reduced(-121665n * power(121666n, P - 2n));
const rootOfMinusOne = power(2n, (P - 1n) / 4n);
const yOf = encoded => BigInt.asUintN(255, encoded);

/** Gives extended coordinates [X, Y, Z, T] (RFC 8032, 5.1.3), or null for what is not on the curve. */
function decodePoint(encoded) {
  const y = yOf(encoded) % P, u = reduced(y * y - 1n), v = reduced(D * y * y + 1n);
  let x = u * v ** 3n * power(u * v ** 7n % P, (P - 5n) / 8n) % P;
  if (v * x * x % P !== u) x = x * rootOfMinusOne % P;
  if (v * x * x % P !== u) return null;
  if ((x & 1n) !== encoded >> 255n) x = -x;
  return [x, y, 1n, x * y % P];
}

const basePoint = decodePoint(4n * power(5n, P - 2n) % P);
const negated = ([x, y, z, t]) => [-x, y, z, -t];

/** The formula is complete: it doubles too. */
function addPoints([x1, y1, z1, t1], [x2, y2, z2, t2]) {
  const a = (y1 - x1) * (y2 - x2) % P, b = (y1 + x1) * (y2 + x2) % P;
  const c = 2n * D * t1 * t2 % P, d = 2n * z1 * z2 % P;
  const e = b - a, f = d - c, g = d + c, h = b + a;
  return [e * f % P, g * h % P, f * g % P, e * h % P];
}

function hasSmallOrder(point) {
  for (let i = 0; i < 3; i++) point = addPoints(point, point);
  return point[0] === 0n && reduced(point[1] - point[2]) === 0n;
}

/** Computes m·p + n·q with one chain of doublings. */
function combination(m, p, n, q) {
  const addends = [null, p, q, addPoints(p, q)];
  let result = [0n, 1n, 1n, 0n];
  for (let bit = 252n; bit >= 0n; bit--) {
    const addend = addends[Number(m >> bit & 1n | (n >> bit & 1n) << 1n)];
    result = addPoints(result, result);
    if (addend) result = addPoints(result, addend);
  }
  return result;
}

async function browserAccepts(key, message, signature) {
  try {
    const imported = await crypto.subtle.importKey('raw', key, 'Ed25519', false, ['verify']);
    return await crypto.subtle.verify('Ed25519', imported, signature, message);
  } catch {
    return false;
  }
}

/** WebCrypto's yes counts. Its no does not: it may lack Ed25519, or leave out the cofactor. */
export async function signatureHolds(key, message, signature) {
  if (key.length !== 32 || signature.length !== 64) return false;
  const encodedR = signature.subarray(0, 32), s = littleEndian(signature.subarray(32));
  const r = decodePoint(littleEndian(encodedR));
  if (s >= L || yOf(littleEndian(encodedR)) >= P || !r || hasSmallOrder(r)) return false;
  if (await browserAccepts(key, message, signature)) return true;
  const a = decodePoint(littleEndian(key));
  const k = littleEndian(sha512(encodedR, key, message)) % L;
  return a !== null && hasSmallOrder(addPoints(combination(s, basePoint, k, negated(a)), negated(r)));
}
