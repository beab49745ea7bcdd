import { expect, test } from "vitest";
import type { Network, NetworkPool } from "../../shared/domain/objects.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { AddressBook } from "./address-book.ts";

const N = "n" as NetworkId;
const noSpare = (): bigint => 0n;

function bookOf(...subnets: readonly string[]): AddressBook {
  const pools: NetworkPool[] = subnets.map((subnet) => ({
    subnet,
    gateway: subnet.replace(/0\/\d+$/, "1"),
  }));
  const book = new AddressBook();
  book.putNetwork({ id: N, spec: {}, ipam: { pools } } as unknown as Network);
  return book;
}

function take(book: AddressBook, count: number): readonly string[] {
  return Array.from({ length: count }, () => {
    const found = book.next(N, noSpare) ?? ["none"];
    for (const one of found) book.hold(N, one);
    return found.join(" ");
  });
}

test("uses the next subnet when the first is full", () => {
  const book = bookOf("10.1.0.0/30", "10.2.0.0/29");
  expect(take(book, 3)).toEqual(["10.1.0.2/30", "10.2.0.2/29", "10.2.0.3/29"]);
  book.release(N, "10.1.0.2/30");
  expect(take(book, 1)).toEqual(["10.1.0.2/30"]);
  expect(take(book, 4)).toEqual(["10.2.0.4/29", "10.2.0.5/29", "10.2.0.6/29", "none"]);
});

test("keeps the spare addresses free in each subnet", () => {
  const book = bookOf("10.1.0.0/29", "10.2.0.0/29");
  const found = Array.from({ length: 3 }, () => {
    const [one = "none"] = book.next(N, () => 3n) ?? [];
    book.hold(N, one);
    return one;
  });
  expect(found).toEqual(["10.1.0.2/29", "10.1.0.3/29", "10.2.0.2/29"]);
});

test("takes IPv4 and IPv6 addresses from the same segment", () => {
  const book = bookOf("10.1.0.0/30", "10.2.0.0/30", "fd00:1::0/64", "fd00:2::0/64");
  expect(take(book, 3)).toEqual(["10.1.0.2/30 fd00:1::2/64", "10.2.0.2/30 fd00:2::2/64", "none"]);
  expect(book.areOfOneSegment(N, ["10.2.0.2/30", "fd00:2::9/64"])).toBe(true);
  expect(book.areOfOneSegment(N, ["10.2.0.2/30", "fd00:1::9/64"])).toBe(false);
});

test.each<[string, number, readonly string[], readonly string[], boolean]>([
  ["one in each subnet", 0, [], ["10.1.0.2/30", "10.2.0.2/29"], false],
  ["only in subnets with room", 1, [], ["10.2.0.2/29"], false],
  ["keeps the existing address", 0, ["10.2.0.5/29"], ["10.2.0.5/29"], false],
  ["none when all subnets are full", 6, [], [], true],
])("gives a node's bridges addresses: %s", (_name, members, kept, addresses, short) => {
  const book = bookOf("10.1.0.0/30", "10.2.0.0/29");
  take(book, members);
  expect(book.nextEach(N, kept)).toEqual({ addresses, short });
});

test("reports a bridge as short when one address family is full", () => {
  const book = bookOf("10.1.0.0/30", "fd00:1::0/126");
  book.hold(N, "fd00:1::2");
  book.hold(N, "fd00:1::3");
  expect(book.nextEach(N, [])).toEqual({ addresses: ["10.1.0.2/30"], short: true });
  expect(book.nextEach(N, ["10.1.0.2/30"])).toEqual({ addresses: ["10.1.0.2/30"], short: true });
});

test("gives a bridge all address families of a segment, or none", () => {
  const book = bookOf("10.1.0.0/30", "10.2.0.0/29", "fd00:1::0/64", "fd00:2::0/64");
  take(book, 1);
  const addresses = ["10.2.0.2/29", "fd00:2::2/64"];
  expect(book.nextEach(N, [])).toEqual({ addresses, short: false });
});
