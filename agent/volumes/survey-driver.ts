/** Searches a volume or a folder for data, for a limited time. It follows no link inside. */
import type { Stats } from "node:fs";
import { lstat, opendir, readdir, realpath, stat } from "node:fs/promises";
import { basename, dirname, join, relative } from "node:path";
import { PLACEHOLDERS } from "../../shared/domain/volumes/folders.ts";
import { followLinks } from "../../shared/node/host-root.ts";
import type { Survey, SurveyRequest } from "./disk.ts";
import { unlessGone } from "./measure-driver.ts";
import { findProject, matchesIndex, type Project } from "./project-driver.ts";
import { type Supply, supplyOf } from "./supplied.ts";

const SEARCH_MS = 4_000;
/** Once data are found, the walk only measures. */
const MEASURE_MS = 500;
/** The time that an editor takes to write a new file. */
const WRITE_MS = 50;
/** An engine fills a new volume at once, and a container takes a while to start. */
const SEEDING_MS = 1_000;
const MAX_NEIGHBOURS = 1_000;

interface Walk extends SurveyRequest {
  /** The storage as this process reaches it, without links. */
  readonly top: string;
  readonly stats: Stats;
  readonly project: Project | undefined;
}

export async function survey(request: SurveyRequest, signal: AbortSignal): Promise<Survey> {
  const { root, path, subpath, through, sinceMs } = request;
  // A subpath may come from a mount's target, which any team can choose.
  if (subpath.split("/").includes("..")) throw new Error(`${subpath} may lead out of ${path}`);
  const project = sinceMs === undefined ? undefined : await findProject(root, path);
  const projectPath = project && relative(project.folder, path);
  const top = through ?? (await withoutLinks(root, path));
  const stats = await lstat(top).catch(unlessGone);
  const found = stats && (await search({ ...request, top, stats, project }, signal));
  const birth = await birthOf(top);
  let nearest = top;
  while ((await stat(nearest).catch(unlessGone)) === undefined) nearest = dirname(nearest);
  const renamedTo =
    request.birth === undefined || request.birth === birth
      ? undefined
      : await findEntry(stats ? dirname(top) : nearest, request.birth);
  const device = (await stat(nearest)).dev;
  const modifiedMs = stats?.mtimeMs;
  return { ...(found ?? nothingFound()), birth, modifiedMs, device, projectPath, renamedTo };
}

async function withoutLinks(root: string, path: string): Promise<string> {
  if (root !== "") return root + (await followLinks(root, path));
  return (await realpath(path).catch(unlessGone)) ?? path;
}

/** The same text as in shared/node/look-at-path.ts. */
async function birthOf(path: string): Promise<string | undefined> {
  const stats = await lstat(path, { bigint: true }).catch(unlessGone);
  return stats && `${stats.ino}-${stats.birthtimeNs}`;
}

async function findEntry(folder: string, birth: string): Promise<string | undefined> {
  for (const name of (await readdir(folder)).slice(0, MAX_NEIGHBOURS)) {
    if ((await birthOf(join(folder, name))) === birth) return join(folder, name);
  }
  return undefined;
}

interface Found {
  size: { bytes: number; files: number; lastWriteMs: number };
  hasData: boolean;
  isPartial: boolean;
  newestMs: number;
  example?: string;
}

function nothingFound(): Found {
  const size = { bytes: 0, files: 0, lastWriteMs: 0 };
  return { size, hasData: false, isPartial: false, newestMs: 0 };
}

async function search(walk: Walk, signal: AbortSignal): Promise<Found> {
  const { path, project, sinceMs = 0, beforeMs = Infinity } = walk;
  const found = nothingFound();
  let endMs = performance.now() + SEARCH_MS;
  for await (const [inner, stats] of entriesOf(walk, "", walk.stats)) {
    signal.throwIfAborted();
    if (performance.now() > endMs) return { ...found, isPartial: true };
    const isFile = stats.isFile() || stats.isSymbolicLink();
    if (!isFile || PLACEHOLDERS.includes(basename(inner)) || stats.birthtimeMs > beforeMs) continue;
    // Renaming or deleting a mounted file changes its ctime too.
    const writtenMs = inner === "" ? stats.mtimeMs : stats.ctimeMs;
    found.size.files++;
    found.size.bytes += stats.size;
    found.size.lastWriteMs = Math.max(found.size.lastWriteMs, Math.floor(writtenMs));
    if (found.hasData) continue;
    const supply = await supplyIn(walk, inner, stats);
    if (supply === "if-older") found.newestMs = Math.max(found.newestMs, writtenMs);
    if (supply === "supplied" || (supply === "if-older" && writtenMs < sinceMs)) continue;
    found.hasData = true;
    if (project && inner !== "") found.example = relative(project.folder, path + inner);
    endMs = performance.now() + (walk.measures ? MEASURE_MS : 0);
  }
  return found;
}

/** Yields the entries at and below the subpath, and a link on the way there. */
async function* entriesOf(
  walk: Walk,
  inner: string,
  stats: Stats,
): AsyncGenerator<readonly [inner: string, stats: Stats]> {
  const { top, path, subpath, project } = walk;
  yield [inner, stats];
  if (!stats.isDirectory()) return;
  const isGit = path + inner === `${project?.folder}/.git`;
  if (project && (isGit || basename(inner) === "__pycache__")) return;
  const [, next] = subpath.slice(inner.length).split("/");
  const entries = next ? [{ name: next }] : await opendir(top + inner).catch(unlessGone);
  for await (const { name } of entries ?? []) {
    // Such a file would seem to be gone.
    if (name.includes("\uFFFD")) throw new Error(`a name in ${path}${inner} is no UTF-8`);
    const child = await lstat(`${top}${inner}/${name}`).catch(unlessGone);
    if (child !== undefined) yield* entriesOf(walk, `${inner}/${name}`, child);
  }
}

async function supplyIn(walk: Walk, inner: string, stats: Stats): Promise<Supply> {
  const { top, path, project } = walk;
  const isWholeMount = inner === "";
  const isWrittenOnce = stats.mtimeMs - stats.birthtimeMs < WRITE_MS;
  if (project === undefined) {
    // People mount a file such as /etc/nginx/nginx.conf without `:ro`, and it is no project's.
    if (isWholeMount)
      return supplyOf({ path: basename(path), isInGit: false, isWholeMount, isWrittenOnce });
    return isSeed(walk, stats) ? "supplied" : "data";
  }
  return supplyOf({
    path: relative(project.folder, path + inner),
    isInGit: await matchesIndex(project.index.get(path + inner), top + inner, stats),
    isWholeMount,
    isWrittenOnce,
  });
}

/** An engine copies an image's file with its mtime, and no program can set a ctime. */
function isSeed({ seeding, stats: top }: Walk, { mtimeMs, ctimeMs }: Stats): boolean {
  if (seeding === undefined) return false;
  const { fromMs, untilMs } =
    seeding === "at-creation"
      ? { fromMs: top.birthtimeMs, untilMs: top.birthtimeMs + SEEDING_MS }
      : seeding;
  return mtimeMs < fromMs && fromMs <= ctimeMs && ctimeMs <= untilMs;
}
