/** Has Compose read the project again, to find the values that unset variables would empty. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { parseAllDocuments, visit } from "yaml";
import type { StackSpec } from "../../../../shared/domain/api/stack.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import type { Facts, UnsetVariable } from "../../../api/project-rules.ts";
import { listMembers } from "../../../api/stack-api.ts";
import type { CliContext } from "../../../context/context.ts";
import { convert } from "../../../project/convert/convert.ts";
import type { ClusterFacts } from "../../../project/convert/scope.ts";
import { parsePrinted } from "../../../project/read/printed.ts";
import type { ResolvedProject } from "../../../project/read/project-driver.ts";
import { droppedCredentials, emptiedValues, suspects, valuesOf } from "./emptied-values.ts";

/** Compose takes a path in any text and as a volume's source, but a port must be a number. */
const pathMark = (at: number): string => `/skep-unset-${at}-`;
const NUMBER_MARK = "64997";

/** @param spec has the services that the deploy writes */
export async function emptiedValueFacts(
  context: CliContext,
  resolved: ResolvedProject,
  spec: StackSpec,
  cluster: ClusterFacts,
): Promise<Facts> {
  const { project, warnings = "" } = resolved;
  const inline = Object.values(project.configs ?? {}).filter((one) => !one.file && !one.external);
  const configs =
    warnings !== "" && inline.length > 0 ? await listMembers(context, "config", project.name) : [];
  const written = new Set(spec.Services.map(({ Name }) => Name));
  const Services = cluster.running.filter(({ Name }) => written.has(Name));
  const running = valuesOf({ Services, Configs: configs.map(({ Spec }) => Spec) });
  const next = valuesOf(spec);

  const tryMarks = async (marks: ReadonlyMap<string, string>) => {
    const variables = new Map([...marks].map(([mark, name]) => [name, mark]));
    const run = { variables, failure: "Compose refuses the marks" };
    const printed = await resolved.compose(["config", "--format", "json"], run).catch((error) => {
      if (!isBecause(error, "docker-failed") || context.signal.aborted) throw error;
    });
    if (printed === undefined) return undefined;
    const input = {
      ...resolved,
      project: parsePrinted(printed),
      cluster,
      startTimeoutMs: undefined,
    };
    const whole = convert(input).spec;
    const values = valuesOf({
      Services: whole.Services.filter(({ Name }) => written.has(Name)),
      Configs: whole.Configs.filter(({ Name }) => spec.Configs.some((one) => one.Name === Name)),
    });
    return emptiedValues(running, next, { values, marks });
  };
  /** One variable whose field takes no mark must not hide the others. */
  const search = async (names: readonly string[]): Promise<readonly UnsetVariable[]> => {
    const [first] = names;
    if (first === undefined) return [];
    const found = await tryMarks(new Map(names.map((name, at) => [pathMark(at), name])));
    if (found !== undefined) return found;
    if (names.length === 1) return (await tryMarks(new Map([[NUMBER_MARK, first]]))) ?? [];
    const halves = [names.slice(0, names.length / 2), names.slice(names.length / 2)];
    return (await Promise.all(halves.map(search))).flat();
  };
  const isNew = (name: string): boolean =>
    written.has(name) && !Services.some(({ Name }) => Name === name);
  const passedOn = Object.entries(project.services ?? {})
    .filter(([key]) => isNew(`${project.name}_${key}`))
    .flatMap(([, { environment = {} }]) => Object.entries(environment))
    .flatMap(([name, value]) => (value === null ? name : []));
  const suspected = suspects(warnings, running, next, passedOn).filter(
    (name) => !(resolved.stored?.values.has(name) ?? name in process.env),
  );
  const unset = await search(suspected.sort());
  if (resolved.stored) return { unset };
  const explained = unset.flatMap(({ places }) => places);
  const dropped = droppedCredentials(running, next).filter((place) => !explained.includes(place));
  return { unset, missingEnvFiles: missingEnvFiles(resolved, dropped) };
}

/** Compose skips an `env_file` with `required: false` without a word, and prints no trace of it. */
function missingEnvFiles(
  { folder, sources }: ResolvedProject,
  dropped: readonly string[],
): Facts["missingEnvFiles"] {
  if (dropped.length === 0) return undefined;
  const missing = new Set<string>();
  for (const document of sources.flatMap(({ text }) => [...parseAllDocuments(text)])) {
    visit(document, {
      Map(_key, entry) {
        const path = entry.get("path");
        if (entry.get("required") !== false || typeof path !== "string") return;
        if (!path.includes("$") && !existsSync(resolve(folder, path))) missing.add(path);
      },
    });
  }
  return missing.size === 0 ? undefined : { paths: [...missing], dropped };
}
