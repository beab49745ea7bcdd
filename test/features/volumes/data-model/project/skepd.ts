/** Stands in for the manager's skepd, which answers some requests itself and adds to a deploy. */
import { ServiceVolumes } from "../../../../../agent/images/service-volumes-driver.ts";
import { EXIT, RefusalError } from "../../../../../cli/base/exit.ts";
import type { CallOptions } from "../../../../../cli/connection/api-client.ts";
import { PULL_TIMEOUT_MS } from "../../../../../manager/image-volumes/containers-driver.ts";
import { SKEPD } from "../../../../../shared/domain/api/api-caller.ts";
import type { SeenVolumes, StackDeploy } from "../../../../../shared/domain/api/stack.ts";
import type { ServiceSpec } from "../../../../../shared/domain/spec.ts";
import { imageOf } from "../../../../../shared/domain/specs/spec-parts.ts";
import {
  anonymousVolumesIn,
  discardsImageVolumes,
  isSingleReplica,
} from "../../../../../shared/domain/volumes/image-volumes.ts";
import { NODE_CALLS, NODES_PATH } from "../../../../../shared/features/migration/api.ts";
import { lookAtPath } from "../../../../../shared/node/look-at-path.ts";
import { sleep } from "../../../../../shared/node/sleep.ts";
import { silentLogger } from "../../../../../shared/util/logger.ts";
import type { DataCluster } from "../data-cluster.ts";
import type { Host } from "../host.ts";
import type { Call } from "../terminal.ts";
import type { Checkouts } from "./checkouts.ts";
import { volumesOfImage } from "./compose-file.ts";

const ENGINE_CALL = new RegExp(`^${NODES_PATH}/(\\w+)${NODE_CALLS.engine}(.*)$`);
const NEVER = new AbortController().signal;

export class Skepd {
  readonly #cluster: DataCluster;
  readonly #checkouts: Checkouts;
  readonly #manager: Call;
  readonly #volumes: ServiceVolumes;

  constructor(cluster: DataCluster, checkouts: Checkouts, manager: Call) {
    this.#cluster = cluster;
    this.#checkouts = checkouts;
    this.#manager = manager;
    this.#volumes = new ServiceVolumes({
      declared: { read: async (image) => volumesOfImage(image) },
      nodes: { api: (path) => manager(path, {}), inspect: async (id) => this.#inspect(id) },
      clock: cluster.clock,
      logger: silentLogger,
    });
  }

  async call(url: string, options: CallOptions): Promise<unknown> {
    options.signal?.throwIfAborted();
    const { manager, hosts } = this.#cluster;
    const [path = "", query] = url.split("?");
    const [, nodeId, rest = ""] = ENGINE_CALL.exec(path) ?? [];
    if (nodeId !== undefined) {
      const host = hosts.find((one) => one.nodeId === nodeId);
      return engineAnswer(reached(host), rest);
    }
    const [, container] = /^\/containers\/([^/]+)\/json$/.exec(path) ?? [];
    if (container !== undefined) return this.#inspect(container);
    const [, image] = /^\/images\/(.+)\/json$/.exec(path) ?? [];
    if (image !== undefined) return { Config: configOf(decodeURIComponent(image)) };
    if (path === "/info") return { Swarm: { NodeID: manager.nodeId } };
    if (path === "/volumes") return engineAnswer(manager, path);
    if (path === "/skep/v1/images/missing") return [];
    if (path === "/skep/v1/path") return this.#look(new URLSearchParams(query).get("path") ?? "");
    if (path.startsWith("/skep/v1/plans"))
      return this.#cluster.holdClock(this.#manager(url, options));
    if (!/^\/skep\/v1\/stacks\/\w+\/deploy$/.test(path)) return this.#manager(url, options);
    return this.#manager(url, { ...options, body: await this.#withSeen(options.body) });
  }

  async #look(path: string): Promise<object> {
    if (this.#checkouts.isOnManager(path)) return lookAtPath(path, NEVER);
    const folder = this.#cluster.manager.machine.folderAt(path);
    const Kind = folder === undefined ? "missing" : "folder";
    return { Kind, HasContent: Boolean(folder?.writes.size), IsShared: false, Stamp: "" };
  }

  #inspect(id: string): object {
    const host = this.#cluster.hosts.find(({ machine }) => machine.containers.has(id));
    if (host === undefined) throw new RefusalError(EXIT.notFound, `No such container: ${id}`);
    const { machine } = reached(host);
    const { mounts, image } = machine.containers.get(id);
    return { Mounts: mounts.map(toMountPoint), Config: configOf(image) };
  }

  /** Follows `writeStack` of agent/engine-proxy, which needs a real HTTP exchange. */
  async #withSeen(deploy: StackDeploy): Promise<StackDeploy> {
    if (deploy.Check === true) return deploy;
    const stored = await this.#manager("/services", {});
    const see = async (spec: ServiceSpec): Promise<SeenVolumes> => {
      const keeps = isSingleReplica(spec) && !discardsImageVolumes(spec);
      if (!keeps) return { Paths: volumesOfImage(imageOf(spec)) };
      const serviceId = stored.find(({ Spec }) => Spec.Name === spec.Name)?.ID;
      return this.#volumes.survey({ spec, serviceId, root: "", caller: SKEPD }, NEVER);
    };
    const seen = deploy.Spec.Services.map(async (spec) => [spec.Name, await see(spec)]);
    return { ...deploy, SeenVolumes: Object.fromEntries(await Promise.all(seen)) };
  }
}

/** Stands in for the leader's streams to the nodes. */
export function containersOf({ hosts, clock }: DataCluster) {
  const machineOf = (nodeId: string) => hosts.find((one) => one.nodeId === nodeId)?.machine;
  return {
    async volumesOf({ id, nodeId }) {
      const { machine } = reached(hosts.find((one) => one.nodeId === nodeId));
      return anonymousVolumesIn(machine.containers.get(id)?.mounts.map(toMountPoint));
    },
    async filesOf({ image }, nodeId) {
      const machine = machineOf(nodeId);
      if (machine?.pulling.has(image)) await sleep(clock, PULL_TIMEOUT_MS);
      return machine?.pulling.has(image) ? "late" : (machine?.filesOfImage(image) ?? "none");
    },
    recognize: async () => false,
    hasOutdatedCopies: async () => false,
    async pathsOf(image: string, nodeId) {
      if (machineOf(nodeId)?.pulling.has(image)) throw new Error(`it lacks the image ${image}`);
      return volumesOfImage(image);
    },
  };
}

function reached(host: Host | undefined): Host {
  if (host?.isOn && !host.isCutOff) return host;
  throw new RefusalError(EXIT.unavailable, "the node is not connected");
}

function configOf(image: string): object {
  return { Volumes: Object.fromEntries(volumesOfImage(image).map((path) => [path, {}])) };
}

function toMountPoint({ Type, Source, Target, ReadOnly }): object {
  return {
    Type,
    Source,
    Destination: Target,
    RW: !ReadOnly,
    ...(Type === "volume" && { Name: Source }),
  };
}

function engineAnswer({ machine }: Host, path: string): object {
  if (path === "/volumes") {
    const Volumes = [...machine.engineVolumes].map(([Name, { labels, options }]) => {
      return { Name, Driver: "local", Labels: labels, Options: options };
    });
    return { Volumes };
  }
  if (path !== "/containers/json") throw new RefusalError(EXIT.notFound, `not found: ${path}`);
  return [...machine.containers]
    .filter(([, { state }]) => state === "running")
    .map(([Id, { mounts }]) => ({ Id, Mounts: mounts.map(toMountPoint) }));
}
