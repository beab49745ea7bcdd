import { describe, expect, test } from "vitest";
import { withoutEmptyStart, withoutLastResorts } from "../task-reasons/last-resorts.ts";
import type { ReasonKind, TaskReason } from "../task-reasons/reason.ts";
import { reasonOf } from "../task-reasons/reason-of.ts";
import { REASON_KINDS, REJECTIONS, wordsOf } from "../task-reasons/words.ts";
import { withTaskReason } from "./reasons.ts";
import { readTaskText } from "./task-texts.ts";

const volumes = ["db"];
const hostname = "a.example.com";
const task = "k3j5h7g9f1d2";
const WAYS_OUT =
  "To start without the data: `skep volume forget db`, or the label skep.volume=anywhere";
const OFF = "Two writers damage data, so only if that machine is off: `skep node rm n1`";
const refused = (filter, nodes) => ({ filter, ...(nodes && { nodes }) });

/** What 0.4.0 wrote, the reason's fields, and the free text that follows the reason's words. */
type Row = readonly [text: string, fields?: object, rest?: string];

/** Never change a text here. Today's words for each row must be the same. */
const RELEASED: Readonly<Record<ReasonKind, readonly Row[]>> = {
  pulling: [["pulling image: 3 of 90 MB", { bytes: 3e6, size: 90e6 }]],
  unpacking: [["pulling image: unpacking"]],
  exit: [
    ["task: non-zero exit (1)", { code: 1 }],
    ["task: non-zero exit (-1): lost the shim", { code: -1, detail: "lost the shim" }],
    ["task: non-zero exit (137): out of memory", { code: 137, cause: "out-of-memory" }],
    [
      "task: non-zero exit (143): dockerexec: unhealthy container",
      { code: 143, cause: "unhealthy" },
    ],
    ["dockerexec: unhealthy container", { code: 0, cause: "unhealthy" }],
  ],
  "no-image": [
    ["No such image: sha256:ab", { image: "sha256:ab" }],
    ["No such image: shop:7 (denied (401))", { image: "shop:7", detail: "denied (401)" }],
  ],
  "port-taken": [
    [
      "starting container failed: Bind for 0.0.0.0:80 failed: port is already allocated",
      { port: 80 },
    ],
    [
      "EndpointSpec.Ports: host port 53/udp is not free on this node (address already in use)",
      { port: 53 },
    ],
  ],
  "silent-path": [
    [
      "waits for /mnt/a b, which does not answer. Check the disk or the server behind that mount",
      { path: "/mnt/a b" },
    ],
  ],
  "slow-engine": [
    [
      "waits for the engine to stop its container. Check that these mounts answer: db, /srv",
      { call: "stop", mounts: ["db", "/srv"] },
    ],
  ],
  "device-in-use": [
    [`waits for the end of task ${task}, which may still use its device`, { task }],
  ],
  "start-period": [["waits for its health check, which may take 5m", { ms: 300_000 }]],
  "not-healthy-yet": [["not healthy yet; waits up to skep.start.timeout"]],
  "no-container": [["No such container"]],
  "engine-ended": [["the container engine stopped it as it ended"]],
  "node-shutdown": [["shutdown of its machine"]],
  "not-listening": [
    ["does not listen on port 80 yet", { port: 80 }],
    [
      "does not listen on port 80 yet, except at ::1; make it listen on 0.0.0.0",
      { port: 80, address: "::1" },
    ],
    [
      "does not listen on port 80 yet, only on 81, 3000; check the label skep.http",
      { port: 80, otherPorts: [81, 3000] },
    ],
  ],
  home: [
    [
      `waits for volume db on ${hostname} (it was removed). ${WAYS_OUT}`,
      { volumes, hostname },
      WAYS_OUT,
    ],
    [
      `waits for volumes db, /srv on ${hostname} (other nodes can't reach it (no route)). ${WAYS_OUT}`,
      { volumes: ["db", "/srv"], hostname, refusal: "other nodes can't reach it (no route)" },
      WAYS_OUT,
    ],
    [
      `waits for folder /srv on ${hostname} (host port tcp/80 is in use). ${WAYS_OUT}`,
      { volumes: ["/srv"], hostname, refusal: "host port tcp/80 is in use", filter: "hostPort" },
      WAYS_OUT,
    ],
  ],
  "home-soon": [
    [
      `waits a moment for volume db on ${hostname} (it is unknown)`,
      { volumes, hostname, refusal: "it is unknown" },
    ],
  ],
  "split-homes": [
    [
      `its volumes have different homes: db on ${hostname}, /srv on b. ${WAYS_OUT}`,
      { volumes: ["db", "/srv"], hostnames: [hostname, "b"] },
      WAYS_OUT,
    ],
  ],
  "volume-fault": [
    [
      `volume db is gone from ${hostname}. b has a copy. Bring it back, or start on an empty one with \`skep volume forget db\``,
      { volumes, fault: "missing", hostname },
      "b has a copy.",
    ],
    [
      `folder /srv on ${hostname} is not the one that had the data. Bring that one back, or start on this one with \`skep volume forget /srv\``,
      { volumes: ["/srv"], fault: "replaced", hostname },
    ],
  ],
  "earlier-writer": [
    [
      `waits for the end of task ${task}, which may still write folder /a.b`,
      { volumes: ["/a.b"], task },
    ],
    [
      `waits for the end of task ${task} on ${hostname}, which may still write volume db. ${OFF}`,
      { volumes, task, hostname },
      OFF,
    ],
    [
      `waits for the end of the one-off run db-run-1 on ${hostname}, which may still write volume db`,
      { volumes, run: "db-run-1", hostname },
    ],
  ],
  "leftover-writer": [
    [
      `waits for the end of container db.1.x, which may still write volume db. If an earlier node has left it, stop it on ${hostname}`,
      { volumes, writer: "container db.1.x", hostname },
    ],
    [
      "waits for the end of container db.1.x, which may still write volume db. A Docker Swarm runs it. Run `skep migrate back shop_db`, or scale it to 0 there",
      { volumes, writer: "container db.1.x", swarmService: "shop_db" },
    ],
  ],
  "copy-in-use": [
    [
      `waits for the end of a container on ${hostname}, which may still write volume db. Two writers damage data, so if it never ends, switch that machine off before \`skep node rm --force n1\``,
      { volumes, hostname },
      "Two writers damage data, so if it never ends, switch that machine off before `skep node rm --force n1`",
    ],
  ],
  "outdated-copy": [
    [
      `waits until ${hostname} has put away its outdated copy of volume db. First remove the containers on ${hostname} that use it, if any do`,
      { volumes, hostname },
    ],
  ],
  "volume-moving": [
    [`waits while volume db moves to ${hostname}`, { volumes, hostname }],
    [
      `waits while volume db is being restored on ${hostname}`,
      { volumes, hostname, isRestore: true },
    ],
  ],
  disputed: [["waits for your decision: a and b have it.", { volumes: [] }, "a and b have it."]],
  "dump-only": [
    [
      "waits for your word on volume db, folder /srv, of which only the dump is reliable. `skep recover` says what to do",
      { volumes: ["db", "/srv"] },
    ],
  ],
  "not-recovered": [
    [
      "waits for volume db, folder /a b, which the recovered cluster has not got back. `skep recover` goes on, or says why it can't. To start without the data: `skep volume forget db '/a b'`",
      { volumes: ["db", "/a b"] },
    ],
  ],
  "nodes-unheard": [
    ["waits a moment for the nodes to report their volumes to the restored cluster"],
  ],
  "no-node": [
    ["no suitable node", { refusals: [] }],
    [
      "no suitable node (3 nodes not available for new tasks; insufficient resources on 1 node; max replicas per node limit exceed)",
      { refusals: [refused("ready", 3), refused("resources", 1), refused("maxReplicas")] },
    ],
  ],
  "node-refuses": Object.entries({
    ready: "1 node not available for new tasks",
    plugins: "missing plugin on 1 node",
    constraints: "scheduling constraints not satisfied on 1 node",
    platform: "unsupported platform on 1 node",
    hostPort: "host-mode port already in use on 1 node",
    volumes: "cannot fulfill requested CSI volume mounts on 1 node",
    runtime: "runtime cannot run this image on 1 node",
    networks: "cluster networks are unavailable on 1 node",
    address: "no address for the cluster's networks on 1 node",
    encryption: "encrypted networks need WireGuard, missing on 1 node",
    level: "Skep is too old for this task on 1 node",
    container: "devices and engine options need a container engine, missing on 1 node",
    devices: "missing device, GPU or runtime on 1 node",
  }).map(([filter, text]) => [text, { refusals: [refused(filter, 1)] }]),
  "no-address": [["no available IPs on network back (n1)", { network: "n1", networkName: "back" }]],
  "address-in-use": [
    ["address fd00::9 is in use on network back", { address: "fd00::9", networkName: "back" }],
    [
      `address 10.0.0.9 is in use on network back by task db.1.${task}`,
      { address: "10.0.0.9", networkName: "back", task, taskName: `db.1.${task}` },
    ],
  ],
  services: [
    [
      "waits for db: healthy, job: completed; job failed (task: non-zero exit (1)) and tries again",
      {
        dependencies: [
          { service: "db", condition: "healthy" },
          { service: "job", condition: "completed" },
        ],
      },
      "job failed (task: non-zero exit (1)) and tries again",
    ],
  ],
  migration: [["waits for `skep migrate move`: the Docker Swarm still runs it"]],
  "update-held": [
    [
      "update waits for db: started",
      { obstacle: { kind: "services", dependencies: [{ service: "db", condition: "started" }] } },
    ],
  ],
  "no-longer-fits": [[""], ["pulling image: unpacking", { obstacle: { kind: "unpacking" } }]],
  "cannot-take-over": [["no suitable node", { obstacle: { kind: "no-node", refusals: [] } }]],
  "node-down": [
    ["node a is down; the task waits for it"],
    [
      "node a is down, and with skep.failover=never nothing replaces the task; if the machine is off: docker node rm a",
    ],
  ],
  other: [
    ["container is not running"],
    ["network n1 not found"],
    ["no available port in 30000-32767"],
    ["address 10.0.0.9/24 is already in use on network back"],
    ["folder /srv is missing or empty on a"],
    ["the task's container was removed on a, and volume db is gone too"],
    ["a may be unable to run the task, because its disk is full"],
  ],
};

