/** Decides whether a new HAProxy process must start, and what it starts with. */
import type { EdgeReport } from "../../../shared/features/sites/sites-topic.ts";
import type { NetworkService } from "../../network/model.ts";
import { type Content, digestOf, type Frame, type FrameSummary } from "./haproxy/configuration.ts";
import { fitsCommand, missingFiles, type Refusals } from "./plan-certificates.ts";
import { backendCountFor, mapsOf, withNewPools } from "./plan-maps.ts";
import { type PoolView, serverWords, wantedPins, wantedServers } from "./plan-servers.ts";
import { type Pool, poolOf, type Wanted } from "./wanted.ts";

export type Trouble = Pick<EdgeReport, "state" | "problem">;

/** What the machine offers to an HAProxy. */
export interface Machine extends Omit<Frame, "openPorts" | "backendCount"> {
  readonly program: string;
  /** Says for each port that is not the edge's own who has it. */
  readonly takenPorts: ReadonlyMap<number, string>;
}

export interface RunningFacts {
  readonly summary: FrameSummary;
  /** The backends in use, those that only finish their requests too. */
  readonly owners: ReadonlyMap<string, string>;
  readonly certificates: ReadonlySet<string>;
  /** True if an upgrade has replaced a library, such as OpenSSL, that the process has loaded. */
  readonly hasOldLibrary?: boolean;
}

const OLDEST_VERSION = [2, 6] as const;
export const INSTALL_HINT: string = `install the package haproxy, version ${OLDEST_VERSION.join(".")} or later`;

export function isSupported(version: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major > OLDEST_VERSION[0] || (major === OLDEST_VERSION[0] && minor >= OLDEST_VERSION[1]);
}

/** The mesh gives up a port on which a program listens, so HAProxy must not take such a port. */
export function publisherOf(services: Iterable<NetworkService>, port: number): string | undefined {
  for (const { name, ports, boundPorts } of services) {
    const publishes = [...ports, ...boundPorts.flatMap((bound) => bound.ports)].some(
      (one) =>
        one.publishMode === "ingress" && one.protocol === "tcp" && one.publishedPort === port,
    );
    if (publishes) return name;
  }
  return undefined;
}

export function portTrouble({ takenPorts }: Machine): Trouble | undefined {
  if (takenPorts.size === 0) return undefined;
  const problem = [...takenPorts].map(([port, owner]) => `port ${port} is taken by ${owner}`);
  return { state: "port-taken", problem: problem.join(", and ") };
}

/** Returns the frame of the process to start, or undefined if none needs to or can. */
export function planLaunch(
  machine: Machine,
  wanted: Wanted,
  running: RunningFacts | undefined,
  refusals: Refusals,
): Frame | undefined {
  const openPorts = [machine.ports.http, machine.ports.https].filter(
    (port) => !machine.takenPorts.has(port),
  );
  if (openPorts.length === 0) return undefined;
  const frame = { ...machine, openPorts, backendCount: backendCountFor(wanted.pools.size) };
  if (running === undefined) return frame;
  // Only the running process has the keys, and it can't pass them on.
  if (wanted.tls === undefined) return undefined;
  const { backendCount, digest } = running.summary;
  const needed = new Set([...running.owners.values(), ...wanted.pools]).size;
  if (needed > backendCount) {
    return { ...frame, backendCount: backendCountFor(wanted.pools.size, backendCount) };
  }
  const isDue =
    running.hasOldLibrary === true ||
    digestOf({ ...frame, backendCount }) !== digest ||
    !missingFiles(wanted.tls, running.certificates, refusals).every(fitsCommand);
  return isDue ? frame : undefined;
}

/** A new process takes requests at once, so it must start with everything. */
export function contentOf(
  { backendCount }: Frame,
  wanted: Wanted,
  viewOf: (pool: Pool) => PoolView,
  refusals: Refusals,
): Content {
  const backends = withNewPools(new Map(), wanted.pools, backendCount);
  const pins = new Map<string, string>();
  const servers = [...backends].map(([backend, key]) => {
    const view = viewOf(poolOf(key));
    const own = wantedServers(view, []);
    for (const pin of wantedPins(backend, view, own)) pins.set(...pin);
    return [backend, own.map((server) => [server.name, ...serverWords(server)])] as const;
  });
  return {
    maps: mapsOf(wanted, backends, new Map()),
    pins,
    servers: new Map(servers),
    certificates: wanted.tls === undefined ? [] : missingFiles(wanted.tls, new Set(), refusals),
  };
}
