/**
 * Decides when to read the host's firewall, and when to believe that it keeps the visitors out. A
 * reading starts a process and is only a guess. So the rules count only if they have changed from
 * open to closed, and the requests have ceased with that. A round takes 5 s.
 */

/** The rules are read when the requests have ceased for this long, and this often while closed. */
const QUIET_ROUNDS = 2;
const ROUNDS_PER_READING = 60;
/** Connections that were open before the change bring requests for some minutes. */
const LINGER_ROUNDS = 60;
/** A few later requests may come from the host itself, as when an operator tries the site. */
const DISPROVING_ROUNDS = 6;

export class FirewallWatch {
  /** `passable` rules look closed, but always did, or keep letting requests in. */
  #rules: "open" | "closed" | "passable";
  #looksClosed = false;
  #closedRounds = 0;
  #lateRounds = 0;
  #requests = 0;
  #quietRounds = Number.POSITIVE_INFINITY;
  #unreadRounds = Number.POSITIVE_INFINITY;

  /** @param wasOpen is what `wasOpen` last returned in the skepd before this one */
  constructor(wasOpen: boolean) {
    this.#rules = wasOpen ? "open" : "passable";
  }

  /** Begins a round. */
  isReadingDue(requests: number): boolean {
    // The sum falls when a site is removed.
    this.#quietRounds = requests <= this.#requests ? this.#quietRounds + 1 : 0;
    this.#requests = requests;
    this.#unreadRounds += 1;
    this.#closedRounds = this.#rules === "closed" ? this.#closedRounds + 1 : 0;
    if (this.#closedRounds <= LINGER_ROUNDS || this.#quietRounds > LINGER_ROUNDS)
      this.#lateRounds = 0;
    else if (this.#quietRounds === 0) this.#lateRounds++;
    if (this.#quietRounds === QUIET_ROUNDS) this.#unreadRounds = ROUNDS_PER_READING;
    if (this.#rules !== "closed") return this.#unreadRounds >= ROUNDS_PER_READING;
    return this.#quietRounds === 0 || this.#unreadRounds >= QUIET_ROUNDS;
  }

  noteReading(looksClosed: boolean): void {
    this.#unreadRounds = 0;
    this.#looksClosed = looksClosed;
    if (!looksClosed) this.#rules = "open";
    else if (this.#rules === "open") this.#rules = "closed";
    else if (this.#lateRounds >= DISPROVING_ROUNDS) this.#rules = "passable";
  }

  /** True if the rules have looked open, and no requests have disproved a reading since. */
  get wasOpen(): boolean {
    return this.#rules !== "passable";
  }

  /** True if the rules always looked closed, and no request has come through yet. */
  get mayKeepVisitorsOut(): boolean {
    return this.#looksClosed && !this.wasOpen && this.#quietRounds === Number.POSITIVE_INFINITY;
  }

  get keepsVisitorsOut(): boolean {
    return this.#rules === "closed" && this.#quietRounds >= QUIET_ROUNDS;
  }
}
