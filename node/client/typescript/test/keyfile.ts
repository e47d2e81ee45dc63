// Opens made-up key files.
import assert from "node:assert/strict";
import { createHook } from "node:async_hooks";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { armor, Encrypter } from "age-encryption";

import { openKey } from "../src/index.js";
import { seeded } from "./support.js";

using folder = mkdtempDisposableSync(join(tmpdir(), "keyfile-"));
const [keyPath, passphrasePath] = [join(folder.path, "key"), join(folder.path, "passphrase")];

async function writeKey(passphrase: string) {
  const encrypter = new Encrypter();
  encrypter.setPassphrase(passphrase);
  encrypter.setScryptWorkFactor(2);
  const encrypted = armor.encode(await encrypter.encrypt(JSON.stringify({ seed: "07" })));
  writeFileSync(keyPath, JSON.stringify({ format: "custody-key/v1", encrypted }));
}

function openWith(passphraseFile: Buffer | string) {
  writeFileSync(passphrasePath, passphraseFile);
  return openKey(keyPath, passphrasePath);
}

await test("a passphrase file may be in any encoding that an editor saves", async () => {
  const random = seeded("passphrases");
  const letters = [..."a Z9é€Ċ上💎"]; // in UTF-16, two of them have the byte of a line feed
  for (let round = 0; round < 12; round++) {
    const passphrase = Array.from({ length: 1 + random(12) }, () => letters[random(letters.length)]).join("");
    await writeKey(passphrase);
    for (const line of ["", "\n", "\r\n"].map((end) => passphrase + end)) {
      const littleEndian = () => Buffer.from(`\ufeff${line}`, "utf16le");
      for (const file of [line, `\ufeff${line}`, littleEndian(), littleEndian().swap16()]) {
        assert.equal((await openWith(file)).seed, "07");
      }
    }
  }
});

await test("a key whose passphrase includes the byte order mark still opens", async () => {
  await writeKey("\ufeffmade up");
  assert.equal((await openWith("\ufeffmade up\r\n")).seed, "07");
});

await test("a wrong passphrase file is named", async () => {
  await writeKey("made up");
  await assert.rejects(openWith("made up "), /does not open/);
  await assert.rejects(openWith("\n"), /is empty/);
  for (const file of ["made up\nmore", "made up\n\n", "x".repeat(1025)]) await assert.rejects(openWith(file), /expected one line/);
});

await test("the key is derived in the thread pool, and not on the event loop", async () => {
  await writeKey("made up");
  const started: string[] = [];
  const hook = createHook({ init: (_, type) => started.push(type) }).enable();
  await openWith("made up").finally(() => hook.disable());
  assert.ok(started.includes("SCRYPTREQUEST"));
});
