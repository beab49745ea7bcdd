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
  expect(volumeList([PLAIN], [], {}, "plain")).toBe(
    `NAME    HOME     STATE   SERVICES   COPIES\nnotes   node-2   ready   notes      ${CURRENT}\n`,
  );
});

const HEAD =
  "NAME        HOME     STATE   SERVICES   OLD COPIES             COPIES\n" +
  "shop_data   node-2   ready   notes      node-3 (6 days left)   ";

test("a terminal lists several copies below the table, each whole on its line", () => {
  expect(volumeList([MOVED], [], {}, "plain")).toBe(
    `${HEAD}see below\n\nshop_data, copies:\n  ${CURRENT}\n  ${OLD}\n`,
  );
});

test("a pipe gets each volume whole in one row", () => {
  expect(volumeList([MOVED], [], {}, "none")).toBe(`${HEAD}${CURRENT}, ${OLD}\n`);
});

test.for([
  ["Backup", "last backup"],
  ["OldCopies", "old copies"],
  ["Copies", "copies"],
])("one long text in %s goes below the table too", ([field, heading]) => {
  const [table, below] = volumeList([{ ...PLAIN, [field]: [OLD] }], [], {}, "plain").split("\n\n");
  expect(table).not.toContain(OLD);
  expect(below).toBe(`notes, ${heading}:\n  ${OLD}\n`);
});

test.for(["{{.Copies}}", "table {{.Name}}\t{{.Copies}}", "json"])(
  "--format %s gets the whole field",
  (format) => {
    const text = volumeList([MOVED], [], { format }, "plain");
    expect(text).toContain(`${CURRENT}, ${OLD}`);
    expect(text).not.toContain("copies:");
  },
);

test("--json and --quiet print nothing below", () => {
  expect(JSON.parse(volumeList([MOVED], [MOVED], { json: true }, "plain"))).toEqual([MOVED]);
  expect(volumeList([MOVED], [], { quiet: true }, "plain")).toBe("shop_data\n");
});
