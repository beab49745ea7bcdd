/**
 * Runs on every manager, also without a quorum. It tells former managers of this cluster, listens
 * for a cluster that has replaced this one, and then decides whether this manager stops.
 */
import { raftService } from "../../../proto/gen/services.ts";
import type { skep } from "../../../proto/messages.ts";
import { type Caller, SERVER_NAMES } from "../../../shared/domain/api/caller.ts";
import type { ManagerStart, Successor } from "../../../shared/domain/nodes/manager-ipc.ts";
import type { FormerManager } from "../../../shared/domain/objects.ts";
import { GrpcChannel } from "../../../shared/node/grpc/channel.ts";
import type { GrpcServer } from "../../../shared/node/grpc/server.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { TlsIdentity } from "../../../shared/node/tls.ts";
import { type Instant, nextTick } from "../../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { LoopPorts } from "../../../shared/util/loop-ports.ts";
import { isForceUnrecorded } from "../../ca/succession.ts";
import type { Consensus, RaftMember } from "../../raft/consensus.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { ReadTx, Store } from "../../store/types.ts";
import {
  type Claim,
  hasLostRights,
  isOfSuccessor,
  ownClaim,
  readClaim,
  type SignedClaim,
} from "./claim.ts";
import { type HadQuorum, mustStop, QuorumSpans } from "./quorum-spans.ts";
import { SpansFile } from "./spans-driver.ts";
import type { SecondCluster } from "./view.ts";

type Note = skep.v1.SuccessionNote.$Properties;

export interface SuccessionPorts extends LoopPorts {
  readonly start: Pick<ManagerStart, "stateDir" | "advertiseAddr" | "overruledMs">;
  readonly tls: TlsIdentity;
  readonly store: Pick<Store, "view">;
  readonly consensus: Pick<Consensus, "status" | "onStatus">;
  /** False while the store is older than the state on disk, and may lack its own succession. */
  readonly isLoaded: () => boolean;
}

interface Heard {
  readonly claim: Claim;
  readonly signed: SignedClaim;
  readonly atMs: Instant;
}

const LOOK_MS = 2_000;
const CALL_MS = 1_500;
const SAVE_MS = 10_000;
/** A new cluster that was silent for this long counts as switched off. */
const SILENT_MS = 15_000;
/** Former managers whose nodes were removed are still called for this long. */
const REMOVED_MS = 90 * 86_400_000;

export class SuccessionLoop implements SecondCluster {
  stillManaging: ReadonlySet<NodeId> = new Set();
  /** Resolves when this manager must stop. */
  readonly superseded: Promise<Successor>;
  readonly #ports: SuccessionPorts;
  readonly #file: SpansFile;
  readonly #spans: QuorumSpans;
  readonly #passes: Reconciler;
  #supersede: (by: Successor) => void = () => {};
  #heard: Heard | undefined;
  #judged: Heard | undefined;
  #savedMs: Instant = 0;

  static async open(ports: SuccessionPorts): Promise<SuccessionLoop> {
    const file = new SpansFile(ports.start.stateDir, ports.logger);
    return new SuccessionLoop(ports, file, new QuorumSpans(await file.read()));
  }

