import { describe, expect, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import type { AddressRequest } from "../membership/lifecycle.ts";
import { AddressWatch } from "./address-loop.ts";
import {
  changeAddresses,
  type InterfaceAddress,
  resolveAddresses,
  storedAddresses,
} from "./addresses.ts";
import {
  addressProblem,
  type Followed,
  followAddresses,
  managerAddresses,
} from "./follow-addresses.ts";

/** Such as "eth0 10.0.0.1/24, eth1 10.1.0.1/24". */
function devices(text: string): readonly InterfaceAddress[] {
  return text
    .split(", ")
    .filter(Boolean)
    .map((one) => {
      const [name = "", cidr = ""] = one.split(" ");
      const [address = ""] = cidr.split("/");
      const family = address.includes(":") ? "IPv6" : "IPv4";
      return { interface: name, address, cidr, family, internal: false };
    });
}

const START = "eth0 10.0.0.1/24, eth0 fe80::1/64";
const NOTHING: AddressRequest = { listenAddr: "", advertiseAddr: "", dataPathAddr: "" };
const contextOf = (text: string) => ({
  interfaces: devices(text),
  defaultAdvertiseAddr: "",
  routeAddress: "",
});

/** The node joins with the first devices, and then sees the others in turn. */
function joined(
  request: Partial<AddressRequest>,
  first: string,
  ...later: readonly string[]
): Followed {
  const addresses = storedAddresses(resolveAddresses({ ...NOTHING, ...request }, contextOf(first)));
  let followed: Followed = { addresses, gone: [] };
  for (const text of [first, ...later])
    followed = followAddresses(followed.addresses, devices(text));
  return followed;
}

const show = ({ addresses: { advertiseAddr }, gone }: Followed): string =>
  gone.includes("advertiseAddr") ? `${advertiseAddr} gone` : advertiseAddr;

test.each([
  ["A keeps the one in use", "eth0", "eth0 10.0.0.9/24, eth0 10.0.0.1/24", "10.0.0.1:2377"],
  ["B follows a device", "eth0", "eth0 10.0.0.2/24", "10.0.0.2:2377"],
  ["B keeps the port", "eth0:4000", "eth0 10.0.0.2/24", "10.0.0.2:4000"],
  ["B follows a detected address", "", "eth1 10.9.0.1/24, eth0 10.0.0.2/24", "10.0.0.2:2377"],
  ["B prefers the old subnet", "eth0", "eth0 10.7.0.1/24, eth0 10.0.0.2/24", "10.0.0.2:2377"],
  ["B avoids a floating address", "eth0", "eth0 10.0.0.9/32, eth0 10.7.0.1/24", "10.7.0.1:2377"],
  [
    "B leaves an address that another device took",
    "eth0",
    "eth1 10.0.0.1/24, eth0 10.7.0.1/24",
    "10.7.0.1:2377",
  ],
  ["C stays when its device joins a bridge", "eth0", "br0 10.0.0.1/24", "10.0.0.1:2377"],
  [
    "D takes no link-local address",
    "eth0",
    "eth0 169.254.1.1/16, eth0 fe80::1/64",
    "10.0.0.1:2377 gone",
  ],
  ["D stays in its family", "eth0", "eth0 2001:db8::1/64", "10.0.0.1:2377 gone"],
  ["D misses a literal address", "10.0.0.1", "eth0 10.0.0.2/24", "10.0.0.1:2377 gone"],
  ["E keeps a router's address", "192.0.2.1", "eth0 10.0.0.2/24", "192.0.2.1:2377"],
])("%s", (_, advertiseAddr, later, expected) => {
  expect(show(joined({ advertiseAddr }, START, later))).toBe(expected);
});

test("an address that returns is no longer gone", () => {
  expect(show(joined({ advertiseAddr: "10.0.0.1" }, START, "", "", START))).toBe("10.0.0.1:2377");
});

test("finds an IPv6 address in any spelling, and follows its device", () => {
  const first = "eth0 fe80::1/64, eth0 2001:db8::1/64";
  expect(joined({ advertiseAddr: "2001:DB8:0::1" }, first, "").gone).toEqual(["advertiseAddr"]);
  const later = "eth0 fe80::1/64, eth0 2001:db8::2/64";
  expect(show(joined({ advertiseAddr: "eth0" }, first, later))).toBe("[2001:db8::2]:2377");
});

test("each address follows its own device", () => {
  const request = { listenAddr: "eth0:4000", dataPathAddr: "eth1" };
  const { addresses } = joined(
    request,
    `${START}, eth1 10.1.0.1/24`,
    "eth0 10.0.0.2/24, eth1 10.1.0.2/24",
  );
  expect(addresses).toMatchObject({
    listenAddr: "10.0.0.2:4000",
    advertiseAddr: "10.0.0.2:4000",
    dataPathAddr: "10.1.0.2",
  });
});

test("a worker misses only the address of its containers, a manager all", () => {
  const request = { listenAddr: "10.0.0.1", dataPathAddr: "eth1" };
  const followed = joined(request, `${START}, eth1 10.1.0.1/24`, "eth1 10.1.0.1/24");
  expect(addressProblem(followed, false)).toBe("");
  expect(addressProblem(followed, true)).toBe(
    "no device has this node's address 10.0.0.1, so other nodes do not reach this manager. Put it " +
      "back, or run `skep reconnect --listen-addr DEVICE_OR_ADDRESS --advertise-addr DEVICE_OR_ADDRESS`",
  );
});

test.each([
  ["0.0.0.0", true, "0.0.0.0:2377", "127.0.0.1:2377"],
  ["10.0.0.1", true, "127.0.0.1:2377", "127.0.0.1:2377"],
  ["10.0.0.1", false, "10.0.0.1:2377", "10.0.0.1:2377"],
])(
  "a manager at %s without its address (alone: %s) listens at %s",
  (given, isOnly, listenAddr, ownAddr) => {
    const followed = joined({ listenAddr: given, advertiseAddr: "10.0.0.1" }, START, "");
    expect(managerAddresses(followed, isOnly)).toEqual({ listenAddr, ownAddr });
  },
);

describe("the operator's change", () => {
  const moved = "eth0 10.0.0.2/24";
  const change = (request: Partial<AddressRequest>): Followed => {
    const { addresses } = joined({ listenAddr: "10.0.0.1:4000" }, START, moved);
    const changed = changeAddresses(addresses, { ...NOTHING, ...request }, contextOf(moved));
    return followAddresses(changed, devices(moved));
  };

  test.each([
    [{ advertiseAddr: "eth0" }, "10.0.0.2:4000", "10.0.0.2:4000", []],
    [{ listenAddr: "0.0.0.0:5000" }, "0.0.0.0:5000", "10.0.0.1:5000", ["advertiseAddr"]],
    [{ listenAddr: "0.0.0.0", advertiseAddr: "10.0.0.1" }, "0.0.0.0:4000", "10.0.0.1:4000", []],
  ])("%j keeps what it does not name", (request, listenAddr, advertiseAddr, gone) => {
    expect(change(request)).toMatchObject({ addresses: { listenAddr, advertiseAddr }, gone });
  });

  test("to a device with several addresses keeps the one in use", () => {
    const { addresses } = joined({ advertiseAddr: "10.0.0.1" }, START);
    const context = contextOf(`eth0 10.0.0.9/24, ${START}`);
    expect(
      changeAddresses(addresses, { ...NOTHING, advertiseAddr: "eth0" }, context),
    ).toMatchObject({
      advertiseAddr: "10.0.0.1:2377",
      devices: { advertiseAddr: "eth0" },
    });
  });

  test.each([{ listenAddr: "192.0.2.1" }, { advertiseAddr: "eth9" }, { dataPathAddr: "0.0.0.0" }])(
    "%j is refused",
    (request) => expect(() => change(request)).toThrow(Object.values(request)[0]),
  );
});

function watchOf(clock: HandClock, text: () => string): AddressWatch {
  const interfaces = () => devices(text());
  const options = { interfaces, clock, log: silentLogger };
  return new AddressWatch(options, joined({}, START).addresses);
}

test("the watch reports a move at the first look, and a loss at the second", async () => {
  const clock = new HandClock();
  let text = START;
  const watch = watchOf(clock, () => text);
  const reports: string[] = [];
  watch.start(() => reports.push(`${text}: ${show(watch.current)}`));
  for (text of ["", START, "", "eth0 10.0.0.2/24", "", "lo 127.0.0.1/8"])
    await clock.advance(1_020);
  expect(reports).toEqual([
    "eth0 10.0.0.2/24: 10.0.0.2:2377",
    "lo 127.0.0.1/8: 10.0.0.2:2377 gone",
  ]);
});

test("the watch does not take a device's other address during a renewal", async () => {
  const clock = new HandClock();
  const [both, other] = ["eth0 10.0.0.1/24, eth0 10.0.0.9/24", "eth0 10.0.0.9/24"];
  let text = both;
  const watch = watchOf(clock, () => text);
  watch.start(() => {});
  for (text of [both, other, both, other]) await clock.advance(1_020);
  expect(show(watch.current)).toBe("10.0.0.1:2377");
  await clock.advance(1_020);
  expect(show(watch.current)).toBe("10.0.0.9:2377");
});

test("the watch sleeps while a monitor reports nothing, and polls again without it", async () => {
  const clock = new HandClock();
  let [text, looks] = [START, 0];
  const watch = watchOf(clock, () => {
    looks++;
    return text;
  });
  watch.start(() => {});
  const monitor = watch.monitor();
  await clock.advance(3_000);
  looks = 0;
  await clock.advance(20_000);
  expect(looks).toBe(0);
  text = "";
  monitor.changed();
  await clock.advance(1_500);
  expect(show(watch.current)).toBe("10.0.0.1:2377 gone");
  await clock.advance(3_000);
  monitor.close();
  await clock.advance(3_000);
  text = "eth0 10.0.0.2/24";
  await clock.advance(1_020);
  expect(show(watch.current)).toBe("10.0.0.2:2377");
});
