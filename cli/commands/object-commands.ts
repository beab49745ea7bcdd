/** `ls`, `inspect` and `rm`, which work alike for all kinds of objects. */
import type { Command } from "commander";
import { compareNames } from "../../shared/util/compare-names.ts";
import { type OutputOptions, type OutputRow, renderObjects, renderRows } from "../base/output.ts";
import type { CliContext, ListOptions } from "../context/context.ts";
import { filtersQuery, withFilter, withOutput, withShowValues } from "../context/context.ts";

export interface ListedKind<Listed> {
  readonly description: string;
  readonly list: (filters: string | undefined) => Promise<readonly Listed[]>;
  /** The second one has the names, by which the rows are sorted. */
  readonly columns: Readonly<Record<string, string>>;
  readonly rowsOf: (
    objects: readonly Listed[],
    options: ListOptions,
  ) => Promise<OutputRow[]> | OutputRow[];
  /** For a kind whose spec has private values, which `--json` prints only with `--show-values`. */
  readonly hide?: (object: Listed) => Listed;
}

export function addList<Listed>(
  parent: Command,
  context: CliContext,
  { description, list, columns, rowsOf, hide }: ListedKind<Listed>,
): void {
  const ls = withFilter(withOutput(parent.command("ls").alias("list").description(description)));
  if (hide !== undefined) withShowValues(ls);
  ls.action(async (options: ListOptions) => {
    const objects = await list(filtersQuery(options.filter));
    const rows = await rowsOf(objects, options);
    const [, name = ""] = Object.keys(columns);
    rows.sort((a, b) => compareNames(String(a[name]), String(b[name])));
    const shown = hide && options.json && !options.showValues ? objects.map(hide) : objects;
    context.write(renderRows(rows, columns, shown, options));
  });
}

export function addInspect(
  parent: Command,
  context: CliContext,
  find: (name: string) => Promise<unknown>,
): Command {
  return withOutput(parent.command("inspect"), false).action(
    async (names: string[], options: OutputOptions) => {
      const found: unknown[] = [];
      for (const name of names) found.push(await find(name));
      context.write(renderObjects(found, options));
    },
  );
}

export function addRemove(
  parent: Command,
  context: CliContext,
  path: `/${"services" | "nodes" | "secrets" | "configs" | "skep/v1/ui/tokens"}`,
): Command {
  return parent
    .command("rm")
    .alias("remove")
    .action(async (names: string[], { force }: { readonly force?: boolean }) => {
      for (const name of names) {
        const at = `${path}/${encodeURIComponent(name)}` as const;
        await context.api().call(at, { method: "DELETE", query: { force } });
        context.write(`${name}\n`);
      }
    });
}
