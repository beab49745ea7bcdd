/** Decides from HAProxy's counts whether an edge reaches one pool's tasks. A round takes 5 s. */

import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import {
  SITE_CAUSE_TEXTS,
  SITE_FAILURES,
  SITE_NOTICES,
  type SiteCause,
} from "../../../../shared/features/sites/reach.ts";
import type { SiteOrder } from "../../../../shared/features/sites/sites-topic.ts";
import type { RequestCounts } from "../haproxy/answers.ts";
import { taskOf } from "../plan-servers.ts";
import { Outage } from "./outage.ts";
import { MAX_QUIET_ROUNDS, Streak } from "./streak.ts";

/** What has happened since the last round. */
export interface PoolRound {
  readonly backend: RequestCounts;
  /** The tasks that should get requests. Those that are leaving are not among them. */
  readonly servers: readonly ServerRound[];
}

export interface ServerRound extends RequestCounts {
  readonly name: string;
  readonly isUp: boolean;
}

/** An answer without an error is evidence for a minute. */
const FRESH_ROUNDS = 12;
const UNCONNECTED_ROUNDS = 3;
/** Fewer abandoned requests in a row may have come to one task by chance. */
const MIN_ABANDONED = 5;
const SILENT_KNOCKS = 2;
/** Every site loses some visitors who click on before their page comes. */
const ABANDONED_SHARE = 0.25;

class ServerReach {
  readonly broken = new Streak();
  readonly abandoned = new Streak();
  /** The abandoned requests since the task's last answer. */
  abandonedCount = 0;
  /** The answers since the task's last abandoned request. */
  answeredCount = 0;
  downRounds = 0;
  hasJustAnswered = false;
  /** True if the task has shown no sign of life since a request that it has not answered. */
  isInDoubt = false;
  silentKnocks = 0;
  /** True if a request was abandoned or has broken since the task's last sign of life. */
  hasLostRequest = false;

  /** A server with one worker is silent during a slow request too, whose visitor still waits. */
  get isFrozen(): boolean {
    return this.hasLostRequest && this.silentKnocks >= SILENT_KNOCKS;
  }

  note({ isUp, sent, answered, broken, abandoned }: ServerRound): void {
    this.downRounds = isUp ? 0 : this.downRounds + 1;
    // A task may close the connection of a visitor who has left, which HAProxy counts as both.
    this.broken.note(broken > abandoned);
    this.abandoned.note(abandoned > 0);
    this.abandonedCount += abandoned;
    this.hasLostRequest ||= abandoned + broken > 0;
    this.answeredCount = abandoned > 0 ? 0 : this.answeredCount + answered;
    this.hasJustAnswered = answered > 0;
    if (this.hasJustAnswered) {
      this.broken.end();
      this.abandoned.end();
      this.abandonedCount = 0;
      this.silentKnocks = 0;
      this.hasLostRequest = false;
      this.isInDoubt = false;
    }
    this.isInDoubt ||= sent > answered || abandoned > 0;
  }
}

export class PoolReach {
  readonly outage: Outage = new Outage();
  #servers = new Map<string, ServerReach>();
  readonly #errors = new Streak();
  readonly #badGateways = new Streak();
  readonly #manyAbandoned = new Streak();
  #roundsSinceAnswer = Number.POSITIVE_INFINITY;
  #unconnectedRounds = 0;
  /** True if a visitor has come during the unconnected rounds. */
  #wasAsked = false;
  #idleRounds = 0;
  #lacksTask = false;
  #isSticky = false;

  note({ backend, servers }: PoolRound, site: Pick<SiteOrder, "rests" | "sticky">): void {
    const before = this.#servers;
    this.#servers = new Map();
    for (const round of servers) {
      const server = before.get(round.name) ?? new ServerReach();
      server.note(round);
      this.#servers.set(round.name, server);
    }
    this.#isSticky = site.sticky === true;
    this.#idleRounds = backend.sent + backend.answered > 0 ? 0 : this.#idleRounds + 1;
    this.outage.note(servers.filter(({ isUp }) => isUp));
    const hasAnswer = servers.some(({ answered, errors }) => answered > errors);
    this.#roundsSinceAnswer = hasAnswer ? 0 : this.#roundsSinceAnswer + 1;
    this.#errors.note(servers.some(({ errors }) => errors > 0));
    this.#badGateways.note(backend.errors > 0 && servers.some((one) => one.broken > one.abandoned));
    this.#manyAbandoned.note(areManyAbandoned(servers));
    const hasTasks = servers.length > 0;
    this.#lacksTask = !hasTasks && !site.rests && (this.#lacksTask || backend.errors > 0);
    const isUnconnected = backend.unconnected > 0 || servers.every(({ isUp }) => !isUp);
    this.#unconnectedRounds = hasTasks && isUnconnected ? this.#unconnectedRounds + 1 : 0;
    this.#wasAsked = this.#unconnectedRounds > 0 && (this.#wasAsked || backend.sent > 0);
  }

