/**
 * Holds a manager back at its first start with this release, until first-start.ts lets it begin.
 * Until then the manager serves no node and runs no duty, so the earlier release can be put back.
 * A file records the begin: a forgotten node must not keep a manager from restarting later.
 */
import { join } from "node:path";
import { raftService } from "../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../shared/domain/api/caller.ts";
import { FEATURE_LEVEL, levelOf } from "../../shared/domain/feature-level.ts";
import { isTooOld, tooOldText } from "../../shared/domain/live-peers.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../shared/domain/objects.ts";
import { readFileIfAny, writeFileAtomic } from "../../shared/node/atomic-file.ts";
import { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { asClusterError, ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { RAFT_DIR } from "../raft/log/raft-folders.ts";
import {
  decideFirstStart,
  type FirstStartFacts,
  listeningMs,
  type OldNode,
} from "./first-start.ts";
import type { ManagerBase } from "./services-driver.ts";

const LOOK_MS = 250;
const CALL_MS = 1_500;
/** In this time a leader's own agent connects, and reports its version. */
const LEADER_MS = 5_000;

export class FirstStart {
  readonly #base: ManagerBase;
  readonly #path: string;
  readonly #upgraded = new Set<NodeId>();
  #met: OldNode | undefined;
  #hasBegun = false;
  #leaderAnswers: { readonly nodeId: NodeId; readonly since: Instant } | undefined;

  constructor(base: ManagerBase) {
    this.#base = base;
    this.#path = join(base.start.stateDir, RAFT_DIR, "begun-level");
  }

  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  /** Notes a call of a node that has proved its membership. */
  hear(nodeId: NodeId, node: OldNode): void {
    if (isTooOld(node.version)) this.#met ??= node;
    else this.#upgraded.add(nodeId);
  }

  /**
   * Resolves when the manager may begin, with true if it has listened and its store is loaded.
   * Rejects with the step to take if it must not begin.
   * @param onListened is called if the manager has heard no old node, but still has to wait
   */
  async run(onListened: () => void): Promise<boolean> {
    const { how } = this.#base.start;
    const isFirst = (await readFileIfAny(this.#path)) !== `${FEATURE_LEVEL}\n`;
    // Every other kind of start has changed the Raft state already.
    const listens = isFirst && how.kind === "restart" && !how.forceNewCluster;
    if (listens) await this.#listen(onListened);
    if (isFirst) await this.#record();
    this.#hasBegun = true;
    return listens;
  }

  async #listen(onListened: () => void): Promise<void> {
    const { store, consensus, clock, signal, isLoaded } = this.#base;
    const since = clock.now();
    for (; ; await sleep(clock, LOOK_MS, signal)) {
      signal.throwIfAborted();
      const unheard = store.view((tx) => [...tx.all("node")].filter((one) => this.#isUnheard(one)));
      const wasLoaded = isLoaded();
      // A jump of the clock in either direction must not prolong the wait.
      const hasListened =
        Math.abs(clock.now() - since) >= listeningMs(consensus.status().members.length);
      if (wasLoaded) {
        const leader = unheard.length === 0 ? "none" : await this.#askManagers(unheard);
        const facts = { met: this.#met, unheard: unheard.map(oldNodeOf), hasListened, leader };
        const step = decideFirstStart(facts);
        if (step.kind === "begin") return;
        if (step.kind === "refuse") throw refusal(step.node);
      }
      if (hasListened) onListened();
    }
  }

  #isUnheard({ id, description }: Node): boolean {
    if (id === this.#base.identity.nodeId || this.#upgraded.has(id)) return false;
    return description !== undefined && isTooOld(description.skepVersion);
  }

  /** An old manager's agent is content with its own leader, and so may never call this manager. */
  async #askManagers(unheard: readonly Node[]): Promise<FirstStartFacts["leader"]> {
    const { store, consensus, clock, identity } = this.#base;
    const { members, leader } = consensus.status();
    const answering = new Set<NodeId>();
    const asking = members.map(async ({ nodeId, addr }) => {
      const old = unheard.find(({ id }) => id === nodeId);
      if (nodeId === identity.nodeId || (old === undefined && nodeId !== leader?.nodeId)) return;
      const answer = await this.#ask(addr);
      if (answer === "yes") answering.add(nodeId);
      if (answer === "too-old" && old !== undefined) this.#met ??= oldNodeOf(old);
    });
    await Promise.all(asking);
    if (leader?.nodeId === identity.nodeId) return "current";
    if (leader === undefined || !answering.has(leader.nodeId)) {
      this.#leaderAnswers = undefined;
      return "none";
    }
    const { nodeId } = leader;
    if (store.view((tx) => levelOf(tx.get("node", nodeId) ?? {})) === FEATURE_LEVEL)
      return "current";
    if (this.#leaderAnswers?.nodeId !== nodeId)
      this.#leaderAnswers = { nodeId, since: clock.now() };
    return clock.now() - this.#leaderAnswers.since >= LEADER_MS ? "earlier" : "unsure";
  }

  /**
   * Answers name no version, but the oldest releases lack this call, which changes nothing. Any
   * other old manager is found through its leader: that is an earlier one, or hears its agent.
   */
  async #ask(address: string): Promise<"yes" | "too-old" | "no"> {
    const { identity, signal } = this.#base;
    const credentials = identity.tls.channelCredentials();
    const channel = new GrpcChannel({ address, credentials, serverName: SERVER_NAMES.manager });
    try {
      await channel.call(raftService.compareSuccession, {}, { signal, timeoutMs: CALL_MS });
      return "yes";
    } catch (error) {
      return asClusterError(error).code === "UNIMPLEMENTED" ? "too-old" : "no";
    } finally {
      channel.close();
    }
  }

  /** A manager goes on with a full disk. It then listens at its next start too. */
  async #record(): Promise<void> {
    try {
      await writeFileAtomic(this.#path, `${FEATURE_LEVEL}\n`, 0o600);
    } catch (error) {
      this.#base.logger.warn({ err: messageOf(error) }, `cannot write ${this.#path}`);
    }
  }
}

function oldNodeOf(node: Node): OldNode {
  return { name: hostnameOf(node), version: node.description?.skepVersion ?? "" };
}

function refusal({ name, version }: OldNode): ClusterError {
  const unchanged = "This manager has changed nothing, so its earlier package can be put back";
  return new ClusterError("FAILED_PRECONDITION", `${tooOldText(name, version)}. ${unchanged}`);
}
