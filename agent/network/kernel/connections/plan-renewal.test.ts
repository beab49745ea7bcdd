import { expect, test } from "vitest";
import { IDLE_SECONDS } from "./plan-connections.ts";
import { restoreRenewed } from "./plan-renewal.ts";

const listing = (set: string, ...elements: string[]): string => `table inet skep {
	set ${set} {
		type ipv4_addr . inet_service . ipv4_addr . inet_service
		size 65535
		flags dynamic,timeout
		timeout 5d1h
		elements = { ${elements.join(",\n\t\t\t     ")} }
	}
}
`;

test("renewed connections keep the rest of their time", () => {
  const text =
    listing(
      "again_v4",
      "192.0.2.9 . 40000 . 192.0.2.1 . 80 expires 4d23h59m58s996ms",
      "192.0.2.9 . 40001 . 192.0.2.1 . 80 timeout 2h expires 1m",
    ) + listing("again_v6", "2001:db8::9 . 40000 . 2001:db8::1 . 443 expires 5s4ms");
  expect(restoreRenewed(text).split("\n")).toEqual([
    "add element inet skep again_v4 { 192.0.2.9 . 40000 . 192.0.2.1 . 80 timeout 431998s }",
    "add element inet skep again_v4 { 192.0.2.9 . 40001 . 192.0.2.1 . 80 timeout 60s }",
    "add element inet skep again_v6 { 2001:db8::9 . 40000 . 2001:db8::1 . 443 timeout 5s }",
  ]);
});

test("no connection gets more time than an idle one has", () => {
  const text = listing("again_v4", "192.0.2.9 . 1 . 192.0.2.1 . 80 expires 999999999999999999999d");
  expect(restoreRenewed(text)).toContain(` timeout ${IDLE_SECONDS}s }`);
});

test.each([
  ["is about to expire", "192.0.2.9 . 1 . 192.0.2.1 . 80 expires 996ms"],
  ["has no address", '"x;flush" . 1 . 192.0.2.1 . 80 expires 1h'],
  ["mixes the families", "192.0.2.9 . 1 . 2001:db8::1 . 80 expires 1h"],
  ["has no port", "192.0.2.9 . 65536 . 192.0.2.1 . 80 expires 1h"],
])("an element that %s is left out", (_, element) => {
  expect(restoreRenewed(listing("again_v4", element))).toBe("");
});
