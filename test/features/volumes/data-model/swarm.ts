/**
 * A Docker Swarm on the same machines, with one service. It starts a task only when its spec asks
 * for a new one, and then on the worst node that the spec allows. So it loses no data by itself.
 */

import { CliError, EXIT } from "../../../../cli/base/exit.ts";
import type { CallOptions } from "../../../../cli/connection/api-client.ts";
import { node } from "../../../../cli/features/migration/swarm/testing.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import type { DataCluster } from "./data-cluster.ts";
import type { Host } from "./host.ts";

export const SWARM_SERVICE_ID = "swarm-service";
const LABELS = { "com.docker.swarm.service.id": SWARM_SERVICE_ID };

const swarmIdOf = ({ name }: Host): string => `${name}-id`;

export class Swarm {
  spec: ServiceSpec;
  readonly #cluster: DataCluster;
  #version = 1;
  #task: { readonly id: string; readonly host: Host } | undefined;

  constructor(cluster: DataCluster, spec: ServiceSpec, first: Host) {
    this.#cluster = cluster;
    this.spec = spec;
    this.#start(first);
    cluster.watchers.push(() => this.#reconcile());
  }

  get isWanted(): boolean {
    return this.spec.Mode?.Replicated?.Replicas === 1;
  }

  get #volumes(): readonly string[] {
    return (this.spec.TaskTemplate?.ContainerSpec?.Mounts ?? []).map(({ Source = "" }) => Source);
  }

  #start(host: Host, id = `swarm-task-${this.#version}`): void {
    this.#task = { id, host };
    const labels = { ...LABELS, "com.docker.swarm.service.name": this.spec.Name };
    const container = { volumes: this.#volumes, mayWrite: true, labels, isRunning: true };
    host.machine.runOther(id, container);
  }

  #reconcile(): void {
    const { hosts, ledger } = this.#cluster;
    const { isWanted } = this;
    if (this.#task !== undefined) {
      const { id, host } = this.#task;
      if (!isWanted) {
        host.machine.others.delete(id);
        this.#task = undefined;
      } else if (host.isOn && host.machine.others.get(id)?.isRunning === false)
        this.#start(host, id);
      return;
    }
    if (!isWanted) return;
    const constraints = this.spec.TaskTemplate?.Placement?.Constraints ?? [];
    const fitting = hosts.filter(
      (host) => host.isOn && constraints.every((one) => one === `node.id==${swarmIdOf(host)}`),
    );
    const lacksData = ({ machine }: Host): boolean =>
      this.#volumes.some((volume) => {
        const folder = machine.folderOf(volume);
        return folder === undefined || !ledger.isUpToDate(folder, volume);
      });
    const host = fitting.find(lacksData) ?? fitting[0];
    if (host !== undefined) this.#start(host);
  }

  /** Answers as the Docker API of the host's engine. */
  async call(host: Host, url: string, { method = "GET", query, body }: CallOptions = {}) {
    if (!host.isOn) throw new CliError(EXIT.unavailable, `${host.name} is not connected`);
    const [path = ""] = url.split("?");
    if (method === "POST" && path === `/services/${SWARM_SERVICE_ID}/update`) {
      if (query?.["version"] !== this.#version) {
        throw new CliError(EXIT.failed, "update out of sequence", { kind: "out-of-sequence" });
      }
      this.spec = JSON.parse(JSON.stringify(body));
      this.#version++;
      return {};
    }
    const answer = method === "GET" ? this.#read(host, path) : undefined;
    if (answer === undefined) throw new Error(`the model's engine has no ${method} ${url}`);
    return url.includes("runtime") ? [] : structuredClone(answer);
  }

  #read(host: Host, path: string): object | undefined {
    const { machine } = host;
    const volumeOf = (Name: string) => {
      const { labels: Labels } = machine.engineVolumes.get(Name) ?? {};
      if (Labels === undefined) throw new CliError(EXIT.notFound, `no such volume: ${Name}`);
      const CreatedAt = new Date(machine.folderOf(Name)?.changedMs ?? 0).toISOString();
      return { Name, Driver: "local", Labels, CreatedAt };
    };
    if (["/networks", "/configs", "/secrets"].includes(path)) return [];
    if (/^\/(containers|images)\/.+\/json$/.test(path)) return { Config: {} };
    if (path.startsWith("/volumes/")) return volumeOf(path.slice("/volumes/".length));
    switch (path) {
      case "/info":
        return {
          Swarm: { NodeID: swarmIdOf(host), LocalNodeState: "active", ControlAvailable: true },
        };
      case "/swarm":
        return { ID: "swarm", Version: { Index: 1 }, Spec: {} };
      case "/nodes":
        return this.#cluster.hosts.map(({ name, isOn }) => ({
          ...node(name),
          Status: { State: isOn ? "ready" : "down" },
        }));
      case "/services":
        return [{ ID: SWARM_SERVICE_ID, Version: { Index: this.#version }, Spec: this.spec }];
      case "/tasks":
        return this.#tasks();
      case "/volumes":
        return { Volumes: [...machine.engineVolumes.keys()].map(volumeOf) };
      case "/containers/json":
        return containersOf(host);
      default:
        return undefined;
    }
  }

  #tasks(): readonly object[] {
    if (this.#task === undefined) return [];
    const { id, host } = this.#task;
    const State = host.machine.others.get(id)?.isRunning ? "running" : "pending";
    const Status = { State, ContainerStatus: { ContainerID: id } };
    const place = { ServiceID: SWARM_SERVICE_ID, NodeID: swarmIdOf(host), Slot: 1 };
    return [{ ID: id, ...place, DesiredState: "running", Status, Spec: this.spec.TaskTemplate }];
  }
}

function containersOf({ machine }: Host): readonly object[] {
  const listed = (Id: string, State: string, Labels: object, volumes: readonly string[]) => {
    const Mounts = volumes.map((Name, at) => ({ Type: "volume", Name, Destination: `/v${at}` }));
    return { Id, ImageID: "app", State, Labels, Mounts };
  };
  return [
    ...[...machine.containers].map(([id, { state, mounts }]) => {
      const volumes = mounts.map(({ Source = "" }) => Source);
      return listed(id, state, machine.labels.get(id) ?? {}, volumes);
    }),
    ...[...machine.others].map(([id, { isRunning, labels = {}, volumes }]) =>
      listed(id, isRunning ? "running" : "exited", labels, volumes),
    ),
  ];
}
