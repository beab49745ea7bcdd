/** The third invariant: the first command in a waiting task's error brings it the newest data. */
import type { ApiService, ApiTask } from "../../../../shared/domain/api/api-types.ts";
import type { VolumeReport } from "../../../../shared/domain/api/volume-report.ts";
import {
  MIGRATING_PATH,
  type MigratingService,
} from "../../../../shared/features/migration/api.ts";
import { type Copy, lastOf } from "./ledger.ts";
import { type Operator, SERVICE } from "./operator.ts";

/** A restart, a move or a restore that nothing holds up is over within this time. */
const PATIENCE_SECONDS = 25;
/** Each step of a move that holds tasks has a time limit below this. */
const LIMITS_MS = 3_600_000;
/** Within a sentence, or on a line of its own. */
const COMMAND = /(?<=`)(?:skep|docker) [^`]+(?=`)|(?<=^ +)skep .+$/gm;
const SHOWS = /^skep volume (ls|moves|snapshots)\b/;

/** Returns the error of the service's task if it should run in Skep and does not. */
export async function reasonToWait({ cluster, terminal }: Operator): Promise<string | undefined> {
  if (cluster.hosts.some(({ machine }) => machine.running.includes(SERVICE))) return undefined;
  const { api } = terminal;
  const service = await api.find<ApiService>(`/services/${SERVICE}`);
  if (service?.Spec.Mode?.Replicated?.Replicas !== 1) return undefined;
  const [migrating] = await api.call<MigratingService[]>(MIGRATING_PATH);
  if (migrating !== undefined && migrating.Migration.stage !== "serving") return undefined;
  // The Swarm serves the data meanwhile, and `skep migrate` does nothing while a node is down.
  const isAnyDown = cluster.hosts.some(({ isOn }) => !isOn);
  if (terminal.swarm?.isWanted && isAnyDown) return undefined;
  const tasks = (await api.call<ApiTask[]>("/tasks"))
    .filter(({ ServiceID }) => ServiceID === service.ID)
    .filter(({ DesiredState }) => ["ready", "running"].includes(DesiredState));
  // A task on a node that is down stays beside its replacement, which says what the slot waits for.
  const withReason = tasks.filter(({ Status }) => Status.Err);
  return (withReason.find(({ NodeID }) => !NodeID) ?? withReason[0])?.Status.Err ?? "";
}

/** A command that only shows something is no advice yet, but its output may have some. */
async function adviceIn(operator: Operator, reason: string): Promise<string | undefined> {
  const { terminal } = operator;
  const commandsIn = (text: string): string[] => text.match(COMMAND) ?? [];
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

/** The copies that Skep can get at: those on machines that it hears, and the snapshots. */
function survivorsOf({ cluster: { hosts, programs } }: Operator): readonly Copy[] {
  const onDisks = hosts.flatMap(({ isOn, isCutOff, machine }) =>
    isOn && !isCutOff ? machine.copies : [],
  );
  return [...onDisks, ...programs.snapshots.map(({ copy }) => copy)].filter(
    ({ isTorn, doomed }) => !isTorn && doomed.size === 0,
  );
}

/** Leaves out a forgotten volume, unless a later command has brought back its data or a dispute. */
async function wantedVolumes({ cluster, terminal, volumes }: Operator): Promise<readonly string[]> {
  const rows = await terminal.api.call<VolumeReport[]>("/skep/v1/volumes");
  const isForgotten = (volume: string): boolean =>
    cluster.ledger.allowsAnyStart(volume) &&
    (rows.some(({ Name, State }) => Name === volume && State === "no home yet") ||
      cluster.store.view((tx) => tx.get("volumeHome", volume)?.used === false));
  return volumes.filter((volume) => !isForgotten(volume));
}

/** Skep stops no container of `docker run`, so a text that names one is advice too. */
function stopOwnContainer(operator: Operator, text: string): boolean {
  const [, name] =
    /(host-\w): container visitor/.exec(text) ??
    /remove the containers on (host-\w)/.exec(text) ??
    [];
  const machine = operator.cluster.host(name)?.machine;
  if (machine?.others.has("visitor") !== true) return false;
  operator.transcript.push(`${name}$ docker rm -f visitor`);
  return machine.others.delete("visitor");
}

/** A node refuses to replace a volume with which the Swarm runs, and says how to stop that. */
async function stopSwarm(operator: Operator, text: string): Promise<boolean> {
  const { swarm } = operator.terminal;
  if (swarm?.isWanted !== true || !text.includes(`Scale ${SERVICE} to 0 there`)) return false;
  operator.transcript.push(`docker service scale ${SERVICE}=0   # in the Swarm`);
  swarm.spec = { ...swarm.spec, Mode: { Replicated: { Replicas: 0 } } };
  await operator.cluster.run(1);
  return true;
}

