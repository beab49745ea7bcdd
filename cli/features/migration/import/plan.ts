/** What an import knows, and what it decides. */

import type {
  ApiFile,
  ApiNetwork,
  ApiNode,
  ApiService,
} from "../../../../shared/domain/api/api-types.ts";
import type {
  MIGRATING_PATH,
  MigratingService,
} from "../../../../shared/features/migration/api.ts";
import type { OptionsAt } from "../../../connection/api-client.ts";
import type { Remark } from "../swarm/obstacles.ts";
import type { HiddenRead } from "../swarm/raft/raft-driver.ts";
import type { SwarmSnapshot } from "../swarm/snapshot.ts";

export interface SkepNode extends ApiNode {
  /** The id of the node's engine in the Swarm. */
  readonly swarmId: string | undefined;
  readonly hasTasks: boolean;
}

export interface SkepState {
  readonly nodes: readonly SkepNode[];
  readonly networks: readonly ApiNetwork[];
  readonly secrets: readonly ApiFile[];
  readonly configs: readonly ApiFile[];
  /** All services, also the migrating ones. */
  readonly services: readonly ApiService[];
  readonly migrating: readonly MigratingService[];
}

export interface Sides {
  readonly swarm: SwarmSnapshot;
  readonly hidden: HiddenRead;
  readonly skep: SkepState;
  /** The subnets of `--subnet`, by the network's name. */
  readonly subnets: ReadonlyMap<string, string>;
}

type FilesPath = "/secrets" | "/configs";

type WritePath =
  | `${FilesPath | "/networks"}/create`
  | `${FilesPath | "/nodes"}/${string}/update`
  | typeof MIGRATING_PATH;

interface Write {
  readonly path: WritePath;
  /** The body may hold a secret, so nothing may print it. */
  readonly request: OptionsAt<"POST", WritePath>;
}

interface Removal {
  readonly path: `${FilesPath | "/networks" | "/services"}/${string}`;
  readonly request: { readonly method: "DELETE" };
}

/** One request to skepd. */
export type Step = Remark &
  (Write | Removal) & {
    /** Set if the step may change nothing. The version of the service at this path then tells. */
    readonly witness?: `/services/${string}`;
  };

export function isRemoval(step: Step): step is Step & Removal {
  return step.request.method === "DELETE";
}

export interface Plan {
  readonly steps: readonly Step[];
  /** These objects are not imported. */
  readonly left: readonly Remark[];
  readonly warnings: readonly Remark[];
}

export function joined(parts: readonly Partial<Plan>[]): Plan {
  return {
    steps: parts.flatMap(({ steps = [] }) => steps),
    left: parts.flatMap(({ left = [] }) => left),
    warnings: parts.flatMap(({ warnings = [] }) => warnings),
  };
}

/** True if the service has no task in Skep and no move has begun, so that an import may change it. */
export function isUntouched({ Migration }: MigratingService): boolean {
  return Migration.stage === "held" && Migration.heading === undefined;
}

export function removal({ ID, Name }: MigratingService, why: string): Step {
  const request = { method: "DELETE" } as const;
  return { kind: "service", name: Name, text: `removed: ${why}`, path: `/services/${ID}`, request };
}

/**
 * Returns the steps that remove an outdated object's users, which the import then creates again.
 * Returns undefined if one of them may run.
 */
export function freeing(
  skep: SkepState,
  users: readonly ApiService[],
): readonly Step[] | undefined {
  const held = skep.migrating.filter((one) => users.some(({ ID }) => ID === one.ID));
  if (held.length < users.length || !held.every(isUntouched)) return undefined;
  return held.map((one) => removal(one, "it uses an object that is replaced"));
}
