/**
 * Writes the files with which an HAProxy starts. The configuration names no site: hosts and paths
 * are in maps, and the backends are numbered, because HAProxy can't add one while it runs.
 */
import { HTTP_PORT, HTTPS_PORT } from "../../../../shared/features/sites/route.ts";
import { type CertificateFile, REDIRECT, shortHash } from "../wanted.ts";
import { CERTIFICATE_LIST, lineOf, MAPS, type MapName } from "./commands.ts";

export const CONFIGURATION_FILE = "haproxy.cfg";
const FALLBACK_FILE = "fallback.pem";
/** This socket lies in the jail. Through it, an old process passes requests to the new one. */
const HANDOVER_SOCKET = "handover.sock";

export interface Ports {
  readonly http: number;
  readonly https: number;
}

export const STANDARD_PORTS: Ports = { http: HTTP_PORT, https: HTTPS_PORT };

/** What only a reload can change. */
export interface Frame {
  /** Changes when the program's file is replaced. */
  readonly programId: string;
  /** The process gives up root for this user, once it has its ports. */
  readonly user: { readonly uid: number; readonly gid: number };
  readonly adminSocket: string;
  /** A folder of sockets that becomes the root of the process's file system. */
  readonly jail: string;
  /** The addresses to listen on, such as `0.0.0.0` and `[::]`. */
  readonly addresses: readonly string[];
  readonly ports: Ports;
  /** The ports that the process listens on. Another program has the others. */
  readonly openPorts: readonly number[];
  readonly threads: number;
  readonly backendCount: number;
}

/** What a running process tells of its frame. */
export interface FrameSummary extends Pick<Frame, "openPorts" | "backendCount"> {
  readonly digest: string;
}

/** What the socket can change. */
export interface Content {
  readonly maps: Readonly<Record<MapName, ReadonlyMap<string, string>>>;
  /** Holds each server's name and options, by backend. */
  readonly servers: ReadonlyMap<string, readonly (readonly string[])[]>;
  readonly certificates: readonly CertificateFile[];
}

/** The keys of the map `settings`. */
export const SETTING = { thumbprint: "thumbprint", accessLog: "access-log" } as const;

/** The upper bounds of the histogram of response times. The last bucket has none. */
export const RESPONSE_BOUNDS_MS: readonly number[] = [
  5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000,
];
const BUCKETS_A_BACKEND = 16;
/** The frontends and the backends that serve no site have lower ids. */
const FIRST_BACKEND_ID = 100;

export const backendName = (index: number): string => `b${index}`;

/** Reads a key of the stick table `responses`. */
export function readResponseKey(key: number): { backend: string; bucket: number } {
  const id = Math.floor(key / BUCKETS_A_BACKEND);
  return { backend: backendName(id - FIRST_BACKEND_ID), bucket: key % BUCKETS_A_BACKEND };
}

/** The digest also covers this file's own text, so a new version of Skep reloads if it differs. */
export function digestOf(frame: Frame): string {
  return shortHash(`${frame.programId} ${frame.backendCount} ${fixedPart(frame, "")}`);
}

export function readSummary(description: string): FrameSummary {
  const [, digest = "", ports = "", count = "0"] =
    /^skep (\w+) ports=([\d,]+) backends=(\d+)$/.exec(description) ?? [];
  const openPorts = ports === "" ? [] : ports.split(",").map(Number);
  return { digest, openPorts, backendCount: Number(count) };
}

