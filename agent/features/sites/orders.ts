/**
 * Parses the orders of an edge. They come from the leader or from a file, and their text ends up in
 * HAProxy's configuration and commands.
 */

import type { Rows } from "../../../shared/domain/topic.ts";
import { MAX_WAIT_MS } from "../../../shared/features/sites/application-labels.ts";
import type { CertificateOrder } from "../../../shared/features/sites/certificates-topic.ts";
import { parseOrigin } from "../../../shared/features/sites/exception-labels.ts";
import { type HostName, parseHostName } from "../../../shared/features/sites/host-name.ts";
import { type Network, parseNetwork } from "../../../shared/features/sites/network-list.ts";
import { type HttpRoute, parseRoutePath } from "../../../shared/features/sites/route.ts";
import { MAX_PERIOD_MS, MAX_REQUESTS } from "../../../shared/features/sites/rule-labels.ts";
import type { EntryRules, SitesOrder } from "../../../shared/features/sites/sites-topic.ts";
import { parseTrust } from "../../../shared/features/sites/trust.ts";
import {
  boolean,
  choice,
  conform,
  integer,
  list,
  object,
  refuse,
  show,
  string,
  type TypeOf,
} from "../../../shared/util/document.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";

/** A part is undefined while it is unknown. What HAProxy has of that part stays in force. */
export interface Orders {
  readonly sites: Rows<SitesOrder> | undefined;
  readonly certificates: Rows<CertificateOrder> | undefined;
  /** True while the edge is about to stop. leaving.ts decides that. */
  readonly isLeaving?: boolean;
}

const TARGET = object({ port: integer(1, 65_535), protocol: choice("http", "h2c") });

const RULES = object({
  allow: list(string),
  users: list(string),
  except: list(string),
  origins: list(string),
  cookies: object({ salt: string, digests: list(string) }),
  rate: object({ requests: integer(1, MAX_REQUESTS), periodMs: integer(1_000, MAX_PERIOD_MS) }),
});

const SITES_ROW = object({
  kind: choice("site", "protected", "settings"),
  rules: RULES,
  id: string,
  name: string,
  routes: list(object({ host: string, path: string, ...TARGET.fields })),
  redirects: list(object({ host: string, to: string })),
  canary: object({ tasks: list(string), percent: integer(0, 100) }),
  detours: list(object({ tasks: list(string), ...TARGET.fields, instead: TARGET })),
  sticky: boolean,
  newVersion: object({ after: integer(0, Number.MAX_SAFE_INTEGER), tasks: list(string) }),
  trial: object({ new: list(string), old: list(string), isComparing: boolean }),
  strips: boolean,
  waitMs: integer(1, MAX_WAIT_MS),
  lost: list(string),
  scales: boolean,
  rests: boolean,
  wakes: boolean,
  holds: boolean,
  accessLog: boolean,
  autolock: boolean,
  trust: object({ networks: list(string), header: string, proxyProtocol: boolean }),
});

const CERTIFICATES_ROW = object({
  kind: choice("certificate", "challenge"),
  hosts: list(string),
  chainPem: string,
  keyPem: string,
  digest: string,
  thumbprint: string,
});

/** A blank line would end a command's payload, and HAProxy would run the lines after it. */
const PEM = /^(?:-----BEGIN [A-Z ]+-----\n(?:[A-Za-z0-9+/=]+\n)+-----END [A-Z ]+-----\n)+$/;

/**
 * Returns a parser of whole tables, which leaves out a bad row. A row that is the same object as
 * before keeps its parsed value, so that later steps see by identity what has changed.
 */
export function rowsParser<Order>(
  parse: (document: unknown, key: string) => Order,
  onSkipped: (key: string, reason: string) => void,
): (rows: Rows<unknown>) => Rows<Order> {
  let known = new Map<unknown, Order | undefined>();
  const attempt = (row: unknown, key: string): Order | undefined => {
    try {
      return parse(row, key);
    } catch (error) {
      onSkipped(key, messageOf(error));
      return undefined;
    }
  };
  return (rows) => {
    const before = known;
    known = new Map();
    const parsed = new Map<string, Order>();
    for (const [key, row] of rows) {
      const order = before.has(row) ? before.get(row) : attempt(row, key);
      known.set(row, order);
      if (order !== undefined) parsed.set(key, order);
    }
    return parsed;
  };
}

