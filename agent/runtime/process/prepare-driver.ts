/** Creates a task's volumes, writes its secrets, and plans its start. */
import { chmodSync, chownSync, existsSync, lstatSync, mkdirSync, statSync } from "node:fs";
import { access, constants, mkdir, readFile, realpath } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { isBind } from "../../../shared/domain/labels/api-access.ts";
import type { ContainerSpec } from "../../../shared/domain/spec.ts";
import { pathJob } from "../../paths/jobs-driver.ts";
import { taskTemplate } from "../docker/container-plan.ts";
import type { TaskFiles } from "../files-driver.ts";
import { ensureFolders } from "../folders-driver.ts";
import { type RunnableTask, TaskRejected } from "../runtime.ts";
import { DEFAULT_PATH, type Launch, type LaunchRoot, type LaunchUser } from "./launch.ts";
import { commandOf, ownedFiles, processPlan } from "./process-plan.ts";
import { claimVolumes, finishClaims, ownerOf, volumeUsers } from "./root-volumes-driver.ts";
import { isOwnId } from "./task-user.ts";
import { failureHint } from "./unseen-files-driver.ts";

export interface PrepareOptions {
  readonly folder: string;
  readonly dataRoot: string;
  readonly files: TaskFiles;
  readonly isRoot: boolean;
  readonly cgroups: boolean;
  readonly signal: AbortSignal;
}

export async function prepareLaunch(
  written: RunnableTask,
  { folder, dataRoot, files, isRoot, cgroups, signal }: PrepareOptions,
): Promise<Launch> {
  const owner = async (): Promise<undefined> => undefined;
  const runnable = await ensureFolders(written, { owner, engineMakes: false }, signal);
  const spec = taskTemplate(runnable).ContainerSpec ?? {};
  const volumeFolder = join(dataRoot, "process-volumes");
  const volumes = namedVolumes(spec, volumeFolder);
  const { program, root } = await findProgram({ spec, dataRoot }, signal);
  const missing = await missingSources(spec, signal);
  const facts = {
    ...{ isRoot, cgroups, volumeFolder, files: [] },
    accounts: { passwd: await textOf("/etc/passwd"), group: await textOf("/etc/group") },
    uidMap: await textOf("/proc/self/uid_map"),
    hostFiles: root,
  };
  const users = await volumeUsers(volumes, dirname(folder));
  // INVARIANT: no `await` until the volumes exist, because two replicas may share a new one.
  const context = { ...facts, volumeOwner: volumeOwner(volumes, facts.uidMap) };
  // A refused task must leave no files behind.
  const first = processPlan(runnable, context);
  ensureSources(first, volumeFolder, missing, (uid) => isOwnId(uid, facts.uidMap) && !spec.User);
  claimVolumes(first, Boolean(spec.User), users);
  await finishClaims(users, signal);
  // First, because the agent deletes files of tasks without a folder.
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const placed = await files.place({
    ...runnable,
    secrets: ownedFiles(runnable.secrets, spec, first.user),
    configs: ownedFiles(runnable.configs, spec, first.user),
  });
  const launch = processPlan(runnable, { ...context, files: placed });
  const hint = await findHint({ launch, program, dataRoot }, signal);
  return hint === undefined ? launch : { ...launch, failureHint: hint };
}

const findProgram = pathJob(
  "find a task's program",
  async ({ spec, dataRoot }: { readonly spec: ContainerSpec; readonly dataRoot: string }) => {
    const program = await programOf(spec);
    return { program, root: await hostFiles(program, dataRoot) };
  },
);

const findHint = pathJob(
  "find unseen files",
  (task: { readonly launch: Launch; readonly program: string; readonly dataRoot: string }) =>
    failureHint(task.launch, task.program, [OWN_SETTINGS, task.dataRoot]),
);

const exists = pathJob("exists", (path: string) =>
  access(path).then(
    () => true,
    () => false,
  ),
);

