/**
 * Writes the files with which an HAProxy starts. The configuration names no site: hosts and paths
 * are in maps, and the backends are numbered, because HAProxy can't add one while it runs.
 */
import { HTTP_PORT, HTTPS_PORT } from "../../../../shared/features/sites/route.ts";
import { type CertificateFile, shortHash } from "../wanted.ts";
import { CERTIFICATE_LIST, lineOf, MAPS, type MapName } from "./commands.ts";
import { BUCKETS_A_BACKEND, httpFrontend, httpsFrontend } from "./frontends.ts";
import { DEFAULTS, globalSection } from "./global.ts";
import { ownBackends } from "./own-backends.ts";
import { SITE_BACKENDS } from "./site-backends.ts";
import { USE_PINNED } from "./sticky.ts";

export const CONFIGURATION_FILE = "haproxy.cfg";
const FALLBACK_FILE = "fallback.pem";

export interface Ports {
  readonly http: number;
  readonly https: number;
}

export const STANDARD_PORTS: Ports = { http: HTTP_PORT, https: HTTPS_PORT };

/** What only a reload can change. */
export interface Frame {
  /** Changes when the program's file is replaced. */
  readonly programId: string;
  readonly version: string;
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
  /** This map follows the servers, and the others follow the orders. */
  readonly pins: ReadonlyMap<string, string>;
  /** Holds each server's name and options, by backend. */
  readonly servers: ReadonlyMap<string, readonly (readonly string[])[]>;
  readonly certificates: readonly CertificateFile[];
}

/** The upper bounds of the histogram of response times. The last bucket has none. */
export const RESPONSE_BOUNDS_MS: readonly number[] = [
  5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000,
];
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
    return [`backend ${name}`, `id ${FIRST_BACKEND_ID + index}`, USE_PINNED, ...servers].join(
      "\n  ",
    );
  });
  const buckets = [...RESPONSE_BOUNDS_MS.map((bound) => `:${bound}`), "0:"];
  const listed = content.certificates.map(({ name, hosts }) => lineOf(name, ...hosts));
  return new Map([
    [CONFIGURATION_FILE, textOf([fixedPart(frame, description), ...backends])],
    ...MAPS.map((map): [string, string] => [
      `${map}.map`,
      textOf([...content.maps[map]].map((entry) => lineOf(...entry))),
    ]),
    ["pins.map", textOf([...content.pins].map((entry) => lineOf(...entry)))],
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

function fixedPart(frame: Frame, description: string): string {
  const sections = [
    globalSection(frame, description),
    `defaults\n  ${DEFAULTS}`,
    httpsFrontend(frame),
  ];
  if (frame.openPorts.includes(frame.ports.http)) sections.push(httpFrontend(frame));
  return [...sections, ownBackends(frame), SITE_BACKENDS].join("\n");
}
