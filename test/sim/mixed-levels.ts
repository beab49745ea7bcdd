/**
 * An operator who upgrades and downgrades managers in any order, and who keeps asking for features
 * of the new level. Nodes report their version late, and the level rises without its ten minutes, so
 * the leader often decides on an outdated version.
 */

import { clusterForTest } from "../../manager/gateway/testing/gateway.ts";
import { nextTrial } from "../../manager/store/cluster-level.ts";
import type { WriteTx } from "../../manager/store/types.ts";
import { BASE_LEVEL } from "../../shared/domain/feature-level.ts";
import type { Node } from "../../shared/domain/objects.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { NEWEST_LABEL } from "../lib/newest-label.ts";
import { META, node, service } from "../lib/objects.ts";
import { type Build, THIS_BUILD } from "./builds.ts";
import type { ManagerProcess } from "./manager-process.ts";
import type { ManagerHost } from "./managers.ts";
import type { Simulation } from "./simulation.ts";

const CLUSTER = clusterForTest();

/** Kinds, fields and labels of each level above the base. */
const FEATURES: readonly ((tx: WriteTx, count: number) => void)[] = [
  (tx, count) =>
    tx.create("volumeHome", {
      id: `v${count}`,
      meta: META,
      nodeId: "m1" as NodeId,
      hostname: "",
      engine: "",
      used: true,
      identity: "",
    }),
  (tx, maxTasks) =>
    tx.update("cluster", { ...(tx.get("cluster", CLUSTER.id) ?? CLUSTER), maxTasks }),
  (tx, count) => tx.create("service", service(`s${count}`, { Labels: { "skep.failover": "5m" } })),
  (tx, count) =>
    tx.create("volumeCopy", {
      id: `c${count}`,
      meta: META,
      volume: "v",
      name: `v.old.${count}`,
      role: "old",
      nodeId: "m1" as NodeId,
      hostname: "",
      engine: "",
      identity: "",
      transferId: "",
      isTorn: false,
      isDisputed: false,
      isInUse: false,
    }),
  (tx, atMs) =>
    tx.update("cluster", {
      ...(tx.get("cluster", CLUSTER.id) ?? CLUSTER),
      restored: { backupMs: 1, atMs },
    }),
  (tx, count) => tx.create("service", { ...service(`f${count}`), hasAuthExceptions: true }),
  (tx, count) => {
    const Labels = { [NEWEST_LABEL]: "on" };
    tx.create("service", service(`e${count}`, { Labels }));
  },
];

export class Upgrader {
  /** How often the leader stored and refused a feature, and how often the operator went back too late. */
  readonly counts = { stored: 0, refused: 0, lateDowngrades: 0 };
  readonly #simulation: Simulation;
  readonly #old: Build;
  #asked = 0;

  constructor(simulation: Simulation, old: Build) {
    this.#old = old;
    this.#simulation = simulation;
  }

  /** Begins with old managers only, and has upgraded them all after `forMs`. */
  start(forMs: number): void {
    const { world, managers } = this.#simulation;
    const until = world.now() + forMs;
    const every = (low: number, high: number, act: () => void): void => {
      world.after(world.between(low, high), () => {
        if (world.now() >= until) return;
        act();
        every(low, high, act);
      });
    };
    for (const host of managers.hosts) this.#install(host, this.#old);
    every(300, 1_800, () => {
      const host = world.pick(managers.hosts);
      if (host !== undefined) this.#install(host, world.chance(0.75) ? THIS_BUILD : this.#old);
    });
    every(50, 1_000, () => this.#reportVersions());
    every(50, 600, () => this.#askForFeature());
    world.after(forMs, () => {
      for (const host of managers.hosts) this.#install(host, THIS_BUILD);
    });
  }

  #install(host: ManagerHost, build: Build): void {
    const { world, witness } = this.#simulation;
    if (host.build === build) return;
    world.note(`${host.name} gets ${build.version}`);
    const level = host.process?.store.view((tx) => tx.level) ?? BASE_LEVEL;
    if (build === this.#old && level > build.format.level) this.counts.lateDowngrades++;
    host.build = build;
    host.kill(world.between(0, 1_000));
    if (build === this.#old) witness.outdated.add(host.name);
    else witness.outdated.delete(host.name);
  }

  /** As the agents of running managers do. */
  #reportVersions(): void {
    const { managers } = this.#simulation;
    const running = managers.hosts.filter(({ process }) => process !== undefined);
    const versions = new Map(running.map(({ name, build }) => [name, build.version]));
    void this.#write(managers.leader?.process, (tx) => {
      if (tx.count("cluster") === 0) tx.create("cluster", CLUSTER);
      for (const { name } of managers.hosts) {
        const stored = tx.get("node", name as NodeId);
        const version = versions.get(name);
        if (stored === undefined) tx.create("node", manager(node(name), version ?? ""));
        else if (version !== undefined && version !== stored.description?.skepVersion) {
          tx.update("node", manager(stored, version));
        }
      }
    });
  }

  /** An old leader has no command for these. */
  #askForFeature(): void {
    const { world, managers } = this.#simulation;
    const { leader } = managers;
    if (
      leader?.build !== THIS_BUILD ||
      leader.process?.store.view((tx) => tx.count("node")) === 0
    ) {
      return;
    }
    const [feature, count] = [world.pick(FEATURES), ++this.#asked];
    const write = (tx: WriteTx): void => {
      if (nextTrial(tx, undefined, { term: 0, sinceMs: 0 }) !== undefined) tx.raiseLevel();
      feature?.(tx, count);
    };
    void this.#write(leader.process, write).then((outcome) => {
      if (outcome !== "unknown") this.counts[outcome]++;
    });
  }

  #write(
    at: ManagerProcess | undefined,
    write: (tx: WriteTx) => void,
  ): Promise<"stored" | "refused" | "unknown"> {
    return new Promise((resolve) => {
      at?.life.enter(() => {
        at.store.update(write).then(
          () => resolve("stored"),
          (error: unknown) => {
            const isRefusal = error instanceof ClusterError && error.code === "FAILED_PRECONDITION";
            resolve(isRefusal ? "refused" : "unknown");
          },
        );
      });
    });
  }
}

function manager(from: Node, skepVersion: string): Node {
  const description = from.description && { description: { ...from.description, skepVersion } };
  return { ...from, ...description, role: "manager", spec: { Role: "manager" } };
}
