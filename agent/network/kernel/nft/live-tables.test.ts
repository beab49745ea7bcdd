import { expect, test } from "vitest";
import { raw } from "../../../../test/lib/network-values.ts";
import { LiveNftTables } from "./live-tables.ts";
import { emptyTable, type NftTable } from "./nft-table.ts";

const EMPTY = emptyTable(raw("inet t"));
const table = (...rules: readonly string[]): NftTable => ({
  ...EMPTY,
  chains: new Map([[raw("c"), { rules: rules.map(raw) }]]),
});

function live() {
  const scripts: string[] = [];
  const { signal } = new AbortController();
  let failure: Error | undefined;
  const tables = new LiveNftTables({
    rulesOf: async () => "",
    nft: async (script) => {
      scripts.push(script);
      if (failure !== undefined) throw failure;
    },
  });
  const write = (next: NftTable, error?: Error): Promise<void> => {
    failure = error;
    return tables.write([next], signal);
  };
  return { tables, scripts, write };
}
const WHOLE = "add table inet t\ndelete table inet t\n";

test("writes the whole table first, then only changes", async () => {
  const { scripts, write } = live();
  await write(table("a"));
  await write(table("a", "b"));
  await write(table("a", "b"));
  expect(scripts).toHaveLength(2);
  expect(scripts[0]?.startsWith(WHOLE)).toBe(true);
  expect(scripts[1]).toBe("flush chain inet t c\nadd rule inet t c a\nadd rule inet t c b\n");
});

test("rewrites the whole table after a failure or a foreign change", async () => {
  const { tables, scripts, write } = live();
  await write(table("a"));
  await expect(write(table("b"), new Error("no"))).rejects.toThrow("no");
  await write(table("b"));
  tables.forget();
  await write(table("b"));
  expect(scripts.map((script) => script.startsWith(WHOLE))).toEqual([true, false, true, true]);
});

test("removes an empty table, and creates it again when needed", async () => {
  const { scripts, write } = live();
  await write(table("a"));
  await write(EMPTY);
  await write(EMPTY);
  await write(table("a"));
  expect(scripts.slice(1)).toEqual([WHOLE, scripts[0]]);
});
