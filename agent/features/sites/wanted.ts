/** Derives from the orders what every HAProxy of this edge should have, except for the tasks. */

import { createHash } from "node:crypto";
import type { Rows } from "../../../shared/domain/topic.ts";
import type {
  CertificateOrder,
  SiteCertificate,
} from "../../../shared/features/sites/certificates-topic.ts";
import type { HostName } from "../../../shared/features/sites/host-name.ts";
import { prefixOf, ROOT_PATH, type TaskProtocol } from "../../../shared/features/sites/route.ts";
import { sharedHostsOf } from "../../../shared/features/sites/shared-hosts.ts";
import type { SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import type { Trust } from "../../../shared/features/sites/trust.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Branded, ServiceId } from "../../../shared/util/ids.ts";
import type { RouteSettings } from "./haproxy/route-entry.ts";
import type { Orders } from "./orders.ts";
import { routeSettingsOf } from "./route-settings.ts";

/** One port of one service's tasks, as `SERVICE_ID:PORT:PROTOCOL`. It gets a backend of HAProxy. */
export type PoolKey = Branded<string, "PoolKey">;

export interface Pool {
  readonly key: PoolKey;
  readonly serviceId: ServiceId;
  readonly port: number;
  readonly protocol: TaskProtocol;
}

export function poolOf(key: PoolKey): Pool {
  const [serviceId = "", port, protocol] = key.split(":");
  return {
    key,
    serviceId: serviceId as ServiceId,
    port: Number(port),
    protocol: protocol === "h2c" ? "h2c" : "http",
  };
}

/** The backend that answers with redirects. */
export const REDIRECT = "redirect";
/** The backend that answers with 404. */
export const UNKNOWN = "unknown";

export interface RouteTarget {
  readonly key: PoolKey | typeof REDIRECT;
  readonly settings: RouteSettings;
}

/** An entry of HAProxy's list of certificates. Its content never changes under its name. */
export interface CertificateFile {
  /** `ROW-HOSTS-DIGEST.pem`, where the first two parts are hashes. */
  readonly name: string;
  /** The key of the order. */
  readonly row: string;
  readonly hosts: readonly string[];
  readonly pem: string;
}

export interface WantedTls {
  readonly files: readonly CertificateFile[];
  readonly thumbprint: string | undefined;
}

export interface Wanted {
  readonly sites: ReadonlyMap<ServiceId, SiteOrder>;
  /** The sites whose number of tasks follows their load, and those whose update is judged. */
  readonly scaled: readonly ServiceId[];
  readonly pools: ReadonlySet<PoolKey>;
  /** The keys have the form `host/path/`. */
  readonly routes: ReadonlyMap<string, RouteTarget>;
  readonly redirects: ReadonlyMap<HostName, HostName>;
  readonly hosts: ReadonlySet<HostName>;
  /** The hosts that a protected site shares with another site. */
  readonly sharedHosts: ReadonlySet<HostName>;
  readonly accessLog: boolean;
  readonly trust: Trust | undefined;
  /** True while the health path must fail, because the edge is about to stop. */
  readonly isLeaving: boolean;
  /** Undefined while the certificates are unknown. */
  readonly tls: WantedTls | undefined;
}

export function wantedOf(orders: Orders): Wanted {
  const sites = new Map<ServiceId, SiteOrder>();
  const scaled: ServiceId[] = [];
  const pools = new Set<PoolKey>();
  const routes = new Map<string, RouteTarget>();
  const redirects = new Map<HostName, HostName>();
  const hosts = new Set<HostName>();
  let accessLog = false;
  let trust: Trust | undefined;
  for (const order of orders.sites?.values() ?? []) {
    if (order.kind === "settings") {
      ({ accessLog, trust } = order);
      continue;
    }
    sites.set(order.id, order);
    if (order.scales || order.trial) scaled.push(order.id);
    for (const route of cached(routesByOrder, order, () => keyedRoutesOf(order))) {
      pools.add(route.key);
      routes.set(route.prefix, route);
      hosts.add(route.host);
    }
    for (const { host, to } of order.redirects) {
      routes.set(prefixOf(host, ROOT_PATH), { key: REDIRECT, settings: {} });
      redirects.set(host, to);
      hosts.add(host);
    }
  }
  const sharedHosts = sharedHostsOf([...sites.values()]);
  const { certificates: rows, isLeaving = false } = orders;
  const tls = rows && cached(tlsByRows, rows, () => tlsOf(rows));
  return {
    sites,
    scaled,
    pools,
    routes,
    redirects,
    hosts,
    sharedHosts,
    accessLog,
    trust,
    isLeaving,
    tls,
  };
}

interface KeyedRoute extends RouteTarget {
  readonly host: HostName;
  readonly prefix: string;
  readonly key: PoolKey;
}

/** Every change of one site leads to a pass over all of them, which then makes no new strings. */
const routesByOrder: WeakMap<SiteOrder, readonly KeyedRoute[]> = new WeakMap();

function keyedRoutesOf(site: SiteOrder): readonly KeyedRoute[] {
  return site.routes.map((route) => ({
    host: route.host,
    prefix: prefixOf(route.host, route.path),
    key: `${site.id}:${route.port}:${route.protocol}` as PoolKey,
    settings: routeSettingsOf(site, route),
  }));
}

const filesByOrder: WeakMap<SiteCertificate, readonly CertificateFile[]> = new WeakMap();
/** A change of the sites alone keeps this object, so no pass compares the certificates again. */
const tlsByRows: WeakMap<Rows<CertificateOrder>, WantedTls> = new WeakMap();

function tlsOf(certificates: Rows<CertificateOrder>): WantedTls {
  const files: CertificateFile[] = [];
  let thumbprint: string | undefined;
  for (const [row, order] of certificates) {
    if (order.kind === "challenge") thumbprint = order.thumbprint;
    else files.push(...cached(filesByOrder, order, () => filesOf(row, order)));
  }
  return { files, thumbprint };
}

/** An entry's hosts must fit one command, and a wildcard certificate may serve thousands. */
const MAX_HOSTS_BYTES = 8_000;

function filesOf(row: string, order: SiteCertificate): readonly CertificateFile[] {
  const parts: string[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const host of order.hosts) {
    if (bytes > MAX_HOSTS_BYTES) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)?.push(host);
    bytes += host.length + 1;
  }
  const pem = order.chainPem + order.keyPem;
  return parts.map((hosts) => {
    const name = `${shortHash(row)}-${shortHash(hosts.join(" "))}-${order.digest}.pem`;
    return { name, row, hosts, pem };
  });
}

export function shortHash(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

/** Returns undefined for the edge's own certificate, which belongs to no order. */
export function readFileName(name: string): { rowHash: string; digest: string } | undefined {
  const [, rowHash, digest = ""] = /^(\w{16})-\w{16}-(\w{64})\.pem$/.exec(name) ?? [];
  return rowHash === undefined ? undefined : { rowHash, digest };
}
