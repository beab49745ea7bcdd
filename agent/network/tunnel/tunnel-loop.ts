/**
 * Manages encrypted networks' tunnels: keys, their rotation, and devices, which only the network
 * host's owner programs. Failures affect no other network.
 */

import type { Loop } from "../../../shared/domain/nodes/failing-loop.ts";
import { clearFailures, noteFailure } from "../../../shared/node/loop-health.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { SerialQueue } from "../../../shared/node/slots.ts";
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { NetCommands } from "../kernel/commands/commands-driver.ts";
import type { Underlay } from "../kernel/overlay/plan-overlay.ts";
import type { Topology } from "../kernel/topology.ts";
import type { EncryptionStatus, NetworkDescription } from "../network.ts";
import { tunnelMtu, widestEncrypted } from "../packet-sizes.ts";
import { type TunnelAbility, tunnelAbility } from "./ability-driver.ts";
import { KeyStore, newKeyPair } from "./key-store-driver.ts";
import {
  answering,
  planTunnel,
  type TunnelEnd,
  type TunnelPlan,
  tunnelDevice,
} from "./plan-tunnel.ts";
import { TunnelSpace } from "./space-driver.ts";
import { Tunnel } from "./tunnel-driver.ts";
import {
  decideRotation,
  type Keyring,
  type KeySlot,
  lookAt,
  type RotationFacts,
  rotate,
} from "./wireguard-keys.ts";

export interface TunnelsOptions {
  readonly networkHost: string;
  readonly commands: NetCommands;
  readonly folder: string;
  /** The first of two UDP ports. */
  readonly port: number;
  readonly keyPeriodMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Asks for another `apply`. */
  readonly onLook: (withinMs?: number) => void;
}

export interface TunnelWant {
  readonly topology: Topology;
  readonly underlay: Underlay;
  readonly owned: boolean;
  readonly verify: boolean;
}

/** Tunnels that carry only probes, so that a network is encrypted only if they work. */
export interface TunnelTrial {
  readonly ends: readonly TunnelEnd[];
  /** The largest MTU of the networks that would be encrypted. */
  readonly mtu: number;
}

const AGAIN_MS = 1_000;
const SETTLE_MS = 100;
/** A rotation that has begun ends, even if the agent stops. */
const NEVER = new AbortController().signal;

/** Tunnels that exist may still work, and the probes of the paths tell if they do not. */
const SETTING_UP: Loop = { name: "setting up the tunnels of encrypted networks" };

export class Tunnels {
  readonly #options: TunnelsOptions;
  readonly #keys: KeyStore;
  readonly #tunnel: Tunnel;
  readonly space: TunnelSpace;
  #ability: TunnelAbility = { kind: "none", why: "not checked yet" };
  #known = "";
  #want: TunnelWant | undefined;
  /** Passes and rotations would undo each other's work. */
  readonly #turns = new SerialQueue();
  readonly #trials = new Set<TunnelTrial>();
  #inForce = "";
  #failing = "";
  /** Aborted to stop watching the devices. */
  #monitor: AbortController | null = null;
  readonly #end = new AbortController();
  readonly #rotation: Reconciler;

