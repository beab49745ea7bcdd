/**
 * Checks that visitors can get into this edge's HAProxy. It runs beside the edge's passes, which
 * wait while HAProxy hangs.
 */
import { Reconciler } from "../../../../shared/node/reconciler.ts";
import { type Instant, nextTick } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import type { EdgeFirewall } from "../firewall-driver.ts";
import type { Instance } from "../instance-driver.ts";
import type { Trouble } from "../plan-launch.ts";
import type { Traffic } from "../traffic.ts";
import { FirewallWatch } from "./firewall-watch.ts";
import { HandshakeWatch } from "./handshake-watch.ts";
import { type KnockOutcome, type KnockPorts, knock } from "./knock-driver.ts";

/** Keeps `FirewallWatch.wasOpen` through a restart. */
export interface FirewallMemory {
  readonly wasOpen: boolean;
  saveWasOpen(wasOpen: boolean): void;
}

export interface EntranceOptions extends KnockPorts {
  /** The HTTPS port. */
  readonly port: number;
  readonly traffic: Traffic;
  readonly logger: Logger;
  readonly firewall: EdgeFirewall;
  readonly firewallMemory: FirewallMemory;
  readonly onRound: () => void;
}

const PERIOD_MS = 5_000;
const KNOCK_MS = 4_000;
/** A knock costs milliseconds, so it is rare while HAProxy answers the edge's passes. */
const ROUNDS_PER_KNOCK = 4;
const LATE_PASS_MS = 2_000;

export class Entrance {
  readonly #options: EntranceOptions;
  readonly #firewall: FirewallWatch;
  readonly #handshakes = new HandshakeWatch();
  readonly #rounds: Reconciler;
  #instance: Instance | undefined;
  #followedAt: Instant = 0;
  #count = 0;
  #turnsAway = false;
  #trouble: Trouble | undefined;

  constructor(options: EntranceOptions) {
    this.#options = options;
    this.#firewall = new FirewallWatch(options.firewallMemory.wasOpen);
    const onFailure = (error: unknown): void =>
      options.logger.warn({ err: messageOf(error) }, "cannot read the host's firewall");
    const pass = (): Promise<Instant | null> => this.#round();
    const loop = { name: "reading the edge's firewall" };
    this.#rounds = new Reconciler({ loop, ...options, pass, onFailure, retryMs: PERIOD_MS });
  }

  get trouble(): Trouble | undefined {
    return this.#trouble;
  }

  get mayBeClosed(): boolean {
    const { mayKeepVisitorsOut, keepsVisitorsOut } = this.#firewall;
    return mayKeepVisitorsOut || (keepsVisitorsOut && !this.#isClosed);
  }

  /** With an exception for some senders, idle sites prove nothing. The handshakes then decide. */
  get #isClosed(): boolean {
    return this.#firewall.keepsVisitorsOut && !this.#options.firewall.admitsSomeVisitors;
  }

  /** The owner calls this after each pass. The process is checked while it has the HTTPS port. */
  follow(instance: Instance | undefined): void {
    this.#followedAt = this.#options.clock.now();
    if (instance === this.#instance) return;
    this.#instance = instance;
    this.#trouble = undefined;
    this.#rounds.wake();
  }

  async #round(): Promise<Instant | null> {
    const { port, clock, onRound } = this.#options;
    const instance = this.#instance;
    if (!instance?.summary.openPorts.includes(port)) return null;
    const isSuspect = this.#trouble !== undefined || clock.now() - this.#followedAt > LATE_PASS_MS;
    const isDue = ++this.#count % ROUNDS_PER_KNOCK === 0 || isSuspect;
    const to = { host: "127.0.0.1", port };
    const outcome = isDue ? await knock(this.#options, to, KNOCK_MS) : undefined;
    try {
      await this.#readFirewall();
    } finally {
      if (instance === this.#instance)
        this.#trouble = troubleOf(port, outcome, this.#isClosed, this.#turnsAway);
      onRound();
    }
    return nextTick(clock, PERIOD_MS);
  }

  async #readFirewall(): Promise<void> {
    const { port, traffic, firewall, firewallMemory } = this.#options;
    const [rules, handshakes] = [this.#firewall, this.#handshakes];
    if (rules.isReadingDue(traffic.started))
      rules.noteReading((await firewall.closedPorts()).includes(port));
    firewallMemory.saveWasOpen(rules.wasOpen);
    // An edge that has always been closed only turns scanners away.
    if (rules.wasOpen && handshakes.isReadingDue(traffic.started))
      handshakes.noteReading(await firewall.handshakes());
    if (rules.wasOpen && handshakes.isInDoubt && (await firewall.picksVisitors()))
      handshakes.excuse();
    this.#turnsAway = rules.wasOpen && handshakes.isFailing;
  }
}

function troubleOf(
  port: number,
  outcome: KnockOutcome | undefined,
  isClosed: boolean,
  turnsAway: boolean,
): Trouble | undefined {
  if (outcome === "silent") {
    const problem = `HAProxy takes no connections on port ${port}: it is stopped, hangs or is overloaded`;
    return { state: "failed", problem };
  }
  if (outcome === "unconnected") {
    const problem = `port ${port} accepts no connections, not even from this host. Its firewall blocks the port, HAProxy does not listen, or the host has no free source ports`;
    return { state: "failed", problem };
  }
  if (isClosed) {
    const problem = `this host's firewall has closed port ${port} or redirects it, and no request arrives. Find the rule with \`nft list ruleset\`, and open the port again`;
    return { state: "running", problem };
  }
  if (!turnsAway) return undefined;
  const problem = `this host does not answer most attempts to connect to port ${port}. Look for a limit or a rule that drops them with \`nft list ruleset\`, and for the default route with \`ip route\``;
  return { state: "running", problem };
}
