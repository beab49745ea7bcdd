/** Types commands, and tells the ledger what each of them asks for. It keeps a transcript. */

import { specDigest } from "../../../../cli/features/migration/move/swarm-spec.ts";
import { sendStack } from "../../../../cli/features/stacks/send-stack.ts";
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { MIGRATING_PATH } from "../../../../shared/features/migration/api.ts";
import { mounting } from "../../../lib/volume-cluster.ts";
import { DataCluster } from "./data-cluster.ts";
import type { Folder } from "./disk-machine.ts";
import type { Host } from "./host.ts";
import { STACK } from "./project/compose-file.ts";
import { SWARM_SERVICE_ID, Swarm } from "./swarm.ts";
import { type Outcome, Terminal } from "./terminal.ts";

export const SERVICE = "shop_db";

/** The service of a sequence. It begins on host-b. */
export const SETUPS = {
  plain: { volumes: ["data"], labels: {} },
  "two-volumes": { volumes: ["data", "logs"], labels: {} },
  follow: { volumes: ["data"], labels: { "skep.volume": "follow", "skep.backup": "@daily" } },
  anywhere: { volumes: ["data"], labels: { "skep.volume": "anywhere" } },
  "restore-on-loss": {
    volumes: ["data", "logs"],
    labels: {
      "skep.backup": "*/10 * * * * *",
      "skep.backup.restore": "30s",
      "skep.failover": "10s",
    },
  },
  swarm: { volumes: ["data"], labels: {} },
} as const;
export type Setup = keyof typeof SETUPS;

/** With these words the operator says that a silent node runs no task, and so makes sure of it first. */
const VOUCHES = /volume (use|forget)|node rm|--home-is-off/;
const SECRETS = { repository: "/backups", password: "secret" };
const BACKUP_LABELS = {
  "skep.backup": "manual",
  "skep.backup.repository": "repository",
  "skep.backup.password": "password",
  "skep.backup.keep": "2",
};

/** A copy as `skep volume ls --json` shows it. */
export interface ListedCopy {
  readonly ID: string;
  readonly Role: string;
  readonly host: Host | undefined;
  readonly folder: Folder | undefined;
}

export class Operator {
  readonly transcript: string[] = [];
  readonly cluster: DataCluster;
  readonly terminal: Terminal;
  readonly setup: Setup;
  /** True once a fault has taken data, or has made them doubtful. See done.ts. */
  isDisturbed = false;

  constructor(cluster: DataCluster, setup: Setup) {
    this.cluster = cluster;
    this.terminal = new Terminal(cluster);
    this.setup = setup;
  }

  get volumes(): readonly string[] {
    return SETUPS[this.setup].volumes;
  }

  /** Returns the host that has the volume's newest data. */
  homeOf(volume: string): Host | undefined {
    const { hosts, ledger } = this.cluster;
    return hosts.find(({ machine }) => {
      const folder = machine.folderOf(volume);
      return folder !== undefined && ledger.isUpToDate(folder, volume);
    });
  }

  /** Runs after the pause of each step that took effect. */
  async afterStep(_isCalm: boolean): Promise<void> {}

  /**
   * Ends the leader's duties, and removes the real files of the sequence. Until its `signal` aborts,
   * Node holds a listener that has this option, and the whole cluster with it.
   */
  close(): void {
    this.cluster.stop();
  }

  static async start(setup: Setup): Promise<Operator> {
    const cluster = await DataCluster.start();
    const operator = new Operator(cluster, setup);
    const { api } = operator.terminal;
    await cluster.run(1);
    for (const [Name, text] of Object.entries(SECRETS)) {
      await api.call("/secrets/create", { method: "POST", body: { Name, Data: btoa(text) } });
    }
    if (setup === "anywhere") cluster.ledger.failingOver.add("data");
    if (setup === "restore-on-loss")
      cluster.ledger.restoreOnLoss = { maxAgeMs: 30_000, waitMs: 10_000 };
    const [a, b, c] = cluster.hosts;
    for (const { nodeId } of [a, c]) await cluster.setAvailability(nodeId, "pause");
    if (setup === "swarm") {
      const Spec = operator.#spec(0);
      operator.terminal.swarm = new Swarm(cluster, Spec, b);
      const body = { Spec, SwarmID: SWARM_SERVICE_ID, SwarmDigest: specDigest(Spec) };
      await cluster.during(api.call(MIGRATING_PATH, { method: "POST", body }));
    } else await operator.deploy(0);
    await cluster.run(6);
    for (const { nodeId } of [a, c]) await cluster.setAvailability(nodeId, "active");
    if (b.machine.written.length === 0) throw new Error(`no start: ${operator.transcript}`);
    const labels = Object.entries(SETUPS[setup].labels).map((pair) => `, ${pair.join("=")}`);
    const where = setup === "swarm" ? "in the Swarm on host-b, and is imported" : "on host-b";
    operator.transcript.length = 0;
    operator.note(`${SERVICE} (${operator.volumes.join(", ")}${labels.join("")}) runs ${where}`);
    return operator;
  }

