// Node.js has these hashes, which the check page must compute by itself.
import { createHash } from "node:crypto";

/** @typedef {string | Uint8Array | number[]} Part */

/** @type {(algorithm: string, parts: Part[]) => Uint8Array} */
function digest(algorithm, parts) {
  const hash = createHash(algorithm);
  for (const part of parts) hash.update(Array.isArray(part) ? Uint8Array.from(part) : part);
  return new Uint8Array(hash.digest());
}

/** @type {(...parts: Part[]) => Uint8Array} */
export const sha256 = (...parts) => digest("sha256", parts);

/** @type {(...parts: Part[]) => Uint8Array} */
export const sha512 = (...parts) => digest("sha512", parts);
