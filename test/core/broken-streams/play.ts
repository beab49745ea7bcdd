/** Breaks every call in rounds, and checks that the daemons live and keep nothing of it. */
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { seededRng } from "../../../shared/util/rng.ts";
import type { Host } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import { allCalls, type Call } from "./calls.ts";
import { disturb, drawMishap, rehearse } from "./clients.ts";
import {
  commandOf,
  type Descriptor,
  descendantsOf,
  descriptorsOf,
  killChildren,
  tidyUp,
} from "./daemons.ts";
import type { Stage } from "./stage.ts";

const CLIENTS = 12;
const HEAVY_REPEATS = 3;
const SETTLE_MS = 10_000;
/** For optimized code, and for the history that a manager keeps. */
const SPARE_BYTES = 6 << 20;
const CRASH = /.*(internal error|thread failed|uncaught|unhandled).*/i;

interface Daemon {
  readonly name: string;
  readonly host: Host;
  readonly pid: number;
}

interface Use {
  readonly descriptors: readonly (Descriptor & { readonly use: string })[];
  readonly children: readonly string[];
  readonly bytes: number;
}

const textOf = ({ door, method, path }: Call): string => `${method} ${path} at the ${door}`;

async function inTurns<Item>(items: readonly Item[], work: (item: Item) => Promise<void>) {
  const queue = items.values();
  const client = async (): Promise<void> => {
    for (const item of queue) await work(item);
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
}

function daemonsOf({ hosts, manager }: Stage): readonly Daemon[] {
  return [
    ...hosts.nodes.map((host) => ({ name: `skepd of ${host.name}`, host, pid: host.pid })),
    { name: "skep-manager", host: manager, pid: manager.childPids("manager/main")[0] },
  ];
}

function requireAlive(stage: Stage, daemons: readonly Daemon[]): void {
  const now = daemonsOf(stage);
  for (const [at, { name, host, pid }] of daemons.entries()) {
    const crash = CRASH.exec(host.log())?.[0];
    assert(now[at].pid === pid && crash === undefined, `${name} has crashed: ${crash}`);
  }
}

/** Returns the items of `now` that `before` lacks. An item may occur several times. */
function surplus(before: readonly string[], now: readonly string[]): string[] {
  const left = [...before];
  return now.filter((item) => {
    const at = left.indexOf(item);
    if (at >= 0) left.splice(at, 1);
    return at < 0;
  });
}

/** Leaves out what comes and goes within half a second, such as a call to the engine. */
async function lastingUseOf({ host, pid }: Daemon): Promise<Use> {
  const [links, pids] = [descriptorsOf(pid).map(({ link }) => link), descendantsOf(pid)];
  await pause(500);
  // This comes between the looks, so that no idle connection of a pool is in both. A manager holds
  // the far ends of its skepd's pools.
  if (pid !== host.pid) await tidyUp(host, host.pid);
  const { bytes, sockets } = await tidyUp(host, pid);
  const descriptors = descriptorsOf(pid)
    .filter(({ link }) => links.includes(link))
    .map((one) => ({ ...one, use: sockets[one.number] ?? "its use is unknown" }));
  const children = descendantsOf(pid).filter((child) => pids.includes(child));
  return { descriptors, children: children.map(commandOf), bytes };
}

/** A daemon may replace a descriptor, so this counts each kind. It then shows the new ones. */
function requireNoMoreDescriptors(before: Use, now: Use): void {
  const kindsOf = ({ descriptors }: Use): string[] => descriptors.map(({ kind }) => kind);
  const kinds = surplus(kindsOf(before), kindsOf(now));
  const lines = now.descriptors
    .filter(({ kind }) => kinds.includes(kind))
    .filter(({ link }) => !before.descriptors.some((old) => old.link === link))
    .map(({ number, kind, use }) => `\n  ${number}, ${kind}: ${use}`);
  assert(kinds.length === 0, `it keeps more descriptors (${kinds.join(", ")}):${lines.join("")}`);
}

/** Skep's helpers and idle connections end by themselves, so this waits. */
async function requireReturn(daemon: Daemon, before: Use): Promise<number> {
  return eventually(`${daemon.name} holds no more than before`, SETTLE_MS, async () => {
    const now = await lastingUseOf(daemon);
    assert.deepEqual(surplus(before.children, now.children), []);
    requireNoMoreDescriptors(before, now);
    const growth = now.bytes - before.bytes;
    assert(growth <= SPARE_BYTES, `it keeps ${growth} bytes more than before`);
    return growth;
  });
}

/** Makes each call undisturbed, which must work. Returns the time that each has taken. */
async function rehearseAll(stage: Stage, calls: readonly Call[]): Promise<Map<Call, number>> {
  const [times, wrong] = [new Map<Call, number>(), []];
  const rehearseOne = async (call: Call): Promise<void> => {
    const { head, usualMs } = await rehearse(stage, call);
    times.set(call, usualMs);
    if (!(call.isRefused ? /^HTTP\/1.1 [45]/ : /^HTTP\/1.1 [12]/).test(head))
      wrong.push(`${textOf(call)}: ${head.replace(/\r\n.*?\r\n\r\n/s, " ").slice(0, 300)}`);
  };
  // A manager keeps only a few plans open at a time.
  const { alone = [], together = [] } = Object.groupBy(
    calls.filter(({ isUnfinished }) => !isUnfinished),
    ({ path }) => (/\/(plans|why)\b/.test(path) ? "alone" : "together"),
  );
  await inTurns(together, rehearseOne);
  for (const call of alone) await rehearseOne(call);
  assert(wrong.length === 0, `these calls need another example in calls.ts:\n${wrong.join("\n")}`);
  return times;
}

export async function play(
  stage: Stage,
  { seed, rounds, only }: { seed: number; rounds: number; only?: RegExp | undefined },
  note: (line: string) => void,
): Promise<void> {
  const rng = seededRng(seed);
  const calls = allCalls(stage.names).filter((call) => only?.test(textOf(call)) ?? true);
  const daemons = daemonsOf(stage);
  const idle = await Promise.all(daemons.map(lastingUseOf));
  const times = await rehearseAll(stage, calls).finally(() => requireAlive(stage, daemons));
  // The first use of a route loads its code.
  const warm = await Promise.all(daemons.map(({ host, pid }) => tidyUp(host, pid)));
  note(`${calls.length} calls are ready`);

  for (let round = 1; round <= rounds; round++) {
    const plan = calls
      .flatMap((call) => Array<Call>(call.isHeavy ? HEAVY_REPEATS : 1).fill(call))
      .map((call) => ({ call, mishap: drawMishap(rng), place: rng.fraction() }))
      .sort((a, b) => a.place - b.place);
    const end = new AbortController();
    const killers = stage.hosts.nodes.map((host) =>
      killChildren(host, seededRng(rng.next()), end.signal),
    );
    await inTurns(plan, ({ call, mishap }) =>
      disturb(stage, call, mishap, times.get(call) ?? 20),
    ).finally(() => {
      end.abort();
      requireAlive(stage, daemons);
    });
    const killed = (await Promise.all(killers)).flat();
    note(`round ${round}: ${plan.length} calls were broken, and ${killed.length} children killed`);
  }

  const faults: string[] = [];
  const check = (daemon: Daemon, at: number): Promise<unknown> =>
    requireReturn(daemon, { ...idle[at], bytes: warm[at].bytes }).then(
      (growth) =>
        note(`${daemon.name} is as before, and its memory has changed by ${growth >> 10} KiB`),
      (error) => faults.push(error.message),
    );
  await Promise.all(daemons.map(check));
  requireAlive(stage, daemons);
  assert(faults.length === 0, faults.join("\n"));
}
