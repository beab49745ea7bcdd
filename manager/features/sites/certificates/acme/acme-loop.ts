/** Starts the work with the CA that is due, a few hosts at a time. */

import type { AcmeAccount } from "../../../../../shared/domain/objects.ts";
import type { HostName } from "../../../../../shared/features/sites/host-name.ts";
import type { Instant } from "../../../../../shared/util/clock.ts";
import { messageOf } from "../../../../../shared/util/errors.ts";
import type { DutyPorts } from "../../../../api/feature.ts";
import type { ReadTx } from "../../../../store/types.ts";
import type { Delivery } from "../delivery.ts";
import { thumbprintOf } from "../keys-driver.ts";
import { recordOf } from "../records.ts";
import { askRenewal, register } from "./account-driver.ts";
import type { AcmePorts } from "./acme-ports.ts";
import { runOrder } from "./order-driver.ts";
import { accountDueMs, currentOf, failureOf, orderDueMs } from "./schedule.ts";
import { AcmeSession } from "./session-driver.ts";

export interface AcmeLoopOptions extends DutyPorts {
  readonly outside: AcmePorts;
  readonly delivery: Delivery;
  readonly signal: AbortSignal;
  /** Asks the duty for another pass. */
  readonly wake: () => void;
}

interface Job {
  /** A host, or `ACCOUNT`. */
  readonly key: string;
  readonly dueMs: Instant;
  /** Of the jobs that are due, those with the lowest rank start first. */
  readonly rank: number;
  /** True if the CA was busy or away at the last try. */
  readonly isRetry?: boolean;
  readonly run: () => Promise<void>;
}

/** What the leader remembers of a host. A new leader starts without it. */
interface HostMemory {
  readonly routedMs: Instant;
  /** When to ask the CA again about the renewal of the certificate that was received then. */
  ask?: { readonly receivedMs: Instant; readonly dueMs: Instant };
}

const ACCOUNT = "";
const MAX_JOBS = 8;
/** Hosts that a busy CA has turned away together would otherwise all come back together. */
const RETRY_GAP_MS = 3_000;
/** The edges answer challenges only for routed hosts, and get this long to route a new one. */
const ROUTE_MS = 2_000;
/** A job that could not store its outcome has no stored pause, and must not repeat at once. */
const UNSTORED_PAUSE_MS = 60_000;

export class AcmeLoop {
  readonly #options: AcmeLoopOptions;
  readonly #running = new Set<string>();
  readonly #pausedUntil = new Map<string, Instant>();
  #hosts = new Map<HostName, HostMemory>();
  #account: AcmeAccount | undefined;
  #session: AcmeSession | undefined;
  #challengesDueMs: Instant = Number.POSITIVE_INFINITY;
  #retriedMs: Instant = Number.NEGATIVE_INFINITY;
  /** Of the stored key, so that no edge answers for a key that the next leader lacks. */
  thumbprint: string | undefined;

  constructor(options: AcmeLoopOptions) {
    this.#options = options;
    options.signal.addEventListener("abort", () => this.#session?.close(), { once: true });
  }

  /** Ends the running jobs if they work for another account. Their orders stay in the store. */
  follow(account: AcmeAccount | undefined, hosts: readonly HostName[]): void {
    const now = this.#options.clock.now();
    const memoryOf = (host: HostName): HostMemory => this.#hosts.get(host) ?? { routedMs: now };
    this.#hosts = new Map(hosts.map((host) => [host, memoryOf(host)]));
    if (account?.keyPem !== this.#account?.keyPem) {
      this.thumbprint = account?.keyPem === undefined ? undefined : thumbprintOf(account.keyPem);
    }
    this.#account = account;
    if (this.#session?.isFor(account)) return;
    this.#session?.close();
    this.#session = account && new AcmeSession(this.#options, account);
    this.#pausedUntil.clear();
    for (const memory of this.#hosts.values()) delete memory.ask;
  }

  onReports(): void {
    const { clock, delivery, wake } = this.#options;
    if (delivery.challengesDueMs(clock.now()) !== this.#challengesDueMs) wake();
  }

  /** Returns when the next job is due. The end of a job asks for a pass by itself. */
  startDueWork(): Instant {
    const { store, clock, delivery } = this.#options;
    const now = clock.now();
    this.#challengesDueMs = delivery.challengesDueMs(now);
    const jobs = store
      .view((tx) => this.#jobs(tx, now))
      .filter(({ key }) => !this.#running.has(key));
    this.#retriedMs = Math.min(this.#retriedMs, now);
    const dueOf = ({ key, dueMs, isRetry }: Job): Instant =>
      Math.max(
        dueMs,
        this.#pausedUntil.get(key) ?? 0,
        isRetry ? this.#retriedMs + RETRY_GAP_MS : 0,
      );
    const due = jobs.filter((job) => dueOf(job) <= now).sort((a, b) => a.rank - b.rank);
    for (const job of due) {
      if (this.#running.size >= MAX_JOBS || dueOf(job) > now) continue;
      if (job.isRetry) this.#retriedMs = now;
      void this.#run(job);
    }
    return jobs.map(dueOf).reduce((next, ms) => (ms > now ? Math.min(next, ms) : next), Infinity);
  }

  #jobs(tx: ReadTx, now: Instant): readonly Job[] {
    const [account, session] = [this.#account, this.#session];
    if (account === undefined || session === undefined) return [];
    const pauseMs = accountDueMs(account, now);
    if (account.url === undefined) {
      return [{ key: ACCOUNT, dueMs: pauseMs, rank: 0, run: () => register(session) }];
    }
    return [...this.#hosts].map(([host, memory]): Job => {
      const record = recordOf(tx, host);
      const routedMs = memory.routedMs > now ? 0 : memory.routedMs + ROUTE_MS;
      const dueMs = Math.max(orderDueMs(record, account, now), routedMs, this.#challengesDueMs);
      // Renewals come first, so that new hosts whose orders fail can't let a certificate end.
      const rank = record.issued?.notAfterMs ?? Number.MAX_SAFE_INTEGER - 1;
      const isRetry = failureOf(record, account, now)?.cause === "unreachable";
      const order = { key: host, dueMs, rank, isRetry, run: () => runOrder(session, host) };
      const issued = currentOf(record, account);
      if (issued === undefined || issued.renewAtMs <= now) return order;
      const { receivedMs } = issued;
      const askMs = Math.max(pauseMs, memory.ask?.receivedMs === receivedMs ? memory.ask.dueMs : 0);
      const ask = async (): Promise<void> => {
        memory.ask = { receivedMs, dueMs: await askRenewal(session, host, issued) };
      };
      if (dueMs <= Math.max(askMs, now)) return order;
      return { key: host, dueMs: askMs, rank: Number.MAX_SAFE_INTEGER, run: ask };
    });
  }

  async #run({ key, run }: Job): Promise<void> {
    const { clock, logger, wake } = this.#options;
    const session = this.#session;
    this.#running.add(key);
    this.#pausedUntil.delete(key);
    try {
      await run();
    } catch (error) {
      if (session?.isCurrent() !== true) return;
      this.#pausedUntil.set(key, clock.now() + UNSTORED_PAUSE_MS);
      logger.warn({ host: key, error: messageOf(error) }, "cannot go on with the ACME CA yet");
    } finally {
      this.#running.delete(key);
      wake();
    }
  }
}
