import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";

const folder = new URL(".", import.meta.url);

test("no two style sheets define one class, because the browser gets them as one file", () => {
  const sheets = readdirSync(folder, { recursive: true, encoding: "utf8" });
  const defined = sheets
    .filter((file) => file.endsWith(".css"))
    .flatMap((file) => {
      const names = readFileSync(new URL(file, folder), "utf8").match(/^\.[\w-]+(?= \{)/gm);
      return [...new Set(names)].map((name) => ({ name, file }));
    });
  expect(defined.length).toBeGreaterThan(50);
  const twice = [...Map.groupBy(defined, ({ name }) => name).values()].filter(
    (all) => all.length > 1,
  );
  expect(twice).toEqual([]);
});
