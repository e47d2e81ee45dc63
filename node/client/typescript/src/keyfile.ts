// Opens a key file. Its secret part is in the age format, under a passphrase.
import { readFileSync } from "node:fs";

import { armor, Decrypter } from "age-encryption";

/** The fields of a key file. A key that does not act for a party yet has no party. */
export type Key = { seed: string; public_key: string; party?: string; reference_secret?: string };

export async function openKey(path: string, passphrasePath: string): Promise<Key> {
  const file = JSON.parse(readFileSync(path, "utf8"));
  if (file.format !== "custody-key/v1") throw new Error(`${path} is not a key file of the format custody-key/v1`);
  const decrypter = new Decrypter();
  decrypter.addPassphrase(readFileSync(passphrasePath, "utf8").replace(/[\r\n]+$/, ""));
  const secret = await decrypter.decrypt(armor.decode(file.encrypted), "text").catch((cause: unknown) => {
    throw new Error(`the passphrase in ${passphrasePath} does not open ${path}`, { cause });
  });
  return { ...file, ...JSON.parse(secret) };
}
