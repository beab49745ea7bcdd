/**
 * A grant lets a login with the role `deploy` use something that reaches beyond its stacks. It is
 * stored as `KIND=VALUE`, with the login or with a stack, and each kind is an option of `skep access`.
 */

import { refuse, show } from "../../util/document.ts";
import { plainPath } from "../../util/plain-path.ts";
import { parseHostName, respellHostName } from "../sites/host-name.ts";

interface GrantKind {
  /** Names the option's value in the help. */
  readonly value: string;
  readonly about: string;
  /** Says what `clean` accepts. */
  readonly expected: string;
  /** Returns the spelling to store, or undefined for a bad value. */
  readonly clean: (typed: string) => string | undefined;
  /** True if a granted value includes another value. Each value includes itself anyway. */
  readonly covers?: (granted: string, needed: string) => boolean;
  /** Matches the values with which a team could become root on a node. */
  readonly root?: RegExp;
}

const ALLOWANCES = [
  ...["privileged", "process", "unconfined", "namespaces", "kernel"],
  ...["volume-options", "image-mounts", "network-options", "shared-names"],
] as const;

/** The values of the grant `allow`. docs/guides/teams.md says what each one covers. */
export type Allowance = (typeof ALLOWANCES)[number];

/** Ends a path or a volume that may be mounted only for reading. */
export const READ_ONLY = ":ro";

function matching(form: RegExp, respell = (typed: string): string => typed): GrantKind["clean"] {
  return (typed) => (form.test(respell(typed)) ? respell(typed) : undefined);
}

const lower = (typed: string): string => typed.toLowerCase();
const coversReading = (granted: string, needed: string): boolean => granted + READ_ONLY === needed;

function named(kind: string, about: string): GrantKind {
  const clean = matching(/^[a-zA-Z0-9][\w.-]{0,254}$/);
  return { value: "NAME", about, expected: `the name of a ${kind}`, clean };
}

function parsePorts(text: string): { first: number; last: number; protocol: string } | undefined {
  const [, from, to = from, protocol = ""] =
    /^([1-9]\d*)(?:-([1-9]\d*))?(?:\/(tcp|udp|sctp))?$/.exec(text) ?? [];
  const [first, last] = [Number(from), Number(to)];
  return first <= last && last <= 65_535 ? { first, last, protocol } : undefined;
}

function cleanPath(typed: string): string | undefined {
  const suffix = typed.endsWith(READ_ONLY) ? READ_ONLY : "";
  const path = typed.replace(/:r[ow]$/, "");
  return /^\/[^\p{C}*]*$/u.test(path) ? plainPath(path) + suffix : undefined;
}

/** These hold keys, disks or sockets, so reading them is enough. */
const KEY_PATHS =
  "(?:|etc|home|var|var/lib|(?:root|dev|proc|run|etc/(?:ssh|shadow)|var/lib/(?:docker|container[ds]|skep))(?:/.*)?)";
/** Root runs what is written there. */
const PROGRAM_PATHS = "(?:etc|usr|s?bin|lib(?:32|64)?|boot|sys|var/spool)(?:/.*)?";

