/** Who uses the page. */

import type { Identity } from "../../domain/api/api-caller.ts";
import type { AccessRole } from "../../domain/objects.ts";
import type { Instant } from "../../util/clock.ts";

export interface Login {
  /** For the log and for services' histories. */
  readonly name: string;
  readonly role: AccessRole;
  readonly identity: Identity;
  readonly expiresMs: Instant;
  /** Aborts when the login has expired or was revoked. Everything that it opened ends. */
  readonly over: AbortSignal;
  /**
   * Aborts when no quorum could say for a while whether the login still holds. This ends its
   * consoles. Other writes need a quorum anyway, and looking is what people need most then.
   */
  readonly unconfirmed: AbortSignal;
}

export interface Logins {
  /** Exchanges a token for a session; undefined for a wrong one. */
  begin(token: string): Promise<{ readonly session: string; readonly login: Login } | undefined>;
  /** Undefined for a wrong or ended session. */
  find(session: string): Promise<Login | undefined>;
}
