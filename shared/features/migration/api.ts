/** What `skep migrate` and the cluster tell each other. */
import type { Migration } from "../../domain/objects.ts";
import type { ServiceSpec } from "../../domain/spec.ts";

export const MIGRATING_PATH = "/skep/v1/migration/services";
export const STAGES_PATH = "/skep/v1/migration/stages";
/** A node's id follows, and then one of `NODE_CALLS`. */
export const NODES_PATH = "/skep/v1/migration/nodes";

export const NODE_CALLS = {
  /** A path of the engine's API follows. */
  engine: "/engine",
  /** The answer never ends, and the node refuses a second call until the first has broken off. */
  lock: "/lock",
  /** Lists the ids of the services whose ports the node's kernel takes from the Swarm. */
  ports: "/ports",
} as const;

/** Creates a held service, or gives a held one another spec. */
export interface HeldService {
  readonly Spec: ServiceSpec;
  readonly SwarmID: string;
  readonly SwarmDigest: string;
  /** As in the header X-Registry-Auth. Without it, the service keeps its login. */
  readonly RegistryAuth?: string;
  /** The spec names all volumes and homes that the service has, so none of the stored spec's stay. */
  readonly IsWhole?: boolean;
}

export interface MigratingService {
  readonly ID: string;
  readonly Name: string;
  readonly Version: number;
  readonly Spec: ServiceSpec;
  readonly Migration: Migration;
}

/** The leader writes all changes of one request together. */
export interface StageChange {
  readonly ID: string;
  /** The version that the change was decided on. A killed run's request may arrive late. */
  readonly Version?: number;
  /** Without it, the service becomes an ordinary one. */
  readonly Migration?: Migration;
  /** The service has run to its end in the Swarm, so its present spec gets no tasks. */
  readonly HasEnded?: boolean;
  /** The homes that the change was decided on. The leader refuses it if one has changed. */
  readonly Seen?: readonly SeenHome[];
  /** The volumes of a service without tasks. Each gets this home unless it has one. */
  readonly Found?: readonly FoundHome[];
}

export interface FoundHome {
  readonly Name: string;
  readonly NodeID: string;
}

/** `NodeID` is empty for a volume without a home. */
export type SeenHome = FoundHome;
