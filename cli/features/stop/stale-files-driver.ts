/**
 * Finds the project's files that differ from the copies that its services have. Under Compose a
 * restarted container reads the files themselves, and here only a deploy sends them.
 */

import { statSync } from "node:fs";
import type { ApiService } from "../../../shared/domain/api/api-types.ts";
import type { StackSpec } from "../../../shared/domain/api/stack.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { StackFile } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { filesOf } from "../../../shared/domain/specs/spec-parts.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { isLimited as hasLimitedLogin } from "../../api/is-limited.ts";
import type { Facts } from "../../api/project-rules.ts";
import { listMembers, postToStack } from "../../api/stack-api.ts";
import { CliError } from "../../base/exit.ts";
import type { CliContext } from "../../context/context.ts";
import { convert } from "../../project/convert/convert.ts";
import { ownFiles } from "../../project/convert/files.ts";
import { fullName } from "../../project/convert/scope.ts";
import { mayHaveProject, type ProjectChoice } from "../../project/names/read-project-driver.ts";
import { configFilesOf, secretNameOf } from "../../project/paths/declared-configs.ts";
import { placePaths } from "../../project/paths/place-paths-driver.ts";
import { type ResolvedProject, resolveProject } from "../../project/read/project-driver.ts";

interface FileUse extends StackFile {
  readonly target: string;
}

export async function staleFileFacts(
  context: CliContext,
  verb: "start" | "restart",
  services: readonly ApiService[],
  choice: ProjectChoice,
): Promise<Facts> {
  const starting = services.filter(
    ({ Spec, SkepStoppedAt }) =>
      (verb === "restart" || SkepStoppedAt !== undefined) && usesOf(Spec).length > 0,
  );
  const resolved = starting.length > 0 ? await readFiles(context, choice) : undefined;
  const own = starting.filter(({ Spec }) => Spec.Labels?.[STACK_LABEL] === resolved?.project.name);
  if (resolved === undefined || own.length === 0) return {};
  const { project } = resolved;
  const spec = await wantedSpec(context, resolved);
  // Only the leader can compare a secret.
  const Spec = { ...spec, Networks: [], Services: [] };
  const check = { Spec, Check: true };
  const { Changes } = await postToStack(context, project.name, "deploy", check, {
    guard: "accept",
  });
  const declared = declaredFiles(resolved);
  const isStale = async (service: string, use: FileUse): Promise<boolean> => {
    const wanted = usesOf(spec.Services.find(({ Name }) => Name === service) ?? {});
    const { kind, name } = wanted.find((one) => isAtSamePlace(one, use)) ?? {};
    const change = Changes.find(({ Kind, Name }) => Kind === kind && Name === name);
    if (change === undefined || change.ID === use.id) return false;
    const key = `${kind}s ${name}`;
    const { volumes = [] } = project.services?.[service.slice(project.name.length + 1)] ?? {};
    const mounted = volumes.find(({ target }) => target === use.target)?.source ?? "";
    const path = declared.has(key) ? declared.get(key) : mounted;
    return path !== undefined && !(await wasReplaced(context, use, path, change.ID));
  };
  // Without these flags, the deploy would go to the stack that the folder names.
  const { projectName = [], file = [], envFile = [] } = choice;
  const deploy = sh`skep up --project-name ${projectName} --file ${file} --env-file ${envFile}`;
  const stale = [];
  for (const { Spec: stored } of own) {
    const { Name = "" } = stored;
    const uses = usesOf(stored);
    const verdicts = await Promise.all(uses.map((use) => isStale(Name, use)));
    const targets = [...new Set(uses.filter((_, at) => verdicts[at]).map(shownTarget))].join(", ");
    if (targets !== "") stale.push({ service: Name, verb, targets, deploy });
  }
  return { stale };
}

/** Returns undefined without a project that Compose can read. The choice of services has dealt with that. */
async function readFiles(
  context: CliContext,
  { file = [], envFile = [], projectName }: ProjectChoice,
): Promise<ResolvedProject | undefined> {
  if (file.length === 0 && !mayHaveProject()) return undefined;
  const read = (profile: readonly string[]): Promise<ResolvedProject | undefined> =>
    resolveProject({ ...context, note() {} }, projectName, {
      composeFile: file,
      envFile,
      profile,
    }).catch((error: unknown) => {
      if (!(error instanceof CliError) || context.signal.aborted) throw error;
      return undefined;
    });
  // A service under a profile may name an `env_file` that this machine lacks.
  return (await read(["*"])) ?? read([]);
}

async function wantedSpec(context: CliContext, resolved: ResolvedProject): Promise<StackSpec> {
  const { project, folder, sources } = resolved;
  const [members, isLimited] = await Promise.all([
    listMembers(context, "service", project.name),
    hasLimitedLogin(context),
  ]);
  const running = members.map(({ Spec }) => Spec);
  const cluster = { nodes: undefined, running };
  const { spec } = convert({ ...resolved, cluster, startTimeoutMs: undefined });
  const stack = project.name;
  const configFiles = configFilesOf(project);
  const facts = { stack, folder, spec, running, sources, isLimited, configFiles };
  const placed = await placePaths(context, facts);
  // This machine may lack a file, as CI lacks the secrets.
  const { Secrets, Configs } = placed.spec;
  return {
    ...placed.spec,
    Secrets: Secrets.filter(({ Data }) => Data !== undefined),
    Configs: Configs.filter(({ Data }) => Data !== undefined),
  };
}

/** Maps the secrets and configs to their files. One from a variable or `content` has none. */
function declaredFiles({
  project,
  folder,
}: ResolvedProject): ReadonlyMap<string, string | undefined> {
  const declared = (["secrets", "configs"] as const).flatMap((kind) =>
    ownFiles(project, kind).map(
      ([key, one]) => [`${kind} ${fullName(project, key, one)}`, one.file] as const,
    ),
  );
  const ifPrivate = configFilesOf(project).map(
    ({ name, path }) =>
      [`secrets ${secretNameOf({ stack: project.name, folder }, name)}`, path] as const,
  );
  return new Map([...declared, ...ifPrivate]);
}

/**
 * True if the file is unedited since its deploy, and a rollback, `skep secret set` or a colleague has
 * replaced that version.
 */
async function wasReplaced(
  { api, signal }: CliContext,
  { kind, id }: FileUse,
  path: string,
  idOfFile: string,
): Promise<boolean> {
  const versions = await api().call(`/skep/v1/${kind}s/${id}/history`, { signal });
  const both = versions.filter(({ ID }) => ID === id || ID === idOfFile);
  // A folder's time says nothing of the files in it.
  const stats = statSync(path, { throwIfNoEntry: false });
  if (both.length < 2 || !stats?.isFile()) return false;
  return both.some(({ CreatedAt }) => stats.mtimeMs < Date.parse(CreatedAt));
}

function usesOf(spec: ServiceSpec): readonly FileUse[] {
  const { Secrets = [], Configs = [] } = spec.TaskTemplate?.ContainerSpec ?? {};
  // `filesOf` has the same order.
  const targets = [...Secrets, ...Configs].map(({ File }) => File?.Name);
  return filesOf(spec).map((file, at) => ({ ...file, target: targets[at] ?? "" }));
}

function isAtSamePlace(a: FileUse, b: FileUse): boolean {
  return a.kind === b.kind && a.target === b.target;
}

function shownTarget({ kind, target }: FileUse): string {
  return kind === "secret" ? `the secret ${target}` : target.replace(/\/\.skep-part-\d+$/, "");
}
