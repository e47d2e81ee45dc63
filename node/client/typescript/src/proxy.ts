// Chooses the proxy for a node by the same rules as 'custody', and connects through it.
import { once } from "node:events";
import { request } from "node:http";
import { BlockList, isIP, type Socket } from "node:net";

/** credentials are a user's name, a colon and a password. */
export type Proxy = { address: string; credentials?: string };

/** Takes host:port apart. The port may be missing, and an IPv6 address loses its brackets. */
export function splitAddress(address: string): { host: string; port?: number } {
  if (isIP(address)) return { host: address };
  const [, host, port] = /^\[?(.*?)\]?(?::(\d+))?$/s.exec(address)!;
  return { host, port: port ? Number(port) : undefined };
}

/** Returns the proxy of HTTPS_PROXY, unless the address is on this computer or NO_PROXY names it. */
export function proxyFor(address: string, environment = process.env): Proxy | undefined {
  const setting = environment.HTTPS_PROXY || environment.https_proxy;
  const exceptions = `localhost,127.0.0.0/8,::1,${environment.NO_PROXY || environment.no_proxy || ""}`.split(",");
  if (!setting || exceptions.some((exception) => covers(exception.trim().toLowerCase(), address.toLowerCase()))) return undefined;
  const url = URL.parse(setting.includes("://") ? setting : `http://${setting}`);
  // The message leaves the setting out, because it may have a password.
  if (url?.protocol !== "http:") throw new Error("HTTPS_PROXY cannot be used; expected a value such as http://proxy.example.org:3128");
  const credentials = url.username ? decodeURIComponent(`${url.username}:${url.password}`) : undefined;
  return { address: `${url.hostname}:${url.port || 80}`, credentials };
}

/** An exception is *, a network, an IP address, or a domain with all below it. The last two may have a port. */
function covers(exception: string, address: string): boolean {
  if (exception === "*") return true;
  const [named, prefixBits] = exception.split("/");
  const [wanted, actual] = [splitAddress(named), splitAddress(address)];
  if (!wanted.host || (wanted.port ?? actual.port) !== actual.port) return false;
  if (!isIP(wanted.host)) {
    const domain = wanted.host.replace(/^\*\./, "."); // a leading dot leaves out the domain itself
    return actual.host === domain || actual.host.endsWith(domain.startsWith(".") ? domain : `.${domain}`);
  }
  const [family, bits] = isIP(wanted.host) === 6 ? (["ipv6", 128] as const) : (["ipv4", 32] as const);
  const prefix = Number(prefixBits || bits);
  const isNetwork = Number.isInteger(prefix) && prefix >= 0 && prefix <= bits;
  if (!isNetwork) return false;
  const network = new BlockList();
  network.addSubnet(wanted.host, prefix, family);
  return network.check(actual.host, family);
}

/** The proxy wants other credentials, so trying again cannot help. */
export class ProxyLoginRefused extends Error {}

/** Resolves to a connection to an address that leads through the proxy. */
export async function tunnel(proxy: Proxy, address: string, signal: AbortSignal): Promise<Socket> {
  const login = proxy.credentials && { "Proxy-Authorization": `Basic ${Buffer.from(proxy.credentials).toString("base64")}` };
  const connect = request({ ...splitAddress(proxy.address), method: "CONNECT", path: address, headers: { Host: address, ...login }, agent: false, signal });
  const [{ statusCode }, socket] = await once(connect.end(), "connect");
  if (statusCode === 200) return socket;
  socket.destroy();
  if (statusCode === 407) throw new ProxyLoginRefused(`the proxy ${proxy.address} refuses the login; correct the name and password in HTTPS_PROXY`);
  throw new Error(`the proxy ${proxy.address} answers with status ${statusCode}`);
}