/** Returns the task's error, and the command that it leads to, once nothing happens any more. */
async function awaitAdvice(operator: Operator): Promise<[string, string | undefined] | undefined> {
  let reason = await watch(operator);
  if (reason !== undefined && stopOwnContainer(operator, reason)) {
    operator.cluster.clock.freeze(LIMITS_MS);
    reason = await watch(operator);
  }
  if (reason !== undefined && (await adviceIn(operator, reason)) === undefined) {
    operator.note("an hour passes");
    operator.cluster.clock.freeze(LIMITS_MS);
    await operator.cluster.run(1);
    reason = await watch(operator);
  }
  if (reason === undefined) return undefined;
  operator.note(`the task says: ${reason}`);
  return [reason, await adviceIn(operator, reason)];
}

/** Waits as a patient person would, then does what Skep says, and judges the outcome. */
export async function followAdvice(operator: Operator): Promise<void> {
  const { ledger, hosts, clock } = operator.cluster;
  const first = await awaitAdvice(operator);
  if (first === undefined) return;
  const volumes = await wantedVolumes(operator);
  const askedMs = clock.now();
  const left = survivorsOf(operator).flatMap(({ writes }) => [...writes]);
  const expected = volumes.map((volume) => ({
    volume,
    // Writes that the operator has left behind, by an earlier restore or forget, do not count.
    newest: lastOf(left.filter((write) => ledger.headOf(volume).has(write))),
    chosen: ledger.choicesFor(volume).map(lastOf),
  }));
  let failure: string | undefined;
  for (let wait = first; ;) {
    const [reason, line] = wait;
    if (!line) return ledger.violate("advice", "a task waits without advice", reason);
    failure = await failureOf(operator, line);
    if (failure === undefined) break;
    if (!stopOwnContainer(operator, failure) && !(await stopSwarm(operator, failure))) break;
    // A part of the line may have done its work.
    wait = (await awaitAdvice(operator)) ?? wait;
  }
  if (failure !== undefined) return ledger.violate("advice", "the advice fails", failure);
  const [reason] = (await awaitAdvice(operator)) ?? [];
  if (reason !== undefined) return ledger.violate("advice", "the wait goes on", reason);
  const { machine } = hosts.find((host) => host.machine.written.length > 0) ?? {};
  for (const { volume, newest, chosen } of expected) {
    const writes = [...(machine?.folderOf(volume)?.writes ?? [])];
    const found = lastOf(writes.filter(({ atMs }) => atMs < askedMs));
    if ((found?.number ?? 0) >= (newest?.number ?? 0) || chosen.includes(found)) continue;
    const detail = `${volume} has writes up to #${found?.number ?? 0}, but #${newest?.number} survives`;
    ledger.violate("advice", "the advice leaves newer data behind", detail);
  }
}

/** Runs the line as a shell would, and returns the error of the command that has failed. */
async function failureOf(operator: Operator, line: string): Promise<string | undefined> {
  for (const command of line.split(" && ")) {
    const { exitCode, text } = await operator.type(command);
    if (exitCode !== 0) return text.trim();
  }
  return undefined;
}
