/** Builds snapshots of a stack named `shop`, and plays them to the pure decision. */

import type { ApiNode } from "../../shared/domain/api/api-types.ts";
import type { StackChange, StackResult } from "../../shared/domain/api/stack.ts";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { MarkedTask } from "./rollout.ts";
import type { Snapshot, StackService } from "./snapshot.ts";
import { judgeStack, type StackProgress } from "./stack-progress.ts";
import { afterOutage, applySnapshot, newWatch, type Watch } from "./watch.ts";

const START = Date.parse("2026-01-01T12:00:00Z");

type TaskFields = Partial<Omit<MarkedTask, "Status">> & Partial<MarkedTask["Status"]>;

export function task(ID: string, State: string, fields: TaskFields = {}): MarkedTask {
  const { Err, Message, Timestamp, PortStatus, ContainerStatus, ...rest } = fields;
  const hasEnded = ["complete", "failed", "rejected", "shutdown"].includes(State);
  return {
    ID,
    ServiceID: "",
    Slot: 1,
    NodeID: "n1",
    DesiredState: hasEnded ? "shutdown" : "running",
    isUpToDate: true,
    Status: { State, Err, Message, Timestamp, PortStatus, ContainerStatus },
    ...rest,
  };
}

export function crashed(ID: string, fields: TaskFields = {}): MarkedTask {
  return task(ID, "failed", { Err: "task: non-zero exit (3)", ...fields });
}

export function service(
  name: string,
  tasks: readonly MarkedTask[],
  spec: ServiceSpec = {},
  more: Partial<StackService> = {},
): StackService {
  const Spec = { ...spec, Name: `shop_${name}`, Labels: { [STACK_LABEL]: "shop", ...spec.Labels } };
  const dated = tasks.map((one, at) => ({ CreatedAt: new Date(START + at).toISOString(), ...one }));
  return { ID: name, Version: { Index: 1 }, Spec, tasks: dated, ...more };
}

export function node(number: number, State = "ready", Availability = "active"): ApiNode {
  return {
    ID: `n${number}`,
    Version: { Index: 1 },
    Spec: { Availability },
    Description: { Hostname: `host-${number}` },
    Status: { State, Addr: `192.0.2.${number}` },
  };
}

export function snapshotOf(
  services: readonly StackService[],
  nodes: readonly ApiNode[] = [node(1), node(2)],
): Snapshot {
  const byId = (objects) => new Map(objects.map((one) => [one.ID, one]));
  return { services: byId(services), nodes: byId(nodes) };
}

export function resultOf({ services }: Snapshot, Action: StackChange["Action"]): StackResult {
  const Changes = [...services.values()].map(({ ID, Spec }) => ({
    Kind: "service",
    ID,
    Name: Spec.Name,
    Action,
  }));
  return { Version: Action === "create" ? 1 : 2, Changes, Warnings: [], Refusals: [] };
}

/** Returns the cluster's state in that second of the wait; undefined while it does not answer. */
export type Story = (second: number) => Snapshot | readonly StackService[] | undefined;

export interface Played {
  readonly second: number;
  readonly progress: StackProgress;
  readonly snapshot: Snapshot;
  readonly result: StackResult;
  readonly watch: Watch;
}

/** Looks once a second, until the outcome is known or two minutes have passed. */
export function play(
  story: Story,
  action: StackChange["Action"] = "create",
  DeployedAt?: string,
): Played {
  const at = (second: number): Snapshot | undefined => {
    const state = story(second);
    return Array.isArray(state) ? snapshotOf(state) : state;
  };
  const result = { ...resultOf(at(0), action), DeployedAt };
  let watch = newWatch(result);
  for (let second = 0; ; second++) {
    const snapshot = at(second);
    const now = START + second * 1_000;
    watch = snapshot === undefined ? afterOutage(watch) : applySnapshot(watch, snapshot, now);
    if (snapshot === undefined) continue;
    const progress = judgeStack(watch, snapshot, now);
    const goesOn = ["waiting", "settling"].includes(progress.outcome) && second < 120;
    if (!goesOn) return { second, progress, snapshot, result, watch };
  }
}
