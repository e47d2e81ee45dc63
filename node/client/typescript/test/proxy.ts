// Chooses proxies as Go's standard library does for 'custody'. Nothing is dialed here; tunnel.ts does that.
import assert from "node:assert/strict";
import { test } from "node:test";

import { proxyFor } from "../src/proxy.js";

const HTTPS_PROXY = "http://proxy.example.org:3128";
const NODE = "node.example.org:7402";

await test("only HTTPS_PROXY names the proxy", () => {
  const address = "proxy.example.org:3128";
  for (const environment of [{ HTTPS_PROXY }, { https_proxy: HTTPS_PROXY }, { HTTPS_PROXY: address, https_proxy: "other.example.org" }]) {
    assert.deepEqual(proxyFor(NODE, environment), { address, credentials: undefined });
  }
  assert.equal(proxyFor(NODE, { http_proxy: HTTPS_PROXY, HTTP_PROXY: HTTPS_PROXY, grpc_proxy: HTTPS_PROXY }), undefined);
  assert.deepEqual(proxyFor(NODE, { HTTPS_PROXY: "http://shop:a%40b@[2001:db8::1]" }), { address: "[2001:db8::1]:80", credentials: "shop:a@b" });
  assert.throws(() => proxyFor(NODE, { HTTPS_PROXY: "socks5://shop:secret@proxy.example.org" }), ({ message }) => !message.includes("secret"));
});

await test("this computer, and what NO_PROXY names, are dialed directly", () => {
  const isDirect = (address: string, NO_PROXY?: string) => proxyFor(address, { HTTPS_PROXY, NO_PROXY }) === undefined;
  for (const address of ["127.0.0.1:7402", "127.8.0.1:7402", "[::1]:7402", "localhost:7402"]) assert.ok(isDirect(address), address);
  for (const list of ["*", "example.org", ".example.org", "*.example.org", "other, NODE.example.org", NODE]) assert.ok(isDirect(NODE, list), list);
  for (const list of ["", ",", "ample.org", ".node.example.org", "node.example.org:443", "192.0.2.0/24"]) assert.ok(!isDirect(NODE, list), list);
  for (const list of ["192.0.2.7", "192.0.2.0/24", "192.0.2.7:7402"]) assert.ok(isDirect("192.0.2.7:7402", list), list);
  for (const list of ["192.0.2.70", "192.0.3.0/24", "192.0.2.0/99", "2001:db8::/32"]) assert.ok(!isDirect("192.0.2.7:7402", list), list);
  for (const list of ["2001:db8::7", "2001:db8::/32", "[2001:db8::7]:7402"]) assert.ok(isDirect("[2001:db8::7]:7402", list), list);
});
