/** Makes one pass over the data plane: the engine's networks, the host, tunnels and containers. */

import { duringAll } from "../../../shared/node/abort-with.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { NetworkModel } from "../model.ts";
import type { LeftOut } from "../parse-rows.ts";
import type { Tunnels } from "../tunnel/tunnel-loop.ts";
import type { NetCommands } from "./commands/commands-driver.ts";
import { type LinkView, vxlanState } from "./commands/links.ts";
import type { ContainerPlane, InForce } from "./container/container-plane-driver.ts";
import type { Hints } from "./hints.ts";
import type { HostFacts } from "./host/host-facts-driver.ts";
import type { HostFailures, HostPlane } from "./host/host-plane-driver.ts";
import type { Ownership } from "./host/owner-driver.ts";
import type { HostSurvey } from "./host/survey-driver.ts";
import { LostTasks } from "./lost/lost-tasks.ts";
import { withLost } from "./lost/plan-lost.ts";
import type { EngineOverlays } from "./overlay/engine-overlays-driver.ts";
import { type OverlayPlan, planOverlay } from "./overlay/plan-overlay.ts";
import type { Look } from "./reconcile-loop.ts";
import { type Topology, topologyOf } from "./topology.ts";
import type { Troubles } from "./troubles.ts";

export interface PassOptions {
  readonly model: NetworkModel;
  readonly commands: NetCommands;
  readonly survey: HostSurvey;
  readonly overlays: EngineOverlays;
  readonly host: HostPlane;
  readonly tunnels: Tunnels;
  readonly containers: ContainerPlane;
  readonly troubles: Troubles;
  readonly hints: Hints;
  /** Starts the owner's election and the monitors. The first pass with an overlay calls it. */
  readonly begin: () => Pick<Ownership, "owned">;
  /** A pass calls this when it has applied its plans. */
  readonly onApplied: () => void;
  /** Requests a pass that checks for foreign changes. */
  readonly lookAgain: (what: Look, withinMs: number) => void;
  readonly clock: Clock;
}

const NOTHING: Topology = { networks: [], peers: [], members: [], services: [] };
const OWNER_LOOK_MS = 100;
const OWNER_LOOKS = 20;
/** Nothing reports that the engine is back or that a failure is over, so the pass polls. */
const AGAIN_MS = 1_000;
/** While a network would cut this host off, the pass looks this often whether that is over. */
const BLOCKED_AGAIN_MS = 10_000;
/** A check at this period finds the changes that no monitor reports. */
export const LOOK_EVERY_MS = 30_000;
/** A full check starts twenty programs. At rest it runs this often, in case a monitor lost an event. */
const VERIFY_EVERY_MS = 600_000;

export class DataPlanePass {
  readonly lostTasks: LostTasks;
  readonly #options: PassOptions;
  #owner: Pick<Ownership, "owned"> | undefined;
  #inForce: InForce = { overlays: [], topology: NOTHING, placesOf: new Map() };
  #facts: HostFacts | undefined;
  #refused: ReadonlyMap<string, LeftOut> = new Map();
  #failedTasks: ReadonlyMap<TaskId, LeftOut> = new Map();
  /** When the last pass that applied anything ended, if it was a check that left nothing to do. */
  #verifiedAt: Instant | undefined;
  #hintedAt: Instant = 0;

  constructor(options: PassOptions) {
    this.#options = options;
    this.lostTasks = new LostTasks(options.model);
  }

  /** What the last pass applied. */
  get inForce(): InForce {
    return this.#inForce;
  }

  /** The host as the last pass saw it. */
  get facts(): HostFacts | undefined {
    return this.#facts;
  }

  /** Says why the last pass left out a network with all its segments, if it did. */
  refusalOf(networkId: string): LeftOut | undefined {
    return this.#refused.get(networkId);
  }

  /** True if the last pass could not program the task's container. */
  hasFailed(taskId: TaskId): boolean {
    return this.#failedTasks.has(taskId);
  }

