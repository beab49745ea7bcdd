/** Makes calls of every row of the table of routes, and of every call on a container. */
import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { CONTAINER_ACTIONS } from "../../../agent/engine/container-calls.ts";
import { ROUTE_TABLE } from "../../../shared/domain/gen/routes.ts";
import type { RouteRow } from "../../../shared/domain/routes/route-facts.ts";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import { PLAIN_WRITES, UNCALLED } from "./plain-writes.ts";

/** What the stage has. */
export interface Names {
  /** The manager, a worker, and perhaps a worker without an engine. */
  readonly nodes: readonly string[];
  /** A task on each node, of the global services `talk` and `process`. */
  readonly tasks: readonly string[];
  readonly imageId: string;
  readonly localBackup: string;
  /** Only a stage with backups has these. */
  readonly snapshot?: string;
  readonly backupRun?: string;
}

export interface Request {
  readonly method: string;
  readonly path: string;
  readonly body?: object | Buffer;
  readonly isUpgrade?: true;
  /** What the client sends after an upgrade. */
  readonly input?: Buffer;
  /** The body never arrives whole, so the request changes nothing. */
  readonly isUnfinished?: true;
}

export interface Call extends Request {
  readonly door: "manager" | "worker" | "page" | "page-socket";
  /** Creates what the call needs. Its id replaces CREATED in the path, also that of `undo`. */
  readonly first?: Request;
  readonly undo?: Request;
  /** True if the stage lacks the object, or the node refuses. All other calls must succeed. */
  readonly isRefused?: true;
  /** True if it streams or starts a child, so that each round breaks it several times. */
  readonly isHeavy?: true;
  /** Only a stage with backups makes the call, since restic and rsync need seconds. */
  readonly needsBackups?: true;
}

/** The route gives the method and the path, unless the example has its own. */
type Example = Partial<Call> & {
  readonly query?: string;
  readonly id?: string;
  readonly needsEngine?: true;
};

const [HEAVY, REFUSED] = [{ isHeavy: true }, { isRefused: true }] as const;
const RESTIC = { needsBackups: true } as const;
const BYTES = Buffer.alloc(2 << 20, "input\n");
const UNPACKED = Buffer.alloc(2 << 20);
const LAYER = gzipSync(UNPACKED, { level: 0 });
const LAYER_DIGEST = `sha256:${createHash("sha256").update(UNPACKED).digest("hex")}`;
export const SHEET = { repository: "/srv/backups", password: "a long password" };
const LOGS = "stdout=1&stderr=1";
const IN_PLAN = {
  first: { method: "POST", path: "/skep/v1/plans" },
  undo: { method: "DELETE", path: "/skep/v1/plans/CREATED" },
};

