/** Makes keepalived match the order and this edge's health, and reports who holds what. */
import type { HolderReport } from "../../../../shared/features/sites/floating/addresses-topic.ts";
import { Reconciler } from "../../../../shared/node/reconciler.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { IpAddress } from "../../../../shared/util/ip.ts";
import type { CapabilityNode } from "../../../capability/capability.ts";
import { type HealthOptions, watchHealth } from "./health-loop.ts";
import { Keepalived, type KeepalivedOptions } from "./keepalived-driver.ts";
import type { Floating, Order } from "./order.ts";
import { type Device, type Placed, place, priorityOf } from "./plan-holding.ts";
import { RoutedAddresses } from "./routed-addresses-driver.ts";
import { AddressScript, type ScriptOptions, scriptLack } from "./script-driver.ts";

export interface FloatingOptions
  extends Omit<KeepalivedOptions & ScriptOptions, "onChange" | "session">,
    HealthOptions {
  readonly session: Pick<CapabilityNode["session"], "askLeader" | "connected" | "onConnected">;
  /** Without a report, the address is no longer this edge's concern. */
  readonly report: (address: IpAddress, report: HolderReport | undefined) => void;
}

/** A pass this often finds changed devices, and programs that the operator has installed. */
const LOOK_MS = 5_000;
/** A former edge stays a peer this long, so that the others hear it give up its addresses. */
const FORMER_PEER_MS = 5_000;
const RELEASE_TIMEOUT_MS = 10_000;

export class FloatingLoop {
  readonly routed: RoutedAddresses;
  readonly #options: FloatingOptions;
  readonly #end = new AbortController();
  readonly #passes: Reconciler;
  readonly #keepalived: Keepalived;
  readonly #scripts = new Map<IpAddress, AddressScript>();
  /** Says when each former peer was last in the order. */
  readonly #formerPeers = new Map<IpAddress, Instant>();
  #order: Order | undefined;
  #pass: Promise<unknown> = Promise.resolve();
  #health: AbortController | undefined;
  #serves = false;
  #isDrained = false;
  #look: { readonly atMs: Instant; readonly devices: readonly Device[] } | undefined;
  #reported: readonly IpAddress[] = [];
  readonly #wake = (): void => this.#passes.wake();

