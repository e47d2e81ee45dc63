// What several tests share.
import { createHash, createPrivateKey, createPublicKey } from "node:crypto";

import { type Event, idText, type Key, naturalDiamond, Signer } from "../src/index.js";

/** The seeds of the vectors' keys are names, padded with zeros. */
export function keyOf(name: string): Key {
  const seed = Buffer.concat([Buffer.from(name)], 32);
  const pkcs8 = Buffer.concat([Buffer.from("302e020100300506032b657004220420", "hex"), seed]);
  const publicKey = createPublicKey(createPrivateKey({ key: pkcs8, format: "der", type: "pkcs8" })).export({ format: "der", type: "spki" });
  return { seed: seed.toString("hex"), public_key: `01${publicKey.subarray(-32).toString("hex")}` };
}

export const madeUpSigner = () => new Signer(Buffer.from("{}"), { ...keyOf("seller"), party: idText("party", Buffer.alloc(20, 1)) });

/** Returns a source of whole numbers below a bound, which gives the same numbers for the same seed. */
export function seeded(seed: string): (bound: number) => number {
  let count = 0;
  return (bound) => createHash("sha256").update(`${seed} ${count++}`).digest().readUIntBE(0, 6) % bound;
}

/** Is like naturalDiamond, for stock from before joining. */
export const diamond = (carats: string, fields: NonNullable<Event["itemRegister"]> = {}) => {
  return naturalDiamond(carats, { acquisition: "ACQUISITION_STOCK_BEFORE_JOINING", ...fields });
};
