/**
 * Paces a change that concerns many nodes: some get their assignments, and each acknowledgement
 * lets the next one have its own. Otherwise all would answer at once and pause the leader. A node
 * that waits gets everything that has come for it in one message.
 */

/** At 20 ms to an agent and back, 3,200 nodes a second. */
export const WINDOW = 64;

export class DispatchWindow<Session> {
  readonly #wake: (session: Session) => void;
  /** Oldest first. */
  readonly #waiting = new Set<Session>();
  /** They keep their turn until they use it, although more changes come for them. */
  readonly #released = new Set<Session>();
  readonly #unanswered = new Set<Session>();

  constructor(wake: (session: Session) => void) {
    this.#wake = wake;
  }

  /**
   * Takes the sessions that one log entry concerns, by service. The smallest services overtake
   * those that wait, as far as they fit into one window.
   */
  add(services: Iterable<ReadonlySet<Session>>): void {
    const concerned = new Set<Session>();
    const overtaking = new Set<Session>();
    for (const sessions of [...services].sort((a, b) => a.size - b.size)) {
      for (const session of sessions) concerned.add(session);
      if (concerned.size <= WINDOW) for (const session of sessions) overtaking.add(session);
    }
    for (const session of concerned) {
      if (overtaking.has(session)) this.#release(session);
      else if (!this.#released.has(session)) this.#waiting.add(session);
    }
    this.#advance();
  }

  /** A new session waits for its turn too: all of them come to a new leader at once. */
  opened(session: Session): void {
    this.#waiting.add(session);
    this.#advance();
  }

  /** Whether the session may send its assignments now. Call it only when the session can send. */
  takeTurn(session: Session): boolean {
    this.#released.delete(session);
    return !this.#waiting.has(session);
  }

  answered(session: Session): void {
    if (this.#unanswered.delete(session)) this.#advance();
  }

  closed(session: Session): void {
    this.#waiting.delete(session);
    this.#released.delete(session);
    this.answered(session);
  }

  /** Stops waiting for the answers that are due, so that silent nodes hold up no others. */
  expire(): void {
    this.#unanswered.clear();
    this.#advance();
  }

  #advance(): void {
    for (const session of this.#waiting) {
      if (this.#unanswered.size >= WINDOW) return;
      this.#unanswered.add(session);
      this.#release(session);
    }
  }

  #release(session: Session): void {
    this.#waiting.delete(session);
    this.#released.add(session);
    this.#wake(session);
  }
}
