/** The table of features by engine in docs/reference/compatibility.md. */

/** Feature → engine → whether it works. */
export type Matrix = Readonly<Record<string, Readonly<Record<string, boolean>>>>;

const START = "<!-- engines: written by test/e2e/engines.test.ts -->\n";
const END = "<!-- /engines -->";

export function readMatrix(document: string): Matrix {
  const lines = split(document)
    .table.split("\n")
    .filter((line) => line.startsWith("|"));
  const cells = lines.map((line) =>
    line
      .split("|")
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
  const [[, ...engines] = [], , ...rows] = cells;
  return Object.fromEntries(
    rows.map(([feature = "", ...works]) => [
      feature,
      Object.fromEntries(engines.map((engine, at) => [engine, works[at] === "yes"])),
    ]),
  );
}

export function withMatrix(document: string, matrix: Matrix): string {
  const { before, after } = split(document);
  const engines = Object.keys(Object.values(matrix)[0] ?? {});
  const rows = Object.entries(matrix).map(([feature, works]) => [
    feature,
    ...engines.map((engine) => (works[engine] === true ? "yes" : "no")),
  ]);
  const lines = [["", ...engines], ["", ...engines].map(() => "---"), ...rows];
  return `${before}${lines.map((cells) => `| ${cells.join(" | ")} |\n`).join("")}${after}`;
}

function split(document: string): { before: string; table: string; after: string } {
  const [start, end] = [document.indexOf(START) + START.length, document.indexOf(END)];
  if (start < START.length || end < start) throw new Error(`no table between ${START} and ${END}`);
  return {
    before: document.slice(0, start),
    table: document.slice(start, end),
    after: document.slice(end),
  };
}
