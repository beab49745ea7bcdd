import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { hostPort, node, service, task } from "../../test/lib/objects.ts";
import { Scheduling } from "../../test/lib/scheduling.ts";
import { type Move, planMoves } from "./rebalance.ts";

interface World {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly tasks: readonly Task[];
}

function plan({ nodes, services, tasks }: World, limit = 1000): readonly Move[] {
  const { view, now } = new Scheduling({ nodes, services, tasks });
  const movable = services.map((one) => ({
    service: one,
    tasks: tasks.filter((task) => task.serviceId === one.id && task.status.state === "running"),
  }));
  return planMoves(view, movable, limit, now);
}

function moved({ nodes, services, tasks }: World, moves: readonly Move[]): World {
  const places = new Map(moves.map(({ task, to }) => [task.id, to.id]));
  return {
    nodes,
    services,
    tasks: tasks.map((one) => ({ ...one, nodeId: places.get(one.id) ?? one.nodeId })),
  };
}

const shown = (moves: readonly Move[]): string[] =>
  moves.map(({ task, to }) => `${task.id} ${task.nodeId}→${to.id}`);

/** Such as `running("web", "aab")`: web's replicas 1 and 2 on node a, 3 on b. */
const running = (of: string, places: string, options = {}): Task[] =>
  [...places].map((nodeId, at) =>
    task(`${of}${at + 1}`, of, { slot: at + 1, nodeId, state: "running", ...options }),
  );

describe("a rebalance", () => {
  const nodes = ["a", "b", "c"].map((id) => node(id));
  const limited = (template: ServiceSpec["TaskTemplate"]) =>
    template === undefined ? {} : { TaskTemplate: template };
  const rows: readonly [string, World, readonly string[]][] = [
    [
      "fills a new node from the fullest ones",
      { nodes, services: [service("web")], tasks: running("web", "aaabbb") },
      ["web3 a→c", "web6 b→c"],
    ],
    [
      "leaves a difference of one",
      { nodes, services: [service("web")], tasks: running("web", "aabbc") },
      [],
    ],
    [
      "evens out services of one replica by all tasks of a node",
      {
        nodes,
        services: ["u", "v", "w"].map((id) => service(id)),
        tasks: ["u", "v", "w"].flatMap((id) => running(id, "a")),
      },
      ["u1 a→b", "v1 a→c"],
    ],
    [
      "never puts a service's replicas together to even out nodes",
      {
        nodes: nodes.slice(0, 2),
        services: [
          service("web"),
          service("here", limited({ Placement: { Constraints: ["node.id == a"] } })),
        ],
        tasks: [...running("web", "ab"), ...running("here", "aaaa")],
      },
      [],
    ],
    [
      "respects constraints",
      {
        nodes: [node("a"), node("b"), node("c", { labels: { disk: "ssd" } })],
        services: [
          service("web", limited({ Placement: { Constraints: ["node.labels.disk != ssd"] } })),
        ],
        tasks: running("web", "aaa"),
      },
      ["web3 a→b"],
    ],
    [
      "respects reservations, also those of tasks that it moves away",
      {
        nodes: [node("a"), node("b", { nanoCpus: 1e9 })],
        services: [service("web", limited({ Resources: { Reservations: { NanoCPUs: 1e9 } } }))],
        tasks: running("web", "aaaa"),
      },
      ["web4 a→b"],
    ],
    [
      "respects published ports of the host",
      {
        nodes: nodes.slice(0, 2),
        services: ["u", "v"].map((id) =>
          service(id, { EndpointSpec: { Ports: [{ TargetPort: 80, PublishMode: "host" }] } }),
        ),
        tasks: [
          ...running("u", "a", { ports: [hostPort(80)] }),
          ...running("v", "b", { ports: [hostPort(80)] }),
        ],
      },
      [],
    ],
    [
      "respects MaxReplicas",
      {
        nodes: nodes.slice(0, 2),
        services: [service("web", limited({ Placement: { MaxReplicas: 1 } }))],
        tasks: running("web", "aaaa"),
      },
      ["web4 a→b"],
    ],
    [
      "evens out zones before nodes",
      {
        nodes: [
          node("a", { labels: { zone: "1" } }),
          node("b", { labels: { zone: "1" } }),
          node("c", { labels: { zone: "2" } }),
        ],
        services: [
          service(
            "web",
            limited({
              Placement: { Preferences: [{ Spread: { SpreadDescriptor: "node.labels.zone" } }] },
            }),
          ),
        ],
        tasks: running("web", "aaaa"),
      },
      ["web4 a→c", "web3 a→c", "web2 a→b"],
    ],
  ];
  test.each(rows)("%s", (_, world, expected) => {
    expect(shown(plan(world))).toEqual(expected);
  });

  test("leaves nodes that take no tasks alone", () => {
    const paused = [node("a", { availability: "pause" }), node("b")];
    const services = [service("web")];
    expect(plan({ nodes: paused, services, tasks: running("web", "aaa") })).toEqual([]);
  });
});

const REPLICAS = fc.array(fc.array(fc.nat({ max: 5 }), { maxLength: 8 }), { maxLength: 6 });
const ZONES = fc.array(fc.constantFrom("1", "2", "3"), { minLength: 6, maxLength: 6 });

/** @param placed for each service, the node of each replica */
function worldOf(placed: number[][], zoneOf: string[], nanoCpus: number): World {
  const nodes = zoneOf.map((zone, at) => node(`n${at}`, { labels: { zone }, nanoCpus }));
  const Preferences = [{ Spread: { SpreadDescriptor: "node.labels.zone" } }];
  const services = placed.map((_, at) =>
    service(`s${at}`, {
      TaskTemplate: {
        Resources: { Reservations: { NanoCPUs: at * 1e9 } },
        Placement: at % 2 === 0 ? {} : { Preferences },
      },
    }),
  );
  const tasks = placed.flatMap((places, at) =>
    places.map((place, slot) =>
      task(`s${at}t${slot}`, `s${at}`, { slot, nodeId: `n${place}`, state: "running" }),
    ),
  );
  return { nodes, services, tasks };
}

test("moves settle: a few repetitions move nothing more, whatever the cluster", async () => {
  await fc.assert(
    fc.property(REPLICAS, ZONES, fc.integer({ min: 1, max: 9 }), (placed, zoneOf, limit) => {
      let world = worldOf(placed, zoneOf, 9e9);
      let rounds = 0;
      for (let moves = plan(world, limit); moves.length > 0; moves = plan(world, limit)) {
        world = moved(world, moves);
        expect(++rounds).toBeLessThan(100);
      }
    }),
  );
});

test("one plan is enough where nodes have room, and takes no detour", async () => {
  await fc.assert(
    fc.property(REPLICAS, ZONES, (placed, zoneOf) => {
      const world = worldOf(placed, zoneOf, 1e12);
      const moves = plan(world);
      expect(new Set(moves.map(({ task }) => task.id)).size).toBe(moves.length);
      const givers = moves.map(({ task }) => `${task.serviceId} ${task.nodeId}`);
      const takers = moves.map(({ task, to }) => `${task.serviceId} ${to.id}`);
      expect(givers.filter((giver) => takers.includes(giver))).toEqual([]);
      expect(shown(plan(moved(world, moves)))).toEqual([]);
    }),
    { numRuns: 500 },
  );
});
