/**
 * Reads the error of a task that has no reason beside it. The patterns are frozen copies of what
 * 0.4.0 wrote. Later releases stored only these texts while a cluster was below feature level 5.
 */

import { cached } from "../../util/cached.ts";
import { parseDuration } from "../../util/duration.ts";
import { parseAfter } from "../labels/start-condition.ts";
import type { ExitReason } from "../task-reasons/container.ts";
import { readEngineError } from "../task-reasons/engine-error.ts";
import type { FilterName, NodeRefusal } from "../task-reasons/placement.ts";
import type { TaskReason } from "../task-reasons/reason.ts";

const MB = 1e6;

const REFUSALS: readonly (readonly [RegExp, FilterName])[] = [
  [/^(\d+) nodes? not available for new tasks$/, "ready"],
  [/^insufficient resources on (\d+) nodes?$/, "resources"],
  [/^missing plugin on (\d+) nodes?$/, "plugins"],
  [/^scheduling constraints not satisfied on (\d+) nodes?$/, "constraints"],
  [/^unsupported platform on (\d+) nodes?$/, "platform"],
  [/^host-mode port already in use on (\d+) nodes?$/, "hostPort"],
  [/^max replicas per node limit exceed$/, "maxReplicas"],
  [/^cannot fulfill requested CSI volume mounts on (\d+) nodes?$/, "volumes"],
  [/^runtime cannot run this image on (\d+) nodes?$/, "runtime"],
  [/^cluster networks are unavailable on (\d+) nodes?$/, "networks"],
  [/^no address for the cluster's networks on (\d+) nodes?$/, "address"],
  [/^encrypted networks need WireGuard, missing on (\d+) nodes?$/, "encryption"],
  [/^Skep is too old for this task on (\d+) nodes?$/, "level"],
  [/^devices and engine options need a container engine, missing on (\d+) nodes?$/, "container"],
  [/^missing device, GPU or runtime on (\d+) nodes?$/, "devices"],
];

function refusalsIn(text = ""): readonly NodeRefusal[] {
  return text.split("; ").flatMap((part) =>
    REFUSALS.flatMap(([pattern, filter]) => {
      const [isMatch, nodes] = pattern.exec(part) ?? [];
      return isMatch ? { filter, ...(nodes && { nodes: Number(nodes) }) } : [];
    }),
  );
}

/** Reads "volume a, folder /b" and "volumes a, /b". */
function volumesIn(text: string): readonly string[] {
  return text.split(", ").map((title) => title.replace(/^(volumes?|folder) /, ""));
}

function homeIn(kind: "home" | "home-soon", titles: string, hostname: string, refusal: string) {
  return {
    kind,
    volumes: volumesIn(titles),
    hostname,
    ...(refusal !== "it was removed" && { refusal }),
    ...(/^host port .* is in use$/.test(refusal) && { filter: "hostPort" as const }),
  };
}

function exitIn(code: number, detail: string): ExitReason {
  if (detail === "dockerexec: unhealthy container")
    return { kind: "exit", code, cause: "unhealthy" };
  if (detail === "out of memory") return { kind: "exit", code, cause: "out-of-memory" };
  return { kind: "exit", code, ...(detail && { detail }) };
}

/** A group that has not matched is "". */
type Row = readonly [RegExp, (...groups: Groups) => TaskReason];
type Groups = [string, string, string, string];

/** The first row that matches counts. */
const ROWS: readonly Row[] = [
  [/^task: non-zero exit \((-?\d+)\)(?:: (.*))?$/s, (code, detail) => exitIn(Number(code), detail)],
  [/^(dockerexec: unhealthy container)$/, (detail) => exitIn(0, detail)],
  [/^No such container$/, () => ({ kind: "no-container" })],
  [/^the container engine stopped it as it ended$/, () => ({ kind: "engine-ended" })],
  [/^shutdown of its machine$/, () => ({ kind: "node-shutdown" })],
  [/^pulling image: unpacking$/, () => ({ kind: "unpacking" })],
  [
    /^pulling image: (\d+) of (\d+) MB$/,
    (bytes, size) => ({ kind: "pulling", bytes: Number(bytes) * MB, size: Number(size) * MB }),
  ],
  [/^not healthy yet; waits up to skep\.start\.timeout$/, () => ({ kind: "not-healthy-yet" })],
  [
    /^waits for its health check, which may take (\S+)$/,
    (time) => ({ kind: "start-period", ms: parseDuration(time) ?? 0 }),
  ],
  [
    /^does not listen on port (\d+) yet(?:, except at (\S+);|, only on ([\d, ]+);)?/,
    (port, address, others) => ({
      kind: "not-listening",
      port: Number(port),
      ...(address && { address }),
      ...(others && { otherPorts: others.split(", ").map(Number) }),
    }),
  ],
  [
    /^waits for (.*), which does not answer\. Check the disk or the server behind that mount$/s,
    (path) => ({ kind: "silent-path", path }),
  ],
  [
    /^waits for the engine to (start|stop) its container\. Check that these mounts answer: (.*)$/s,
    (call, mounts) => ({
      kind: "slow-engine",
      call: call === "stop" ? "stop" : "start",
      mounts: mounts.split(", "),
    }),
  ],
  [
    /^waits for the end of task (\S+), which may still use its device$/,
    (task) => ({ kind: "device-in-use", task }),
  ],
  [
    /^waits for the end of (\S+ \S+), which may still write (.+?)\. (?:If an earlier node has left it, stop it on (\S+)$|A Docker Swarm runs it\. Run `skep migrate back ([^`]+)`)/,
    (writer, titles, hostname, swarmService) => ({
      kind: "leftover-writer",
      volumes: volumesIn(titles),
      writer,
      ...(hostname ? { hostname } : { swarmService }),
    }),
  ],
  [
    /^waits for the end of a container on (\S+), which may still write (.+?)(?:\. Two writers|$)/,
    (hostname, titles) => ({ kind: "copy-in-use", volumes: volumesIn(titles), hostname }),
  ],
  [
    /^waits for the end of (?:task (\S+)|the one-off run (\S+))(?: on (\S+))?, which may still write (.+?)(?:\. Two writers|$)/,
    (task, run, hostname, titles) => ({
      kind: "earlier-writer",
      volumes: volumesIn(titles),
      ...(task ? { task } : { run }),
      ...(hostname && { hostname }),
    }),
  ],
  [
    /^(?:volume|folder) (.+?) (?:is gone from (\S+)|on (\S+) is not the one that had the data)\.(?: |$)/,
    (volume, goneFrom, replacedOn) => ({
      kind: "volume-fault",
      volumes: [volume],
      fault: goneFrom ? "missing" : "replaced",
      hostname: goneFrom || replacedOn,
    }),
  ],
  [/^waits a moment for the nodes to report their volumes/, () => ({ kind: "nodes-unheard" })],
  [
    /^waits a moment for (.+?) on (\S+) \((.*)\)$/s,
    (titles, hostname, refusal) => homeIn("home-soon", titles, hostname, refusal),
  ],
  [
    /^waits for ((?:volumes?|folder) .+?) on (\S+) \((.*?)\)\.(?: |$)/s,
    (titles, hostname, refusal) => homeIn("home", titles, hostname, refusal),
  ],
  [
    /^its volumes have different homes: (.+?)\.(?: |$)/,
    (text) => {
      const places = text.split(", ");
      return {
        kind: "split-homes",
        volumes: places.map((place) => place.replace(/ on \S+$/, "")),
        hostnames: places.map((place) => place.slice(place.lastIndexOf(" ") + 1)),
      };
    },
  ],
  [
    /^waits while (.+?) (?:moves to|(is being restored on)) (\S+)$/,
    (titles, restored, hostname) => ({
      kind: "volume-moving",
      volumes: volumesIn(titles),
      hostname,
      ...(restored && { isRestore: true }),
    }),
  ],
  [
    /^waits until (\S+) has put away its outdated copy of volume (\S+?)(?:\. |$)/,
    (hostname, volume) => ({ kind: "outdated-copy", volumes: [volume], hostname }),
  ],
  [/^waits for your decision/, () => ({ kind: "disputed", volumes: [] })],
  [
    /^waits for your word on (.+), of which only the dump is reliable/,
    (titles) => ({ kind: "dump-only", volumes: volumesIn(titles) }),
  ],
  [
    /^waits for (.+), which the recovered cluster has not got back/,
    (titles) => ({ kind: "not-recovered", volumes: volumesIn(titles) }),
  ],
  [/^waits for `skep migrate move`/, () => ({ kind: "migration" })],
  [
    /^waits for (\S+: [^;]*)/,
    (list) => ({ kind: "services", dependencies: parseAfter(list.replaceAll(": ", ":")) ?? [] }),
  ],
  [/^update (waits for .*)$/s, (text) => ({ kind: "update-held", obstacle: readError(text) })],
  [
    /^no suitable node(?: \((.*)\))?$/s,
    (text) => ({ kind: "no-node", refusals: refusalsIn(text) }),
  ],
  [
    /^no available IPs on network (\S+) \((\S+)\)$/,
    (networkName, network) => ({ kind: "no-address", network, networkName }),
  ],
  [
    /^address (\S+) is in use on network (\S+)(?: by task (\S+))?$/,
    (address, networkName, taskName) => ({
      kind: "address-in-use",
      address,
      networkName,
      ...(taskName && { task: taskName.slice(taskName.lastIndexOf(".") + 1), taskName }),
    }),
  ],
  [/^node \S+ is down[;,] /, () => ({ kind: "node-down" })],
];

function readError(err: string): TaskReason {
  for (const [pattern, read] of ROWS) {
    const match = pattern.exec(err);
    if (match !== null) return read(...(match.slice(1).map((group = "") => group) as Groups));
  }
  const refusals = refusalsIn(err);
  return refusals.length > 0 ? { kind: "node-refuses", refusals } : readEngineError(err);
}

/** The tasks of a large service all have one error, and loops ask for each of them. */
const MAX_REMEMBERED = 256;
const remembered = new Map<string, TaskReason>();

/** @param message of the status, which tells some rejections */
export function readTaskText(err: string, message: string): TaskReason | undefined {
  if (remembered.size >= MAX_REMEMBERED) remembered.clear();
  const obstacle = err === "" ? undefined : cached(remembered, err, () => readError(err));
  if (message === "assigned node no longer meets constraints")
    return { kind: "no-longer-fits", ...(obstacle && { obstacle }) };
  if (message === "cannot take over from the running task")
    return { kind: "cannot-take-over", ...(obstacle && { obstacle }) };
  return obstacle;
}
