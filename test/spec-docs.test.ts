/** Checks the table of docs/spec.md against the schema. `UPDATE=1` writes it. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { Fields, Shape } from "../shared/document.ts";
import { SERVICE_SPEC } from "../shared/domain/spec.ts";

const PAGE = new URL("../docs/spec.md", import.meta.url);
const HEAD = "| field | type | limits | since API | default |\n|---|---|---|---|---|\n";

const code = (text: string): string => `\`${text}\``;

function typeOf(shape: Shape): string {
  if (shape.kind === "list" || shape.kind === "map") return `${shape.kind} of ${typeOf(shape.of)}`;
  return shape.kind === "choice" ? "string" : shape.kind;
}

function limitsOf(shape: Shape): string {
  if (shape.kind === "choice") return shape.values.map(code).join(", ");
  if (shape.kind !== "integer") return "";
  if (shape.max <= Number.MAX_SAFE_INTEGER) return `${shape.min} to ${shape.max}`;
  return shape.min === 0 ? "at least 0" : "";
}

function rowsOf(fields: Fields, prefix: string): readonly string[] {
  return Object.entries(fields).flatMap(([name, shape]) => {
    const path = prefix + name;
    const usual = shape.default === undefined ? "" : code(JSON.stringify(shape.default));
    const cells = [code(path), typeOf(shape), limitsOf(shape), shape.since ?? "", usual];
    const [inner, dot] = shape.kind === "list" ? [shape.of, "[]."] : [shape, "."];
    const below = inner.kind === "object" ? rowsOf(inner.fields, path + dot) : [];
    return [`| ${cells.join(" | ")} |\n`, ...below];
  });
}

test("docs/spec.md lists every field of a service's spec as the schema declares it", () => {
  if (SERVICE_SPEC.kind !== "object") throw new Error("expected an object");
  const [introduction] = readFileSync(PAGE, "utf8").split(HEAD);
  const page = introduction + HEAD + rowsOf(SERVICE_SPEC.fields, "").join("");
  if (process.env["UPDATE"] === "1") writeFileSync(PAGE, page);
  expect(readFileSync(PAGE, "utf8"), "UPDATE=1 writes the table").toBe(page);
});
