import { expect, test } from "vitest";
import { portLink } from "./port-link.ts";

test.each([
  ["*:8080->80/tcp", "192.0.2.1", "http://192.0.2.1:8080/"],
  ["*:443->443/tcp", "example.org", "https://example.org:443/"],
  ["*:80->80/tcp", "2001:db8::1", "http://[2001:db8::1]:80/"],
  ["*:53->53/udp", "192.0.2.1", undefined],
  ["*:80->80/tcp", undefined, undefined],
  ["*:8000-8010->8000-8010/tcp", "192.0.2.1", undefined],
])("%s at %s: %s", (port, host, href) => {
  expect(portLink(port, host).href).toBe(href);
});
