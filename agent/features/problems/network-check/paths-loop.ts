/** Probes the paths to other nodes: with a few packets, and with many after one was lost. */
import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { fullBytes, SMALL_BYTES } from "../../../network/doctor/probe.ts";
import type { knock } from "../../../network/kernel/lost/knock-driver.ts";
import type { OverlayPlan } from "../../../network/kernel/overlay/plan-overlay.ts";
import type { NetworkModel } from "../../../network/model.ts";
import { ANSWER_MS, BURST, type measureLoss } from "./packets-driver.ts";
import {
  isUndecided,
  lacksNameServer,
  type Measurement,
  nextTrouble,
  type PathTrouble,
  resultOf,
} from "./path-trouble.ts";
import {
  choosePeers,
  neighboursOf,
  type Path,
  pathsTo,
  probedPeers,
  samplePaths,
  suspectPaths,
} from "./plan-paths.ts";

export interface PathProbeOptions {
  readonly nodeId: NodeId;
  readonly model: NetworkModel;
  /** Returns the overlays in force. */
  readonly overlays: () => readonly OverlayPlan[];
  readonly measureLoss: typeof measureLoss;
  readonly knock: typeof knock;
}

/** A measurement sends this many packets of each size. */
const MEASURED_PACKETS = 20;
const CANNOT_SEND: ProbeResult = {
  state: "not-checked",
  detail: "this host does not let skepd send the probe",
};
const NO_NAME_SERVER: ProbeResult = {
  state: "not-checked",
  detail:
    "small packets arrive, but the peer's name server, which answers full-size ones, is silent",
};

export class PathProbe {
  readonly #options: PathProbeOptions;
  readonly #troubles = new Map<NodeId, PathTrouble>();
  #round = 0;

  constructor(options: PathProbeOptions) {
    this.#options = options;
  }

  get isUndecided(): boolean {
    return [...this.#troubles.values()].some(isUndecided);
  }

  hasTrouble(peer: NodeId): boolean {
    return this.#troubles.has(peer);
  }

  /** Returns the results of the neighbours and of failing peers, so a healthy node has no news. */
  async round(): Promise<ReadonlyMap<string, ProbeResult>> {
    const { nodeId, model } = this.#options;
    const overlays = this.#options.overlays();
    const all = probedPeers(model, overlays);
    const peers = choosePeers(nodeId, all, [...this.#troubles.keys()], ++this.#round);
    for (const id of this.#troubles.keys()) if (!peers.includes(id)) this.#troubles.delete(id);
    const results = await Promise.all(
      peers.map(async (id) => [id, await this.#probe(id, pathsTo(model, overlays, id))] as const),
    );
    const neighbours = neighboursOf(nodeId, all);
    return new Map(
      results.filter(([id, { state }]) => state === "failing" || neighbours.includes(id)),
    );
  }

  async #probe(peer: NodeId, paths: readonly Path[]): Promise<ProbeResult> {
    const before = this.#troubles.get(peer);
    const lossy = before?.networks ?? (await this.#findLossy(samplePaths(paths, this.#round)));
    if (before === undefined && lossy.length === 0) return resultOf(undefined);
    const measured = await this.#measure(suspectPaths(paths, lossy));
    const trouble = measured && nextTrouble(before, measured);
    if (trouble === undefined) this.#troubles.delete(peer);
    else this.#troubles.set(peer, trouble);
    if (measured === undefined) return CANNOT_SEND;
    return trouble === undefined && lacksNameServer(measured) ? NO_NAME_SERVER : resultOf(trouble);
  }

  /** Returns the ids of the networks on which one of a few full-size packets is lost. */
  async #findLossy(paths: readonly Path[]): Promise<readonly string[]> {
    const losses = await Promise.all(paths.map((path) => this.#fullLoss(path, BURST)));
    return paths.filter((_path, at) => losses[at] !== 0).map(({ networkId }) => networkId);
  }

  /** Measures the first path, and tries the others. Returns undefined if it could not send. */
  async #measure([path, ...others]: readonly Path[]): Promise<Measurement | undefined> {
    if (path === undefined) return undefined;
    const { measureLoss, knock } = this.#options;
    const [smallLoss, fullLoss, knocked, lossy] = await Promise.all([
      measureLoss(path, SMALL_BYTES, MEASURED_PACKETS),
      this.#fullLoss(path, MEASURED_PACKETS),
      knock(path.address, path.from, ANSWER_MS),
      this.#findLossy(others),
    ]);
    if (smallLoss === undefined || fullLoss === undefined) return undefined;
    const networks = smallLoss + fullLoss > 0 ? [path.networkId, ...lossy] : lossy;
    return { smallLoss, fullLoss, kernelAnswers: knocked === "answered", mtu: path.mtu, networks };
  }

  #fullLoss(path: Path, count: number): Promise<number | undefined> {
    return this.#options.measureLoss(path, fullBytes(path.mtu, path.address), count);
  }
}
