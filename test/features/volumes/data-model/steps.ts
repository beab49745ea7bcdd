/** What an operator, a fault or the clock may do next. A step that does not apply does nothing. */
import { followAdvice } from "./advice.ts";
import type { ClusterBackup } from "./data-cluster.ts";
import { DISTURBING, promiseOf } from "./done.ts";
import { EDITED } from "./edits/file.ts";
import { EDIT_ACTIONS } from "./edits/steps.ts";
import type { Host } from "./host.ts";
import { NOTICE_MS } from "./ledger.ts";
import { type Operator, SERVICE, SETUPS } from "./operator.ts";
import { STACK } from "./project/compose-file.ts";
import { PROJECT_ACTIONS } from "./project/steps.ts";

/** A move is over within this time, so shorter pauses put the next step into its middle. */
export const CALM_SECONDS = 8;

/** `home` is the host with the newest data, and `away` is another one. */
export const PLACES = ["home", "away", "a", "b", "c"] as const;

export interface Step {
  readonly action: keyof typeof ACTIONS | keyof typeof PROJECT_ACTIONS | keyof typeof EDIT_ACTIONS;
  readonly place: (typeof PLACES)[number];
  /** Chooses among the action's variants. */
  readonly variant: number;
  /** The seconds until the next step. */
  readonly seconds: number;
}

export interface Scene {
  readonly operator: Operator;
  backup?: ClusterBackup;
  restoredMs?: number;
}

export interface Turn extends Scene {
  readonly scene: Scene;
  readonly host: Host;
  readonly volume: string;
  readonly pick: <One>(choices: readonly One[]) => One;
}

const YES_OR_NOT = [" --yes", " --yes", ""];
const DAY_MS = 24 * 3_600_000;

