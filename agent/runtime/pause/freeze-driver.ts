/** Freezes and thaws a task: a container through its engine, and processes with signals. */
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { messageOf } from "../../../shared/util/errors.ts";
import { EngineClient } from "../../engine/client-driver.ts";
import type { EngineContainer } from "../../engine/engine-types.ts";
import { sendSignal } from "../process/task-folder-driver.ts";
import type { PauseTarget } from "./pauses.ts";

type Container = Extract<PauseTarget, { kind: "container" }>;
type Processes = Extract<PauseTarget, { kind: "processes" }>;

interface Stat {
  readonly state: string;
  readonly parent: number;
  readonly session: number;
}

const FREEZE_TRIES = 5;
const POLL_MS = 10;
/** A parent that waits in `vfork` for its stopped child never stops, but it can't write either. */
const MAX_POLLS = 300;

export async function freeze(target: PauseTarget): Promise<void> {
  await (target.kind === "container" ? pause(target, FREEZE_TRIES) : stopProcesses(target));
}

/** With cgroup v1 on a busy machine, runc may give up. It thaws the container then. */
async function pause(target: Container, tries: number): Promise<void> {
  try {
    await setPaused(target, true);
  } catch (error) {
    if (tries === 1 || !messageOf(error).includes("unable to freeze")) throw error;
    await pause(target, tries - 1);
  }
}

/** Does nothing for a task that runs or has ended. */
export async function thaw(target: PauseTarget): Promise<void> {
  if (target.kind === "container") await setPaused(target, false);
  else for (const pid of parentsFirst(target).toReversed()) sendSignal(pid, "SIGCONT");
}

async function setPaused({ engine, id }: Container, paused: boolean): Promise<void> {
  using client = new EngineClient(engine);
  const { signal } = new AbortController();
  const path = `/containers/${id}`;
  const found = await client.call<EngineContainer | undefined>(
    "GET",
    `${path}/json`,
    { expected: [404] },
    signal,
  );
  if (found?.State.Status !== (paused ? "running" : "paused")) return;
  await client.call("POST", `${path}/${paused ? "pause" : "unpause"}`, {}, signal);
}

/** Repeats, because a process may fork before it stops, and finishes its system call first. */
async function stopProcesses(target: Processes): Promise<void> {
  for (let polls = 0; polls < MAX_POLLS; polls++) {
    const running = parentsFirst(target).filter((pid) => !isStopped(pid));
    if (running.length === 0) return;
    for (const pid of running) sendSignal(pid, "SIGSTOP");
    await delay(POLL_MS);
  }
}

/** A parent that runs while its child is stopped may take that for job control, as `unshare` does. */
function parentsFirst({ pid, cgroup }: Processes): readonly number[] {
  const listed = cgroup === "" ? namesIn("/proc") : textOf(`${cgroup}/cgroup.procs`).split("\n");
  const stats = new Map<number, Stat>();
  for (const name of listed.filter((one) => /^[1-9]\d*$/.test(one))) {
    const stat = statOf(`/proc/${name}`);
    if (stat !== undefined) stats.set(Number(name), stat);
  }
  const isMember = (stat: Stat | undefined): boolean =>
    stat !== undefined && (cgroup !== "" || stat.session === pid);
  const roots = [...stats].filter(([, one]) => isMember(one) && !isMember(stats.get(one.parent)));
  const found = new Set(roots.map(([id]) => id));
  // The loop also visits what it adds to the set.
  for (const parent of found) {
    for (const [id, stat] of stats) if (stat.parent === parent) found.add(id);
  }
  return [...found];
}

function isStopped(pid: number): boolean {
  return namesIn(`/proc/${pid}/task`).every((thread) =>
    "TtZX".includes(statOf(`/proc/${pid}/task/${thread}`)?.state ?? "X"),
  );
}

function statOf(folder: string): Stat | undefined {
  const text = textOf(`${folder}/stat`);
  if (text === "") return undefined;
  // The second field may hold spaces and brackets.
  const [state = "", parent, , session] = text.slice(text.lastIndexOf(")") + 2).split(" ");
  return { state, parent: Number(parent), session: Number(session) };
}

function textOf(path: string): string {
  return unlessEnded(() => readFileSync(path, "utf8")) ?? "";
}

function namesIn(folder: string): readonly string[] {
  return unlessEnded(() => readdirSync(folder)) ?? [];
}

function unlessEnded<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (["ENOENT", "ESRCH", "ENODEV"].includes(code)) return undefined;
    throw error;
  }
}
