import { stripVTControlCharacters } from "node:util";
import { expect, test } from "vitest";
import { paint, paintTable } from "./colour.ts";
import { table } from "./output.ts";

test("colours the states of a table, and no name that looks like one", () => {
  const text = table(
    [
      { Name: "down", Replicas: "0/2", State: "Failed 3 seconds ago" },
      { Name: "😀", Replicas: "1/2", State: "" },
      { Name: "web", Replicas: "2/2", State: "Running 1 hour ago" },
    ],
    { Name: "NAME", Replicas: "REPLICAS", State: "CURRENT STATE" },
  );
  expect(paintTable(text).split("\n")).toEqual([
    paint("bold", "NAME   REPLICAS   CURRENT STATE"),
    `down   ${paint("red", "0/2")}        ${paint("red", "Failed 3 seconds ago")}`,
    `😀      ${paint("yellow", "1/2")}`,
    `web    ${paint("green", "2/2")}        ${paint("green", "Running 1 hour ago")}`,
    "",
  ]);
  expect(stripVTControlCharacters(paintTable(text))).toBe(text);
});

test.each(["web\n", '[\n  { "State": "down" }\n]\n', "NAME\ndown\n"])("leaves %j alone", (text) => {
  expect(paintTable(text)).toBe(text);
});