export const ACTIONS = {
  deploy: async ({ operator, pick }) => {
    const { api, swarm } = operator.terminal;
    // Without its imported service, Skep knows nothing of the Swarm's.
    if (swarm?.isWanted && (await api.find(`/services/${SERVICE}`)) === undefined) return;
    await operator.deploy(pick([0, 1, 2]));
  },
  update: ({ operator }) => operator.type(`skep service update --detach --force ${SERVICE}`),
  rollback: ({ operator, pick }) =>
    operator.type(`skep ${pick([`stack rollback ${STACK}`, `service rollback ${SERVICE}`])} -d`),
  scale: ({ operator, pick }) => operator.type(`skep service scale -d ${SERVICE}=${pick([0, 1])}`),
  "stack-rm": ({ operator }) => operator.type(`skep stack rm ${STACK}`),
  /** Keeps the service off the host for a while. */
  exclude: async ({ operator, host }) => {
    if (operator.setup === "swarm") return;
    const update = (flag: string) =>
      operator.type(`skep service update -d ${flag} node.hostname!=${host.name} ${SERVICE}`);
    const requireDone = promiseOf(operator, () => host.machine.running.length === 0);
    if ((await update("--constraint-add")).exitCode !== 0) return;
    await operator.sleep(CALM_SECONDS);
    await requireDone();
    await update("--constraint-rm");
  },
  drain: ({ operator, host, pick }) => {
    const { cluster } = operator;
    const isNode = cluster.nodes().some((node) => node.description?.hostname === host.name);
    if (host === cluster.manager || !isNode) return;
    const state = pick(["drain", "active"]);
    return operator.type(`skep node update --availability ${state} ${operator.nameOf(host)}`);
  },

  move: ({ operator, volume, host }) =>
    operator.type(`skep volume move -d ${volume} ${operator.nameOf(host)}`),
  cancel: ({ operator, volume }) => operator.type(`skep volume move --cancel ${volume}`),
  backup: ({ operator, volume }) => operator.type(`skep volume backup -d ${volume}`),
  restore: ({ operator, volume, host, pick }) => {
    const all = operator.volumes.join(" ");
    const older = operator.cluster.programs.snapshots.find((one) => one.location.endsWith(volume));
    const what = pick([
      all,
      `${all} --node ${operator.nameOf(host)}`,
      `${volume} --snapshot ${older?.snapshot.id.slice(0, 8) ?? "latest"}`,
    ]);
    const isOff = operator.cluster.hosts.some(({ isOn }) => !isOn);
    return operator.type(`skep volume restore -d ${what}${isOff ? " --home-is-off" : ""}`);
  },
  forget: ({ operator, volume, pick }) =>
    operator.type(`skep volume forget ${pick([operator.volumes.join(" "), volume])}`),
  discard: ({ operator, volume, pick }) =>
    operator.type(`skep volume discard ${volume}${pick(YES_OR_NOT)}`),
  "discard-copy": async ({ operator, volume, pick }) => {
    const copy = pick(await operator.copiesOf(volume));
    if (copy?.ID)
      await operator.type(`skep volume discard ${volume} --copy ${copy.ID}${pick(YES_OR_NOT)}`);
  },
  use: ({ operator, host }) =>
    operator.type(`skep volume use -d ${operator.volumes.join(" ")} ${operator.nameOf(host)}`),
  "use-copy": async ({ operator, volume, pick }) => {
    const copy = pick(await operator.copiesOf(volume));
    if (!copy?.ID || copy.host === undefined) return;
    const node = operator.nameOf(copy.host);
    await operator.type(`skep volume use -d ${volume} ${node} --copy ${copy.ID}`);
  },
  rm: ({ operator, volume, host, pick }) => {
    const where = pick(["", ` --node ${operator.nameOf(host)}`]);
    return operator.type(`skep volume rm ${volume}${where}${pick(YES_OR_NOT)}`);
  },
  advice: ({ operator }) => followAdvice(operator),

  prune: ({ operator, host }) => {
    if (!host.isOn) return;
    operator.transcript.push(`${host.name}$ docker volume prune -af`);
    const { cluster, volumes } = operator;
    const current = volumes.filter((name) => host.machine.folderOf(name)?.hasServed);
    const hasService = cluster.store.view((tx) => tx.count("service")) > 0;
    host.machine.prune((name) => volumes.includes(name));
    for (const name of current.filter((one) => !host.machine.folderOf(one))) {
      // A service that has the volume waits for it. Otherwise the next one starts afresh.
      if (hasService || host.isCutOff) operator.isDisturbed = true;
      if (!hasService) cluster.ledger.allowStart(name, new Set());
    }
  },
  "docker-run": ({ operator, host, volume, pick }) => {
    if (!host.isOn || host.machine.others.has("visitor")) return;
    const mode = pick(["ro", "rw"]);
    operator.transcript.push(`${host.name}$ docker run -d --name visitor -v ${volume}:/d:${mode}`);
    host.machine.runOther("visitor", {
      volumes: [volume],
      mayWrite: mode === "rw",
      isRunning: true,
    });
  },
  "docker-rm": ({ operator, host }) => {
    if (!host.isOn || !host.machine.others.delete("visitor")) return;
    operator.transcript.push(`${host.name}$ docker rm -f visitor`);
  },

  "backup-cluster": ({ operator, scene }) => {
    operator.transcript.push("skep backup create f");
    scene.backup = operator.cluster.backUp();
  },
  "restore-cluster": async ({ operator, scene, backup }) => {
    if (backup === undefined) return;
    const { cluster } = operator;
    // The restored managers would refuse or not hear these nodes, and could not stop their tasks.
    for (const host of cluster.hosts.slice(1)) {
      const isUnknown = host.isOn && !backup.nodeIds.includes(host.nodeId);
      if (isUnknown || host.isCutOff) await switchOff(scene, host);
    }
    operator.transcript.push("host-a$ skep leave --force && skep backup restore f");
    await cluster.restore(backup);
    scene.restoredMs = cluster.clock.now();
    excuseUnseenData(operator);
  },
  "migrate-move": ({ operator }) => operator.terminal.swarm && operator.type("skep migrate move"),
  "migrate-back": ({ operator, pick }) =>
    operator.terminal.swarm && operator.type(`skep migrate back${pick(["", " --force"])}`),

  crash: ({ operator, host }) => {
    if (host.machine.running.length === 0) return;
    operator.note(`the task on ${host.name} crashes`);
    host.machine.endAll(1);
  },
  off: ({ scene, operator, host }) =>
    host.isOn && host !== operator.cluster.manager && switchOff(scene, host),
  destroy: async ({ scene, operator, host }) => {
    if (host === operator.cluster.manager || !host.hasCertificate) return;
    operator.note(`${host.name} dies, and its disk is lost`);
    await host.loseDisk();
    noteDeath(scene);
  },
  on: async ({ operator, pick }) => {
    const { cluster } = operator;
    const host = pick(cluster.hosts.filter(({ isOn }) => !isOn));
    if (host === undefined) return;
    const isKnown = host.hasCertificate && cluster.nodes().some(({ id }) => id === host.nodeId);
    operator.note(`${host.name} ${isKnown ? "returns" : "boots, and joins as a new node"}`);
    if (isKnown) return host.startSkepd();
    host.machine.containers.clear();
    await cluster.addNode(host.letter);
  },
  "cut-off": ({ operator, host, restoredMs = 0 }) => {
    const { cluster, setup } = operator;
    // The label `anywhere` asks for a second writer, and the model's Swarm knows no partitions.
    if (setup === "anywhere" || setup === "swarm") return;
    if (!host.isOn || host.isCutOff || host === cluster.manager) return;
    // Restored managers can't know of a task on a host that they have never heard.
    if (cluster.clock.now() < restoredMs + NOTICE_MS) return;
    operator.note(`${host.name} is cut off`);
    host.isCutOff = true;
  },
  reconnect: ({ operator, pick }) => {
    const host = pick(operator.cluster.hosts.filter(({ isCutOff }) => isCutOff));
    if (host === undefined) return;
    operator.note(`${host.name} reaches the manager again`);
    host.reconnectedMs = operator.cluster.clock.now();
    host.isCutOff = false;
  },
  rejoin: async ({ operator, host, pick }) => {
    const { cluster } = operator;
    if (!host.isOn || host.isCutOff || host === cluster.manager) return;
    const reboots = pick([true, false]);
    operator.note(`${host.name} leaves, ${reboots ? "reboots, " : ""}and joins again`);
    await cluster.leave(host);
    if (reboots) {
      const now = cluster.clock.now();
      for (const copy of host.machine.copies) copy.leftMs = Math.min(copy.leftMs, now);
      await host.powerOff();
    }
    await cluster.addNode(host.letter);
  },
  "node-rm": ({ operator, pick }) => {
    const { cluster } = operator;
    const isGone = ({ id, status }): boolean =>
      status.state === "down" && !cluster.hosts.some((host) => host.isOn && host.nodeId === id);
    const node = pick(cluster.nodes().filter(isGone));
    return node && operator.type(`skep node rm ${node.id}`);
  },
  "kill-skepd": async ({ operator, host }) => {
    if (!host.isOn) return;
    operator.note(`skepd on ${host.name} is killed, and starts again`);
    await host.killSkepd();
    await host.startSkepd();
  },
  election: ({ operator }) => {
    operator.note("a new leader begins");
    operator.cluster.failOver();
  },
  clients: ({ operator: { cluster }, operator }) => {
    cluster.hasClients = !cluster.hasClients;
    operator.note(cluster.hasClients ? "the clients write again" : "the clients stop writing");
  },
  jump: ({ operator, pick }) => {
    const days = pick([8, 2, 30]);
    operator.note(`${days} days pass`);
    operator.cluster.clock.freeze(days * DAY_MS);
  },
} satisfies Record<string, (turn: Turn) => unknown>;