  constructor(options: FloatingOptions) {
    this.#options = options;
    this.routed = new RoutedAddresses(options);
    this.#keepalived = new Keepalived({ ...options, onChange: this.#wake });
    const pass = (): Promise<Instant | null> => {
      const next = this.#run();
      this.#pass = next;
      return next;
    };
    const onFailure = (error: unknown): void => {
      const problem = messageOf(error);
      options.logger.warn({ err: problem }, "cannot keep the floating addresses");
      this.#report((one) => ({ state: this.#holds(one) ? "holding" : "unable", problem }));
    };
    const { signal } = this.#end;
    this.#passes = new Reconciler({
      loop: null,
      ...options,
      signal,
      pass,
      onFailure,
      retryMs: LOOK_MS,
    });
    signal.addEventListener("abort", options.session.onConnected(this.#wake).close);
  }

  order(order: Order | undefined): void {
    for (const peer of this.#order?.edges ?? []) this.#formerPeers.set(peer, this.#now());
    this.#order = order;
    this.#wake();
  }

  /**
   * Hands the addresses to the other edges.
   * @param staysAlone an only edge keeps its addresses, since its HAProxy goes on serving
   */
  async close(staysAlone: boolean): Promise<void> {
    if (this.#end.signal.aborted) return;
    this.#end.abort();
    // The pass has reported its own failure.
    await this.#pass.catch(() => {});
    this.#health?.abort();
    if (staysAlone && this.#order?.edges.length === 1) return this.#keepalived.abandon();
    await this.#leave();
    this.#report(() => ({ state: "not-serving", problem: "" }));
    const waited = new AbortController();
    const released = Promise.all([...this.#scripts.values()].map((one) => one.release()));
    await Promise.race([released, sleep(this.#options.clock, RELEASE_TIMEOUT_MS, waited.signal)]);
    waited.abort();
  }

  async #run(): Promise<Instant | null> {
    const order = this.#order;
    this.#watchHealth(order !== undefined);
    if (order === undefined) {
      await this.#leave();
      this.#followScripts([]);
      this.#report(() => ({ state: "not-serving", problem: "" }));
      await this.routed.ensure([], []);
      return this.routed.isEmpty ? null : this.#now() + LOOK_MS;
    }
    if (order.isDrained && !this.#isDrained) await this.#keepalived.handOver();
    this.#isDrained = order.isDrained;
    const devices = await this.#devices();
    const places = new Map(order.addresses.map((one) => [one, this.#place(one, order, devices)]));
    const addresses = [...places.values()].filter((one) => typeof one !== "string");
    await this.#keepalived.ensure({ addresses, own: order.own, peers: this.#peers(order) }, (one) =>
      priorityOf(order, {
        serves: this.#serves,
        holds: this.#holds(one),
        isConnected: this.#options.session.connected,
        hasFailed: this.#cannotTake(one),
      }),
    );
    const scripted = addresses.filter(({ byScript }) => byScript === true);
    await this.routed.ensure(scripted, devices);
    this.#followScripts(scripted.filter((one) => this.#holds(one)));
    if (order === this.#order) this.#report((one) => this.#reportOf(one, places.get(one)));
    return this.#now() + LOOK_MS;
  }

  async #leave(): Promise<void> {
    try {
      await this.#keepalived.handOver();
    } finally {
      await this.#keepalived.stop();
    }
  }

  #now(): Instant {
    return this.#options.clock.now();
  }

  #holds(floating: Floating): boolean {
    return this.#keepalived.stateOf(floating) === "MASTER";
  }

  /** An edge that hears its peers but no leader must not keep the address from one that hears both. */
  #cannotTake({ address, asksLeader = false }: Floating): boolean {
    const script = this.#scripts.get(address);
    if (script?.isTaken) return false;
    return script?.isShunned === true || (asksLeader && !this.#options.session.connected);
  }

  #watchHealth(isNeeded: boolean): void {
    if (isNeeded === (this.#health !== undefined)) return;
    this.#health?.abort();
    this.#health = isNeeded ? new AbortController() : undefined;
    this.#serves = false;
    const onChange = (serves: boolean): void => {
      this.#serves = serves;
      this.#wake();
    };
    if (this.#health !== undefined) void watchHealth(this.#options, onChange, this.#health.signal);
  }

  async #devices(): Promise<readonly Device[]> {
    if (this.#look === undefined || Math.abs(this.#now() - this.#look.atMs) >= LOOK_MS) {
      const { commands } = this.#options;
      const devices = await commands.list<Device>("ip", ["addr", "show"], this.#end.signal);
      this.#look = { atMs: this.#now(), devices };
    }
    return this.#look.devices;
  }

  #place(floating: Floating, order: Order, devices: readonly Device[]): Placed | string {
    const lack = floating.byScript === true ? scriptLack(this.#options.scriptFile) : undefined;
    return Keepalived.lack() ?? lack ?? place(floating, order, devices);
  }

  #peers({ edges, own }: Order): readonly IpAddress[] {
    for (const [peer, atMs] of this.#formerPeers) {
      if (Math.abs(this.#now() - atMs) >= FORMER_PEER_MS) this.#formerPeers.delete(peer);
    }
    const isPeer = (one: IpAddress): boolean =>
      one !== own && one.includes(":") === own.includes(":");
    return [...new Set([...edges, ...this.#formerPeers.keys()])].filter(isPeer).sort();
  }

  #followScripts(held: readonly Floating[]): void {
    for (const { address } of held) {
      if (this.#scripts.has(address)) continue;
      const options = { ...this.#options, onChange: this.#wake };
      this.#scripts.set(address, new AddressScript(options, address));
    }
    for (const [address, script] of this.#scripts) {
      script.follow(held.find((one) => one.address === address));
      const isOrdered = this.#order?.addresses.some(
        (one) => one.address === address && one.byScript,
      );
      if (isOrdered !== true && script.isReleased) this.#scripts.delete(address);
    }
  }

  #reportOf(floating: Floating, placed: Placed | string | undefined): HolderReport {
    const lack = typeof placed === "string" ? placed : this.#keepalived.failure;
    if (lack !== "") return { state: "unable", problem: lack };
    const script = this.#scripts.get(floating.address);
    const problem = script?.failure ?? "";
    if (this.#holds(floating) && script?.isTaken !== false) return { state: "holding", problem };
    if (problem !== "") return { state: "unable", problem };
    const state = this.#keepalived.stateOf(floating);
    return { state: state === undefined || state === "FAULT" ? "not-serving" : "ready", problem };
  }

  #report(reportOf: (floating: Floating) => HolderReport): void {
    const addresses = this.#order?.addresses ?? [];
    const before = this.#reported;
    this.#reported = addresses.map(({ address }) => address);
    for (const gone of before.filter((address) => !this.#reported.includes(address))) {
      this.#options.report(gone, undefined);
    }
    for (const one of addresses) this.#options.report(one.address, reportOf(one));
  }
}
