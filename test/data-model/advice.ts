/** The third invariant: the first command in a waiting task's error brings it the newest data. */
import type { ApiService, ApiTask } from "../../cli/commands/api-types.ts";
import { MIGRATING_PATH, type MigratingService } from "../../shared/migration/api.ts";
import { type Copy, describe, lastOf, type Writes } from "./ledger.ts";
import { type Operator, SERVICE } from "./operator.ts";

/** A restart, a move or a restore that nothing holds up is over within this time. */
const PATIENCE_SECONDS = 25;
/** Each step of a move that holds tasks has a time limit below this. */
const LIMITS_MS = 3_600_000;
const COMMAND = /`((?:skep|docker) [^`]+)`/g;
const SHOWS = /^skep volume (ls|moves|snapshots)\b/;

/** Returns the error of the service's task if it should run in Skep and does not. */
export async function reasonToWait({ cluster, terminal }: Operator): Promise<string | undefined> {
  if (cluster.hosts.some(({ machine }) => machine.running.includes(SERVICE))) return undefined;
  const { api } = terminal;
  const service = await api.find<ApiService>(`/services/${SERVICE}`);
  if (service?.Spec.Mode?.Replicated?.Replicas !== 1) return undefined;
  const [migrating] = await api.call<MigratingService[]>(MIGRATING_PATH);
  if (migrating !== undefined && migrating.Migration.stage !== "serving") return undefined;
  const tasks = (await api.call<ApiTask[]>("/tasks"))
    .filter(({ ServiceID }) => ServiceID === service.ID)
    .filter(({ DesiredState }) => ["ready", "running"].includes(DesiredState));
  return tasks.find(({ Status }) => Status.Err)?.Status.Err ?? "";
}

/** A command that only shows something is no advice yet, but its output may have some. */
async function adviceIn({ terminal }: Operator, reason: string): Promise<string | undefined> {
  const commandsIn = (text: string): string[] => [...text.matchAll(COMMAND)].map(([, one]) => one);
  for (const command of commandsIn(reason)) {
    if (!SHOWS.test(command)) return command;
    const { text } = await terminal.skep(command.split(" ").slice(1));
    const found = commandsIn(text).find((one) => !SHOWS.test(one));
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns why the task still waits after a while. */
async function watch(operator: Operator): Promise<string | undefined> {
  for (let seconds = 0; ; seconds++) {
    const reason = await reasonToWait(operator);
    if (reason === undefined || seconds === PATIENCE_SECONDS) return reason;
    await operator.cluster.run(1);
  }
}

/** The copies that Skep can get at: those on machines that run, and the snapshots. */
function survivorsOf({ cluster: { hosts, programs } }: Operator): readonly Copy[] {
  const onDisks = hosts.flatMap(({ isOn, machine }) => (isOn ? machine.copies : []));
  return [...onDisks, ...programs.snapshots.map(({ copy }) => copy)].filter(
    ({ isTorn, doomed }) => !isTorn && doomed.size === 0,
  );
}

/** Waits as a patient person would, then does what Skep says, and judges the outcome. */
export async function followAdvice(operator: Operator): Promise<void> {
  const { cluster, volumes } = operator;
  const { ledger, hosts, clock } = cluster;
  let reason = await watch(operator);
  if (reason !== undefined && (await adviceIn(operator, reason)) === undefined) {
    operator.note("an hour passes");
    clock.freeze(LIMITS_MS);
    await cluster.run(1);
    reason = await watch(operator);
  }
  if (reason === undefined) return;
  operator.note(`the task says: ${reason}`);
  const command = await adviceIn(operator, reason);
  if (command === undefined) {
    return ledger.violate("advice", "a task waits without advice", reason);
  }
  // Writes that the operator has left behind, by an earlier restore or forget, do not count.
  const newest = volumes.map((volume): Writes => {
    const head = ledger.headOf(volume);
    const left = survivorsOf(operator).flatMap(({ writes }) => [...writes]);
    return new Set(left.filter((write) => head.has(write)));
  });
  const askedMs = clock.now();
  const isBefore = ({ atMs }): boolean => atMs < askedMs;
  const { exitCode, text } = await operator.type(command);
  if (exitCode !== 0) return ledger.violate("advice", "the advice fails", text.trim());
  await cluster.run(1);
  const next = await watch(operator);
  if (next !== undefined) return ledger.violate("advice", "the wait goes on", next);
  const { machine } = hosts.find((host) => host.machine.running.includes(SERVICE)) ?? {};
  for (const [at, volume] of volumes.entries()) {
    const found = [...(machine?.folderOf(volume)?.writes ?? [])].filter(isBefore);
    if ((lastOf(found)?.number ?? 0) >= (lastOf(newest[at])?.number ?? 0)) continue;
    const detail = `${volume} has ${describe(found)}, but ${describe(newest[at])} survive`;
    ledger.violate("advice", "the advice leaves newer data behind", detail);
  }
}
