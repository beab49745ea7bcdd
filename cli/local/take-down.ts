/**
 * Removes a local cluster. Services go first, through the cluster, because tasks outlive skepd.
 * Each step looks for what exists, so it also works after a kill -9.
 */
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { clearNetworks } from "../../agent/daemon/clear-networks-driver.ts";
import { removeCgroup } from "../../agent/runtime/process/cgroup-driver.ts";
import type { StartedRecord } from "../../agent/runtime/process/launch.ts";
import { isAlive } from "../../agent/runtime/process/task-folder-driver.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { readOrEmpty } from "../../shared/node/optional-files.ts";
import { BRIEF, runProgramSync } from "../../shared/node/programs/run.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { jsonIn } from "../../shared/util/json.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { poll, UNINTERRUPTED } from "../base/poll.ts";
import { ApiClient, targetFrom } from "../connection/api-client.ts";
import { filtersQuery } from "../context/context.ts";
import { readClusterFile } from "./cluster-file.ts";
import { endProcesses } from "./processes.ts";

const SERVICES_TIMEOUT_MS = 25_000;
const ANSWER_TIMEOUT_MS = 5_000;
const CONTAINERS_TIMEOUT_MS = 20_000;
const NETWORKS_TIMEOUT_MS = 20_000;
const POLL_MS = 100;
const PROGRAMS = ["/agent/main.js", "/manager/main.js", "/process/shim/main.js"];
const NODE_LABEL = "com.docker.swarm.node.id";

export async function takeDownFolder(folder: string, note: (text: string) => void): Promise<void> {
  await removeServices(folder);
  await endProcesses(programsOf(folder, [PROGRAMS[0] ?? ""]));
  const engine = readClusterFile(folder)?.engine ?? undefined;
  if (engine !== undefined) {
    const left = (what: string) => (error: unknown) =>
      note(`${what} may be left: ${messageOf(error)}\n`);
    await removeContainers(folder, engine).catch(left("containers"));
    await removeNetworks(engine).catch(left("networks"));
  }
  const rest = programsOf(folder, PROGRAMS);
  await endProcesses(descendantsOf(rest), "SIGKILL");
  await endTasks(folder);
  await endProcesses(rest);
  unmountBelow(folder);
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
}

/** Finds this user's programs by a path in their arguments, which other users could fake. */
export function programsOf(
  folder: string,
  programs: readonly string[] = PROGRAMS,
): readonly number[] {
  return allPids().filter((pid) => {
    if (userOf(pid) !== process.getuid?.()) return false;
    const words = readOrEmpty(`/proc/${pid}/cmdline`).split("\0");
    return (
      words.some((word) => programs.some((program) => word.endsWith(program))) &&
      words.some((word) => word.startsWith(`${folder}/`))
    );
  });
}

function allPids(): readonly number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid)
    .map(Number);
}

function userOf(pid: number): number | undefined {
  return statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid;
}

function descendantsOf(pids: readonly number[]): readonly number[] {
  const parents = new Map(
    allPids().map((pid) => [
      pid,
      Number(/^PPid:\s+(\d+)$/m.exec(readOrEmpty(`/proc/${pid}/status`))?.[1]),
    ]),
  );
  const found = new Set(pids);
  // A child may have a lower pid than its parent.
  for (let size = 0; size !== found.size;) {
    size = found.size;
    for (const [pid, parent] of parents) if (found.has(parent)) found.add(pid);
  }
  return [...found].filter((pid) => !pids.includes(pid));
}

export async function endTasks(folder: string): Promise<void> {
  await endProcesses(strayTasks(folder), "SIGKILL");
  removeCgroups(folder);
}

/** Finds process tasks without a shim. */
function strayTasks(folder: string): readonly number[] {
  const pids = taskFolders(folder).flatMap((task) => pidOfTask(join(task, "state.json")));
  return [...pids, ...descendantsOf(pids)];
}

