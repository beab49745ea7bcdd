/** Decides whether the holder of a certificate may make a request, and may keep its connection. */
import {
  type CheckedLogin,
  isReduced,
  UNCONFIRMED_MS,
  waitsText,
} from "../../../shared/features/access/api.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { sh } from "../../../shared/util/command-line.ts";

export const REMOVED = "this login was removed. Ask an admin for a new one";

/** Returns why a certificate with this key no longer stands for the login, if so. */
export function refusalOf(
  login: CheckedLogin,
  keyDigest: string,
  now: Instant,
): string | undefined {
  const { Name, ExpiresAt, KeyDigest = keyDigest } = login;
  if (KeyDigest !== keyDigest) {
    return `the login ${Name} has a newer certificate. Give its file to \`skep login\``;
  }
  if (Date.parse(ExpiresAt) > now) return login.Waits ? waitsText(Name) : undefined;
  const renew = sh`skep access update ${Name} --expires 90d`;
  return `the login ${Name} has expired. An admin renews it: ${renew}`;
}

/** What one connection knows about its login. */
export class Standing {
  readonly #keyDigest: string;
  #known: CheckedLogin | undefined;
  #confirmedMs: Instant;
  #hasLostRights = false;

  constructor(keyDigest: string, now: Instant) {
    this.#keyDigest = keyDigest;
    this.#confirmedMs = now;
  }

  /** Takes the manager's newest answer; undefined if the login was removed. */
  note(login: CheckedLogin | undefined, now: Instant): void {
    const before = this.#known;
    this.#hasLostRights ||=
      login === undefined || (before !== undefined && isReduced(before, login));
    this.#known = login;
    if (login?.Confirmed === true) this.#confirmedMs = now;
  }

  /** An admin's connection outlasts a lost quorum, since somebody has to repair the cluster. */
  isOver(now: Instant): boolean {
    const login = this.#known;
    if (this.#hasLostRights) return true;
    if (login !== undefined && refusalOf(login, this.#keyDigest, now) !== undefined) return true;
    return login?.Role !== "admin" && now - this.#confirmedMs >= UNCONFIRMED_MS;
  }
}
