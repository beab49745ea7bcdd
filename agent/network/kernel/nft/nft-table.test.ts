import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { raw } from "../../../../test/lib/network-values.ts";
import { diffTable, emptyTable, type NftTable, nftMapInParts, renderTable } from "./nft-table.ts";

const M = raw("m");
const table = (
  elements: Record<string, string>,
  chains: Record<string, readonly string[]>,
): NftTable => ({
  name: raw("inet t"),
  sets: new Map([
    [
      M,
      {
        kind: "map",
        type: raw("type a : verdict"),
        elements: new Map(Object.entries(elements).map(([key, value]) => [raw(key), raw(value)])),
      },
    ],
  ]),
  chains: new Map(
    Object.entries(chains).map(([name, rules]) => [raw(name), { rules: rules.map(raw) }]),
  ),
});

describe("writes only the difference", () => {
  const before = table({ "1": "goto a", "2": "goto b" }, { a: ["x"], b: ["y"] });
  test.each([
    ["nothing", before, ""],
    [
      "one element's value",
      table({ "1": "goto b", "2": "goto b" }, { a: ["x"], b: ["y"] }),
      "delete element inet t m { 1 }\nadd element inet t m { 1 : goto b }\n",
    ],
    [
      "one chain's rules",
      table({ "1": "goto a", "2": "goto b" }, { a: ["x", "z"], b: ["y"] }),
      "flush chain inet t a\nadd rule inet t a x\nadd rule inet t a z\n",
    ],
    [
      "a chain goes, after what leads to it",
      table({ "1": "goto a" }, { a: ["x"] }),
      "flush chain inet t b\ndelete element inet t m { 2 }\ndelete chain inet t b\n",
    ],
    [
      "a chain comes, before what leads to it",
      table({ "1": "goto a", "2": "goto b", "3": "goto c" }, { a: ["x"], b: ["y"], c: ["q"] }),
      "add chain inet t c\nadd rule inet t c q\nadd element inet t m { 3 : goto c }\n",
    ],
  ])("%s", (_, after, script) => {
    expect(diffTable(before, after)).toBe(script);
  });
});

test("replaces an existing table of the same name", () => {
  expect(renderTable(emptyTable(raw("inet t")))).toBe(
    "add table inet t\ndelete table inet t\nadd table inet t\n",
  );
});

test("the diff of two tables turns the first into the second", async () => {
  const arbitrary = fc
    .dictionary(
      fc.constantFrom("a", "b", "c", "d"),
      fc.array(fc.constantFrom("x", "y"), { maxLength: 2 }),
    )
    .chain((chains) =>
      fc
        .dictionary(
          fc.constantFrom("1", "2", "3"),
          fc.constantFrom("drop", ...Object.keys(chains).map((name) => `goto ${name}`)),
        )
        .map((elements) => table(elements, chains)),
    );
  await fc.assert(
    fc.property(arbitrary, arbitrary, (before, after) => {
      expect(play(before, diffTable(before, after))).toEqual(shape(after));
    }),
  );
});

test("a map in parts has the diff of a whole map, and reads no part that stays", () => {
  const part = (key, value) => new Map([[raw(key), raw(value)]]);
  const inParts = (...parts) => ({
    ...emptyTable(raw("inet t")),
    sets: new Map([[M, nftMapInParts(raw("type a : verdict"), parts)]]),
  });
  const unread = new Proxy(new Map(), { get: () => expect.unreachable("the part stays") });
  const before = inParts(unread, part("1", "drop"), part("2", "drop"), part("3", "drop"));
  const after = inParts(part("1", "drop"), part("2", "accept"), unread, part("4", "drop"));
  expect(diffTable(before, after)).toBe(
    "delete element inet t m { 2, 3 }\nadd element inet t m { 2 : accept, 4 : drop }\n",
  );
});

const shape = ({ sets, chains }: NftTable): object => ({
  elements: Object.fromEntries([...(sets.get(M)?.elements ?? [])].sort()),
  chains: Object.fromEntries([...chains].map(([name, { rules }]) => [name, [...rules]]).sort()),
});

/** A small model of nft. */
function play(before: NftTable, script: string): object {
  const elements = new Map<string, string>(before.sets.get(M)?.elements);
  const chains = new Map<string, string[]>(
    [...before.chains].map(([name, { rules }]) => [name, [...rules]]),
  );
  const chain = (name = ""): string[] => {
    const rules = chains.get(name);
    if (rules === undefined) throw new Error(`no chain ${name}`);
    return rules;
  };
  for (const line of script.split("\n").filter(Boolean)) {
    const [verb, what, , , name, ...rest] = line.split(" ");
    const inner = rest.join(" ").replace(/^\{ | \}$/g, "");
    if (verb === "flush") chain(name).length = 0;
    else if (verb === "add" && what === "chain") chains.set(name ?? "", []);
    else if (verb === "add" && what === "rule") chain(name).push(inner);
    else if (verb === "delete" && what === "chain") {
      if ([...elements.values()].includes(`goto ${name}`)) throw new Error(`${name} is in use`);
      if (chain(name).length > 0) throw new Error(`${name} has rules`);
      chains.delete(name ?? "");
    } else if (verb === "delete") for (const key of inner.split(", ")) elements.delete(key);
    else {
      for (const pair of inner.split(", ")) {
        const [key = "", value = ""] = pair.split(" : ");
        if (value.startsWith("goto ")) chain(value.slice(5));
        if (elements.has(key)) throw new Error(`${key} is there`);
        elements.set(key, value);
      }
    }
  }
  return {
    elements: Object.fromEntries([...elements].sort()),
    chains: Object.fromEntries([...chains].sort()),
  };
}