function removeCgroups(folder: string): void {
  for (const task of taskFolders(folder)) removeCgroup(basename(task));
}

/** Each folder is named by its task. */
function taskFolders(folder: string): readonly string[] {
  return childrenIn(folder).flatMap((node) => {
    const tasks = join(folder, node, "data", "process");
    return childrenIn(tasks)
      .map((name) => join(tasks, name))
      .filter((task) => existsSync(join(task, "launch.json")));
  });
}

function pidOfTask(file: string): readonly number[] {
  // A task that never started has no record.
  const state = jsonIn(readOrEmpty(file)) as StartedRecord | undefined;
  return state && isAlive(state) ? [state.pid] : [];
}

async function removeServices(folder: string): Promise<void> {
  const deadline = Date.now() + SERVICES_TIMEOUT_MS;
  for (const node of childrenIn(folder)) {
    const socket = join(folder, node, "skep.sock");
    if (!existsSync(socket)) continue;
    const api = new ApiClient(targetFrom(`unix://${socket}`));
    const signal = (): AbortSignal => AbortSignal.timeout(ANSWER_TIMEOUT_MS);
    try {
      for (const service of await api.call("/services", { signal: signal() })) {
        await api.call(`/services/${service.ID}`, { method: "DELETE", signal: signal() });
      }
      await poll(UNINTERRUPTED, {
        everyMs: POLL_MS,
        deadline,
        ask: () => api.call("/tasks", { signal: signal() }),
        until: (tasks) => tasks.length === 0,
      });
      return;
    } catch {
      // A worker, or no quorum: try the next node.
    }
  }
}

async function removeContainers(folder: string, engine: string): Promise<void> {
  const api = new ApiClient(targetFrom(`unix://${engine}`));
  for (const node of childrenIn(folder)) {
    const id = nodeIdIn(join(folder, node));
    if (id !== undefined) await removeAll(api, filtersQuery([`label=${NODE_LABEL}=${id}`]));
  }
}

async function removeNetworks(engine: string): Promise<void> {
  const options = { engine: `unix://${engine}`, clock: systemClock, logger: silentLogger };
  await clearNetworks(options, AbortSignal.timeout(NETWORKS_TIMEOUT_MS));
}

/** Repeats, because the engine refuses to remove a container twice at once. */
async function removeAll(api: ApiClient, filters: string | undefined): Promise<void> {
  const query = { all: true, filters };
  const gone = { method: "DELETE", query: { force: true, v: true } } as const;
  let problem: unknown;
  const left = await poll(UNINTERRUPTED, {
    everyMs: POLL_MS,
    deadline: Date.now() + CONTAINERS_TIMEOUT_MS,
    ask: () => api.call<{ Id: string }[]>("/containers/json", { query }),
    until: (left) => left.length === 0,
    meanwhile: async (left) => {
      for (const { Id } of left) {
        await api.call(`/containers/${Id}`, gone).catch((error: unknown) => {
          problem = error;
        });
      }
    },
  });
  if (left.length > 0) throw problem ?? new Error(`${left.length} containers are left`);
}

function nodeIdIn(home: string): string | undefined {
  // A node that never joined has no state.
  const state = readOrEmpty(join(home, "data", "swarm", "state.json"));
  return (jsonIn(state) as { nodeId?: string } | undefined)?.nodeId;
}

function unmountBelow(folder: string): void {
  const mounts = readFileSync("/proc/self/mounts", "utf8")
    .split("\n")
    .map((line) => line.split(" ")[1] ?? "")
    .filter((path) => path.startsWith(`${folder}/`));
  // Innermost first.
  for (const path of mounts.toReversed()) runProgramSync(["umount", "-l", path], BRIEF);
}

function childrenIn(folder: string): readonly string[] {
  return existsSync(folder) && statSync(folder).isDirectory() ? readdirSync(folder) : [];
}
