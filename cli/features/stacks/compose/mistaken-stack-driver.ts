/** Guards a deploy that may go to the wrong stack: one that a folder or a service has named. */

import { existsSync, realpathSync, statSync } from "node:fs";
import { dirname, isAbsolute, relative, resolve } from "node:path";
import type {
  Checkout,
  Namesake,
  ProjectSource,
  StackResult,
} from "../../../../shared/domain/api/stack.ts";
import type { Facts } from "../../../api/project-rules.ts";
import { listMembers } from "../../../api/stack-api.ts";
import { CliError } from "../../../base/exit.ts";
import type { CliContext } from "../../../context/context.ts";
import { fullName } from "../../../project/convert/scope.ts";
import { servicesCalled } from "../../../project/names/project-names.ts";
import { readProject } from "../../../project/names/read-project-driver.ts";
import { isOtherRepository } from "../../../project/read/git-driver.ts";
import type { ProjectOptions, ResolvedProject } from "../../../project/read/project-driver.ts";
import { hasLostItsFolder, otherFiles, type Project } from "./mistaken-stack.ts";

export type EarlierDeploys = Pick<StackResult, "Repository" | "LastSource" | "Namesakes">;

export function sourceOf(
  { folder, sources, hasAllSources }: ResolvedProject,
  { envFile = [] }: ProjectOptions,
): ProjectSource {
  // Another checkout must give the same name to the same file.
  const nameOf = (path: string): string => {
    const near = relative(folder, resolve(path));
    return near.startsWith("..") && isAbsolute(path) ? path : near;
  };
  const envFiles =
    envFile.length > 0 ? envFile : (process.env["COMPOSE_ENV_FILES"] ?? "").split(",");
  const EnvFiles = envFiles.filter(Boolean).map(nameOf);
  const files = sources.map(({ name }) => name);
  const { ino, birthtimeNs } = statSync(folder, { bigint: true, throwIfNoEntry: false }) ?? {};
  return {
    Folder: folder,
    // Without the time, an inode that is used again would look like the same folder.
    ...(birthtimeNs ? { FolderID: `${ino}-${birthtimeNs}` } : {}),
    ComposeFiles: hasAllSources && !files.includes("stdin") ? files.map(nameOf) : [],
    EnvFiles: EnvFiles.length > 0 ? EnvFiles : [".env"],
  };
}

/** Call it only if the command has not named the stack. */
export async function mistakenStackFacts(
  resolved: ResolvedProject,
  options: ProjectOptions,
  checkout: Checkout | undefined,
  { Repository, LastSource, Namesakes = [] }: EarlierDeploys,
): Promise<Facts> {
  const { folder } = resolved;
  const project: Project = {
    source: sourceOf(resolved, options),
    hasFileFlags: (options.composeFile ?? []).length > 0 || Boolean(process.env["COMPOSE_FILE"]),
    hasFile: (path) => existsSync(path) && !isLinkInto(folder, dirname(path)),
  };
  const isSameProject = async ({ Source, Repository: theirs }: Namesake): Promise<boolean> => {
    if (Source?.FolderID !== undefined && Source.FolderID === project.source.FolderID) return true;
    return !!checkout && !!theirs && !(await isOtherRepository(folder, checkout, theirs));
  };
  const isForeign = Repository && (await isOtherRepository(folder, checkout, Repository));
  const files = isForeign ? undefined : LastSource && otherFiles(project, LastSource);
  const namesakes: Namesake[] = [];
  for (const other of Namesakes.filter((one) => hasLostItsFolder(project, one)))
    if (await isSameProject(other)) namesakes.push(other);
  const isDoubtful = isForeign || files !== undefined || namesakes.length > 0;
  if (!isDoubtful || (await resolved.namesItself())) return {};
  return { foreignDeployer: isForeign ? Repository : undefined, otherFiles: files, namesakes };
}

/** For a new stack that the argument has named: `docker compose up web` means one service. */
export async function meantServiceFacts(
  context: CliContext,
  { project }: ResolvedProject,
  { composeFile: file = [], envFile = [] }: ProjectOptions,
): Promise<Facts> {
  if (servicesCalled(project, project.name).length === 0 || file.includes("-")) return {};
  const own = await readProject(context, { file, envFile }).catch((error: unknown) => {
    // Compose reads some files only with a name, and those have no stack of their own.
    if (!(error instanceof CliError) || context.signal.aborted) throw error;
    return undefined;
  });
  if (own === undefined) return {};
  // The named service may be new in the file, so any of the file's services counts.
  const names = Object.keys(own.services ?? {}).map((key) => fullName(own, key));
  const deployed = await listMembers(context, "service", own.name);
  const isDeployed = deployed.some(({ Spec }) => names.includes(Spec.Name ?? ""));
  return isDeployed ? { stackOfService: own.name } : {};
}

function isLinkInto(folder: string, other: string): boolean {
  return other !== folder && realpathSync(other) === realpathSync(folder);
}