const MESSAGES = {
  "no-longer-fits": "assigned node no longer meets constraints",
  "cannot-take-over": "cannot take over from the running task",
};
/** The text is all free for these. */
const WITHOUT_WORDS = ["port-taken", "node-down", "other"];

describe.each(Object.entries(RELEASED))("%s", (kind, rows) => {
  test.each(rows.map(([text, fields, rest]) => ({ text, fields, rest })))("$text", (row) => {
    const { text, fields, rest = WITHOUT_WORDS.includes(kind) ? text : "" } = row;
    const reason = { kind, ...fields } as TaskReason;
    expect(readTaskText(text, MESSAGES[kind] ?? "preparing")).toEqual(reason);
    expect([wordsOf(reason, rest), REJECTIONS[kind]]).toEqual([text, MESSAGES[kind]]);
  });
});

test("the table has each kind", () => {
  expect(new Set(Object.keys(RELEASED))).toEqual(REASON_KINDS);
});

test("a stored task gets the reason of its error, unless it has one", () => {
  const status = { message: "started", err: "No such container" };
  expect(withTaskReason({ status }).status.reason).toEqual({ kind: "no-container" });
  for (const same of [{ ...status, reason: { kind: "other" } }, { message: "started" }]) {
    const task = { status: same };
    expect(withTaskReason(task)).toBe(task);
  }
});

test("a kind of a later release counts as `other`", () => {
  expect(reasonOf({ reason: { kind: "later" } })).toEqual({ kind: "other" });
});

test("cuts the ways that lose data out of an error's advice", () => {
  const first = "waits for volume db on a (it is down). To use that: `skep volume use db b`";
  expect(withoutLastResorts(`${first}. ${WAYS_OUT}`)).toBe(`${first}.`);
  expect(withoutEmptyStart(`${first}. ${WAYS_OUT}`)).toBe(first);
});
