/** Runs `skep migrate move` and `back`: checks all groups, asks once, and takes one after another. */
import { setTimeout as pause } from "node:timers/promises";
import { MIGRATING_PATH } from "../../../../shared/features/migration/api.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import { asCliError, CliError, EXIT, isBrokenOff } from "../../../base/exit.ts";
import { joinLines } from "../../../base/output.ts";
import { confirm } from "../../../context/confirm-driver.ts";
import { type CliContext, say } from "../../../context/context.ts";
import { connectNodes } from "../nodes-driver.ts";
import { type Group, groupsOf } from "../swarm/groups.ts";
import { type Engine, readSwarm } from "../swarm/swarm-driver.ts";
import { type Clusters, counterpartsOf, logOf, look, write } from "./clusters-driver.ts";
import { type ClusterName, TITLES } from "./facts.ts";
import { drive, type GroupPorts, moveGroup } from "./group-loop.ts";
import { planLines } from "./plan-text.ts";
import { adviceOf, chooseGroups, type State, statusOf } from "./status.ts";
import { refusalOfMove } from "./to-skep.ts";
import { refusalOfBack } from "./to-swarm.ts";

export interface Travel {
  readonly to: ClusterName;
  readonly names: readonly string[];
  readonly engine: Engine;
  readonly timeoutMs: number;
  readonly asks: boolean;
  readonly isForced: boolean;
  readonly signal: AbortSignal;
}

/** A service in one of these states is where the command would take it. */
const ARRIVED: Readonly<Record<ClusterName, readonly State[]>> = {
  skep: ["skep", "removed"],
  swarm: ["swarm", "changed", "not-imported", "removed"],
};

/** A wait whose details keep changing gets a line this often. */
const LINE_MS = 5_000;

export async function travel(context: CliContext, asked: Travel): Promise<void> {
  const { to, engine: swarm } = asked;
  const skep = context.api();
  const imported = await skep.call(MIGRATING_PATH);
  if (imported.some(({ Migration }) => Migration.heading === "out")) {
    const message = "the engines are leaving the Swarm: run `skep migrate finish` again";
    throw new CliError(EXIT.failed, message);
  }
  const nodes = await connectNodes(skep);
  const clusters = { skep, swarm, nodes };
  const snapshot = await readSwarm(swarm, ({ ID }) => nodes.find((n) => n.swarmId === ID)?.engine);
  const all = groupsOf(snapshot);
  const rows = statusOf(snapshot, all, await counterpartsOf(skep, snapshot.services));
  const rowOf = (name: string): State | undefined => rows.find((r) => r.Service === name)?.State;
  const groups = chooseGroups(all, asked.names).flatMap((group) => {
    const members = group.members.filter(
      ({ service }) => !ARRIVED[to].some((state) => state === rowOf(service.Spec.Name)),
    );
    const removed = group.members
      .map(({ service }) => service.Spec.Name)
      .filter((name) => to === "swarm" && rowOf(name) === "removed");
    for (const name of removed) {
      context.write(
        `${name} was removed from Skep after its move, and stays stopped in the Swarm.\n`,
      );
    }
    if (members.length + removed.length === 0)
      context.write(`${group.name} is in ${TITLES[to]} already.\n`);
    return members.length === 0 ? [] : [{ ...group, members }];
  });
  await announce(context, clusters, groups, asked);
  for (const group of groups) {
    const began = performance.now();
    context.note(`${group.name}:\n`);
    await take(portsFor(context, clusters, group, asked), group, asked);
    const seconds = ((performance.now() - began) / 1000).toFixed(0);
    context.write(`${group.name} runs in ${TITLES[to]} (after ${seconds} s).\n`);
  }
  if (to === "swarm") return;
  const after = await readSwarm(swarm);
  const counterparts = await counterpartsOf(skep, after.services);
  say(context, `${adviceOf(statusOf(after, groupsOf(after), counterparts))}\n`);
}

async function announce(
  context: CliContext,
  clusters: Clusters,
  groups: readonly Group[],
  { to, asks, isForced }: Travel,
): Promise<void> {
  const lines: string[] = [];
  // `--force` holds for all groups, so each must say what it would give up.
  const refusals: string[] = [];
  for (const group of groups) {
    const facts = await look(clusters, group);
    const refusal = to === "skep" ? refusalOfMove(facts, isForced) : refusalOfBack(facts, isForced);
    const title = `${group.name} ${to === "skep" ? "moves" : "goes back"} to ${TITLES[to]}:`;
    if (refusal === undefined) lines.push(title, ...planLines(facts, to));
    else refusals.push(refused(group, refusal).message);
  }
  if (refusals.length > 0) throw new CliError(EXIT.failed, refusals.join("\n"));
  context.write(joinLines(lines));
  if (asks && groups.length > 0) await confirm(context, "Go on?");
}

function refused({ name }: Group, reason: string): CliError {
  return new CliError(EXIT.failed, `${name} stays where it is: ${plainLine(reason)}`);
}

async function take(
  ports: GroupPorts,
  group: Group,
  { to, timeoutMs, isForced }: Travel,
): Promise<void> {
  const stuck = (reason: string): CliError =>
    new CliError(
      EXIT.notConverged,
      `${group.name} is not back in the Swarm yet: ${plainLine(reason)}\n` +
        "Fix that, and continue with `skep migrate back` or `skep migrate move`.",
    );
  if (to === "swarm") {
    const reason = await drive(ports, to, timeoutMs, isForced);
    if (reason === undefined) return;
    const facts = await ports.look().catch(() => undefined);
    const hasNotBegun = facts?.members.every(({ migration }) => migration.heading !== "swarm");
    throw hasNotBegun ? refused(group, reason) : stuck(reason);
  }
  const outcome = await moveGroup(ports, timeoutMs, isForced);
  if (outcome.kind === "refused") throw refused(group, outcome.reason);
  if (outcome.kind === "stuck") throw stuck(outcome.after);
  if (outcome.kind === "moved") return;
  const reason = plainLine(outcome.reason);
  const message = `${group.name} did not move, and runs in the Swarm: ${reason}`;
  throw new CliError(EXIT.failed, message);
}

function portsFor(
  context: CliContext,
  clusters: Clusters,
  group: Group,
  { to, signal }: Travel,
): GroupPorts {
  const rethrow = (error: unknown): never => {
    const known = asCliError(error);
    throw known && isBrokenOff(error) ? new CliError(EXIT.unavailable, known.message) : error;
  };
  let last = { text: "", phase: "", at: 0 };
  return {
    signal,
    look: () => look(clusters, group, to).catch(rethrow),
    write: async (one) => void (await write(clusters, one).catch(rethrow)),
    logOf: (container) => logOf(clusters, container),
    sleep: (ms) => pause(ms),
    now: () => performance.now(),
    say: (text, phase = text) => {
      const at = performance.now();
      if (text === last.text || (phase === last.phase && at - last.at < LINE_MS)) return;
      context.note(`  ${plainLine(text)}\n`);
      last = { text, phase, at };
    },
  };
}
