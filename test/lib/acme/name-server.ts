/** A name server that knows only what the test tells it, and forwards nothing. */
import { freePort } from "../free-port.ts";
import { type Place, Server } from "./server.ts";

export interface NameServer {
  /** ADDRESS:PORT, for UDP and TCP. */
  readonly address: string;
  /** The URL of its own API, whose `/set-txt` and `/clear-txt` stand in for a DNS provider's. */
  readonly api: string;
  /** Replaces the name's IPv4 addresses. Without any, the name falls back to `pointOthers`. */
  point(name: string, ...addresses: readonly string[]): Promise<void>;
  /** Gives every other name this IPv4 address. At first, and after "", they have none. */
  pointOthers(address: string): Promise<void>;
  stop(): Promise<void>;
}

export async function startNameServer(place: Place, port?: number): Promise<NameServer> {
  const address = `${place.address}:${port ?? (await freePort())}`;
  const management = `${place.address}:${await freePort()}`;
  const unused = ["doh", "http01", "https01", "tlsalpn01", "defaultIPv4", "defaultIPv6"];
  const server = new Server(place, "pebble-challtestsrv", [
    `-dnsserver=${address}`,
    `-management=${management}`,
    ...unused.map((flag) => `-${flag}=`),
  ]);
  const post = (path: string, body: object): Promise<string> =>
    server.curl(`http://${management}/${path}`, "-d", JSON.stringify(body));
  await server.untilAnswer(`http://${management}/set-default-ipv4`, "-d", '{"ip":""}');
  return {
    address,
    api: `http://${management}`,
    async point(host, ...addresses) {
      await post("clear-a", { host });
      if (addresses.length > 0) await post("add-a", { host, addresses });
    },
    async pointOthers(ip) {
      await post("set-default-ipv4", { ip });
    },
    stop: () => server.stop(),
  };
}
