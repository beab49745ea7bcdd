/**
 * Finds out who sent a request, and bounds what a login costs. Wrong tokens have no limit: 256
 * random bits cannot be guessed, and a limit would lock out all users behind one address or proxy.
 */
import type { Socket } from "node:net";
import { Allowance } from "../../util/allowance.ts";
import type { Clock } from "../../util/clock.ts";
import { ClusterError } from "../../util/errors.ts";
import type { Logger } from "../../util/logger.ts";
import { RepeatedWarning } from "../../util/repeated-warning.ts";
import type { Login, Logins } from "./logins.ts";
import type { UnknownConnections } from "./unknown-connections.ts";
import { ApiRefusal } from "./upstream.ts";

/** Of all tabs and browsers together. */
const MAX_CALLS = 200;
/** Each is a line in the log. */
const LOGIN_BURST = 30;
const LOGINS_PER_SECOND = 1;

export interface VisitorsOptions {
  readonly logins: Logins;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Throws for a connection that must not log in, whatever its token. */
  readonly admit?: (socket: Socket) => void;
}

export class Visitors {
  readonly #options: VisitorsOptions;
  readonly #unknown: UnknownConnections;
  readonly #refused: RepeatedWarning;
  readonly #begun = new WeakMap<Login, Allowance>();
  readonly #calls = new WeakMap<Login, number>();

  constructor(options: VisitorsOptions, unknown: UnknownConnections) {
    const { logger, clock } = options;
    this.#options = options;
    this.#unknown = unknown;
    this.#refused = new RepeatedWarning(logger, () => clock.now(), "refused a login to the page");
  }

  /** @param token as the client sent it */
  async logIn(
    socket: Socket,
    token: unknown,
  ): Promise<{ readonly session: string; readonly login: Login }> {
    const { logins, clock, admit } = this.#options;
    admit?.(socket);
    const found = typeof token === "string" ? await logins.begin(token) : undefined;
    const begun = this.#require(socket, found);
    const allowance = this.#begun.getOrInsertComputed(
      begun.login,
      () => new Allowance(LOGIN_BURST, LOGINS_PER_SECOND),
    );
    if (allowance.spend(1, clock.now()) > 0) {
      throw new ApiRefusal(429, "this token logs in too often: try again later");
    }
    return begun;
  }

  async identify(socket: Socket, session: string | undefined): Promise<Login> {
    if (session === undefined) throw new ClusterError("UNAUTHENTICATED", "log in first");
    return this.#require(socket, await this.#options.logins.find(session));
  }

  #require<Found>(socket: Socket, found: Found | undefined): Found {
    if (found !== undefined) {
      this.#unknown.knows(socket);
      return found;
    }
    const { remoteAddress: address = "" } = socket;
    this.#refused.warn(address, { address });
    throw new ClusterError("UNAUTHENTICATED", "this login is unknown or has ended: log in again");
  }

  /** @returns must be called when the call has ended */
  beginCall(login: Login): () => void {
    const count = this.#calls.get(login) ?? 0;
    if (count >= MAX_CALLS) {
      throw new ApiRefusal(429, `expected at most ${MAX_CALLS} calls of a login at a time`);
    }
    this.#calls.set(login, count + 1);
    return () => this.#calls.set(login, (this.#calls.get(login) ?? 0) - 1);
  }
}
