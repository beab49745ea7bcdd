import { expect, test } from "vitest";
import { engineNetworkName, isEngineNetworkOf } from "../../shared/domain/network/engine-names.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { ip, ips, subnet } from "../../test/lib/network-values.ts";
import { bridgeName, vxlanName } from "./kernel/names.ts";
import type { OverlayNetwork } from "./model.ts";
import { isOutdated, overlaysOf, SegmentIndex } from "./segments.ts";

const ID = "abcdefghijklmnopqrstuvwxy" as NetworkId;
const PLAIN: OverlayNetwork = {
  ...{ id: ID, name: "wide", vni: 4097, internal: false, attachable: false, ingress: false },
  ...{ encrypted: false, options: {}, labels: {}, dataPathPort: 0 },
  furtherVnis: [],
  subnets: [
    { subnet: subnet("10.1.0.0/24"), gateway: ip("10.1.0.2") },
    { subnet: subnet("fd00:1::/64"), gateway: ip("fd00:1::2") },
  ],
};
const WIDE: OverlayNetwork = {
  ...PLAIN,
  furtherVnis: [4098],
  subnets: [
    ...PLAIN.subnets,
    { subnet: subnet("10.2.0.0/24"), gateway: ip("10.2.0.2") },
    { subnet: subnet("fd00:2::/64"), gateway: ip("fd00:2::2") },
  ],
};

test("a network of one segment is one overlay", () => {
  const [only, ...others] = overlaysOf(PLAIN);
  expect(others).toEqual([]);
  expect(only).toMatchObject({ id: ID, networkId: ID, vni: 4097, subnets: PLAIN.subnets });
});

test("each segment has its own id, VNI and subnets", () => {
  const [first, second] = overlaysOf(WIDE);
  expect(first).toEqual({ ...overlaysOf(PLAIN)[0], furtherVnis: [4098] });
  expect(second).toMatchObject({ id: `${ID}.2`, networkId: ID, name: "wide", vni: 4098 });
  expect(second?.subnets.map((one) => one.subnet)).toEqual(["10.2.0.0/24", "fd00:2::/64"]);
});

test.each<[string, string, string, string]>([
  [ID, `skep-${ID}`, "skbabcdefghijkl", "skxabcdefghijkl"],
  [`${ID}.2`, `skep-${ID}.2`, "skbabcdefghij-2", "skxabcdefghij-2"],
  [`${ID}.64`, `skep-${ID}.64`, "skbabcdefghi-64", "skxabcdefghi-64"],
])("network and device names of %s", (id, network, bridge, vxlan) => {
  expect([engineNetworkName(id), bridgeName(id), vxlanName(id)]).toEqual([network, bridge, vxlan]);
  expect(isEngineNetworkOf(network, ID)).toBe(true);
  expect(isEngineNetworkOf(network, "abcdefghijklmnopqrstuvwx")).toBe(false);
});

test.each<[string, readonly string[], string]>([
  ["the first", ["10.1.0.7/24"], ID],
  ["the second, in both families", ["10.2.0.7/24", "fd00:2::7/64"], `${ID}.2`],
  ["no address: the first", [], ID],
  ["an address of none: the first", ["10.9.0.7/24"], ID],
])("finds the segment of an address: %s", (_name, addresses, expected) => {
  expect(new SegmentIndex([WIDE]).overlayId(ID, addresses)).toBe(expected);
});

test("groups a peer's addresses by segment", () => {
  const places = new SegmentIndex([WIDE, { ...PLAIN, id: "plain" as NetworkId }]);
  const addresses = ips("10.1.0.3", "10.2.0.3", "fd00:2::3");
  expect(places.split(ID, addresses)).toEqual([
    { overlayId: ID, addresses: ["10.1.0.3"] },
    { overlayId: `${ID}.2`, addresses: ["10.2.0.3", "fd00:2::3"] },
  ]);
  expect(places.split("plain", addresses)).toEqual([{ overlayId: "plain", addresses }]);
});

test("a bridge is outdated once its host has another address in one of its subnets", () => {
  const own = { subnet: subnet("fd00:9::/64"), gateway: ip("fd00:9::2") };
  const earlier = { ...PLAIN.subnets[0], gateway: ip("10.1.0.8") };
  expect(isOutdated([...PLAIN.subnets, own], WIDE)).toBe(false);
  expect(isOutdated([earlier], PLAIN)).toBe(true);
});
