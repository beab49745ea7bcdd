/** Has Compose read the project again, to find the values that unset variables would empty. */
import type { StackSpec } from "../../../../shared/domain/api/stack.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { listMembers } from "../../../api/stack-api.ts";
import type { CliContext } from "../../../context/context.ts";
import { convert } from "../../../project/convert/convert.ts";
import type { ClusterFacts } from "../../../project/convert/scope.ts";
import { parsePrinted } from "../../../project/read/printed.ts";
import type { ResolvedProject } from "../../../project/read/project-driver.ts";
import { emptiedValues, suspects, valuesOf } from "./emptied-values.ts";

/** Compose takes a path in any text and as a volume's source, but a port must be a number. */
const pathMark = (at: number): string => `/skep-unset-${at}-`;
const NUMBER_MARK = "64997";

export async function emptiedValueDoubts(
  context: CliContext,
  resolved: ResolvedProject,
  spec: StackSpec,
  cluster: ClusterFacts,
): Promise<readonly string[]> {
  const { project, warnings = "" } = resolved;
  const inline = Object.values(project.configs ?? {}).filter((one) => !one.file && !one.external);
  const configs =
    warnings !== "" && inline.length > 0 ? await listMembers(context, "config", project.name) : [];
  const Services = cluster.running.filter(({ Name }) =>
    spec.Services.some((one) => one.Name === Name),
  );
  const running = valuesOf({ Services, Configs: configs.map(({ Spec }) => Spec) });
  const next = valuesOf(spec);

  const tryMarks = async (marks: ReadonlyMap<string, string>) => {
    const marked = Object.fromEntries([...marks].map(([mark, name]) => [name, mark]));
    const run = { env: { ...process.env, ...marked }, failure: "Compose refuses the marks" };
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
    return emptiedValues(running, next, { values: valuesOf(convert(input).spec), marks });
  };
  /** One variable whose field takes no mark must not hide the others. */
  const search = async (names: readonly string[]): Promise<readonly string[]> => {
    const [first] = names;
    if (first === undefined) return [];
    const doubts = await tryMarks(new Map(names.map((name, at) => [pathMark(at), name])));
    if (doubts !== undefined) return doubts;
    if (names.length === 1) return (await tryMarks(new Map([[NUMBER_MARK, first]]))) ?? [];
    const halves = [names.slice(0, names.length / 2), names.slice(names.length / 2)];
    return (await Promise.all(halves.map(search))).flat();
  };
  return search(
    suspects(warnings, running, next)
      .filter((name) => !(name in process.env))
      .sort(),
  );
}
