/** Lays out `skep volume ls`. A terminal gets short rows, and what does not fit below the table. */
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { joinLines, type OutputOptions, renderRows } from "../../base/output.ts";
import type { Screen } from "../../context/context.ts";

/** The columns that explain. Each is shown only if some volume has something to say in it. */
const EXPLANATIONS = { Backup: "LAST BACKUP", OldCopies: "OLD COPIES", Copies: "COPIES" } as const;
type Explanation = keyof typeof EXPLANATIONS;
const FIELDS = Object.keys(EXPLANATIONS) as readonly Explanation[];

const COLUMNS = { Name: "NAME", Node: "HOME", State: "STATE", Services: "SERVICES" };
/** Enough for `current on node-2 (12.0 MiB, written 30 minutes ago)`. */
const MAX_CELL_LENGTH = 60;

export type VolumeRow = Readonly<
  Record<keyof typeof COLUMNS, string> & Record<Explanation, readonly string[]>
>;

/** A pipe, `--format` and `--json` get every field whole, because scripts read them. */
export function volumeList(
  volumes: readonly VolumeRow[],
  raw: readonly unknown[],
  options: OutputOptions,
  screen: Screen,
): string {
  const isTable = !options.json && !options.quiet && (options.format ?? "table") === "table";
  const isShort = isTable && screen !== "none";
  const isBelow = (items: readonly string[]): boolean =>
    isShort && (items.length > 1 || items.some(({ length }) => length > MAX_CELL_LENGTH));
  const cellOf = (items: readonly string[]): string =>
    isBelow(items) ? "see below" : items.join(", ");
  const rows = volumes.map((volume) => ({
    ID: volume.Name,
    ...volume,
    ...Object.fromEntries(FIELDS.map((field) => [field, cellOf(volume[field])])),
  }));
  const shown = FIELDS.filter((field) => volumes.some((volume) => volume[field].length > 0));
  const columns = {
    ...COLUMNS,
    ...Object.fromEntries(shown.map((one) => [one, EXPLANATIONS[one]])),
  };
  const lines = volumes.flatMap((volume) =>
    FIELDS.filter((field) => isBelow(volume[field])).flatMap((field) => [
      "",
      `${volume.Name}, ${EXPLANATIONS[field].toLowerCase()}:`,
      ...volume[field].map((item) => `  ${item}`),
    ]),
  );
  return renderRows(rows, columns, raw, options) + joinLines(lines.map(escapedLine));
}
