/** The routes of `skep access` and `skep login`, and their documents. */

import { ACCESS_ROLES, type AccessRole } from "../../domain/objects.ts";
import { sh } from "../../util/command-line.ts";
import { isLoopback, parseIpAddress } from "../../util/ip.ts";

export const LOGINS_PATH = "/skep/v1/access/logins";
export const CONFIRM_PATH = "/skep/v1/access/confirm";
export const SELF_PATH = "/skep/v1/access/self";
export const PORT_PATH = "/skep/v1/access/port";
export const OIDC_PATH = "/skep/v1/access/oidc";
export const TASKS_PATH = "/skep/v1/access/tasks";
export const MANAGERS_PATH = "/skep/v1/managers";
/** A request with this header gets it back, with a value that changes when the managers do. */
export const MANAGERS_HEADER = "skep-managers";

export const DEFAULT_ACCESS_PORT = 2378;

export interface LoginRights {
  readonly Role: AccessRole;
  readonly Stacks: readonly string[];
  readonly Grants: readonly string[];
  /** What it has in one stack only, by that stack's name. Absent if its stacks have no grants. */
  readonly StackGrants?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** A caller without a login is an admin, and does not expire. */
export interface SelfReport extends LoginRights {
  readonly Name: string;
  readonly ExpiresAt?: string;
}

export interface SelfAnswer extends SelfReport {
  /** Present while the cluster's setting `careful` is on. A login can't read the cluster's spec. */
  readonly Careful?: true;
}

export interface TrustSettings {
  readonly Issuer: string;
  /** `NAME=VALUE`. A token needs one of the values of each name. A final `*` matches any rest. */
  readonly Claims: readonly string[];
  readonly Audience?: string | undefined;
  readonly CertificateSeconds?: number | undefined;
  /** The issuer's private CA, in PEM. */
  readonly CA?: string | undefined;
}

/** What a client says about a login, when it creates or changes one. */
export interface LoginSettings {
  readonly Role?: AccessRole | undefined;
  /** The login gets these stacks. For the role `read`, `*` means all. */
  readonly Stacks?: readonly string[];
  /** The login gets these grants, like `host=example.com`. */
  readonly Grants?: readonly string[];
  /** The login expires so long from now. */
  readonly LifetimeSeconds?: number | undefined;
  /** A certificate signing request in PEM. The answer has the certificate. */
  readonly CSR?: string;
}

/** A new login has exactly one of `CSR`, `TokenDigest` and `Trust`. */
export interface NewLogin extends LoginSettings {
  readonly Name: string;
  readonly Role: AccessRole;
  readonly LifetimeSeconds: number;
  /** The SHA-256 of a token for the web page, in lower-case hexadecimal digits. */
  readonly TokenDigest?: string;
  /** The CI jobs that may log in with their OIDC token. */
  readonly Trust?: TrustSettings;
}

export interface LoginChange extends LoginSettings {
  readonly RemoveStacks?: readonly string[];
  readonly RemoveGrants?: readonly string[];
}

export interface GrantChange {
  /** The stack gets these grants, like `host=example.com`. */
  readonly Grants?: readonly string[];
  readonly RemoveGrants?: readonly string[];
}

export interface StackGrantsReport {
  readonly Stack: string;
  readonly Grants: readonly string[];
}

export interface LoginReport extends SelfReport {
  readonly ID: string;
  readonly Kind: "certificate" | "page" | "ci";
  readonly CreatedAt: string;
  readonly ExpiresAt: string;
  /** SHA-256 of the public key in its newest certificate. */
  readonly KeyDigest?: string | undefined;
  readonly Trust?: TrustSettings | undefined;
  /** True while it is refused, until `skep access confirm`. */
  readonly Waits?: boolean | undefined;
}

export function waitsText(name: string): string {
  const confirm = sh`skep access confirm`;
  return `the login ${name} waits, since the cluster has gone back to an older state. Root confirms it on a manager: ${confirm}`;
}

export interface CheckedLogin extends LoginReport {
  /** False if no quorum could say whether another manager has changed the login. */
  readonly Confirmed: boolean;
}

/** The answer to a create or an update. */
export interface WrittenLogin {
  readonly Login: LoginReport;
  readonly Warnings: readonly string[];
  /** For the request's `CSR`. */
  readonly Certificate?: string;
  /** The certificate of the logins' CA, in PEM. */
  readonly CA: string;
}

export interface JobLoginRequest {
  /** The job's OIDC token. */
  readonly Token: string;
  /** A certificate signing request in PEM. */
  readonly CSR: string;
  /** Chooses the login, if several trust the job. */
  readonly Name?: string | undefined;
}

/** The answer to a CI job's token. */
export interface JobLogin {
  readonly Login: SelfReport;
  readonly Certificate: string;
  readonly CertificateExpiresAt: string;
}

export interface PortSettings {
  /** The default is the present port, or 2378. */
  readonly Port?: number | undefined;
  /** Adds names or addresses at which clients reach the managers. */
  readonly Names?: readonly string[] | undefined;
  readonly RemoveNames?: readonly string[] | undefined;
  /** Replaces the logins' CA, so that all certificates stop working. */
  readonly NewCA?: boolean | undefined;
}

export interface PortStatus {
  /** Absent while the port is off. */
  readonly Port?: number | undefined;
  readonly Names: readonly string[];
  /** Of the logins' CA. */
  readonly Fingerprint?: string | undefined;
  readonly Managers: readonly ManagerPort[];
}

export interface ManagerPort {
  readonly ID: string;
  readonly Node: string;
  /** Without a port. */
  readonly Address: string;
  readonly State: "listening" | "failed" | "down" | "unknown";
  readonly Error?: string | undefined;
  /** The names and addresses in its certificate. */
  readonly Names: readonly string[];
}

/** The IP addresses in a manager's certificate. The one that the nodes use comes first. */
export function addressesOf({ Address, Names }: ManagerPort): readonly string[] {
  const ips = Names.flatMap((name) => parseIpAddress(name) ?? []);
  return [Address, ...ips.filter((ip) => !isLoopback(ip))];
}

/** Returns each `tcp://HOST:PORT` at which a login may reach a manager. */
export function loginHosts({ Port, Names, Managers }: PortStatus): readonly string[] {
  const names = [
    ...Names.filter((name) => !name.startsWith("*")),
    ...Managers.flatMap(addressesOf),
  ];
  const port = Port ?? DEFAULT_ACCESS_PORT;
  return [...new Set(names)].map(
    (name) => `tcp://${name.includes(":") ? `[${name}]` : name}:${port}`,
  );
}

/** What a manager tells its skepd about the port. */
export interface PortOrder {
  /** False if no quorum could say whether the settings are the newest. */
  readonly Confirmed: boolean;
  /** Absent while the port is off. */
  readonly Open?: {
    readonly Port: number;
    readonly CA: string;
    readonly Certificate: string;
    readonly Names: readonly string[];
    /** Names the settings. */
    readonly Version: string;
  };
}

/**
 * What a limited caller asks of a task: to `read` its output and figures, to `watch` it run, or to
 * enter it. `continue` is any further call of an exec, an attach or a copy, which the audit has.
 */
export const TASK_USES = [
  "read",
  "watch",
  "continue",
  "exec",
  "attach",
  "cp",
  "forward",
  "kill",
] as const;
export type TaskUse = (typeof TASK_USES)[number];

/** How long a login counts as confirmed after a quorum's last answer. Longer than an election. */
export const UNCONFIRMED_MS = 10_000;

/** False for a role that this version does not know. */
export function hasRole(role: AccessRole, least: AccessRole): boolean {
  const needed = ACCESS_ROLES.indexOf(least);
  return needed >= 0 && ACCESS_ROLES.indexOf(role) >= needed;
}

/** Lists the login's own grants, and then those of its stacks, like `host=example.com in shop`. */
export function grantTexts({ Grants, StackGrants = {} }: LoginRights): readonly string[] {
  const ofStacks = Object.entries(StackGrants);
  return [...Grants, ...ofStacks.flatMap(([stack, all]) => all.map((one) => `${one} in ${stack}`))];
}

/** True if `after` lacks something that `before` allows. */
export function isReduced(before: LoginRights, after: LoginRights): boolean {
  if (after.Role === "admin") return false;
  const kept = new Set(grantTexts(after));
  return (
    !hasRole(after.Role, before.Role) ||
    before.Stacks.some((stack) => !after.Stacks.includes(stack)) ||
    grantTexts(before).some((grant) => !kept.has(grant))
  );
}