/** A read without an example is called as it is. `idAfter` fills its path. */
function examplesOf(names: Names): Readonly<Record<string, readonly Example[]>> {
  const { nodes, tasks, snapshot, backupRun } = names;
  const [manager, worker] = nodes;
  const ofWorker = `/skep/v1/migration/nodes/${worker}`;
  const onBoth = (example: Example): Example[] => [example, { ...example, door: "worker" }];
  return {
    "GET /distribution/*/json": [{ path: `/distribution/${BUSYBOX_IMAGE}/json`, ...HEAVY }],
    "GET /events": onBoth({ query: "since=1", ...HEAVY }),
    "GET /services/:id/logs": [
      { query: `${LOGS}&follow=1`, ...HEAVY },
      { id: "flood", query: LOGS, ...HEAVY },
    ],
    "GET /tasks/:id/logs": tasks.map((id) => ({ id, query: `${LOGS}&follow=1`, ...HEAVY })),
    "GET /skep/v1/access/tasks/:id": [{ query: "task-ids=1" }],
    "GET /skep/v1/backup": [HEAVY],
    "POST /skep/v1/backup/drill": [{ body: {}, ...RESTIC }],
    "POST /skep/v1/backup/local/export": [{ body: { Name: names.localBackup }, ...HEAVY }],
    "GET /skep/v1/backup/run": [RESTIC],
    "GET /skep/v1/backup/schedule": [RESTIC],
    "POST /skep/v1/backup/run": [{ body: {}, ...RESTIC }],
    "POST /skep/v1/images/builds": [{ body: { Name: BUSYBOX_IMAGE, ID: names.imageId } }],
    "GET /skep/v1/images/missing": [{ query: `node=${worker}` }],
    "POST /skep/v1/images/prune": [HEAVY],
    "GET /skep/v1/live": [HEAVY],
    "GET /skep/v1/live/activity": [{ query: "service=talk" }],
    "GET /skep/v1/live/at": [{ query: `time=${Date.now()}` }],
    "GET /skep/v1/logs": [
      { query: "name=talk&grep=line", ...HEAVY },
      { query: "name=flood", ...HEAVY },
    ],
    "* /skep/v1/migration/nodes/:id/*": [
      { method: "GET", path: `${ofWorker}/engine/events?since=1`, ...HEAVY },
      { method: "GET", path: `${ofWorker}/lock` },
    ],
    "GET /skep/v1/network/doctor": onBoth({}),
    "GET /skep/v1/page/:file": [{ path: "/skep/v1/page/page.js", ...HEAVY }],
    "GET /skep/v1/path": onBoth({ query: "path=/etc", ...HEAVY }),
    "GET /skep/v1/plans/:id": [{ id: "CREATED", ...IN_PLAN }],
    "GET /skep/v1/plans/:id/docker/*": [
      { path: "/skep/v1/plans/CREATED/docker/services", ...IN_PLAN },
    ],
    "POST /skep/v1/raft/check": [{}],
    "GET /skep/v1/raft/members/:id/backup": [{ id: manager, ...HEAVY }],
    "POST /skep/v1/recovery/survey": [{ body: { Sheet: SHEET, DryRun: true }, ...RESTIC }],
    "POST /skep/v1/restore": [{ body: BYTES, ...REFUSED, ...HEAVY }],
    "GET /skep/v1/scale/:id": [REFUSED],
    "GET /skep/v1/schedules/:id": [REFUSED],
    "GET /skep/v1/services/:id/difference": [{ query: "to=999999", ...REFUSED }],
    "GET /skep/v1/stacks/:id/change": [{ query: "after=999999&ms=500" }],
    "GET /skep/v1/stacks/:id/difference": [{ query: "from=1&to=1" }],
    "GET /skep/v1/stacks/:id/difference/whole": [{ query: "from=1&to=1" }],
    "GET /skep/v1/stacks/:id/rollback": [REFUSED],
    "POST /skep/v1/stacks/:id/volumes": [{ body: { Refresh: true } }],
    "PUT /skep/v1/uploads/:id/layers/:digest": [
      { path: `/skep/v1/uploads/team/layers/${LAYER_DIGEST}`, body: LAYER, ...HEAVY },
    ],
    "GET /skep/v1/volume-copies": [{ query: "refresh=1", ...HEAVY }],
    "POST /skep/v1/volume-moves": [{ body: { Name: "moved", AnyNode: true }, ...RESTIC }],
    "GET /skep/v1/volume-moves/:id": [REFUSED],
    "GET /skep/v1/volumes/:id/size": [{ id: "data", ...HEAVY }],
    "GET /skep/v1/volumes/backup": [{ query: `name=data&run=${backupRun}`, ...RESTIC }],
    "POST /skep/v1/volumes/backup": [{ body: { Name: "data" }, ...RESTIC }],
    "GET /skep/v1/volumes/extract": [{ query: `name=data&id=${snapshot}&path=/file`, ...RESTIC }],
    "POST /skep/v1/volumes/restore": [
      { body: { Volumes: [{ Name: "data", ID: snapshot }], DryRun: true }, ...RESTIC },
    ],
    "POST /skep/v1/volumes/snapshots": [{ body: { Name: "data" }, ...RESTIC }],
  };
}

/** By the segment before the parameter. */
function idAfter(segment: string, { nodes, tasks }: Names): string {
  const ids = { networks: "ingress", nodes: nodes[1], tasks: tasks[0], trace: tasks[0] };
  return ids[segment] ?? (segment === "stacks" ? "shop" : "talk");
}

/** The other actions change the container, and answer with no stream. */
const PLAIN_ACTIONS = ["kill", "pause", "resize", "restart", "stop", "unpause"];

