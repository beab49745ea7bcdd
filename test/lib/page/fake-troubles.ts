/** Troubles for a FakeCluster: what each does to the live state, and the problem that tells it. */

import type { Problem, Subject } from "../../../shared/domain/verdict/problem.ts";
import type { LiveChanges, LiveNode } from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type FakeCluster, withReason } from "./fake-cluster.ts";

interface Staged {
  readonly changes: LiveChanges;
  readonly problem: Omit<Problem, "id" | "kind">;
}

const MINUTE = 60_000;
const NOTHING = { evidence: {}, consequences: [], services: [], nodes: [] } as const;
const DIGEST = `sha256:${"9f2c41d07be3a658".repeat(4)}`;

function subject<T extends Subject>(all: ReadonlyMap<string, T>, wanted: string): Subject {
  const found = [...all.values()].find(({ name }) => name === wanted);
  if (found === undefined) throw new Error(`the fake cluster has no ${wanted}`);
  return { id: found.id, name: found.name };
}

function changeNodes(cluster: FakeCluster, some: readonly Subject[], fields: Partial<LiveNode>) {
  for (const node of cluster.nodes.values())
    if (some.some(({ id }) => id === node.id)) Object.assign(node, fields);
  return { set: { nodes: some.map(({ id }) => ({ id, ...fields })) } };
}

function firstTask({ tasks }: FakeCluster, { id }: Subject): string {
  return [...tasks.values()].find(({ service }) => service === id)?.id ?? "";
}

function crashLoop(cluster: FakeCluster, now: Instant): Staged {
  const web = subject(cluster.services, "shop_web");
  const task = firstTask(cluster, web);
  const changed = [`Image shop/web:7.1 → shop/web:7.2@${DIGEST}`, "Env"];
  const logLines = [
    "listening on :8080",
    "connecting to postgres://db:5432/shop",
    "WARN  migration 0042_orders is pending",
    'ERROR relation "order_items" does not exist',
    "FATAL cannot serve without the schema, <b>exiting</b>",
  ];
  return {
    changes: cluster.change(task, { createdMs: now - 20_000, sinceMs: now - 18_000 }),
    problem: {
      ...NOTHING,
      severity: "critical",
      title: "shop_web keeps crashing",
      cause: "Its process exits with code 3 after about 40 s. It has failed 12 times.",
      startedMs: now - 11 * MINUTE,
      evidence: {
        task,
        exitCode: 3,
        logLines,
        deploy: { version: 3, atMs: now - 12 * MINUTE, by: "jane", changed },
      },
      next: {
        text: "Go back to the version before the deploy.",
        command: "skep service rollback shop_web",
      },
      services: [{ ...web, steadyReplicas: 0 }],
    },
  };
}

function lostNode(cluster: FakeCluster, now: Instant): Staged {
  const { name: last = "" } = [...cluster.nodes.values()].at(-1) ?? {};
  const node = subject(cluster.nodes, last);
  const there = [...cluster.tasks.values()].filter((task) => task.node === node.id);
  const consequences = [...new Set(there.map(({ service }) => service))].map((service) => ({
    service,
    text: `${cluster.services.get(service)?.name} has lost a replica`,
  }));
  return {
    changes: changeNodes(cluster, [node], { state: "down", message: "heartbeat failure" }),
    problem: {
      ...NOTHING,
      severity: "critical",
      title: `The node ${last} is down`,
      cause: "Its heartbeats have stopped. The machine is off, or cut off from the managers.",
      startedMs: now - 4 * MINUTE,
      consequences,
      next: {
        text: `Start ${last} again. If it is gone for good, remove it.`,
        command: `docker node rm --force ${last}`,
      },
      nodes: [node],
    },
  };
}

function quorum(cluster: FakeCluster, now: Instant): Staged {
  const nodes = ["manager-1", "manager-3"].map((name) => subject(cluster.nodes, name));
  return {
    changes: changeNodes(cluster, nodes, { reachability: "unreachable" }),
    problem: {
      ...NOTHING,
      severity: "critical",
      title: "The cluster has lost its quorum",
      cause:
        "This manager reaches 1 of 3 managers and needs 2: manager-1 and manager-3 do not answer.",
      startedMs: now - 2 * MINUTE,
      consequences: [
        { text: "Running tasks continue, but nothing is deployed, restarted or moved" },
      ],
      next: {
        text: "Start manager-1 and manager-3 again, or fix the network. Ask there too: this manager may be the one that is cut off.",
        command: "skep raft status",
      },
      nodes,
    },
  };
}

function waitingTasks(cluster: FakeCluster, now: Instant): Staged {
  const loki = subject(cluster.services, "metrics_loki");
  const error = withReason("no suitable node (insufficient resources on all nodes)");
  return {
    changes: cluster.change(firstTask(cluster, loki), { node: "", state: "pending", ...error }),
    problem: {
      ...NOTHING,
      severity: "warning",
      title: "metrics_loki waits for a node",
      cause: "A task reserves 12 GiB of memory, and no node has more than 5.2 GiB free.",
      startedMs: now - 26 * MINUTE,
      next: { text: "Lower the reservation, or add a node.", command: "skep why metrics_loki" },
      services: [loki],
    },
  };
}

function disk(cluster: FakeCluster, now: Instant): Staged {
  return {
    changes: {},
    problem: {
      ...NOTHING,
      severity: "warning",
      title: "The disk of manager-2 is almost full",
      cause:
        "The file system with the engine's data (/var/lib/docker) is 93% full: 7.00 GiB of 100 GiB are free.",
      startedMs: now - 3 * 60 * MINUTE,
      next: {
        text: "On manager-2, see what uses the space, and remove it or enlarge the disk.",
        command: "du -x -h -d 2 -- /var/lib/docker",
      },
      nodes: [subject(cluster.nodes, "manager-2")],
    },
  };
}

export type Trouble = "crash-loop" | "lost-node" | "quorum" | "waiting-tasks" | "disk";
export const TROUBLES: Readonly<Record<Trouble, (cluster: FakeCluster, now: Instant) => Staged>> = {
  "crash-loop": crashLoop,
  "lost-node": lostNode,
  quorum,
  "waiting-tasks": waitingTasks,
  disk,
};

/** Two problems that have ended, one of them in the last hour. */
export function solvedProblems(now: Instant): readonly Problem[] {
  const solved = (kind: Trouble, title: string, from: number, to: number): Problem => ({
    ...NOTHING,
    id: `solved-${kind}`,
    kind,
    severity: kind === "disk" ? "warning" : "critical",
    title,
    cause: kind === "disk" ? "It is 91% full." : "The kernel ends it for lack of memory.",
    startedMs: now - from * MINUTE,
    endedMs: now - to * MINUTE,
    next: { text: kind === "disk" ? "Enlarge the disk." : "Raise its memory limit." },
  });
  return [
    solved("disk", "The disk of manager-3 is almost full", 2000, 1860),
    solved("crash-loop", "mail_spam keeps crashing", 45, 38),
  ];
}
