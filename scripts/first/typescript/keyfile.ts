// Opens a key file. Its secret part is in the age format, under a passphrase.
import { readFileSync } from "node:fs";

import { armor, Decrypter } from "age-encryption";

export type Key = { party: string; seed: string; public_key: string; reference_secret: string };

export async function openKey(path: string, passphrasePath: string): Promise<Key> {
  const file = JSON.parse(readFileSync(path, "utf8"));
  const decrypter = new Decrypter();
  decrypter.addPassphrase(readFileSync(passphrasePath, "utf8").replace(/[\r\n]+$/, ""));
  return { ...file, ...JSON.parse(await decrypter.decrypt(armor.decode(file.encrypted), "text")) };
}