/** @param fallbackPem serves the hosts that have no certificate */
export function filesOf(frame: Frame, content: Content, fallbackPem: string): Map<string, string> {
  const { openPorts, backendCount } = frame;
  const description = `skep ${digestOf(frame)} ports=${openPorts} backends=${backendCount}`;
  const backends = Array.from({ length: backendCount }, (_, index) => {
    const name = backendName(index);
    const servers = (content.servers.get(name) ?? []).map((words) => lineOf("server", ...words));
    return [`backend ${name}`, `id ${FIRST_BACKEND_ID + index}`, ...servers].join("\n  ");
  });
  const buckets = [...RESPONSE_BOUNDS_MS.map((bound) => `:${bound}`), "0:"];
  const listed = content.certificates.map(({ name, hosts }) => lineOf(name, ...hosts));
  return new Map([
    [CONFIGURATION_FILE, textOf([fixedPart(frame, description), ...backends])],
    ...MAPS.map((map): [string, string] => [
      `${map}.map`,
      textOf([...content.maps[map]].map((entry) => lineOf(...entry))),
    ]),
    ["buckets.map", textOf(buckets.map((range, bucket) => `${range} ${bucket}`))],
    // The first certificate is the default, and the filter keeps it from claiming any name.
    [CERTIFICATE_LIST, textOf([`${FALLBACK_FILE} !*`, ...listed])],
    [FALLBACK_FILE, fallbackPem],
    ...content.certificates.map(({ name, pem }): [string, string] => [name, pem]),
  ]);
}

function textOf(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}

/** Quotes a path of the operator's choice. Nothing is special between single quotes. */
function quoted(path: string): string {
  return `'${path.replaceAll("'", "'\\''")}'`;
}

function fixedPart(frame: Frame, description: string): string {
  const sections = [globalSection(frame, description), DEFAULTS, httpsFrontend(frame)];
  if (frame.openPorts.includes(frame.ports.http)) sections.push(httpFrontend(frame));
  return [...sections, ownBackends()].join("\n");
}

function globalSection({ user, jail, adminSocket, threads }: Frame, description: string): string {
  return `global
  description ${description}
  chroot ${quoted(jail)}
  uid ${user.uid}
  gid ${user.gid}
  nbthread ${threads}
  # HAProxy sizes its tables by the limit on open files, which systemd sets to a million.
  fd-hard-limit 131072
  # With SO_REUSEPORT, another HAProxy could share the ports unnoticed.
  noreuseport
  # Most clients resume their sessions from tickets, which need no cache.
  tune.ssl.cachesize 5000
  max-spread-checks 100ms
  stats socket ${quoted(adminSocket)} mode 600 level admin expose-fd listeners
  stats timeout 24d

ring access
  format raw
  maxlen 2048
  size 1048576
`;
}

export const NOT_READY_PAGE =
  "503 Service Unavailable\nThis site is not ready. Try again in a moment.\n";

const DEFAULTS = `defaults
  mode http
  balance roundrobin
  # A failed connect goes to another task. A request that was sent is never sent again.
  retries 5
  option redispatch 1
  option abortonclose
  # During a reload, a client's idle connection gets one more answer before it is closed.
  option idle-close-on-response
  timeout connect 1s
  timeout check 1s
  timeout http-request 20s
  timeout http-keep-alive 75s
  timeout client-fin 30s
  # Streams and WebSockets may be silent for long. TCP's probes find the peers that are gone.
  timeout client 1h
  timeout server 1h
  timeout tunnel 24d
  option tcpka
  clitcpka-idle 60s
  clitcpka-intvl 15s
  clitcpka-cnt 4
  srvtcpka-idle 15s
  srvtcpka-intvl 5s
  srvtcpka-cnt 3
  http-error status 503 content-type text/plain hdr retry-after 5 string ${JSON.stringify(NOT_READY_PAGE)}
`;

const SET_HOST = "http-request set-var(txn.host) req.fhdr(host),field(1,:/),rtrim(.),lower";
const HOST = "var(txn.host)";
const WILDCARD = `${HOST},regsub(^[^.]+,*)`;
const NOT_FOUND =
  'http-request return status 404 content-type text/plain string "404 Not Found\\nNo site has this address.\\n"';

const setting = (key: string): string => `str(${key}),map_str(settings.map)`;

function bindOf({ addresses }: Frame, port: number): string {
  return `bind ${addresses.map((address) => `${address}:${port}`).join(",")} v6only`;
}

