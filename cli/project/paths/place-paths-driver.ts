/** Asks the disk and the cluster about a project's bind mounts, and lets plan-paths.ts decide. */

import { existsSync } from "node:fs";
import { readdir, readFile, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { isBind } from "../../../shared/domain/labels/api-access.ts";
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { MAX_FILE_BYTES } from "../../../shared/domain/spec.ts";
import { nodeFrom } from "../../../shared/domain/specs/api-node.ts";
import { PATHS_LABEL, PLACEHOLDERS } from "../../../shared/domain/volumes/folders.ts";
import type { PathReport } from "../../../shared/domain/volumes/path-report.ts";
import { birthIn } from "../../../shared/domain/volumes/volume-identity.ts";
import { lookAtPath, UNKNOWN_PATH } from "../../../shared/node/look-at-path.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { isInFolder, plainPath } from "../../../shared/util/plain-path.ts";
import { type CliContext, filtersQuery } from "../../context/context.ts";
import type { Remark } from "../remark.ts";
import { type Bind, bindsOf, isMade, mountsOf } from "./binds.ts";
import { tasksFrom } from "./cluster-facts.ts";
import type { Facts, Project, ProjectFile } from "./facts.ts";
import { sortOutsidePaths } from "./outside-paths.ts";
import { packFolders } from "./pack-driver.ts";
import { type PlacedPaths, planPaths } from "./plan-paths.ts";
import { isSecretSource, withPrivateConfigs } from "./privacy-driver.ts";
import { MAX_TRAVELLING_BYTES } from "./travelling-files.ts";

const LOOK_TIMEOUT_MS = 5_000;

/** Changes nothing: the node that runs a task makes its folders. */
export async function placePaths(context: CliContext, project: Project): Promise<PlacedPaths> {
  return withPrivateConfigs(context, project, await placeBinds(context, project));
}

async function placeBinds(context: CliContext, given: Project): Promise<PlacedPaths> {
  if (bindsOf(given).length === 0) return { spec: given.spec, remarks: [] };
  const [cluster, seen, own] = await Promise.all([
    askCluster(context, given),
    askNode(context, given, given.folder),
    lookAtPath(given.folder, context.signal),
  ]);
  const seesProject = own.Stamp !== "" && seen.Stamp === own.Stamp;
  const absolute = { absoluteSources: absoluteSources(given) };
  const { onNode, onlyHere } = await lookOutside(context, given, seesProject);
  const project = { ...given, ...sortOutsidePaths({ ...given, ...absolute, onlyHere }) };
  const binds = bindsOf(project);
  const paths = new Map<string, PathReport>();
  for (const { source, scope } of binds) {
    if (scope === "node" || paths.has(source)) continue;
    const path = scope === "outside" ? onNode.get(source) : undefined;
    paths.set(source, path ?? (await lookAtPath(source, context.signal)));
  }
  const files = await readFiles(context, project, paths);
  const earlier = earlierSources(project, cluster, paths);
  const checkouts = {
    ...absolute,
    innerCheckouts: innerCheckouts(project),
    ...(seesProject && { goneSources: await goneSources(context, project, earlier) }),
  };
  const here = { paths, files, bareFolders: await bareFolders(binds, paths), folders: new Map() };
  const facts = { ...project, ...cluster, ...checkouts, ...here, seesProject };
  const { unread, ...placed } = planPaths(facts);
  if (unread.length === 0) return refuseMissing(context, facts, placed);
  const folders = await packFolders(context, facts, unread);
  return refuseMissing(context, facts, planPaths({ ...facts, folders }));
}

async function lookOutside(
  context: CliContext,
  project: Project,
  seesProject: boolean,
): Promise<Record<"onNode" | "onlyHere", ReadonlyMap<string, PathReport>>> {
  const [onNode, onlyHere] = [new Map<string, PathReport>(), new Map<string, PathReport>()];
  for (const { source, scope } of bindsOf(project)) {
    if (scope !== "outside" || onNode.has(source)) continue;
    const there = await askNode(context, project, source);
    onNode.set(source, there);
    if (seesProject || there.HasContent) continue;
    const here = await lookAtPath(source, context.signal);
    if (here.HasContent) onlyHere.set(source, here);
  }
  return { onNode, onlyHere };
}

/**
 * `skep stack deploy` keeps a bind mount that it can't place, since users of Swarm copy a project to
 * the nodes themselves. Without such a copy on skepd's node, the tasks could only be rejected.
 */
async function refuseMissing(
  context: CliContext,
  facts: Facts,
  { spec, remarks }: PlacedPaths,
): Promise<PlacedPaths> {
  if (facts.seesProject) return { spec, remarks };
  const binds = bindsOf(facts);
  const judge = async (remark: Remark): Promise<Remark> => {
    const [, key, , at] = remark.path;
    const name = `${facts.stack}_${key}`;
    const bind = binds.find(({ service, index }) => service.Name === name && index === at);
    if (remark.verdict !== "lost" || bind?.scope !== "project") return remark;
    const { source, mount } = bind;
    const needsPath = facts.paths.get(source)?.HasContent === true || !isMade(mount);
    // The service waits for the node that has its data, or the file names a path of the nodes.
    const placed = spec.Services.find(({ Name }) => Name === name) ?? {};
    const hasNode = labelOf(placed, PATHS_LABEL)?.[source]?.Node !== undefined;
    const isBound = mountsOf(placed).some(({ Source }) => Source === source);
    if (!needsPath || !isBound || hasNode || facts.absoluteSources?.has(source)) return remark;
    const { Kind } = await askNode(context, facts, source);
    return Kind === "missing" ? { ...remark, verdict: "refused" } : remark;
  };
  return { spec, remarks: await Promise.all(remarks.map(judge)) };
}

/** Returns the paths that the stack no longer names, and those that its folders had in other stacks. */
function earlierSources(
  project: Project,
  { homes, ownNodeId }: Pick<Facts, "homes" | "ownNodeId">,
  paths: Facts["paths"],
): readonly string[] {
  const stored = project.running.flatMap(mountsOf).filter(isBind);
  const births = [...paths.values()].flatMap(({ birth }) => birth || []);
  const renamed = homes.filter(
    ({ NodeID, Identity = "" }) => NodeID === ownNodeId && births.includes(birthIn(Identity) ?? ""),
  );
  const all = [...stored.map(({ Source = "" }) => Source), ...renamed.map(({ Name }) => Name)];
  const named = bindsOf(project).map(({ source }) => source);
  return [...new Set(all)].filter((path) => !named.includes(path));
}

async function goneSources(
  context: CliContext,
  project: Project,
  earlier: readonly string[],
): Promise<ReadonlySet<string>> {
  const gone = new Set<string>();
  for (const path of earlier) {
    // A share that hangs or fails is not gone, and must not stop the deploy that drops it.
    const signal = withTimeout(context.signal, LOOK_TIMEOUT_MS);
    const seen = await askNode({ ...context, signal }, project, path).catch((error: unknown) => {
      if (context.signal.aborted) throw error;
      return UNKNOWN_PATH;
    });
    if (seen.Kind === "missing") gone.add(path);
  }
  return gone;
}

async function bareFolders(
  binds: readonly Bind[],
  paths: ReadonlyMap<string, PathReport>,
): Promise<ReadonlySet<string>> {
  const bare = new Set<string>();
  for (const { source, scope } of binds) {
    if (scope !== "project" || paths.get(source)?.Kind !== "folder") continue;
    const names = await readdir(source).catch((error: NodeJS.ErrnoException) => {
      // It belongs to somebody who uses it, such as a database.
      if (error.code !== "EACCES") throw error;
    });
    if (names?.every((name) => PLACEHOLDERS.includes(name))) bare.add(source);
  }
  return bare;
}

/** Finds the host's side of `/srv/pg:/data`, and of `source: /srv/pg`. */
function absoluteSources({ sources = [] }: Project): ReadonlySet<string> {
  const pattern = /(?:^|[\s"'[,])(\/[^\s"':,]*):\/|\bsource"?:\s*["']?(\/[^\s"',}]*)/g;
  const matches = sources.flatMap(({ text }) => [
    ...text.replace(/(?:^|\s)#.*/gm, "").matchAll(pattern),
  ]);
  return new Set(matches.map(([, short, long]) => plainPath(short ?? long ?? "")));
}

function innerCheckouts({ folder, running, sources = [] }: Project): readonly string[] {
  const above = (path: string): readonly string[] =>
    isInFolder(path, folder) ? [path, ...above(dirname(path))] : [];
  return running
    .flatMap(mountsOf)
    .filter(isBind)
    .flatMap(({ Source = "" }) => above(plainPath(Source)))
    .filter((inner) => sources.some(({ name }) => existsSync(join(inner, basename(name)))));
}

async function askNode(
  { api, signal }: CliContext,
  { isLimited }: Project,
  path: string,
): Promise<PathReport> {
  if (isLimited) return UNKNOWN_PATH;
  return api().call(`/skep/v1/path?${new URLSearchParams({ path })}`, { signal });
}

async function askCluster(
  context: CliContext,
  { stack, running }: Project,
): Promise<Pick<Facts, "nodes" | "ownNodeId" | "homes" | "tasks">> {
  const api = context.api();
  const { signal } = context;
  const query = { filters: filtersQuery([`label=${STACK_LABEL}=${stack}`]) };
  const [info, nodes, homes, services, tasks] = await Promise.all([
    api.call("/info", { signal }),
    api.call("/nodes", { signal }),
    api.call("/skep/v1/volumes", { signal }),
    running.length === 0 ? [] : api.call("/services", { query, signal }),
    running.length === 0 ? [] : api.call("/tasks", { query, signal }),
  ]);
  return {
    nodes: nodes.map(nodeFrom),
    ownNodeId: info.Swarm.NodeID,
    homes,
    tasks: tasksFrom(tasks, services),
  };
}

async function readFiles(
  context: CliContext,
  project: Project,
  paths: ReadonlyMap<string, PathReport>,
): Promise<ReadonlyMap<string, ProjectFile>> {
  const files = new Map<string, ProjectFile>();
  let room = MAX_TRAVELLING_BYTES;
  for (const { source, scope, mount } of bindsOf(project)) {
    const isFile = scope === "project" && paths.get(source)?.Kind === "file";
    if (!isFile || mount.ReadOnly !== true || files.has(source)) continue;
    const file = await readIfSmaller(source, Math.min(room, MAX_FILE_BYTES.config));
    if (file === undefined) continue;
    const isSecret = await isSecretSource(context, project, source, file);
    if (isSecret && file.data.length >= MAX_FILE_BYTES.secret) continue;
    files.set(source, { ...file, isSecret });
    room -= file.data.length;
  }
  return files;
}

/** Returns undefined also for a file that only the engine may read. */
async function readIfSmaller(path: string, bytes: number): Promise<ProjectFile | undefined> {
  const { size, mode, uid, gid } = await stat(path);
  if (size >= bytes) return undefined;
  try {
    return { data: await readFile(path), mode: mode & 0o777, uid, gid };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return undefined;
    throw error;
  }
}
