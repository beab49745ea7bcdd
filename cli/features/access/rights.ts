/** The options that give a login its rights, and the lines that show them. */
import { type Command, Option } from "commander";
import { ACCESS_ROLES, type AccessRole } from "../../../shared/domain/objects.ts";
import {
  grantTexts,
  LOGINS_PATH,
  type LoginSettings,
  type NewLogin,
  type SelfReport,
} from "../../../shared/features/access/api.ts";
import { GRANT_KINDS } from "../../../shared/features/access/grants.ts";
import { formatAge, parseDuration, respellDuration } from "../../../shared/util/duration.ts";
import { type Fact, factLines } from "../../base/output.ts";
import { usageError } from "../../base/units.ts";
import { gather } from "../../context/context.ts";

export interface RightsOptions {
  readonly role?: AccessRole;
  readonly stack?: readonly string[];
  readonly expires?: string;
}

/** For a new login, the role is mandatory, and the lifetime has a default. */
export interface NewRightsOptions extends RightsOptions {
  readonly role: AccessRole;
  readonly expires: string;
}

/** @param expires the default lifetime of a new login; undefined for an update */
export function withRights(command: Command, expires?: string): Command {
  const role = new Option("--role <role>", "What it may do").choices(ACCESS_ROLES);
  command
    .addOption(role.makeOptionMandatory(expires !== undefined))
    .option("--stack <name>", "A stack that it gets; * is all, for read; can be repeated", gather)
    .option("--expires <duration>", "Its lifetime from now, like 8h or 90d", expires);
  return withGrants(command);
}

/** Each kind of grant is an option. Its value can be repeated. */
export function withGrants(
  command: Command,
  suffix: "" | "-rm" = "",
  kinds: readonly string[] = Object.keys(GRANT_KINDS),
): Command {
  for (const [kind, { value, about }] of Object.entries(GRANT_KINDS)) {
    if (!kinds.includes(kind)) continue;
    const help = suffix === "" ? `Grant: ${about}` : `Take a grant of --${kind} away`;
    command.option(`--${kind}${suffix} <${value.toLowerCase()}>`, help, gather);
  }
  return command;
}

export function grantsIn(options: object, suffix: "" | "-rm" = ""): readonly string[] {
  const given = new Map<string, readonly string[]>(Object.entries(options));
  return Object.keys(GRANT_KINDS).flatMap((kind) => {
    const values = given.get(new Option(`--${kind}${suffix}`).attributeName()) ?? [];
    return values.map((value) => `${kind}=${value}`);
  });
}

/** Takes `--stack shop,blog` too. */
export function stacksIn(given: readonly string[] = []): readonly string[] {
  return given.flatMap((text) => text.split(",")).map((name) => name.trim());
}

export function rightsIn(options: NewRightsOptions): Omit<NewLogin, "Name">;
export function rightsIn(options: RightsOptions): LoginSettings;
export function rightsIn(options: RightsOptions): LoginSettings {
  const { role, stack, expires } = options;
  return {
    Role: role,
    Stacks: stacksIn(stack),
    Grants: grantsIn(options),
    LifetimeSeconds: expires === undefined ? undefined : parseSeconds(expires, "--expires"),
  };
}

export function parseSeconds(text: string, flag: string): number {
  const clean = respellDuration(text.trim());
  const ms = typeof clean === "string" ? parseDuration(clean) : undefined;
  if (ms !== undefined && ms >= 1000) return Math.round(ms / 1000);
  const hint = typeof clean === "string" ? "" : `; ${clean.problem}`;
  throw usageError(flag, text, `a duration of at least 1s, like 30m, 8h or 90d${hint}`);
}

export function loginPath(name: string): `${typeof LOGINS_PATH}/${string}` {
  return `${LOGINS_PATH}/${encodeURIComponent(name)}`;
}

export function stacksText({ Role, Stacks }: SelfReport): string {
  return Role === "admin" ? "*" : Stacks.join(", ");
}

export function expiryText(time: string, now: number): string {
  const ms = Date.parse(time) - now;
  const days = Math.round(ms / 86_400_000);
  if (days >= 2) return `in ${days} days`;
  return ms > 0 ? `in ${formatAge(ms)}` : `${formatAge(-ms)} ago`;
}

export function rightsLines(login: SelfReport, now: number, more: readonly Fact[] = []): string {
  const { Name, Role, ExpiresAt } = login;
  return factLines(13, [
    ["Name", Name],
    ["Role", Role],
    ["Stacks", stacksText(login)],
    ["Grants", grantTexts(login).join(", ") || undefined],
    ["Expires", ExpiresAt && `${ExpiresAt.slice(0, 10)}, ${expiryText(ExpiresAt, now)}`],
    ...more,
  ]);
}
