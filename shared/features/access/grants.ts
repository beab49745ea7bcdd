/**
 * A grant lets a login with the role `deploy` use something that reaches beyond its stacks. It is
 * stored as `KIND=VALUE`, and each kind is an option of `skep access create`.
 */
import { refuse, show } from "../../util/document.ts";

interface GrantKind {
  /** Names the option's value in the help. */
  readonly value: string;
  readonly about: string;
  /** Says what `clean` accepts. */
  readonly expected: string;
  /** Returns the spelling to store, or undefined for a bad value. */
  readonly clean: (typed: string) => string | undefined;
}

export const GRANT_KINDS: Readonly<Record<string, GrantKind>> = {
  host: {
    value: "HOST",
    about: "serve this host over HTTPS; *.example.com covers the names below it",
    expected: "a host like shop.example.com or *.shop.example.com",
    clean: (typed) =>
      /^(?:\*\.)?[a-z0-9-]+(?:\.[a-z0-9-]+)*$/i.test(typed) ? typed.toLowerCase() : undefined,
  },
};

/** Returns the spelling to store for `KIND=VALUE`, or refuses it. */
export function parseGrant(text: string): string {
  const at = text.indexOf("=");
  const name = at < 0 ? text : text.slice(0, at);
  const kind = Object.hasOwn(GRANT_KINDS, name) ? GRANT_KINDS[name] : undefined;
  if (kind === undefined) {
    refuse("Grants", `${show(text)}: expected one of ${Object.keys(GRANT_KINDS).join(", ")}`);
  }
  const typed = at < 0 ? "" : text.slice(at + 1).trim();
  const value =
    kind.clean(typed) ?? refuse(`--${name}`, `${show(typed)}: expected ${kind.expected}`);
  return `${name}=${value}`;
}
