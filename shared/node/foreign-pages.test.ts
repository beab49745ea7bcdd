/** Tests which requests from browsers are refused. */
import { describe, expect, it } from "vitest";
import { type RequestSource, refuseForeignPages } from "./foreign-pages.ts";

const UNIX: RequestSource = {
  address: undefined,
  encrypted: false,
  hostname: "box.lan",
  readOnly: false,
};
const LOOPBACK: RequestSource = { ...UNIX, address: "127.0.0.1" };
const LAN: RequestSource = { ...UNIX, address: "192.0.2.1" };
const TLS: RequestSource = { ...LAN, encrypted: true };
const METRICS: RequestSource = { ...LOOPBACK, readOnly: true };

type Headers = Readonly<Record<string, string | readonly string[]>>;

function refusalOf(headers: Headers, arrival: RequestSource): string | undefined {
  const distinct = Object.entries(headers).map(([name, value]) => [name, [value].flat()] as const);
  try {
    refuseForeignPages(Object.fromEntries(distinct), arrival);
    return undefined;
  } catch (error) {
    expect(error).toMatchObject({ code: "PERMISSION_DENIED" });
    return String(error);
  }
}

const local = "127.0.0.1:2375";
const evil = "evil.example:2375";

describe("refuses", () => {
  it.each<[string, Headers, RequestSource, RegExp]>([
    ["a page's POST", { host: local, origin: "http://evil.example" }, LOOPBACK, /Origin/],
    ["a sandboxed page's POST", { host: local, origin: "null" }, LOOPBACK, /Origin/],
    ["a page of another local port", { host: local, origin: "http://127.0.0.1" }, LOOPBACK, /Or/],
    ["a page's image", { host: local, "sec-fetch-site": "cross-site" }, LOOPBACK, /Sec-Fetch-Site/],
    ["another local port's image", { host: local, "sec-fetch-site": "same-site" }, LOOPBACK, /Sec/],
    ["a page on a unix socket's relay", { host: "x", origin: "http://evil.example" }, UNIX, /Ori/],
    ["a page on the LAN", { host: "box:2375", origin: "http://evil.example" }, LAN, /Origin/],
    [
      "a page with a client certificate",
      { host: "box", origin: "https://evil.example" },
      TLS,
      /Or/,
    ],
    ["a rebound name", { host: evil }, LOOPBACK, /Host/],
    ["a rebound name on IPv6", { host: evil }, { ...LOOPBACK, address: "::1" }, /Host/],
    ["a rebound name, mapped", { host: evil }, { ...LOOPBACK, address: "::ffff:127.0.0.1" }, /Ho/],
    ["a rebound name like this machine's", { host: "box.evil.example" }, LOOPBACK, /Host/],
    ["a rebound name like an address", { host: "127.0.0.1.evil.example" }, LOOPBACK, /Host/],
    ["another address", { host: "192.0.2.1:2375" }, LOOPBACK, /Host/],
    ["a name with a user", { host: "evil.example@127.0.0.1" }, LOOPBACK, /Host/],
    ["a rebound name's POST on the LAN", { host: evil, origin: `http://${evil}` }, LAN, /Origin/],
    ["two hosts", { host: [local, evil] }, LOOPBACK, /host/],
    ["two origins", { host: local, origin: [`http://${local}`, "http://evil.example"] }, LAN, /or/],
    ["a page's read of metrics", { host: local, "sec-fetch-site": "cross-site" }, METRICS, /Sec/],
  ])("%s", (_name, headers, arrival, header) => {
    expect(refusalOf(headers, arrival)).toMatch(header);
  });
});

describe("allows", () => {
  it.each<[string, Headers, RequestSource]>([
    ["docker on a unix socket", { host: "api.moby.localhost" }, UNIX],
    ["an older docker", { host: "docker" }, UNIX],
    ["docker over ssh", { host: "docker.example.com" }, UNIX],
    ["docker on loopback", { host: local }, LOOPBACK],
    ["docker by name on loopback", { host: "LocalHost:2375" }, LOOPBACK],
    ["docker on IPv6", { host: "[::1]:2375" }, { ...LOOPBACK, address: "::1" }],
    ["docker at every address", { host: "0.0.0.0:2375" }, LOOPBACK],
    ["docker by this machine's name", { host: "box.lan:2375" }, LOOPBACK],
    ["docker by its short name", { host: "box:2375" }, LOOPBACK],
    ["docker from another machine", { host: "any.name.example:2375" }, LAN],
    ["a client without a host", {}, LOOPBACK],
    ["an address that was typed in", { host: local, "sec-fetch-site": "none" }, LOOPBACK],
    ["a WebSocket client", { host: local, origin: `http://${local}` }, LOOPBACK],
    ["a WebSocket client with TLS", { host: "box", origin: "https://box" }, TLS],
    ["Docker's own WebSocket tests", { host: "", origin: "http://localhost" }, UNIX],
    [
      "a page that its own server passes on",
      { host: "skep:2375", origin: "https://portainer.example", "sec-fetch-site": "same-origin" },
      LAN,
    ],
    [
      "a link to the metrics",
      { host: local, "sec-fetch-site": "cross-site", "sec-fetch-mode": "navigate" },
      METRICS,
    ],
  ])("%s", (_name, headers, arrival) => {
    expect(refusalOf(headers, arrival)).toBeUndefined();
  });
});