export function parseSitesOrder(document: unknown, key: string): SitesOrder {
  const row = conform(document, SITES_ROW, key);
  if (present(row.kind, "kind") === "settings") {
    const { accessLog = false, autolock = true, trust } = row;
    return { kind: "settings", accessLog, autolock, ...(trust && { trust: parseTrust(trust) }) };
  }
  const { tasks = [], percent } = row.canary ?? {};
  const isOpen = row.kind === "site" && row.rules === undefined;
  return {
    ...(isOpen ? { kind: "site" } : { kind: "protected", rules: rulesOf(row.rules) }),
    id: matching(row.id, /^[\w-]{1,64}$/, "id", "an id") as ServiceId,
    name: present(row.name, "name"),
    routes: (row.routes ?? []).map(({ host, path = "", ...target }) => ({
      host: hostOf(host),
      path: parseRoutePath(path) ?? refuse("path", `${show(path)}: expected a path`),
      ...targetOf(target),
    })),
    redirects: (row.redirects ?? []).map(({ host, to }) => ({
      host: hostOf(host),
      to: hostOf(to),
    })),
    ...(percent !== undefined && { canary: { tasks: tasks as readonly TaskId[], percent } }),
    ...(row.detours && {
      detours: row.detours.map(({ tasks: ids = [], instead, ...target }) => ({
        tasks: ids as readonly TaskId[],
        ...targetOf(target),
        ...(instead && { instead: targetOf(instead) }),
      })),
    }),
    ...(row.sticky && { sticky: true }),
    ...(row.newVersion && {
      newVersion: {
        after: row.newVersion.after ?? 0,
        tasks: (row.newVersion.tasks ?? []) as readonly TaskId[],
      },
    }),
    ...(row.trial && {
      trial: {
        new: (row.trial.new ?? []) as readonly TaskId[],
        old: (row.trial.old ?? []) as readonly TaskId[],
        ...(row.trial.isComparing && { isComparing: true }),
      },
    }),
    ...(row.strips && { strips: true }),
    ...(row.waitMs !== undefined && { waitMs: row.waitMs }),
    ...(row.lost && { lost: row.lost as readonly TaskId[] }),
    ...(row.scales && { scales: true }),
    ...(row.rests && { rests: true }),
    wakes: row.wakes ?? false,
    holds: row.holds ?? false,
  };
}

function rulesOf(rules: TypeOf<typeof RULES> = {}): EntryRules {
  const { allow, users, rate, except, origins, cookies } = rules;
  if (!allow && !users && !rate) refuse("rules", "expected a rule that this edge knows");
  const networksOf = (texts: readonly string[], field: string): readonly Network[] =>
    texts.map((one) => parseNetwork(one) ?? refuse(field, `${show(one)}: expected a network`));
  const digestsOf = (texts: readonly string[], field: string): readonly string[] =>
    texts.map((one) => matching(one, /^[0-9A-F]{64}$/, field, "a digest"));
  return {
    ...(allow && { allow: networksOf(allow, "allow") }),
    ...(users && { users: digestsOf(users, "users") }),
    ...(except && { except: networksOf(except, "except") }),
    ...(origins && {
      origins: origins.map(
        (one) => parseOrigin(one) ?? refuse("origins", `${show(one)}: expected an origin`),
      ),
    }),
    ...(cookies && {
      cookies: {
        salt: matching(cookies.salt, /^[0-9A-Za-z]{64}$/, "salt", "64 letters and digits"),
        digests: digestsOf(cookies.digests ?? [], "digests"),
      },
    }),
    ...(rate && {
      rate: {
        requests: present(rate.requests, "requests"),
        periodMs: present(rate.periodMs, "periodMs"),
      },
    }),
  };
}

function targetOf({ port, protocol }: TypeOf<typeof TARGET>): Pick<HttpRoute, "port" | "protocol"> {
  return { port: present(port, "port"), protocol: present(protocol, "protocol") };
}

export function parseCertificateOrder(document: unknown, key: string): CertificateOrder {
  const row = conform(document, CERTIFICATES_ROW, key);
  if (present(row.kind, "kind") === "challenge") {
    const thumbprint = matching(row.thumbprint, /^[\w-]{43}$/, "thumbprint", "a thumbprint");
    return { kind: "challenge", thumbprint };
  }
  return {
    kind: "certificate",
    hosts: (row.hosts ?? []).map(hostOf),
    chainPem: pemOf(row.chainPem, "chainPem"),
    keyPem: pemOf(row.keyPem, "keyPem"),
    digest: matching(row.digest, /^[0-9a-f]{64}$/, "digest", "a SHA-256 digest"),
  };
}

function present<Value>(value: Value | undefined, field: string): Value {
  return value ?? refuse(field, "expected a value");
}

function matching(text = "", pattern: RegExp, field: string, expected: string): string {
  return pattern.test(text) ? text : refuse(field, `${show(text)}: expected ${expected}`);
}

function hostOf(text = ""): HostName {
  return parseHostName(text) ?? refuse("host", `${show(text)}: expected a host name`);
}

/** The refusal does not show the text, which may be a key. */
function pemOf(text = "", field: string): string {
  const pem = `${text.trimEnd()}\n`;
  return PEM.test(pem) ? pem : refuse(field, "expected PEM blocks without blank lines");
}