  /** The counts of these servers fit a long poll as well as a frozen task. A knock tells which. */
  get doubted(): readonly string[] {
    return this.#upAnd((one) => one.isInDoubt && !one.hasJustAnswered);
  }

  noteKnock(name: string, hasReacted: boolean): void {
    const server = this.#servers.get(name);
    if (server === undefined) return;
    // The task has thawed, and the requests that were abandoned meanwhile say nothing more.
    if (server.isFrozen && hasReacted) server.abandoned.end();
    if (hasReacted) {
      server.isInDoubt = false;
      server.hasLostRequest = false;
    }
    server.silentKnocks = server.isInDoubt && !server.hasJustAnswered ? server.silentKnocks + 1 : 0;
  }

  /** True if a new PoolReach would know as much. */
  get isAtRest(): boolean {
    if (this.#idleRounds <= MAX_QUIET_ROUNDS || this.#lacksTask || this.hasFreshAnswer)
      return false;
    if (this.outage.isSuspected) return false;
    return this.#named((one) => one.isInDoubt || one.downRounds > 0).length === 0;
  }

  get hasFreshAnswer(): boolean {
    return this.#roundsSinceAnswer < FRESH_ROUNDS;
  }

  /** Returns the servers that the cause concerns, or undefined if it does not apply. */
  serversWith(cause: SiteCause): readonly string[] | undefined {
    switch (cause) {
      case "no-task":
        return this.#lacksTask ? [] : undefined;
      case "no-connection":
        return this.#wasAsked && this.#unconnectedRounds >= UNCONNECTED_ROUNDS
          ? this.#named(() => true)
          : undefined;
      case "frozen":
        return ifAny(this.#upAnd((one) => one.isFrozen));
      case "broken":
        return ifAny(this.#upAnd((one) => one.broken.isLasting));
      case "unanswered":
        return ifAny(this.#upAnd((one) => this.#isOddOneOut(one)));
      case "all-errors":
      case "all-waiting":
      case "maintenance":
        return this.outage.serversWith(cause);
      case "busy":
        return ifAny(this.#upAnd((one) => one.silentKnocks >= SILENT_KNOCKS));
      case "bypassed":
        return ifAny(this.#named((one) => one.downRounds >= UNCONNECTED_ROUNDS));
      case "bad-gateway":
        return this.#badGateways.isLasting ? [] : undefined;
      case "errors":
        return this.#errors.isLasting ? [] : undefined;
      case "abandoned":
        return (
          ifAny(this.#upAnd((one) => one.abandoned.isLasting)) ??
          (this.#manyAbandoned.isLasting ? [] : undefined)
        );
    }
  }

  /** Requests go to the tasks in turn, so impatient visitors alone would show at all of them. */
  #isOddOneOut({ abandoned, abandonedCount }: ServerReach): boolean {
    if (this.#isSticky || !abandoned.isLasting || abandonedCount < MIN_ABANDONED) return false;
    return this.#upAnd((other) => other.answeredCount >= MIN_ABANDONED).length > 0;
  }

  #upAnd(applies: (server: ServerReach) => boolean): readonly string[] {
    return this.#named((one) => one.downRounds === 0 && applies(one));
  }

  #named(applies: (server: ServerReach) => boolean): readonly string[] {
    const names: string[] = [];
    for (const [name, server] of this.#servers) if (applies(server)) names.push(name);
    return names;
  }
}

/**
 * A task whose database hangs still answers its other pages. HAProxy also counts a download
 * that its visitor breaks off as abandoned, but that one has an answer.
 */
function areManyAbandoned(servers: readonly ServerRound[]): boolean {
  const total = (count: keyof RequestCounts): number =>
    servers.reduce((sum, server) => sum + server[count], 0);
  const lost = Math.min(total("abandoned"), total("sent") - total("answered"));
  return lost > 1 && lost >= ABANDONED_SHARE * total("sent");
}

function ifAny(names: readonly string[]): readonly string[] | undefined {
  return names.length > 0 ? names : undefined;
}

const OK: ProbeResult = { state: "ok" };
const NO_VISITORS: ProbeResult = { state: "not-checked", detail: "no recent visitors" };

/** A site has a pool for each port of its routes, and the worst one counts. */
export function siteResult(pools: readonly PoolReach[]): ProbeResult {
  if (pools.length === 0) return NO_VISITORS;
  const failure = firstCause(pools, SITE_FAILURES);
  if (failure !== undefined) return { state: "failing", ...failure };
  const plain = pools.some((pool) => pool.hasFreshAnswer) ? OK : NO_VISITORS;
  const notice = firstCause(pools, SITE_NOTICES);
  return notice === undefined ? plain : { ...plain, ...notice };
}

function firstCause(
  pools: readonly PoolReach[],
  causes: readonly SiteCause[],
): Omit<ProbeResult, "state"> | undefined {
  for (const cause of causes) {
    for (const pool of pools) {
      const about = pool.serversWith(cause)?.flatMap((name) => taskOf(name) ?? []);
      if (about !== undefined) return { cause, detail: SITE_CAUSE_TEXTS[cause], about };
    }
  }
  return undefined;
}
