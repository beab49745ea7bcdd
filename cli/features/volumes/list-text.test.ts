import { expect, test } from "vitest";
import { volumeList } from "./list-text.ts";

const CURRENT = "current on node-2 (4.10 GiB, written 2 seconds ago)";
const OLD =
  "old 7kq2m9x0c1ab on node-3 (4.00 GiB, written 21 hours ago, has writes that exist nowhere else)";
const PLAIN = {
  Name: "notes",
  Node: "node-2",
  State: "ready",
  Services: "notes",
  Backup: [],
  OldCopies: [],
  Copies: [CURRENT],
};
const MOVED = {
  ...PLAIN,
  Name: "shop_data",
  OldCopies: ["node-3 (6 days left)"],
  Copies: [CURRENT, OLD],
};

test("a volume with one copy has all in its row", () => {
  expect(volumeList([PLAIN], [], {})).toEqual({
    table: `NAME    HOME     STATE   SERVICES   COPIES\nnotes   node-2   ready   notes      ${CURRENT}\n`,
    below: "",
  });
});

test("several copies are listed below the table, each whole on its line", () => {
  expect(volumeList([MOVED], [], {})).toEqual({
    table:
      "NAME        HOME     STATE   SERVICES   OLD COPIES             COPIES\n" +
      "shop_data   node-2   ready   notes      node-3 (6 days left)   see below\n",
    below: `\nshop_data, copies:\n  ${CURRENT}\n  ${OLD}\n`,
  });
});

test.for([
  ["Backup", "last backup"],
  ["OldCopies", "old copies"],
  ["Copies", "copies"],
])("one long text in %s goes below the table too", ([field, heading]) => {
  const { table, below } = volumeList([{ ...PLAIN, [field]: [OLD] }], [], {});
  expect(table).not.toContain(OLD);
  expect(below).toBe(`\nnotes, ${heading}:\n  ${OLD}\n`);
});

test.for(["{{.Copies}}", "table {{.Name}}\t{{.Copies}}", "json"])(
  "--format %s gets the whole field",
  (format) => {
    const { table, below } = volumeList([MOVED], [], { format });
    expect([table.includes(`${CURRENT}, ${OLD}`), below]).toEqual([true, ""]);
  },
);

test("--json and --quiet print nothing below", () => {
  expect(volumeList([MOVED], [], { json: true }).below).toBe("");
  expect(volumeList([MOVED], [], { quiet: true })).toEqual({ table: "shop_data\n", below: "" });
});
