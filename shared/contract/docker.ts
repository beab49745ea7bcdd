/** The parts of Docker's routes that Skep's clients use. Docker's specification has the rest. */
import type {
  ApiEvent,
  ApiFile,
  ApiInfo,
  ApiNetwork,
  ApiNode,
  ApiService,
  ApiSwarm,
  ApiTask,
  ApiVersions,
} from "../domain/api/api-types.ts";
import type { Consent } from "../domain/api/findings.ts";
import type {
  ConfigSpec,
  NetworkSpec,
  NodeSpec,
  SecretSpec,
  ServiceSpec,
  SwarmSpec,
} from "../domain/spec.ts";
import type { Bytes, Empty, JsonLines } from "./media.ts";

/** The engine answers these paths, and the contract does not describe them. */
export type EnginePath =
  `/${"containers" | "distribution" | "exec" | "images" | "plugins" | "volumes"}${string}`;

/** Below this path, skepd passes requests on to the engine of a node. */
export type NodeEnginePath = `/skep/v1/migration/nodes/${string}/engine`;

type NodeEngineRoutes = Record<
  `${"GET" | "POST" | "PUT" | "DELETE"} /skep/v1/migration/nodes/:id/engine/*`,
  { query: Record<string, string | number | boolean>; body: unknown; answer: unknown }
>;

interface Listing<Item, Query = unknown> {
  query: Query & { filters?: string };
  answer: readonly Item[];
}

interface Removal {
  query: { force?: boolean } & Consent;
  answer: Empty;
}

interface Warned {
  readonly Warnings?: readonly string[] | null;
}

interface ServiceWrite extends Consent {
  resolveImage?: "always" | "never";
}

interface Logs {
  query: {
    stdout?: boolean;
    stderr?: boolean;
    details?: boolean;
    follow?: boolean;
    timestamps?: boolean;
    tail?: number | string;
    since?: number | string;
    until?: number | string;
  };
  answer: Bytes;
}

/** How a node that begins or joins a cluster is reached. */
export interface NodeAddresses {
  readonly ListenAddr?: string | undefined;
  readonly AdvertiseAddr?: string | undefined;
  readonly DataPathAddr?: string | undefined;
  readonly Availability?: string | undefined;
}

export interface SwarmInit extends NodeAddresses {
  readonly ForceNewCluster?: boolean;
  readonly AutoLockManagers?: boolean;
  readonly DataPathPort?: number | undefined;
  readonly DefaultAddrPool?: readonly string[] | undefined;
  readonly SubnetSize?: number | undefined;
  readonly Spec?: Given<SwarmSpec>;
}

/** JSON drops the fields that are undefined. */
type Given<Value> = { readonly [Field in keyof Value]: Given<Value[Field]> | undefined };

export interface DockerRoutes extends NodeEngineRoutes {
  "GET /_ping": { answer: Bytes<"text/plain"> };
  "GET /info": { answer: ApiInfo };
  "GET /version": { answer: ApiVersions };
  "GET /events": {
    query: { filters?: string; since?: string; until?: string };
    answer: JsonLines<ApiEvent>;
  };

  "GET /swarm": { answer: ApiSwarm };
  "GET /swarm/unlockkey": { answer: { readonly UnlockKey: string } };
  "POST /swarm/init": { body: SwarmInit; answer: string };
  "POST /swarm/join": {
    body: NodeAddresses & { RemoteAddrs: readonly string[]; JoinToken: string };
    answer: Empty;
  };
  "POST /swarm/leave": { query: { force?: boolean }; answer: Empty };
  "POST /swarm/unlock": { body: { UnlockKey: string }; answer: Empty };
  "POST /swarm/update": {
    query: {
      version: number;
      rotateWorkerToken?: boolean;
      rotateManagerToken?: boolean;
      rotateManagerUnlockKey?: boolean;
    };
    body: SwarmSpec;
    answer: Empty;
  };

  "GET /nodes": Listing<ApiNode>;
  "GET /nodes/:id": { answer: ApiNode };
  "POST /nodes/:id/update": {
    query: { version: number; warnings?: 1 } & Consent;
    /** The manager checks the role and the availability, so a client may pass on a user's text. */
    body: Given<Omit<NodeSpec, "Role" | "Availability"> & { Role?: string; Availability?: string }>;
    answer: Empty | Warned;
  };
  "DELETE /nodes/:id": Removal;

  "GET /services": Listing<ApiService, { status?: boolean }>;
  "GET /services/:id": { query: { insertDefaults?: boolean }; answer: ApiService };
  "GET /services/:id/logs": Logs;
  "POST /services/create": {
    query: ServiceWrite;
    body: ServiceSpec;
    answer: Warned & { readonly ID: string };
  };
  "POST /services/:id/update": {
    query: ServiceWrite & {
      version: number;
      rollback?: "previous";
      registryAuthFrom?: "spec" | "previous-spec";
    };
    body: ServiceSpec;
    answer: Warned;
  };
  "DELETE /services/:id": Removal;

  "GET /tasks": Listing<ApiTask>;
  "GET /tasks/:id": { answer: ApiTask };
  "GET /tasks/:id/logs": Logs;
  "DELETE /tasks/:id": Removal;

  "GET /networks": Listing<ApiNetwork>;
  "GET /networks/:id": { answer: ApiNetwork };
  "POST /networks/create": {
    body: NetworkSpec;
    answer: { readonly Id: string; readonly Warning: string };
  };
  "DELETE /networks/:id": Removal;

  "GET /secrets": Listing<ApiFile>;
  "GET /secrets/:id": { answer: ApiFile };
  "POST /secrets/create": { body: SecretSpec; answer: { readonly ID: string } };
  "POST /secrets/:id/update": { query: { version: number }; body: SecretSpec; answer: Empty };
  "DELETE /secrets/:id": Removal;

  "GET /configs": Listing<ApiFile<ConfigSpec>>;
  "GET /configs/:id": { answer: ApiFile<ConfigSpec> };
  "POST /configs/create": { body: ConfigSpec; answer: { readonly ID: string } };
  "POST /configs/:id/update": { query: { version: number }; body: ConfigSpec; answer: Empty };
  "DELETE /configs/:id": Removal;
}