/** A project has its own way to scale, update and roll back. */
export function actionsOf(setup: string): Readonly<Record<string, (turn: Turn) => unknown>> {
  if (setup in EDITED) return { ...ACTIONS, ...EDIT_ACTIONS };
  return setup in SETUPS ? ACTIONS : { ...ACTIONS, ...PROJECT_ACTIONS };
}

async function switchOff(scene: Scene, host: Host): Promise<void> {
  scene.operator.note(`${host.name} goes off`);
  await host.powerOff();
  noteDeath(scene);
}

function noteDeath({ operator, restoredMs = 0 }: Scene): void {
  if (operator.cluster.clock.now() < restoredMs + NOTICE_MS) excuseUnseenData(operator);
}

/** Restored managers can't know of data on a machine that is off, so the restore asks for older. */
function excuseUnseenData({ cluster: { hosts, ledger }, volumes }: Operator): void {
  for (const volume of volumes) {
    const isSeen = hosts.some(
      ({ isOn, machine }) => isOn && machine.copies.some((one) => ledger.isUpToDate(one, volume)),
    );
    if (!isSeen) ledger.allowStart(volume, "any");
  }
}

function hostAt(operator: Operator, place: Step["place"], volume: string): Host {
  const { cluster } = operator;
  const { hosts, manager } = cluster;
  const home = operator.homeOf(volume);
  if (place === "home") return home ?? manager;
  if (place === "away") return hosts.findLast((one) => one !== home && one.isOn) ?? manager;
  return cluster.host(place) as Host;
}

/** Returns false, and lets no more time pass, if the step was refused or did not apply. */
export async function take(
  scene: Scene,
  { action, place, variant, seconds }: Step,
): Promise<boolean> {
  const { operator } = scene;
  const lines = operator.transcript.length;
  const pick = (choices) => choices[variant % choices.length];
  const volume = operator.volumes[(variant >> 2) % operator.volumes.length] as string;
  const host = hostAt(operator, place, volume);
  const requireDone = promiseOf(operator);
  await actionsOf(operator.setup)[action]({ ...scene, scene, host, volume, pick });
  const hasActed = operator.transcript.slice(lines).some((line) => !/# exit [1-3]:/.test(line));
  if (!hasActed) return false;
  operator.isDisturbed ||= DISTURBING.includes(action);
  await operator.sleep(seconds);
  if (seconds >= CALM_SECONDS || operator.setup in EDITED) await requireDone();
  await operator.afterStep(seconds >= CALM_SECONDS);
  return true;
}