  private constructor(ports: SuccessionPorts, file: SpansFile, spans: QuorumSpans) {
    const { consensus, clock, logger, signal } = ports;
    this.#ports = ports;
    this.#file = file;
    this.#spans = spans;
    this.superseded = new Promise((resolve) => {
      this.#supersede = resolve;
    });
    this.#passes = new Reconciler({
      loop: { name: "looking for a second cluster" },
      clock,
      signal,
      pass: () => this.#pass(),
      onFailure: (error) =>
        logger.error({ err: messageOf(error) }, "cannot look for a new cluster"),
      retryMs: LOOK_MS,
    });
    const status = consensus.onStatus(({ leader }) => leader && this.#noteLeader(), "each-report");
    signal.addEventListener("abort", () => status.close(), { once: true });
  }

  get successor(): Successor | undefined {
    const judged = this.#judged;
    if (judged === undefined) return undefined;
    const isFresh = Math.abs(this.#ports.clock.now() - judged.atMs) < SILENT_MS;
    return isFresh && this.#isOfSuccessor(judged.claim) ? judged.claim : undefined;
  }

  register(server: GrpcServer): void {
    server.unary(raftService.compareSuccession, (note, { certified }) =>
      this.#answer(note, certified),
    );
  }

  /** Asks all peers before this manager serves clients. Returns the cluster that it must stop for. */
  async begin(): Promise<Successor | undefined> {
    await this.#askPeers(this.#peers());
    const successor = await this.#judge();
    if (successor === undefined) this.#passes.wake();
    return successor;
  }

  /**
   * To Raft, the members that `--force-new-cluster` has dropped are removed ones, which delete their
   * state. Returns the new cluster if a peer belongs to one. Asks until most peers have answered.
   */
  async explainRemoval(): Promise<Successor | undefined> {
    const { consensus, clock, signal } = this.#ports;
    const peers = this.#peers();
    // This manager's own log has the removal.
    if (peers.length === consensus.status().members.length) return undefined;
    for (;;) {
      const { claims, answers } = await this.#askPeers(peers);
      if (claims.length > 0 || answers > peers.length / 2) return claims[0];
      await sleep(clock, LOOK_MS, signal);
      signal.throwIfAborted();
    }
  }

  close(): Promise<void> {
    return this.#save();
  }

  async #pass(): Promise<Instant | null> {
    const missed = this.#peers().filter(({ reachable }) => !reachable);
    await Promise.all([this.#askPeers(missed), this.#tellFormer()]);
    const successor = await this.#judge();
    if (successor === undefined) return nextTick(this.#ports.clock, LOOK_MS);
    this.#supersede(successor);
    return null;
  }

  /** The peers get the claim too, so that they stop as well, or their leader shows the problem. */
  async #judge(): Promise<Successor | undefined> {
    const heard = this.#heard;
    if (heard === undefined || heard === this.#judged) return undefined;
    const { claim, signed } = heard;
    const notes = await Promise.all(this.#peers().map(({ addr }) => this.#call(addr, signed)));
    const answers = [this.#hadQuorum(claim), ...notes.map((note) => note?.hadQuorum ?? "")];
    // The store may have advanced during the calls.
    const isOfSuccessor = this.#isOfSuccessor(claim);
    if (isOfSuccessor && mustStop(answers)) return claim;
    if (isOfSuccessor && this.successor === undefined) {
      const { addr, founderId } = claim;
      this.#ports.logger.error({ addr, founderId }, "a second cluster runs; this one goes on");
    }
    this.#judged = heard;
    if (answers.includes("yes") && this.#spans.noteQuorumAt(claim.atMs)) await this.#save();
    return undefined;
  }

  /** Returns the claims of those that belong to a successor. */
  async #askPeers(
    peers: readonly RaftMember[],
  ): Promise<{ claims: readonly Claim[]; answers: number }> {
    const notes = await Promise.all(peers.map(({ addr }) => this.#call(addr, {})));
    const answered = notes.filter((note) => note !== undefined);
    return { claims: answered.flatMap((note) => this.#hear(note) ?? []), answers: answered.length };
  }

  async #tellFormer(): Promise<void> {
    const { store } = this.#ports;
    const former = store.view((tx) => this.#formerToCall(tx));
    const own = former.length === 0 ? {} : this.#ownClaim();
    const managing = former.map(async ({ nodeId, addr }) => {
      const note = await this.#call(addr, own);
      if (note === undefined) return [];
      this.#hear(note);
      // A manager that is joining this cluster may have the address now.
      const isOurs = (tx: ReadTx): boolean =>
        readClaim(tx, note)?.atMs === theCluster(tx)?.succession?.atMs;
      return store.view(isOurs) ? [] : [nodeId];
    });
    this.stillManaging = new Set((await Promise.all(managing)).flat());
  }

  #formerToCall(tx: ReadTx): readonly FormerManager[] {
    const { consensus, clock } = this.#ports;
    const { former = [], atMs = 0 } = theCluster(tx)?.succession ?? {};
    const isRecent = clock.now() - atMs < REMOVED_MS;
    return former
      .filter(({ nodeId }) => isRecent || tx.get("node", nodeId) !== undefined)
      .filter(({ addr }) => consensus.status().members.every((member) => member.addr !== addr));
  }

  #answer(note: Note, caller: Caller): Note {
    const { store, consensus, isLoaded } = this.#ports;
    // An answer without a claim lets the caller delete its state.
    if (!isLoaded() || store.view((tx) => isForceUnrecorded(tx, consensus.status().members))) {
      throw new ClusterError("UNAVAILABLE", "this manager is still starting");
    }
    const mayTell = caller.kind === "node" && !store.view((tx) => hasLostRights(tx, caller.nodeId));
    const claim = mayTell ? this.#hear(note) : undefined;
    if (this.#heard !== this.#judged) this.#passes.wake();
    return { ...this.#ownClaim(), hadQuorum: claim === undefined ? "" : this.#hadQuorum(claim) };
  }

  /** Returns the claim if it is a successor's. */
  #hear({ claimJson = null, signature = null }: Note): Claim | undefined {
    const { store, clock } = this.#ports;
    const signed = { claimJson, signature };
    const claim = store.view((tx) => readClaim(tx, signed));
    if (claim === undefined || !this.#isOfSuccessor(claim)) return undefined;
    const last = this.#heard;
    const now = clock.now();
    // Claims that peers pass back are no news. After a silence, any claim is: clocks may be set.
    const isNews =
      last === undefined ||
      claim.signedMs > last.claim.signedMs ||
      Math.abs(now - last.atMs) > SILENT_MS / 2;
    if (isNews) this.#heard = { claim, signed, atMs: now };
    return claim;
  }

  #isOfSuccessor(claim: Claim): boolean {
    return this.#ports.isLoaded() && this.#ports.store.view((tx) => isOfSuccessor(tx, claim));
  }

  #hadQuorum({ atMs }: Claim): HadQuorum {
    const { start, clock } = this.#ports;
    return atMs <= (start.overruledMs ?? 0) ? "yes" : this.#spans.hadQuorum(atMs, clock.now());
  }

  #ownClaim(): SignedClaim {
    const { store, start, clock } = this.#ports;
    return store.view((tx) => ownClaim(tx, start.advertiseAddr, clock.now()));
  }

  #peers(): readonly RaftMember[] {
    const { members, raftId } = this.#ports.consensus.status();
    return members.filter((member) => member.raftId !== raftId);
  }

  /** Undefined if no manager answers there, which is the usual case. */
  async #call(address: string, note: Note): Promise<Note | undefined> {
    const { tls, logger, signal } = this.#ports;
    const credentials = tls.channelCredentials();
    const channel = new GrpcChannel({ address, credentials, serverName: SERVER_NAMES.manager });
    try {
      return await channel.call(raftService.compareSuccession, note, {
        signal,
        timeoutMs: CALL_MS,
      });
    } catch (error) {
      // A manager that is too old for this call has no claim, and stops for none.
      if (error instanceof ClusterError && error.code === "UNIMPLEMENTED") return {};
      logger.debug(
        { address, err: messageOf(error) },
        "a manager did not say which cluster it has",
      );
      return undefined;
    } finally {
      channel.close();
    }
  }

  #noteLeader(): void {
    const now = this.#ports.clock.now();
    if (this.#spans.noteLeader(now) || now - this.#savedMs >= SAVE_MS) void this.#save();
  }

  #save(): Promise<void> {
    this.#savedMs = this.#ports.clock.now();
    return this.#file.write(this.#spans.all);
  }
}