function containerCallsOf(
  task: string,
  name: string,
): Readonly<Record<string, readonly Example[]>> {
  const exec = (Cmd: readonly string[], Tty: boolean): Example => ({
    first: {
      method: "POST",
      path: `/containers/${task}/exec`,
      body: { Cmd, Tty, AttachStdin: true, AttachStdout: true, AttachStderr: true },
    },
    method: "POST",
    path: "/exec/CREATED/start",
    body: { Tty },
    isUpgrade: true,
  });
  const upgrade = { method: "POST", isUpgrade: true } as const;
  return {
    archive: [
      { query: "path=/tmp/talk" },
      { method: "PUT", query: "path=/tmp", body: Buffer.alloc(2 << 20) },
    ],
    attach: [{ query: `${LOGS}&stream=1&logs=1`, ...upgrade, needsEngine: true }],
    changes: [{ needsEngine: true }],
    exec: [
      exec(["seq", "100000"], false),
      exec(["seq", "10000"], true),
      { ...exec(["cat"], false), input: BYTES },
    ],
    export: [{ needsEngine: true }],
    forward: [{ query: "port=8080", ...upgrade, input: Buffer.from("GET /talk HTTP/1.0\r\n\r\n") }],
    json: [{ path: `/containers/${name}/json` }],
    listening: [{ needsEngine: true }],
    logs: [{ query: `${LOGS}&follow=1` }],
    stats: [{}],
    top: [{}],
    wait: [{ method: "POST", needsEngine: true }],
  };
}

const nameOf = ({ method, path }: RouteRow): string => `${method} ${path}`;
const isRead = ({ method }: RouteRow): boolean => method === "GET" || method === "HEAD";

/** Lists the routes and actions that this file knows nothing of, and its entries that name none. */
export function uncovered(names: Names, table: readonly RouteRow[] = ROUTE_TABLE): string[] {
  const known = [...Object.keys(examplesOf(names)), ...PLAIN_WRITES, ...Object.keys(UNCALLED)];
  const actions = [...Object.keys(containerCallsOf("", "")), ...PLAIN_ACTIONS];
  return [
    ...table.flatMap((row) => (isRead(row) || known.includes(nameOf(row)) ? [] : nameOf(row))),
    ...known.filter((name) => !table.some((row) => nameOf(row) === name)),
    ...[...CONTAINER_ACTIONS].filter((action) => !actions.includes(action)),
  ];
}

function callsOfRow(row: RouteRow, names: Names): Call[] {
  const { method, path } = row;
  if (nameOf(row) in UNCALLED) return [];
  if (PLAIN_WRITES.includes(nameOf(row))) {
    const absent = path.replaceAll(/:\w+|\*/g, "absent");
    const sent = method === "*" ? "POST" : method;
    return [{ door: "manager", method: sent, path: absent, body: {}, isUnfinished: true }];
  }
  return (examplesOf(names)[nameOf(row)] ?? [{}]).flatMap(({ id, query, ...example }) => {
    const filled = path.replace(
      /(\w+)\/:\w+/,
      (_, kind) => `${kind}/${id ?? idAfter(kind, names)}`,
    );
    const call = { door: "manager", method, path: withQuery(filled, query), ...example } as Call;
    if (row.page === undefined || method !== "GET") return [call];
    const doors = call.isHeavy ? (["page", "page-socket"] as const) : (["page"] as const);
    return [call, ...doors.map((door) => ({ ...call, door }))];
  });
}

const withQuery = (path: string, query?: string): string => (query ? `${path}?${query}` : path);

export function allCalls(names: Names): readonly Call[] {
  const ofTasks = names.tasks.flatMap((task, at) => [
    ...Object.entries(
      containerCallsOf(task, `${at < 2 ? "talk" : "process"}.${names.nodes[at]}.${task}`),
    ).flatMap(([action, examples]) =>
      examples
        .filter(({ needsEngine }) => !needsEngine || at < 2)
        .map(({ query, ...example }) => {
          const path = withQuery(`/containers/${task}/${action}`, query);
          return { door: "manager", method: "GET", path, ...HEAVY, ...example };
        }),
    ),
    { door: "page-socket", method: "GET", path: `/console?task=${task}`, ...HEAVY },
  ]);
  const ofEngine = [
    { door: "worker", method: "GET", path: `/images/${BUSYBOX_IMAGE}/get` },
    { door: "worker", method: "POST", path: "/images/load", body: BYTES, isUnfinished: true },
    { door: "worker", method: "POST", path: "/session", isUpgrade: true, ...REFUSED, ...HEAVY },
  ];
  const calls = [...ROUTE_TABLE.flatMap((row) => callsOfRow(row, names)), ...ofTasks, ...ofEngine];
  return (calls as Call[]).filter(({ needsBackups }) => !needsBackups || names.snapshot);
}
