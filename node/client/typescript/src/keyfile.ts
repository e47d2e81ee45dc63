// Opens a key file. Its secret part is in the age format, under a passphrase.
import { createDecipheriv, scrypt } from "node:crypto";
import { readFile } from "node:fs/promises";

import { armor, Decrypter, type Stanza } from "age-encryption";

import { checkValue } from "./options.js";

/** The fields of a key file. A key that does not act for a party yet has no party. */
export type Key = { seed: string; public_key: string; party?: string; reference_secret?: string };

const PASSPHRASE_BYTES_MAX = 1024;
const WORK_FACTOR_MAX = 20;
const ENCODINGS = { efbbbf: "utf-8", fffe: "utf-16le", feff: "utf-16be" }; // by their byte order marks

export async function openKey(path: string, passphrasePath: string): Promise<Key> {
  checkValue(path, "key", "the path of a file");
  checkValue(passphrasePath, "passphraseFile", "the path of a file");
  const file = jsonOf(decodeText(await readFile(path)));
  if (file?.format !== "custody-key/v1") throw new Error(`${path} is not a key file of the format custody-key/v1`);
  const decrypter = new Decrypter();
  for (const passphrase of await readPassphrases(passphrasePath)) {
    decrypter.addIdentity({ unwrapFileKey: (stanzas) => unwrapFileKey(stanzas, passphrase) });
  }
  const secret = await decrypter.decrypt(armor.decode(file.encrypted), "text").catch((cause: unknown) => {
    throw new Error(`the passphrase in ${passphrasePath} does not open ${path}`, { cause });
  });
  return { ...file, ...JSON.parse(secret) };
}

/** Returns undefined for text that is not JSON. The parser's own error would quote the text, which may be a passphrase. */
export function jsonOf(text: string) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function markedEncodingOf(file: Buffer): string | undefined {
  return Object.entries(ENCODINGS).find(([mark]) => file.toString("hex", 0, 3).startsWith(mark))?.[1];
}

/** Undoes what an editor may have done to a text file: its byte order mark, its encoding and its line ends. */
export function decodeText(file: Buffer): string {
  return new TextDecoder(markedEncodingOf(file)).decode(file).replace(/\r\r\n|\r\n?/g, "\n");
}

/** Resolves to what a passphrase file may mean, as 'custody' reads it: the line as it was typed, and the line's own bytes. */
async function readPassphrases(path: string): Promise<Buffer[]> {
  const file = await readFile(path);
  const line = Buffer.from(file.toString("latin1").replace(/\r?\n?$/, ""), "latin1");
  const isMarked = markedEncodingOf(file) !== undefined;
  const typed = isMarked ? Buffer.from(decodeText(file).replace(/\n$/, "")) : line;
  if (typed.includes("\n") || typed.length > PASSPHRASE_BYTES_MAX) {
    throw new Error(`passphrase file ${path}: expected one line of at most ${PASSPHRASE_BYTES_MAX} bytes`);
  }
  if (typed.length === 0) throw new Error(`the passphrase in ${path} is empty`);
  return isMarked ? [typed, line] : [line];
}

// The library's own scrypt would block the event loop for seconds. That of Node.js runs in the thread pool.
async function unwrapFileKey(stanzas: Stanza[], passphrase: Buffer): Promise<Buffer | null> {
  const [{ args: [kind, salt, workFactor], body }] = stanzas;
  const isScrypt = stanzas.length === 1 && kind === "scrypt";
  if (!isScrypt || !(Number(workFactor) <= WORK_FACTOR_MAX)) throw new Error("the key is not under a passphrase of a known strength");
  const labeledSalt = Buffer.concat([Buffer.from("age-encryption.org/v1/scrypt"), Buffer.from(salt, "base64")]);
  const cost = { N: 2 ** Number(workFactor), r: 8, p: 1, maxmem: 2 ** 31 };
  const key = await new Promise<Buffer>((resolve, reject) => {
    scrypt(passphrase, labeledSalt, 32, cost, (error, derived) => (error ? reject(error) : resolve(derived)));
  });
  const decipher = createDecipheriv("chacha20-poly1305", key, Buffer.alloc(12), { authTagLength: 16 }).setAuthTag(body.subarray(-16));
  try {
    return Buffer.concat([decipher.update(body.subarray(0, -16)), decipher.final()]);
  } catch {
    return null; // the passphrase is wrong
  }
}
