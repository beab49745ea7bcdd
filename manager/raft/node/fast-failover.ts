/**
 * Starts an election early when the leader's process has ended, or when an election has no winner.
 * Pre-vote keeps this harmless while the others hear from the leader.
 */
import type { Timer } from "../../../shared/util/clock.ts";
import type { LoopContext } from "./loop-context.ts";

/** Random delays keep two candidates from colliding again. */
const MIN_TURN_MS = 20;
const MAX_TURN_MS = 100;
/** Busy processors delay votes, and a new election discards those on their way. */
const VOTES_MS = 150;
/** The others refuse until they notice as well. */
const TURNS = 8;

export type FastFailoverOptions = Pick<LoopContext, "node" | "clock" | "rng" | "act" | "backoff">;

export class FastFailover {
  readonly #loop: FastFailoverOptions;
  #timer: Timer | undefined;
  #turnsLeft = 0;
  /** Term and start of the last candidacy. */
  #stood = { term: 0, sinceMs: 0 };
  #term = 0;

  constructor(loop: FastFailoverOptions) {
    this.#loop = loop;
  }

  onGone(raftId: number): void {
    const { node, act } = this.#loop;
    const { lead, role } = node.basicStatus();
    if (lead !== raftId || role !== "follower") return;
    act(() => node.forgetLeader());
    this.#begin();
  }

  onStanding(): void {
    if (this.#timer === undefined) this.#begin();
  }

  #begin(): void {
    this.#turnsLeft = TURNS;
    this.#stood = { term: 0, sinceMs: 0 };
    this.#term = this.#loop.node.basicStatus().hardState.term;
    this.#timer?.cancel();
    this.#nextTurn();
  }

  #nextTurn(): void {
    const { clock, rng, act } = this.#loop;
    this.#timer = clock.after(MIN_TURN_MS + rng.fraction() * (MAX_TURN_MS - MIN_TURN_MS), () => {
      this.#timer = undefined;
      act(() => this.#turn());
    });
  }

  #turn(): void {
    const { node, clock, backoff } = this.#loop;
    const { lead, role, hardState } = node.basicStatus();
    if (lead !== 0) return;
    const { term } = hardState;
    const stands = role === "candidate";
    if (stands && this.#stood.term !== term) this.#stood = { term, sinceMs: clock.now() };
    // A new term means that this node voted for another candidate, who gets a turn to win. A
    // candidate that waits for too long has met a rival.
    const underWay = stands ? clock.now() - this.#stood.sinceMs < VOTES_MS : term > this.#term;
    this.#term = term;
    if (!underWay && !backoff.isWaiting(clock.now())) node.campaign();
    this.#turnsLeft--;
    if (this.#turnsLeft > 0) this.#nextTurn();
  }
}
