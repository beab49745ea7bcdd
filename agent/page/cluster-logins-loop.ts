/**
 * The logins to a manager's page: the tokens in the cluster's state. While there are any, this asks
 * the manager for them every two seconds, so that a removed one soon ends on every manager.
 *
 * The session is the token itself: it works on every manager, also behind a load balancer, and
 * after a restart.
 */

import type { Identity } from "../../shared/domain/api/api-caller.ts";
import type { AccessRole } from "../../shared/domain/objects.ts";
import { isReduced, UNCONFIRMED_MS, waitsText } from "../../shared/features/access/api.ts";
import {
  rightsOfToken,
  type UiTokenReport,
  type UiTokens,
} from "../../shared/features/access/ui-tokens.ts";
import type { Login, Logins } from "../../shared/node/page-server/logins.ts";
import { digestOf } from "../../shared/node/page-server/one-time-logins.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { SerialQueue } from "../../shared/node/slots.ts";
import type { Clock, Instant, Timer } from "../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";

export interface ClusterLoginsOptions {
  readonly list: () => Promise<UiTokens>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const REFRESH_MS = 2_000;
/** Bounds what unknown tokens cost the manager. */
const SHARED_MS = 250;

function identityOf({ ID, Role }: UiTokenReport): Identity {
  if (Role === "operator") return { kind: "admin" };
  return Role === "read-only" ? { kind: "reader" } : { kind: "login", accessId: ID };
}

class ClusterLogin implements Login {
  readonly id: string;
  readonly digest: string;
  readonly name: string;
  readonly identity: Identity;
  #token: UiTokenReport;
  #over = new AbortController();
  #unconfirmed = new AbortController();

  constructor(token: UiTokenReport) {
    this.id = token.ID;
    this.digest = token.Digest;
    this.name = token.Name;
    this.identity = identityOf(token);
    this.#token = token;
  }

  get role(): AccessRole {
    return rightsOfToken(this.#token).Role;
  }

  get expiresMs(): Instant {
    return Date.parse(this.#token.ExpiresAt);
  }

  /** Ends what the login has opened, if it has lost a right. The page then connects again. */
  update(token: UiTokenReport): this {
    const [before, after] = [rightsOfToken(this.#token), rightsOfToken(token)];
    this.#token = token;
    if (!isReduced(before, after)) return this;
    const over = this.#over;
    this.#over = new AbortController();
    over.abort(new ClusterError("UNAVAILABLE", "the rights of this login have changed"));
    return this;
  }

  get over(): AbortSignal {
    return this.#over.signal;
  }

  get unconfirmed(): AbortSignal {
    return this.#unconfirmed.signal;
  }

  end(): void {
    const why = "this login has expired or was removed: log in again";
    this.#over.abort(new ClusterError("UNAUTHENTICATED", why));
  }

  confirm(isConfirmed: boolean): void {
    if (isConfirmed && this.unconfirmed.aborted) this.#unconfirmed = new AbortController();
    if (isConfirmed) return;
    const why = "consoles are unavailable until a quorum of managers confirms this login";
    this.#unconfirmed.abort(new ClusterError("UNAVAILABLE", why));
  }
}

export class ClusterLogins implements Logins {
  readonly #options: ClusterLoginsOptions;
  /** By digest. */
  #logins: ReadonlyMap<string, ClusterLogin> = new Map();
  /** These open nothing, and their holders are told why. */
  #waiting: readonly UiTokenReport[] = [];
  #confirmedMs: Instant = 0;
  /** One question at a time, so that an old answer never replaces a newer one. */
  readonly #questions = new SerialQueue();
  #soon: Promise<void> | undefined;
  #timer: Timer | undefined;

  constructor(options: ClusterLoginsOptions) {
    this.#options = options;
  }

  async begin(token: string): ReturnType<Logins["begin"]> {
    const login = await this.find(token);
    return login && { session: token, login };
  }

  async find(session: string): Promise<Login | undefined> {
    const digest = digestOf(session);
    if (!this.#logins.has(digest)) await this.#refreshSoon();
    const waiting = this.#waiting.find(({ Digest }) => Digest === digest);
    if (waiting !== undefined) throw new ClusterError("UNAUTHENTICATED", waitsText(waiting.Name));
    return this.#logins.get(digest);
  }

  /** For a node that is no manager any more. */
  endAll(): void {
    this.#timer?.cancel();
    this.#keep([]);
  }

  /** Requests with unknown tokens share an answer that is newer than they are. */
  #refreshSoon(): Promise<void> {
    this.#soon ??= sleep(this.#options.clock, SHARED_MS).then(() =>
      this.#questions.run(() => {
        // Only now: while the manager is slow, they would queue up before people with a token.
        this.#soon = undefined;
        return this.#ask();
      }),
    );
    return this.#soon;
  }

  async #ask(): Promise<void> {
    const { list, clock } = this.#options;
    try {
      const { Confirmed, Tokens } = await list();
      if (Confirmed) this.#confirmedMs = clock.now();
      const known = new Map([...this.#logins.values()].map((login) => [login.id, login]));
      this.#waiting = Tokens.filter(({ Waits }) => Waits);
      this.#keep(
        Tokens.filter(({ Waits }) => !Waits).map(
          (token) => known.get(token.ID)?.update(token) ?? new ClusterLogin(token),
        ),
      );
    } finally {
      const now = clock.now();
      this.#keep([...this.#logins.values()].filter(({ expiresMs }) => expiresMs > now));
      const isConfirmed = now - this.#confirmedMs < UNCONFIRMED_MS;
      for (const login of this.#logins.values()) login.confirm(isConfirmed);
      this.#timer?.cancel();
      if (this.#logins.size > 0) this.#timer = clock.after(REFRESH_MS, this.#refreshAgain);
    }
  }

  /** Sessions go on while the manager does not answer. */
  readonly #refreshAgain = (): void => {
    this.#questions
      .run(() => this.#ask())
      .catch((error: unknown) => {
        this.#options.logger.debug({ error: messageOf(error) }, "cannot confirm the page's logins");
      });
  };

  #keep(logins: readonly ClusterLogin[]): void {
    const kept = new Set(logins);
    const gone = [...this.#logins.values()].filter((login) => !kept.has(login));
    this.#logins = new Map(logins.map((login) => [login.digest, login]));
    for (const login of gone) login.end();
  }
}
