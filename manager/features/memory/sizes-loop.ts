/** Stores on the leader what the nodes have measured, for the scheduler and for plans. */

import type {
  MemoryKill,
  NodeMemory,
  Service,
  ServiceMemory,
  Task,
} from "../../../shared/domain/objects.ts";
import { reasonOf } from "../../../shared/domain/task-reasons/reason-of.ts";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type NodeId, type ServiceId, specRevisionId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { keepReports } from "../../api/keep-reports-loop.ts";
import { runDuty } from "../../store/duty.ts";
import { newMeta } from "../../store/new-meta.ts";
import { KINDS } from "../../store/schema.ts";
import type { Change, ReadTx, WriteTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { OOM_KILLS } from "../problems/tasks/oom-kills.ts";
import { MEMORY_REPORTS, measureNodes, type Reports, usageOf, usagesOn } from "./reports.ts";
import { PEAK_PERIOD_MS, ServicePeaks } from "./service-peaks.ts";

/** The least time between two passes, so that a growing task causes few writes. */
const REST_MS = 1_000;
/** A peak fades although no report changes. */
const SWEEP_MS: number = PEAK_PERIOD_MS / 3;

type Write = (tx: WriteTx) => void;

export class SizesLoop {
  readonly #ports: ActingPorts;
  readonly #peaks = new Map<ServiceId, ServicePeaks>();
  /** Undefined withdraws the stored one. */
  readonly #kills = new Map<ServiceId, MemoryKill | undefined>();
  /** The nodes whose reports have changed since the last pass. */
  readonly #changed = new Set<NodeId>();
  #passedMs: Instant = Number.NEGATIVE_INFINITY;
  #sweptMs: Instant = Number.NEGATIVE_INFINITY;

  constructor(ports: ActingPorts) {
    this.#ports = ports;
  }

  start(signal: AbortSignal): void {
    const { store } = this.#ports;
    keepReports(this.#ports, MEMORY_REPORTS, signal, (nodeId) => {
      this.#changed.add(nodeId);
      wake();
    });
    const wake = runDuty(this.#ports, signal, {
      apply: (change) => this.#apply(change),
      plan: (tx) => this.#plan(tx),
      execute: async (writes) => {
        if (writes === undefined) return this.#passedMs + REST_MS;
        const sweptMs = this.#sweptMs;
        // After a failed write, the next pass looks at everything.
        this.#sweptMs = Number.NEGATIVE_INFINITY;
        if (writes.length > 0) await updateInParts(store, writes, signal, (tx, write) => write(tx));
        this.#sweptMs = sweptMs;
        return this.#passedMs + SWEEP_MS;
      },
      failure: "cannot store the measured sizes of services",
    });
  }

  #apply({ table, before, after }: Change): boolean {
    if (table === "service" && before && after && limitOf(before) !== limitOf(after)) {
      // The notice of a kill would go on to blame the new limit.
      this.#kills.set(after.id, undefined);
      return true;
    }
    if (table !== "task" || !before || !after) return false;
    if (isTerminal(before.status.state) || !isTerminal(after.status.state)) return false;
    if (!this.#wasKilled(after)) return false;
    this.#kills.set(after.serviceId, { atMs: this.#ports.clock.now(), nodeId: after.nodeId });
    return true;
  }

  /** A server like PostgreSQL may end with a code of its own after the kill of a child. */
  #wasKilled({ id, nodeId, status }: Task): boolean {
    const reason = reasonOf(status);
    if (reason?.kind === "exit" && reason.cause === "out-of-memory") return true;
    const hasLostChild = this.#ports.views.read(OOM_KILLS)?.get(nodeId)?.has(id) === true;
    return hasLostChild && status.state === "failed";
  }

  /** Returns undefined during a rest. */
  #plan(tx: ReadTx): readonly Write[] | undefined {
    const { clock, views } = this.#ports;
    const now = clock.now();
    if (now >= this.#passedMs && now < this.#passedMs + REST_MS) return undefined;
    this.#passedMs = now;
    // For 0.7.0: its managers can't store sizes. The first pass at the new level is a sweep.
    if (tx.level < (KINDS.serviceMemory.level ?? 0)) return [];
    const reports: Reports = views.read(MEMORY_REPORTS) ?? new Map();
    const isSweep = Math.abs(now - this.#sweptMs) >= SWEEP_MS;
    if (isSweep) this.#sweptMs = now;
    const usages = [...(isSweep ? reports : this.#changed).keys()].flatMap((id) =>
      usagesOn(tx, id, reports),
    );
    this.#changed.clear();
    const ids = new Set([...usages.map(({ task }) => task.serviceId), ...this.#kills.keys()]);
    return [
      ...measureNodes(tx, reports).flatMap((record) => nodeWrite(tx, record) ?? []),
      ...[...ids].flatMap((id) => this.#serviceWrite(tx, id, reports, now) ?? []),
      ...(isSweep ? this.#removals(tx) : []),
    ];
  }

  #serviceWrite(tx: ReadTx, id: ServiceId, reports: Reports, now: Instant): Write | undefined {
    const stored = tx.get("serviceMemory", id);
    const kill = this.#kills.has(id) ? this.#kills.get(id) : stored?.kill;
    this.#kills.delete(id);
    if (tx.get("service", id) === undefined) return undefined;
    const tasks = tx.by("task", "service", id).filter(({ status }) => !isTerminal(status.state));
    const measurements = tasks.flatMap((task) => {
      const usage = usageOf(tx, task, reports);
      return usage ? { ...usage, specVersion: task.specVersion } : [];
    });
    const sizes = this.#peaks
      .getOrInsertComputed(id, () => new ServicePeaks())
      .update(
        measurements,
        stored?.sizes ?? [],
        (version) => tx.get("specRevision", specRevisionId(id, version))?.spec,
        new Set(tasks.map(({ specVersion }) => specVersion)),
        now,
      );
    if (isSame(sizes, stored?.sizes ?? []) && kill === stored?.kill) return undefined;
    return (write) => {
      const meta = write.get("serviceMemory", id)?.meta;
      const record: ServiceMemory = { id, meta: meta ?? newMeta(), sizes, ...(kill && { kill }) };
      if (meta === undefined) write.create("serviceMemory", record);
      else write.update("serviceMemory", record);
    };
  }

  #removals(tx: ReadTx): readonly Write[] {
    for (const id of this.#peaks.keys()) if (!tx.get("service", id)) this.#peaks.delete(id);
    // The tasks of a removed service hold their memory until they have stopped.
    const services = [...tx.all("serviceMemory")].filter(
      ({ id }) => !tx.get("service", id) && tx.by("task", "service", id).length === 0,
    );
    const nodes = [...tx.all("nodeMemory")].filter(({ id }) => !tx.get("node", id));
    return [
      ...services.map(
        ({ id }): Write =>
          (write) =>
            write.remove("serviceMemory", id),
      ),
      ...nodes.map(
        ({ id }): Write =>
          (write) =>
            write.remove("nodeMemory", id),
      ),
    ];
  }
}

function limitOf({ spec }: Service): number {
  return spec.TaskTemplate?.Resources?.Limits?.MemoryBytes ?? 0;
}

function nodeWrite(tx: ReadTx, record: Omit<NodeMemory, "meta">): Write | undefined {
  const stored = tx.get("nodeMemory", record.id);
  if (stored !== undefined && isSame(stored, { ...stored, ...record })) return undefined;
  return (write) => {
    const meta = write.get("nodeMemory", record.id)?.meta;
    if (meta === undefined) write.create("nodeMemory", { ...record, meta: newMeta() });
    else write.update("nodeMemory", { ...record, meta });
  };
}
