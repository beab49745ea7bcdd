import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type CommandText, cmd } from "../commands/command-text.ts";
import { assignSlots, Balancer, STICKY_SLOTS, slotMap, stickySlots } from "./balancer.ts";
import { diffTable, emptyTable, type NftTable, named } from "./nft-table.ts";

const names = fc.uniqueArray(
  fc.integer({ min: 1, max: 30 }).map((n) => `10.0.0.${n}`),
  {
    maxLength: 12,
  },
);

test("changes at most one slot per added or removed backend", async () => {
  await fc.assert(
    fc.property(names, names, (first, second) => {
      const before = assignSlots([], first, "salt");
      const after = assignSlots(before, second, "salt");
      expect([...after].sort()).toEqual([...second].sort());
      const gone = first.filter((one) => !second.includes(one)).length;
      const come = second.filter((one) => !first.includes(one)).length;
      const changed = after.filter((one, at) => one !== before[at]).length;
      expect(changed).toBeLessThanOrEqual(gone + come);
    }),
  );
});

test("two clients start with different backends", () => {
  const wanted = Array.from({ length: 16 }, (_, n) => `10.0.0.${n}`);
  expect(assignSlots([], wanted, "a")).not.toEqual(assignSlots([], wanted, "b"));
});

test("spreads sticky clients fairly, and moves only those of a removed backend", () => {
  const all = Array.from({ length: 8 }, (_, n) => `10.0.0.${n}`);
  const before = stickySlots(all);
  const after = stickySlots(all.slice(1));
  for (const [slot, target] of before.entries()) {
    if (target !== "10.0.0.0") expect(after[slot]).toBe(target);
  }
  for (const one of all) {
    const share = before.filter((target) => target === one).length;
    expect(share).toBeGreaterThan(STICKY_SLOTS / 8 / 2);
    expect(share).toBeLessThan((STICKY_SLOTS / 8) * 2);
  }
});

test("a packet in the old rules finds a backend in a map that has shrunk", () => {
  const add = (to: Balancer, ...targets: readonly CommandText[]) =>
    to.add(cmd`web`, cmd`ip daddr`, targets, undefined);
  const before = new Balancer(new Map(), "");
  const { picks } = add(before, cmd`10.0.0.1`, cmd`10.0.0.2`, cmd`10.0.0.3`);
  const after = new Balancer(before.slots, "");
  add(after, cmd`10.0.0.3`);
  expect(picks.map((pick) => /mod (\d+)/.exec(pick)?.[1])).toEqual(["3", "1"]);
  expect(after.sets.get(cmd`web`)?.elements).toEqual(new Map([["0", "10.0.0.3"]]));
});

test("a script adds and deletes a slot in both byte orders", () => {
  const withSlots = (length: number): NftTable => {
    const values = Array.from({ length }, () => cmd`7`);
    return { ...emptyTable(cmd`inet t`), sets: named({ m: slotMap(cmd`ct zone`, values) }) };
  };
  expect(diffTable(withSlots(0), withSlots(1))).toBe("add element inet t m { 0 : 7 }\n");
  expect(diffTable(withSlots(0x102), withSlots(0x103))).toBe(
    `add element inet t m { ${0x102} : 7, ${0x02010000} : 7 }\n`,
  );
  expect(diffTable(withSlots(2), withSlots(1))).toBe(
    `delete element inet t m { 1, ${0x01000000} }\n`,
  );
});
