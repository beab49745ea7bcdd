/** Formats tables, templates and JSON. */
import { escapedLine, plainLine } from "../../shared/util/plain-text.ts";
import { CliError, EXIT } from "./exit.ts";

/** Values by column name. */
export type OutputRow = Readonly<Record<string, unknown>>;

export interface OutputOptions {
  readonly json?: boolean;
  readonly format?: string;
  readonly quiet?: boolean;
}

/**
 * @param columns headings by field name, in order
 * @param raw the API's own objects, for `--json`
 */
export function renderRows(
  rows: readonly OutputRow[],
  columns: Readonly<Record<string, string>>,
  raw: readonly unknown[],
  options: OutputOptions,
): string {
  if (options.json === true) return `${JSON.stringify(raw, null, 2)}\n`;
  if (options.quiet === true) return joinLines(rows.map((row) => String(row["ID"] ?? "")));
  const format = options.format ?? "table";
  if (format === "json") return joinLines(rows.map((row) => JSON.stringify(row)));
  if (format === "table") return table(rows, columns);
  if (format.startsWith("table ")) return templateTable(rows, columns, format.slice(6));
  return joinLines(rows.map((row) => expand(format, row)));
}

/** @param text for people, without `--json` and `--format` */
export function renderObject(
  object: unknown,
  { json, format }: OutputOptions,
  text: () => string,
): string {
  if (json !== true && format === undefined) return text();
  return format === undefined || format === "json"
    ? `${JSON.stringify(object, null, 4)}\n`
    : joinLines([expand(format, object)]);
}

export function renderObjects(objects: readonly unknown[], options: OutputOptions): string {
  if (options.format !== undefined && options.format !== "json") {
    const template = options.format;
    return joinLines(objects.map((object) => expand(template, object)));
  }
  return `${JSON.stringify(objects, null, 4)}\n`;
}

export function table(
  rows: readonly OutputRow[],
  columns: Readonly<Record<string, string>>,
): string {
  const fields = Object.keys(columns);
  const cells = [
    Object.values(columns),
    ...rows.map((row) => fields.map((field) => String(row[field] ?? ""))),
  ];
  return align(cells);
}

function templateTable(
  rows: readonly OutputRow[],
  columns: Readonly<Record<string, string>>,
  template: string,
): string {
  const split = (text: string): string[] => text.replaceAll("\\t", "\t").split("\t");
  const headings = split(template).map((part) => expand(part, columns));
  return align([headings, ...rows.map((row) => split(template).map((part) => expand(part, row)))]);
}

/** A longer cell shifts only its own row, so that the others are not padded to its length. */
const MAX_COLUMN = 200;

/** A line break in a value would forge a row. */
function align(given: readonly (readonly string[])[]): string {
  const cells = given.map((row) => row.map((cell) => plainLine(cell)));
  const widths = (cells[0] ?? []).map((_cell, column) =>
    cells
      .map((row) => [...(row[column] ?? "")].length)
      .reduce((most, width) => (width > MAX_COLUMN ? most : Math.max(most, width)), 0),
  );
  return joinLines(
    cells.map((row) =>
      row
        .map(
          (cell, column) =>
            cell + " ".repeat(Math.max(0, (widths[column] ?? 0) - [...cell].length)),
        )
        .join("   ")
        .trimEnd(),
    ),
  );
}

export type Fact = readonly [name: string, value: string | undefined];

/** Lines like `Term:   7`; facts without a value are left out. */
export function factLines(width: number, facts: readonly Fact[]): string {
  const known = facts.filter(([, value]) => value !== undefined);
  return joinLines(
    known.map(([name, value]) => `${`${name}:`.padEnd(width)}${plainLine(value ?? "")}`),
  );
}

/** Returns a copy of an API's answer in which no text can forge or erase a line. */
export function escapedTexts<Value>(value: Value): Value {
  if (typeof value === "string") return escapedLine(value) as Value;
  if (Array.isArray(value)) return value.map(escapedTexts) as Value;
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, inner]) => [key, escapedTexts(inner)]);
  return Object.fromEntries(entries) as Value;
}

export function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

export function joinLines(texts: readonly string[]): string {
  return texts.length === 0 ? "" : `${texts.join("\n")}\n`;
}

const FUNCTIONS: Readonly<Record<string, (value: unknown) => string>> = {
  json: (value) => JSON.stringify(value ?? null),
  upper: (value) => plain(value).toUpperCase(),
  lower: (value) => plain(value).toLowerCase(),
  len: (value) =>
    String(
      typeof value === "object" && value !== null ? Object.keys(value).length : plain(value).length,
    ),
};

function plain(value: unknown): string {
  if (value === undefined || value === null) return "";
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}

/** Expands the part of Go's templates that `--format` needs. */
export function expand(template: string, value: unknown): string {
  return template
    .replaceAll("\\n", "\n")
    .replaceAll("\\t", "\t")
    .replace(/\{\{\s*(?:([a-z]+)\s+)?\.([\w.-]*)\s*\}\}|\{\{.*?(?:\}\}|$)/g, (all, name, path) => {
      if (path === undefined || (name !== undefined && !Object.hasOwn(FUNCTIONS, name))) {
        throw new CliError(
          EXIT.usage,
          `--format: cannot read "${all}": expected {{.Field}} or {{json .Field}} ` +
            `(functions: ${Object.keys(FUNCTIONS).join(", ")})`,
        );
      }
      const found = lookUp(value, path);
      return name === undefined ? plain(found) : (FUNCTIONS[name]?.(found) ?? "");
    });
}

function lookUp(value: unknown, path: string): unknown {
  let current = value;
  for (const key of path.split(".").filter((part) => part !== "")) {
    if (typeof current !== "object" || current === null || !Object.hasOwn(current, key)) {
      const known = typeof current === "object" && current !== null ? Object.keys(current) : [];
      throw new CliError(
        EXIT.usage,
        `--format: no field "${key}" in .${path}: expected one of ${known.join(", ") || "none"}`,
      );
    }
    current = (current as Record<string, unknown>)[key];
  }
  return current;
}