/** Every rule here runs for every request. */
function httpsFrontend(frame: Frame): string {
  const { user, jail, ports, openPorts } = frame;
  const tls = `ssl crt-list ${CERTIFICATE_LIST} alpn h2,http/1.1`;
  const route = "concat(,txn.path,/),map_beg(routes.map)";
  // Without the port, an unused socket keeps the list of certificates known to HAProxy.
  const listener = openPorts.includes(ports.https)
    ? bindOf(frame, ports.https)
    : `bind ${quoted(`${jail}/unused.sock`)} mode 600`;
  return `frontend https
  ${listener} ${tls}
  bind ${quoted(`${jail}/${HANDOVER_SOCKET}`)} mode 600 uid ${user.uid} accept-proxy
  log ring@access local0
  option dontlognull
  log-format "%ci %b %s %ST %B %Ta %HM %[var(txn.host),url_enc] %[var(txn.path)]"
  tcp-request session set-var-fmt(sess.client) %[src]
  tcp-request session set-var-fmt(sess.forwarded) 'for=%[src];proto=https'
  tcp-request session set-var-fmt(sess.forwarded) 'for="[%[src]]";proto=https' if { var(sess.client) -m sub : }
  http-request set-log-level silent unless { ${setting(SETTING.accessLog)} -m found }
  ${SET_HOST}
  http-request set-var(txn.path) path
  http-request set-var(txn.start) date(0,ms)
  http-request del-header x-forwarded -m beg
  # Some servers read an underscore as a dash.
  http-request del-header x_forwarded -m beg
  http-request del-header x-real-ip
  http-request add-header x-forwarded-for %[var(sess.client)]
  http-request add-header x-forwarded-proto https
  http-request set-header forwarded %[var(sess.forwarded)]
  http-request set-var(txn.backend) ${HOST},${route}
  http-response set-var(txn.bucket) date(0,ms),sub(txn.start),map_int_int(buckets.map)
  http-response track-sc0 be_id,mul(${BUCKETS_A_BACKEND}),add(txn.bucket) table responses
  # The servers of a process that is stopping can't be changed, so its last requests move on.
  use_backend successor if { stopping }
  use_backend %[var(txn.backend)] if { var(txn.backend) -m found }
  use_backend %[${WILDCARD},${route}]
  default_backend unknown
`;
}

function httpFrontend(frame: Frame): string {
  const thumbprint = setting(SETTING.thumbprint);
  const answer = `content-type text/plain lf-string "%[path,field(4,/)].%[${thumbprint}]"`;
  return `frontend http
  ${bindOf(frame, frame.ports.http)}
  acl routed ${HOST},map_str(hosts.map) -m found
  acl routed ${WILDCARD},map_str(hosts.map) -m found
  acl challenge path_reg ^/[.]well-known/acme-challenge/[A-Za-z0-9_-]{1,256}$
  ${SET_HOST}
  ${NOT_FOUND} unless routed
  http-request return status 200 ${answer} if challenge { ${thumbprint} -m found }
  http-request redirect code 308 location https://%[${HOST}]%[pathq]
`;
}

function ownBackends(): string {
  const target = (host: string): string =>
    `http-request set-var(txn.target) ${host},map_str(redirects.map)`;
  return `backend unknown
  # HAProxy knows only the maps that a rule names. skepd keeps each backend's owner in this one.
  http-request set-var(txn.owner) be_name,map_str(backends.map)
  http-request set-var(txn.routed) ${HOST},map_str(hosts.map)
  ${NOT_FOUND}

backend ${REDIRECT}
  ${target(WILDCARD)}
  ${target(HOST)}
  http-request redirect code 308 location https://%[var(txn.target)]%[pathq]

backend successor
  server next unix@/${HANDOVER_SOCKET} send-proxy-v2 proto h2 ws h1

backend responses
  stick-table type integer size 1m store conn_cnt
`;
}