  #spec(version: number): ServiceSpec {
    const Labels = { [STACK_LABEL]: STACK, ...BACKUP_LABELS, ...SETUPS[this.setup].labels };
    const spec = mounting(this.volumes, { Name: SERVICE, Labels });
    const ContainerSpec = { ...spec.TaskTemplate?.ContainerSpec, Env: [`VERSION=${version}`] };
    return { ...spec, TaskTemplate: { ContainerSpec } };
  }

  note(text: string): void {
    this.transcript.push(`# ${text}`);
  }

  sleep(seconds: number): Promise<void> {
    const before = this.transcript.at(-1)?.startsWith("sleep ") ? this.transcript.pop() : "sleep 0";
    const total = Number(before?.slice("sleep ".length)) + seconds;
    if (total > 0) this.transcript.push(`sleep ${total}`);
    return this.cluster.run(seconds);
  }

  record(line: string, { exitCode, text }: Outcome): void {
    const last = text.split("\n").findLast((one) => /^[^(]/.test(one));
    this.transcript.push(exitCode === 0 ? line : `${line}   # exit ${exitCode}: ${last}`);
  }

  async deploy(version: number): Promise<void> {
    const Spec = { Networks: [], Secrets: [], Configs: [], Services: [this.#spec(version)] };
    const outcome = await this.terminal.run((context) => sendStack(context, STACK, { Spec }));
    this.record(`VERSION=${version} skep stack deploy ${STACK}`, outcome);
  }

  /** The host's name, or its node's id if an earlier node has the same name. */
  nameOf(host: Host): string {
    const named = this.cluster.nodes().filter((one) => one.description?.hostname === host.name);
    return named.length > 1 ? host.nodeId : host.name;
  }

  #hostNamed(name: string | undefined): Host | undefined {
    const { hosts } = this.cluster;
    return hosts.find((one) => one.name === name || one.letter === name?.[0]);
  }

  async copiesOf(volume: string): Promise<readonly ListedCopy[]> {
    const { stdout } = await this.terminal.skep(["volume", "ls", "--json"]);
    const row = JSON.parse(stdout).find(({ Name }) => Name === volume);
    const copies = row?.Copies ?? row?.OldCopies ?? [];
    return copies.map(({ ID, Role = "old", Node, Name }) => {
      const host = this.#hostNamed(Node);
      return { ID, Role, host, folder: host?.machine.folderOf(Name) };
    });
  }

  /** Runs a line of `skep`, or of `docker` for nodes and services, which `skep` has too. */
  async type(line: string): Promise<Outcome> {
    const words = line.split(" ").slice(1);
    for (const host of VOUCHES.test(line) ? this.cluster.hosts : []) {
      const node = this.cluster.store.view((tx) => tx.get("node", host.nodeId));
      const { state } = node?.status ?? {};
      const isUnheard = state === "down" && (node?.downSinceMs ?? 0) < host.reconnectedMs;
      if (!host.isCutOff && !(host.isOn && isUnheard)) continue;
      this.note(`the operator switches ${host.name} off`);
      await host.powerOff();
    }
    // The removal of a node ends the wait for it.
    const { restoreOnLoss } = this.cluster.ledger;
    if (restoreOnLoss !== undefined && line.includes("node rm")) restoreOnLoss.waitMs = 0;
    const asks = words[0] === "volume" ? await this.#asksOf(words.slice(1)) : [];
    // A command that waits for its outcome has its effect before it returns.
    const takeBack = asks.map((ask) => ask());
    const outcome = await this.terminal.skep(words, (note) => this.#allowSnapshots(note));
    this.record(line, outcome);
    if (outcome.exitCode !== 0) for (const undo of takeBack) undo();
    return outcome;
  }

  /** A restore says which snapshots it takes, before any task gets them. */
  #allowSnapshots(printed: string): void {
    const { ledger, programs } = this.cluster;
    for (const [, volume, id] of printed.matchAll(/^(\w+): snapshot (\w+), taken/gm)) {
      const found = programs.snapshots.find(({ snapshot }) => snapshot.id.startsWith(id));
      if (found !== undefined) ledger.allowStart(volume, found.copy.writes, true);
    }
  }

  /** Each function notes one wish in the ledger, and returns a function that takes it back. */
  async #asksOf([verb, ...rest]: readonly string[]): Promise<(() => () => void)[]> {
    const { ledger } = this.cluster;
    const valuesOf = (flag: string): string[] => rest.filter((_, at) => rest[at - 1] === flag);
    const names = rest.filter((word) => this.volumes.includes(word));
    const ids = valuesOf("--copy");
    const isNamed = ({ ID }: ListedCopy): boolean => ids.some((id) => ID.startsWith(id));
    const asks: (() => () => void)[] = [];
    const doom = ({ folder }: Pick<ListedCopy, "folder">): void => {
      if (folder && rest.includes("--yes")) asks.push(() => ledger.allowDeletion(folder));
    };
    for (const name of names) {
      const allow = (content): void => void asks.push(() => ledger.allowStart(name, content));
      if (verb === "forget") allow("any");
      else if (verb === "discard") {
        const copies = await this.copiesOf(name);
        copies.filter(ids.length > 0 ? isNamed : ({ Role }) => Role === "old").forEach(doom);
      } else if (verb === "use") {
        const host = this.#hostNamed(rest[rest.indexOf(names.at(-1)) + 1]);
        const there = (await this.copiesOf(name)).filter((copy) => copy.host === host);
        const any = [host?.machine.folderOf(name), ...there.map(({ folder }) => folder)];
        const chosen = there.some(isNamed) ? [there.find(isNamed)?.folder] : any;
        for (const folder of chosen) if (folder !== undefined) allow(folder.writes);
      } else if (verb === "rm") {
        const current = (await this.copiesOf(name)).find(({ Role }) => Role === "current")?.host;
        const holder = this.cluster.hosts.find((one) => one.isOn && one.machine.folderOf(name));
        const host = this.#hostNamed(valuesOf("--node")[0]) ?? current ?? holder;
        doom({ folder: host?.machine.folderOf(name) });
        if (host === (current ?? host)) allow(new Set());
      }
    }
    return asks;
  }
}