async function missingSources(
  spec: ContainerSpec,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const missing = new Set<string>();
  for (const { Source = "" } of (spec.Mounts ?? []).filter(isBind)) {
    if (!(await exists(Source, signal))) missing.add(resolve(Source));
  }
  return missing;
}

function namedVolumes(spec: ContainerSpec, folder: string): readonly string[] {
  const volumes = (spec.Mounts ?? []).filter(({ Type, Source }) => Type === "volume" && Source);
  return volumes.map(({ Source = "" }) => `${folder}/${Source}`);
}

/** Volumes outlive the user of their first task, so the next task reuses that user. */
function volumeOwner(volumes: readonly string[], uidMap: string): number | null {
  return volumes.map(ownerOf).find((uid) => uid !== undefined && isOwnId(uid, uidMap)) ?? null;
}

function ensureSources(
  { mounts, user }: Launch,
  volumeFolder: string,
  missing: ReadonlySet<string>,
  isAnothers: (uid: number) => boolean,
): void {
  for (const { type, source } of mounts) {
    if (type === "tmpfs") continue;
    if (source.startsWith(`${volumeFolder}/`)) ensureVolume(source, volumeFolder, user, isAnothers);
    else if (missing.has(resolve(source))) {
      throw new TaskRejected(
        `invalid mount config for type "bind": bind source path does not exist: ${source}`,
      );
    }
  }
}

function ensureVolume(
  path: string,
  volumeFolder: string,
  user: LaunchUser | null,
  isAnothers: (uid: number) => boolean,
): void {
  mkdirSync(volumeFolder, { recursive: true });
  // Also a folder that exists must be closed to other users.
  chmodSync(volumeFolder, 0o700);
  const owner = ownerOf(path);
  if (owner === undefined) {
    mkdirSync(path, { mode: 0o755 });
    if (user !== null) chownSync(path, user.uid, user.gid);
  } else if (owner !== user?.uid && isAnothers(owner)) {
    throw new TaskRejected(
      `the volumes of this service belong to different users: ${path} to ${owner}, another one to ` +
        `${user?.uid}; expected --user with a user that may use them all`,
    );
  }
}

const PROGRAMS = "/bin /sbin /lib /lib32 /lib64 /libx32 /usr /etc /opt".split(" ");
const OWN_SETTINGS = "/etc/skep";
/** systemd-resolved makes it a link to /run. */
const RESOLVER = "/etc/resolv.conf";

async function hostFiles(program: string, dataRoot: string): Promise<Omit<LaunchRoot, "readOnly">> {
  const present = PROGRAMS.filter((path) => existsSync(path));
  const links = present.filter((path) => lstatSync(path).isSymbolicLink());
  const single = [program, await targetOf(program), await targetOf(RESOLVER)];
  const isInside = (path: string): boolean => PROGRAMS.some((one) => path.startsWith(`${one}/`));
  return {
    folders: present.filter((path) => !links.includes(path)),
    links,
    files: [...new Set(single)].filter((path) => path !== "" && !isInside(path)),
    hidden: [OWN_SETTINGS, dataRoot].filter((path) => isInside(path) && existsSync(path)),
  };
}

/** Empty when the program may be in a mount. */
async function programOf(spec: ContainerSpec): Promise<string> {
  const [name = ""] = commandOf(spec);
  const path = spec.Env?.findLast((pair) => pair.startsWith("PATH="))?.slice(5) ?? DEFAULT_PATH;
  const candidates = name.includes("/")
    ? [resolve(spec.Dir || "/", name)]
    : path.split(":").map((folder) => join(folder || "/", name));
  for (const candidate of candidates) {
    const found = await access(candidate, constants.X_OK).then(
      () => statSync(candidate).isFile(),
      () => false,
    );
    if (found) return candidate;
  }
  return "";
}

function targetOf(path: string): Promise<string> {
  return path === "" ? Promise.resolve("") : realpath(path).catch(() => "");
}

function textOf(path: string): Promise<string> {
  return readFile(path, "utf8").catch(() => "");
}
