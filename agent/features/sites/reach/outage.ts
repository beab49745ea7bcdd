/**
 * Decides whether a pool's application is down: nearly all requests have failed for a minute, and
 * the edge's own request fails too. Counts alone can't tell that from one broken URL on a quiet site.
 */

import { OUTAGE_MS } from "../../../../shared/features/sites/reach.ts";
import type { RequestCounts } from "../haproxy/answers.ts";

/**
 * How the edge's own request has ended. `absent` is a 404 or 501, and `maintenance` a 503 with
 * `Retry-After`. `broken` is a connection that has ended without an answer.
 */
export type Reply = "works" | "absent" | "maintenance" | "error" | "broken" | "silent";

export type OutageCause = "maintenance" | "all-errors" | "all-waiting";

type ServerCounts = RequestCounts & { readonly name: string };

interface Tally {
  readonly asked: number;
  readonly good: number;
  readonly errors: number;
}

const ROUND_MS = 5_000;
const MINUTE_ROUNDS = OUTAGE_MS / ROUND_MS;
/** The edge's request may take this long. */
const ASKING_ROUNDS = 2;
const MAX_GOOD_SHARE = 0.1;
const MAX_ASKED = 3;
/** Fewer good answers may be a scanner's 404s, which a failing application still gives. */
const MIN_GOOD = 3;
/** An API may have no page at its own path. This many errors in a minute then confirm its outage. */
const MANY_ERRORS = 30;

export class Outage {
  /** The last minute's rounds, from the first one in which nearly all requests failed. */
  #rounds: Tally[] = [];
  #servers: readonly string[] = [];
  #failed = new Set<string>();
  #cause: OutageCause | undefined;
  #roundsToAsking = 0;

  note(servers: readonly ServerCounts[]): void {
    const round = sumOf(servers.map(tallyOf));
    const rounds = [...this.#rounds.slice(1 - MINUTE_ROUNDS), round];
    const minute = sumOf(rounds);
    const isTelling = this.#cause === undefined || minute.good >= MIN_GOOD;
    const isRepaired = round.good >= MIN_GOOD && round.good > round.asked / 2;
    const works = isRepaired || (isTelling && minute.good > MAX_GOOD_SHARE * minute.asked);
    if (works || servers.length === 0) {
      this.#end();
      return;
    }
    if (!this.isSuspected && round.asked === 0) return;
    if (!this.isSuspected) this.#roundsToAsking = MINUTE_ROUNDS - ASKING_ROUNDS;
    this.#roundsToAsking--;
    this.#rounds = rounds;
    this.#servers = servers.map(({ name }) => name);
    const failed = servers.filter(
      (one) => this.#failed.has(one.name) || tallyOf(one).asked > tallyOf(one).good,
    );
    this.#failed = new Set(failed.map(({ name }) => name));
  }

  get isSuspected(): boolean {
    return this.#rounds.length > 0;
  }

  /** The servers that the edge should now send a request of its own. */
  get toAsk(): readonly string[] {
    return this.isSuspected && this.#roundsToAsking <= 0 ? this.#servers.slice(0, MAX_ASKED) : [];
  }

  noteReplies(replies: ReadonlyMap<string, Reply>): void {
    const has = (reply: Reply): boolean => [...replies.values()].includes(reply);
    const isUnproven = has("absent") && sumOf(this.#rounds).errors < MANY_ERRORS;
    if (has("works") || isUnproven || !this.isSuspected) {
      this.#end();
      return;
    }
    for (const name of replies.keys()) this.#failed.add(name);
    const failure = has("error") || has("broken") || has("absent") ? "all-errors" : "all-waiting";
    this.#cause = has("maintenance") ? "maintenance" : failure;
    this.#roundsToAsking = ASKING_ROUNDS;
  }

  /** Returns the servers that were seen to fail, or undefined if the cause does not apply. */
  serversWith(cause: OutageCause): readonly string[] | undefined {
    const applies = cause === this.#cause && this.#rounds.length >= MINUTE_ROUNDS;
    return applies && this.#failed.size > 0 ? [...this.#failed] : undefined;
  }

  #end(): void {
    this.#rounds = [];
    this.#failed.clear();
    this.#cause = undefined;
  }
}

/** A request may be sent in one round, and answered in the next. */
function tallyOf({ sent, answered, errors }: RequestCounts): Tally {
  return { asked: Math.max(sent, answered), good: answered - errors, errors };
}

function sumOf(tallies: readonly Tally[]): Tally {
  return {
    asked: tallies.reduce((sum, { asked }) => sum + asked, 0),
    good: tallies.reduce((sum, { good }) => sum + good, 0),
    errors: tallies.reduce((sum, { errors }) => sum + errors, 0),
  };
}
