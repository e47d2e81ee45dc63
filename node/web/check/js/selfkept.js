// A ledger that one shop keeps alone; see package selfkept. Its files are checked under their own genesis.
import { hex, utf8 } from './bytes.js';
import { parseBundle } from './format.js';
import { sha256 } from './sha2.js';
/** @import { Summary } from './summarytypes.js' */

export const selfKeptNotice = 'Kept by the shop alone. Nobody else has checked these records or their dates.';

/** @type {(ledgerName: string) => boolean} */
export const isSelfKept = ledgerName => ledgerName.startsWith('self-kept.invalid');

/** @type {(bundle: Uint8Array) => {ledger: string} | undefined} The trust in a bundle's own genesis, if that is self-kept. */
export function selfKeptTrust(bundle) {
  try {
    const { content } = parseBundle(bundle).entries[0];
    return isSelfKept(JSON.parse(utf8(content)).name) ? { ledger: hex(sha256(content)) } : undefined;
  } catch {
    return undefined; // the check itself says what is wrong
  }
}

/** @type {(summary: Summary) => boolean} */
export function restsOnIssuer({ parts, concerns }) {
  const issuerBasis = 3;
  /** @type {(value: any) => boolean} */
  const hasIssuer = value => typeof value === 'object' && value !== null &&
    (value.basis === issuerBasis || value.refined_by?.length > 0 || Object.values(value).some(hasIssuer));
  return hasIssuer(parts) || concerns.some(c => c.code !== 'denied-by-other' && /** @type {any} */ (c).issuers.length > 0);
}