export const GRANT_KINDS: Readonly<Record<string, GrantKind>> = {
  host: {
    value: "HOST",
    about: "serve this host over HTTPS; *.example.com covers the names below it",
    expected: "a host like shop.example.com or *.shop.example.com",
    clean: (typed) => parseHostName(respellHostName(typed)),
    covers: (granted, needed) => granted.startsWith("*.") && needed.endsWith(granted.slice(1)),
  },
  port: {
    value: "PORT",
    about: "publish this port or range, like 8080 or 9000-9010/udp; auto: ports that Skep chooses",
    expected: "a port like 8080, a range like 9000-9010/udp, or auto",
    clean: (typed) =>
      parsePorts(lower(typed)) || /^auto$/i.test(typed) ? lower(typed) : undefined,
    covers: (granted, needed) => {
      const [range, port] = [parsePorts(granted), parsePorts(needed)];
      if (range === undefined || port === undefined) return false;
      const isInRange = range.first <= port.first && port.last <= range.last;
      return isInRange && ["", port.protocol].includes(range.protocol);
    },
  },
  path: {
    value: "PATH[:ro]",
    about: "bind exactly this path of the nodes",
    expected: "an absolute path without *, like /srv/shop or /etc/localtime:ro",
    clean: cleanPath,
    covers: coversReading,
    root: new RegExp(`^/(?:${KEY_PATHS}(?::ro)?|${PROGRAM_PATHS}(?<!:ro))$`),
  },
  socket: {
    value: "read|full",
    about: "give tasks the Docker API: that of skep.api=read, or all of it, which is root",
    expected: "read or full",
    clean: matching(/^(?:read|full)$/, lower),
    covers: (granted) => granted === "full",
    root: /^full$/,
  },
  device: {
    value: "DEVICE",
    about: "use this device: a path, a CDI name, gpu, or the kind of a generic resource",
    expected: "a device like /dev/dri, vendor.com/class=name or gpu",
    clean: matching(/^[^\p{C}\s,*]+$/u, (typed) =>
      typed.includes("/") ? typed.replace(/(?<=.)\/$/, "") : lower(typed),
    ),
    root: /^\/dev(?:$|\/(?:(?:[shv]|xv)d[a-z]|nvme|mmcblk|dm-|md|loop|mapper|disk|k?mem|port))/,
  },
  capability: {
    value: "NAME",
    about: "add this capability, like NET_ADMIN",
    expected: "a capability like NET_ADMIN, or ALL",
    clean: matching(/^[A-Z_]+$/, (typed) => typed.toUpperCase().replace(/^CAP_/, "")),
    covers: (granted) => granted === "ALL",
    root: /^(?!(?:NET_\w+|IPC_\w+|SYS_NICE|SYS_RESOURCE|LEASE|WAKE_ALARM|BLOCK_SUSPEND)$)/,
  },
  allow: {
    value: "WHAT",
    about: `use one of these: ${ALLOWANCES.join(", ")}`,
    expected: `one of ${ALLOWANCES.join(", ")}`,
    clean: (typed) => ALLOWANCES.find((word) => word === lower(typed)),
    root: /^(?:privileged|process|unconfined|namespaces|volume-options)$/,
  },
  network: named("network", "join this network of another stack, or host or bridge"),
  secret: named("secret", "read this secret of another stack"),
  config: named("config", "read this config of another stack"),
  volume: {
    value: "NAME[:ro]",
    about: "mount this volume of another stack",
    expected: "the name of a volume, with or without :ro",
    clean: matching(/^[a-zA-Z0-9#][\w.#-]{0,254}(?::ro)?$/),
    covers: coversReading,
  },
  service: named("service", "wait for this service of another stack"),
  certificate: named("secret", "serve its hosts with this secret's certificate, but not read it"),
  backup: {
    ...named(
      "secret, or own",
      "back up with this secret, but not read it; own: to any URL or folder that its own secrets name",
    ),
    root: /^own$/,
  },
  signal: {
    value: "HOST",
    about: "scale by the Redis or Prometheus at this host, or of this service of another stack",
    expected: "a host name, an IP address or the name of a service",
    clean: matching(/^[\w:][\w.:-]{0,252}$/, lower),
  },
  "log-driver": {
    value: "NAME",
    about: "log with this driver and any options of it",
    expected: "a driver like syslog, or default",
    clean: matching(/^\w[\w./:@-]{0,254}$/),
  },
  label: {
    value: "PROGRAM",
    about: "set the labels that this program acts on: traefik, caddy, ofelia or docker",
    expected: "traefik, caddy, ofelia or docker",
    clean: matching(/^(?:traefik|caddy|ofelia|docker)$/, lower),
    root: /^ofelia$/,
  },
  previews: {
    ...named(
      "stack",
      "deploy and remove previews of this stack, and read the values and data in them",
    ),
    value: "STACK",
  },
};

/** The other kinds would give a preview another stack's visitors, backups or previews. */
export const PREVIEW_GRANT_KINDS: readonly string[] = Object.keys(GRANT_KINDS).filter(
  (kind) => !["host", "port", "certificate", "backup", "previews"].includes(kind),
);

export function splitGrant(grant: string): readonly [kind: string, value: string] {
  const at = grant.indexOf("=");
  return [grant.slice(0, at), grant.slice(at + 1)];
}

/** True if one of the grants is the needed one, or includes it. */
export function isGranted(grants: readonly string[], needed: string): boolean {
  const [kind, value] = splitGrant(needed);
  return grants.some((grant) => {
    const [its, granted] = splitGrant(grant);
    return its === kind && (granted === value || GRANT_KINDS[kind]?.covers?.(granted, value));
  });
}

/** Returns the grant as an option for a shell, like `--host '*.example.com'`. */
export function grantOption(grant: string): string {
  const [kind, value] = splitGrant(grant);
  return `--${kind} ${/^[\w./:=-]+$/.test(value) ? value : `'${value.replaceAll("'", "'\\''")}'`}`;
}

/** Returns a sentence that names those of the grants that are root, or undefined. */
export function rootWarning(grants: readonly string[]): string | undefined {
  const roots = grants.filter((grant) => {
    const [kind, value] = splitGrant(grant);
    return GRANT_KINDS[kind]?.root?.test(value);
  });
  if (roots.length === 0) return undefined;
  return `Whoever has ${roots.map(grantOption).join(" or ")} can become root on the nodes`;
}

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
