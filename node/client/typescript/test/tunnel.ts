// Reaches a node of the demo under a name that only a mock proxy on this computer knows.
import assert from "node:assert/strict";
import dns from "node:dns";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { pipeline } from "node:stream";
import { mock, test } from "node:test";

import { connectTo, membersProofOf } from "../src/connection.js";
import { Dealer, Temporary } from "../src/index.js";
import { newLogin } from "../src/login.js";
import { splitAddress } from "../src/proxy.js";

const { CUSTODY_GENESIS: genesis, CUSTODY_PASSPHRASE_FILE: passphraseFile, SELLER_KEY: key } = process.env as Record<string, string>;
const [node] = JSON.parse(readFileSync(genesis, "utf8")).nodes;
const remoteNode = { ...node, client_address: "node.invalid:7402" };

const tunnels: unknown[] = [];
const proxy = createServer().on("connect", ({ url, headers }, socket) => {
  if (headers["proxy-authorization"] !== `Basic ${btoa("shop:made up")}`) return socket.end("HTTP/1.1 407 Who are you\r\n\r\n");
  tunnels.push(url);
  socket.write("HTTP/1.1 200 OK\r\n\r\n");
  const { host, port } = splitAddress(node.client_address);
  pipeline(socket, connect(port!, host), socket, () => undefined);
});
await once(proxy.listen(0, "127.0.0.1").unref(), "listening");
const proxyUrl = (password: string) => `http://shop:${password}@127.0.0.1:${(proxy.address() as AddressInfo).port}`;

// A connection that goes past the proxy fails here, and asks no name server.
for (const resolver of [dns, dns.promises]) mock.method(resolver as typeof dns, "lookup", () => assert.fail("a name was looked up"));
for (const name of ["HTTPS_PROXY", "https_proxy", "http_proxy", "grpc_proxy"]) process.env[name] = proxyUrl("made%20up");
process.env.NO_PROXY = process.env.no_proxy = "";

const dealer = await Dealer.open({ genesis, key, passphraseFile });
const login = await newLogin(dealer);
dealer.close();

await test("a node on this computer is dialed directly", () => assert.deepEqual(tunnels, []));

await test("both the certificate and the calls go through the proxy", async () => {
  const connection = await connectTo(remoteNode, login);
  const proof = await membersProofOf(connection).finally(() => connection.ledger.close());
  assert.ok((await dealer.verifier.learn(proof)).includes(node.id));
  assert.deepEqual(tunnels, [remoteNode.client_address, remoteNode.client_address]);
});

await test("the node's key is still checked", async () => {
  await assert.rejects(connectTo({ ...remoteNode, tls_key_sha256: "00" }, login), /another TLS key/);
});

await test("a wrong password for the proxy is no temporary error", async () => {
  process.env.HTTPS_PROXY = proxyUrl("wrong");
  await assert.rejects(connectTo(remoteNode, login), (error: Error) => !(error instanceof Temporary) && error.message.includes("HTTPS_PROXY"));
});
