// Makes a login certificate, which tells a node whose items the caller may read. See ledger/SPEC.md, section 16.
import "reflect-metadata"; // @peculiar/x509 needs it

import { KeyObject } from "node:crypto";

import { SubjectAlternativeNameExtension, X509CertificateGenerator } from "@peculiar/x509";

import { sha256 } from "./bytes.js";
import type { Login } from "./connection.js";
import type { Signer } from "./signing.js";

const DAY_MS = 24 * 3600 * 1000;

// Resolves to a fresh TLS key and its certificate, both as PEM. The login lasts for a day.
export async function newLogin(signer: Signer): Promise<Login> {
  const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
  const keys = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const expires = new Date(Date.now() + DAY_MS);

  // The party's key signs that the TLS key speaks for the party.
  const tlsKeyHash = sha256(Buffer.from(await crypto.subtle.exportKey("spki", keys.publicKey)));
  const expiresMs = Buffer.alloc(8);
  expiresMs.writeBigUInt64BE(BigInt(expires.getTime()));
  const payload = Buffer.concat([signer.ledgerId, signer.party, signer.keyId, tlsKeyHash, expiresMs]);
  const signature = signer.signLogin(payload);
  const claim = `custody-login:${payload.toString("base64url")}.${signature.toString("base64url")}`;

  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: "CN=custody login",
    serialNumber: "01",
    notAfter: expires,
    keys,
    signingAlgorithm: algorithm,
    extensions: [new SubjectAlternativeNameExtension([{ type: "url", value: claim }])],
  });
  return {
    key: Buffer.from(KeyObject.from(keys.privateKey).export({ type: "pkcs8", format: "pem" })),
    certificate: Buffer.from(certificate.toString("pem")),
  };
}