  /** Returns false if `hurry` interrupted the check for foreign changes. */
  async run(look: Look, signal: AbortSignal, hurry: AbortSignal): Promise<boolean> {
    const { clock, lookAgain } = this.#options;
    if (look === "unwatched" && (await this.#isAtRest(signal))) {
      lookAgain("unwatched", LOOK_EVERY_MS);
      return true;
    }
    this.#verifiedAt = undefined;
    const { isWhole, isSettled } = await this.#apply(look, signal, hurry);
    // Each hint starts a process in a container, and a deploy causes several checks.
    const isDue = look === "unwatched" || Math.abs(clock.now() - this.#hintedAt) >= LOOK_EVERY_MS;
    if (look !== "no" && isDue) {
      this.#options.hints.add("routine");
      this.#hintedAt = clock.now();
    }
    if (look !== "no" && isWhole && isSettled) this.#verifiedAt = clock.now();
    if (this.#owner !== undefined) lookAgain("unwatched", LOOK_EVERY_MS);
    return isWhole;
  }

  /** True if the last check still holds, as far as the monitors can't tell. */
  async #isAtRest(signal: AbortSignal): Promise<boolean> {
    const { host, overlays, tunnels, clock } = this.#options;
    if (this.#verifiedAt === undefined) return false;
    if (Math.abs(clock.now() - this.#verifiedAt) >= VERIFY_EVERY_MS) return false;
    const { overlays: plans, topology } = this.#inForce;
    return (
      (await tunnels.isUnchanged(signal)) &&
      (await host.isUnchanged(plans, topology, signal)) &&
      (await overlays.isUnchanged(signal))
    );
  }

  /** `isSettled` is false while something is left out, or belongs to another agent. */
  async #apply(
    look: Look,
    signal: AbortSignal,
    hurry: AbortSignal,
  ): Promise<{ readonly isWhole: boolean; readonly isSettled: boolean }> {
    const { model, survey, overlays, host, tunnels, containers, troubles } = this.#options;
    const verify = look !== "no";
    const given = withLost(topologyOf(model), this.lostTasks.lost);
    // Most changes are of members alone, and need no new facts.
    if (verify || this.#firstNotInForce(given.networks)) survey.forgetFacts();
    const { topology, facts, blocked, leftOut } = await survey.survey(given, signal);
    this.#facts = facts;
    if (blocked.size > 0) this.#options.lookAgain("other", BLOCKED_AGAIN_MS);
    const { underlay } = facts;
    const canEncrypt = await tunnels.canBe(verify, signal);
    const wanted = topology.networks
      .filter(({ networkId, encrypted }) => !blocked.has(networkId) && (canEncrypt || !encrypted))
      .flatMap((network) => planOverlay(network, topology, underlay) ?? []);
    // A machine that never had an overlay or a private port is left alone.
    const hasWork = wanted.length > 0 || tunnels.hasTrial || topology.privatePorts !== undefined;
    if (!hasWork && this.#owner === undefined) {
      this.#refused = blocked;
      troubles.set(leftOut, [...blocked.values()]);
      return { isWhole: true, isSettled: false };
    }
    this.#owner ??= this.#options.begin();

    if (verify) overlays.forget();
    const hasNew = this.#firstNotInForce(wanted) !== undefined;
    const refused = await overlays.ensure(wanted, { facts, hasNew }, signal);
    const isEngineAway = refused === "away";
    this.#refused = isEngineAway ? blocked : new Map([...blocked, ...refused]);

    const { owned } = this.#owner;
    const hasRoom = !owned || (await tunnels.makeRoom(topology, verify, signal));
    const plans = wanted.filter(
      ({ networkId, encrypted }) => !this.#refused.has(networkId) && (hasRoom || !encrypted),
    );
    let failures: HostFailures = { overlays: [], services: [] };
    let isWhole = true;
    if (owned) {
      if (look === "rules") host.forgetTables();
      if (verify) isWhole = await this.#verifyHost(plans, topology, signal, hurry);
      failures = await host.apply(plans, topology, signal);
    } else {
      await this.#awaitOwner(plans, signal);
    }
    await tunnels.apply({ topology, underlay, owned, verify }, signal);

    const failed = new Set(failures.overlays.map(({ id }) => id));
    const placesOf = Map.groupBy(topology.members, ({ taskId }) => taskId);
    this.#inForce = { overlays: plans.filter(({ id }) => !failed.has(id)), topology, placesOf };
    this.#failedTasks = await containers.apply(this.#inForce, signal);

    const transient = [...failures.overlays, ...failures.services, ...this.#failedTasks.values()];
    this.#options.onApplied();
    const skipped = [...leftOut, ...overlays.leftOut, ...host.leftOut];
    troubles.set(skipped, [...this.#refused.values(), ...transient]);
    if (!isEngineAway) await this.#removeUnwanted(plans, topology, verify, signal);
    if (isEngineAway || transient.length > 0) this.#options.lookAgain("other", AGAIN_MS);
    return { isWhole, isSettled: owned && this.#refused.size === 0 && leftOut.length === 0 };
  }

  #firstNotInForce<Overlay extends { readonly id: string }>(
    overlays: readonly Overlay[],
  ): Overlay | undefined {
    const ids = new Set(this.#inForce.overlays.map(({ id }) => id));
    return overlays.find(({ id }) => !ids.has(id));
  }

  /** Returns false if a more urgent change interrupted the check. */
  async #verifyHost(
    plans: readonly OverlayPlan[],
    topology: Topology,
    signal: AbortSignal,
    hurry: AbortSignal,
  ): Promise<boolean> {
    try {
      await duringAll([signal, hurry], (both) => this.#options.host.verify(plans, topology, both));
      return true;
    } catch (error) {
      if (signal.aborted || !hurry.aborted) throw error;
      return false;
    }
  }

  /** Waits until the agent that owns the network host has created the overlays' devices. */
  async #awaitOwner(plans: readonly OverlayPlan[], signal: AbortSignal): Promise<void> {
    const { commands, clock } = this.#options;
    let lacking = this.#firstNotInForce(plans);
    for (let look = 0; lacking && look < OWNER_LOOKS && this.#owner?.owned !== true; look++) {
      if (look > 0) await sleep(clock, OWNER_LOOK_MS);
      const links = await commands.list<LinkView>("ip", ["-d", "link", "show"], signal);
      lacking = plans.find((plan) => vxlanState(plan, links) === "absent");
    }
    if (lacking === undefined) return;
    const message = `network ${lacking.name}: its owner has not created it yet`;
    throw new ClusterError("UNAVAILABLE", message);
  }

  /** Removes the overlays that the topology lacks, each after its last container. */
  async #removeUnwanted(
    plans: readonly OverlayPlan[],
    topology: Topology,
    verify: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const { overlays, host, lookAgain } = this.#options;
    const wantedIds = new Set(topology.networks.map(({ id }) => id));
    if (this.#owner?.owned !== true || !(verify || overlays.hasOthersThan(wantedIds))) return;
    await host.removeDevices(plans, signal);
    // A network that the engine refused may have waited for the subnet of a removed one.
    const onRemoved = (): void => {
      if (this.#refused.size > 0) lookAgain("other", 0);
    };
    await overlays.removeOthersThan(wantedIds, onRemoved, signal);
  }
}
