/** The logins of `skep ui`: each address that it prints lets one browser in. */
import { createHash, randomBytes } from "node:crypto";
import type { AccessRole } from "../../domain/objects.ts";
import type { Clock } from "../../util/clock.ts";
import { ClusterError } from "../../util/errors.ts";
import type { Login, Logins } from "./logins.ts";

const SESSION_MS = 24 * 3_600_000;
const MAX_SESSIONS = 100;
const NEVER = new AbortController().signal;

export interface OneTimeLoginsOptions {
  readonly clock: Clock;
  /** The default is admin. */
  readonly role?: AccessRole | undefined;
  /** Called when the token was used and replaced. */
  readonly renewed: () => void;
}

export class OneTimeLogins implements Logins {
  readonly #options: OneTimeLoginsOptions;
  /** By digest. */
  readonly #sessions = new Map<string, { readonly login: Login; readonly end: () => void }>();
  #token: string = newSecret();

  constructor(options: OneTimeLoginsOptions) {
    this.#options = options;
  }

  /** For the next browser. */
  get token(): string {
    return this.#token;
  }

  async begin(token: string): ReturnType<Logins["begin"]> {
    if (digestOf(token) !== digestOf(this.#token)) return undefined;
    this.#token = newSecret();
    const session = newSecret();
    const login = this.#open(digestOf(session));
    this.#options.renewed();
    return { session, login };
  }

  async find(session: string): Promise<Login | undefined> {
    return this.#sessions.get(digestOf(session))?.login;
  }

  close(): void {
    for (const { end } of this.#sessions.values()) end();
  }

  #open(digest: string): Login {
    const { clock } = this.#options;
    const over = new AbortController();
    const end = (): void => {
      timer.cancel();
      this.#sessions.delete(digest);
      over.abort(new ClusterError("UNAUTHENTICATED", "this login has ended"));
    };
    const timer = clock.after(SESSION_MS, end);
    const [oldest] = this.#sessions.values();
    if (this.#sessions.size >= MAX_SESSIONS) oldest?.end();
    const login: Login = {
      name: "skep ui",
      identity: { kind: "admin" },
      role: this.#options.role ?? "admin",
      expiresMs: clock.now() + SESSION_MS,
      over: over.signal,
      unconfirmed: NEVER,
    };
    this.#sessions.set(digest, { login, end });
    return login;
  }
}

function newSecret(): string {
  return randomBytes(32).toString("base64url");
}

/** Secrets are compared by digest, so that the time it takes tells nothing about them. */
export function digestOf(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}