  constructor(options: TunnelsOptions) {
    const { networkHost, commands, folder, clock, logger } = options;
    this.#options = options;
    this.#keys = new KeyStore({ networkHost, folder });
    this.space = new TunnelSpace(networkHost, commands);
    this.#tunnel = new Tunnel(this.space, commands, clock);
    this.#rotation = new Reconciler({
      loop: { name: "rotating the WireGuard key" },
      clock,
      signal: this.#end.signal,
      pass: () => this.#maybeRotate(),
      onFailure: (error) =>
        logger.warn({ err: messageOf(error) }, "could not rotate the WireGuard key"),
      retryMs: AGAIN_MS,
    });
  }

  /** Finds out whether this machine can encrypt. */
  async open(signal: AbortSignal): Promise<void> {
    const before = this.status.lacking;
    const { commands, logger } = this.#options;
    this.#ability = (await this.#lackingKeys()) ?? (await tunnelAbility(commands, signal));
    const { lacking } = this.status;
    if (lacking === "" || lacking === before) return;
    logger.info({ reason: lacking }, "this node cannot have encrypted networks");
  }

  /** Empty if this machine can't encrypt. */
  describe(): NetworkDescription {
    if (this.#ability.kind === "none") return {};
    const { port } = this.#options;
    const { current, next } = this.#keys.ring;
    return {
      wireguardPublicKey: Buffer.from(current.publicKey, "base64"),
      wireguardPort: port + current.slot,
      ...(next !== undefined && {
        wireguardNextPublicKey: Buffer.from(next.publicKey, "base64"),
        wireguardNextPort: port + next.slot,
      }),
    };
  }

  get status(): EncryptionStatus {
    const { networkHost, port } = this.#options;
    const slot = this.#keys.isOpen ? this.#keys.ring.current.slot : 0;
    return {
      lacking: this.#ability.kind === "none" ? this.#ability.why : "",
      failing: this.#failing,
      kind: this.#ability.kind === "userspace" ? "wireguard-go" : "the kernel's WireGuard",
      device: tunnelDevice(networkHost, slot),
      namespace: this.space.path,
      ports: [port, port + 1],
    };
  }

  /** All peers have this key. */
  known(key: string): void {
    if (key === "" || key === this.#known) return;
    this.#known = key;
    this.#rotation.wake();
  }

  /** Each `apply` includes the trial's tunnels until the returned function is called. */
  beginTrial(trial: TunnelTrial): () => void {
    this.#trials.add(trial);
    return () => {
      this.#trials.delete(trial);
      this.#options.onLook();
    };
  }

  get hasTrial(): boolean {
    return this.#trials.size > 0;
  }

  /** `verify` repeats a failed check. */
  async canBe(verify: boolean, signal: AbortSignal): Promise<boolean> {
    if (verify && this.#ability.kind === "none") await this.open(signal);
    return this.#ability.kind !== "none";
  }

  /** False while there are tunnels, whose keys and peers nothing watches, or if WireGuard is new. */
  async isUnchanged(signal: AbortSignal): Promise<boolean> {
    if (this.#ability.kind !== "none") return this.#inForce === "";
    return !(await this.canBe(true, signal));
  }

  /** Only the owner calls this. */
  async makeRoom({ networks }: Topology, verify: boolean, signal: AbortSignal): Promise<boolean> {
    if (!this.hasTrial && !networks.some(({ encrypted }) => encrypted)) return true;
    if (this.#inForce !== "" && !verify) return true;
    try {
      // Our monitor would keep the old namespace alive.
      if (await this.space.ensure(signal)) this.#unfollow();
      return true;
    } catch (error) {
      this.#failed(error, signal);
      return false;
    }
  }

  /** Rejects only if `signal` aborts. */
  async apply(want: TunnelWant, signal: AbortSignal): Promise<void> {
    this.#want = want;
    try {
      if (want.owned) await this.#turns.run(() => this.#apply(want, signal));
      else if (this.#ability.kind !== "none") await this.#keys.refresh();
      this.#failing = "";
      clearFailures(SETTING_UP);
    } catch (error) {
      this.#failed(error, signal);
    }
  }

  async #apply(want: TunnelWant, signal: AbortSignal): Promise<void> {
    const { verify } = want;
    // An earlier owner may have made other keys.
    if (verify && this.#ability.kind !== "none") {
      await this.#keys.refresh();
      await this.#keys.restore();
    }
    const plan = this.#planFor(want);
    if (plan === null) {
      if (this.#inForce === "" && !verify) return;
      this.#unfollow();
      await this.#tunnel.removeAll(signal);
      this.#inForce = "";
      return;
    }
    if (JSON.stringify(plan) === this.#inForce && !verify) return;
    await this.#bring(plan, signal);
    this.#follow();
    this.#rotation.wake();
  }

  #planFor({ topology, underlay }: TunnelWant, after?: Keyring): TunnelPlan | null {
    if (this.#ability.kind === "none") return null;
    const ring = after ?? this.#keys.ring;
    const { networkHost, port } = this.#options;
    const trials = [...this.#trials];
    const inUse = widestEncrypted(underlay, topology.networks);
    const mtu = tunnelMtu(underlay, Math.max(inUse, ...trials.map((trial) => trial.mtu)));
    const tried = trials.flatMap(({ ends }) => ends);
    return planTunnel({ ring, topology, networkHost, port, mtu, tried });
  }

  async #bring(plan: TunnelPlan, signal: AbortSignal): Promise<void> {
    if (this.#ability.kind === "none") return;
    this.#inForce = "";
    await this.#tunnel.apply(plan, this.#ability.kind, signal);
    this.#inForce = JSON.stringify(plan);
  }

  #failed(error: unknown, signal: AbortSignal): void {
    if (signal.aborted) throw error;
    const { logger, onLook } = this.#options;
    const err = messageOf(error);
    if (err !== this.#failing)
      logger.warn({ err }, "could not set up the tunnels of encrypted networks; retrying");
    this.#failing = err;
    noteFailure(SETTING_UP, error);
    onLook(AGAIN_MS);
  }

  /** Without storage for keys, only encrypted networks are missing. */
  async #lackingKeys(): Promise<TunnelAbility | undefined> {
    if (this.#keys.isOpen) return undefined;
    try {
      await this.#keys.open(this.#options.clock.now());
      return undefined;
    } catch (error) {
      return { kind: "none", why: `cannot store the keys: ${messageOf(error)}` };
    }
  }

  /** Returns when to look again; null: when tunnels are in force again. */
  async #maybeRotate(): Promise<Instant | null> {
    const facts = await this.#turns.run(async () => this.#ownTunnels && (await this.#facts()));
    if (facts === undefined) return null;
    const { ring } = this.#keys;
    if (decideRotation(ring, facts) === undefined) return lookAt(ring, facts);
    // Outside a turn, so that a disk that hangs or fails delays the rotation and no other change.
    await this.#keys.rewriteCopy();
    return this.#turns.run(() => this.#rotate());
  }

  /** Undefined unless this agent owns tunnels that are in force, and may rotate their key. */
  get #ownTunnels(): TunnelWant | undefined {
    // The other ends of a trial would not learn the next key.
    if (this.hasTrial) return undefined;
    const isInForce = this.#inForce !== "" && !this.#end.signal.aborted;
    return isInForce && this.#want?.owned === true ? this.#want : undefined;
  }

  async #rotate(): Promise<Instant | null> {
    const want = this.#ownTunnels;
    if (want === undefined) return null;
    const { ring } = this.#keys;
    const facts = await this.#facts();
    const step = decideRotation(ring, facts);
    if (step === undefined) return lookAt(ring, facts);
    this.#options.logger.info({ step }, "rotating the WireGuard key");
    const after = rotate(ring, step, facts.now, newKeyPair());
    const plan = this.#planFor(want, after);
    // Announced only now, since peers then forget the old key.
    if (step === "switch" && plan !== null) await this.#bring(plan, NEVER);
    await this.#keys.save(after);
    this.#options.onLook();
    return lookAt(after, facts);
  }

  async #facts(): Promise<RotationFacts> {
    const { networkHost, clock, keyPeriodMs } = this.#options;
    const now = clock.now();
    const of = async (slot: KeySlot): Promise<ReadonlySet<string>> =>
      answering(await this.#tunnel.look(tunnelDevice(networkHost, slot), NEVER), now);
    const [first, second] = [await of(0), await of(1)];
    return { now, periodMs: keyPeriodMs, known: this.#known, answering: { 0: first, 1: second } };
  }

  /** Notices when wireguard-go dies, which may not be our child. */
  #follow(): void {
    if (this.#monitor !== null || this.#end.signal.aborted) return;
    const monitor = new AbortController();
    this.#monitor = monitor;
    const onChange = (): void => this.#options.onLook(SETTLE_MS);
    const words = ["monitor", "link", "address", "route"];
    void this.space.commands.follow("ip", words, onChange, monitor.signal).then(() => {
      if (this.#monitor !== monitor) return;
      this.#monitor = null;
      onChange();
    });
  }

  #unfollow(): void {
    this.#monitor?.abort();
    this.#monitor = null;
  }

  /** @param owned no other agent is left */
  async removeAll(owned: boolean, signal: AbortSignal): Promise<void> {
    this.close();
    if (owned) await this.#tunnel.removeAll(signal);
    await this.#keys.remove(owned);
  }

  /** The tunnels stay. */
  close(): void {
    this.#end.abort(new Error("the tunnels are left as they are"));
    this.#unfollow();
  }
}
