/** What a decision asks for. Each write is one request, so a run may be killed between any two. */
import type { Migration } from "../../../../shared/domain/objects.ts";
import type { NodeSpec, ServiceSpec } from "../../../../shared/domain/spec.ts";
import type { HeldService, StageChange } from "../../../../shared/features/migration/api.ts";
import type { Member } from "./facts.ts";

/** The Swarm refuses an update if the object has another version by now. */
interface SwarmUpdate<Spec> {
  readonly id: string;
  readonly version: number;
  readonly spec: Spec;
}

export interface Writes {
  readonly stages: { readonly changes: readonly StageChange[] };
  readonly hold: { readonly service: HeldService };
  readonly swarmService: SwarmUpdate<ServiceSpec>;
  readonly swarmNode: SwarmUpdate<NodeSpec>;
  /** Creates a container that never starts. The engine deletes no volume that a container mounts. */
  readonly keep: {
    readonly nodeId: string;
    readonly service: string;
    readonly image: string;
    readonly volume: string;
  };
  readonly remove: { readonly nodeId: string; readonly id: string; readonly isKeeper: boolean };
}

export type Write = {
  [Kind in keyof Writes]: { readonly kind: Kind } & Writes[Kind];
}[keyof Writes];

export type Step =
  | { readonly kind: "write"; readonly text?: string; readonly writes: readonly Write[] }
  /** The loop adds up the time for each key, and gives up at the timeout plus `extraMs`. */
  | {
      readonly kind: "wait";
      readonly key: string;
      readonly text: string;
      readonly extraMs?: number;
    }
  | { readonly kind: "fail"; readonly reason: string }
  | { readonly kind: "done" };

/** Says how long this run has waited with the key. */
export type Waited = (key: string) => number;

export function staged(
  members: readonly Member[],
  change: (member: Member) => Migration,
  text?: string,
  more?: (member: Member) => Pick<StageChange, "Seen" | "Found" | "HasEnded">,
): Step | undefined {
  const changes = members.map((member) => ({
    ID: member.skep.id,
    Version: member.skep.version,
    Migration: change(member),
    ...more?.(member),
  }));
  return writing(changes.length === 0 ? [] : [{ kind: "stages", changes }], text);
}

export function toStage(stage: Migration["stage"]): (member: Member) => Migration {
  return ({ migration }) => ({ ...migration, stage });
}

export function atRest({ migration: { heading: _, ...migration } }: Member): Migration {
  return migration;
}

export function updated({ swarm: { id, version } }: Member, spec: ServiceSpec): Write {
  return { kind: "swarmService", id, version, spec };
}

/** Undefined if there is nothing to write. */
export function writing(writes: readonly Write[], text?: string): Step | undefined {
  return writes.length === 0 ? undefined : { kind: "write", writes, ...(text && { text }) };
}

export function failing(reason: string | undefined): Step | undefined {
  return reason === undefined ? undefined : { kind: "fail", reason };
}

/** Returns the first result that is not undefined. */
export function firstOf<One, Result>(
  all: readonly One[],
  judge: (one: One) => Result | undefined,
): Result | undefined {
  for (const one of all) {
    const result = judge(one);
    if (result !== undefined) return result;
  }
  return undefined;
}
