/**
 * Decides from the kernel's counts whether the host turns visitors away before they reach HAProxy,
 * whatever the cause is. A round takes 5 s.
 */

/** The totals of the HTTPS port. */
export interface Handshakes {
  /** The SYN packets that have arrived, before any firewall. */
  readonly asked: number;
  /** The SYN-ACK packets that have left, after all firewalls. */
  readonly answered: number;
}

/** A reading starts a process, so it is rare while the requests keep their pace. */
const ROUNDS_PER_READING = 6;
/** The retransmissions of one connection don't reach this count for so many readings in a row. */
const MIN_UNANSWERED = 3;
const FAILING_READINGS = 4;
/** A failure ends after this many readings without any visitor. */
const QUIET_READINGS = 4;

export class HandshakeWatch {
  #last: Handshakes | undefined;
  #requests = 0;
  #pace = 0;
  #roundsToReading = 0;
  #failing = 0;
  #quiet = 0;

  /** Begins a round. */
  isReadingDue(requests: number): boolean {
    const pace = requests - this.#requests;
    const hasDropped = pace < this.#pace / 2;
    this.#requests = requests;
    this.#pace = pace;
    return --this.#roundsToReading <= 0 || hasDropped;
  }

  noteReading(totals: Handshakes): void {
    const last = this.#last ?? totals;
    this.#last = totals;
    // The totals restart from zero when the firewall is flushed.
    const answered = Math.max(0, totals.answered - last.answered);
    const unanswered = Math.max(0, totals.asked - last.asked - answered);
    this.#quiet = answered + unanswered === 0 ? this.#quiet + 1 : 0;
    if (unanswered > answered && unanswered >= MIN_UNANSWERED) this.#failing++;
    else if (answered > 0 || !this.isFailing || this.#quiet >= QUIET_READINGS) this.#failing = 0;
    const isSuspect = this.isFailing || unanswered > answered / 10;
    this.#roundsToReading = isSuspect ? 1 : ROUNDS_PER_READING;
  }

  /** Drops the failing readings so far, because the firewall may have refused on purpose. */
  excuse(): void {
    this.#failing = 0;
  }

  /** True from the first failing reading on. */
  get isInDoubt(): boolean {
    return this.#failing > 0;
  }

  /** True while most attempts to connect get no answer. */
  get isFailing(): boolean {
    return this.#failing >= FAILING_READINGS;
  }
}
