/**
 * Decides who may call which method, and how large a request may be, before the server reads it. A
 * method without a rule does not compile. The certificate identifies the caller; the store has its
 * current role. Handlers still answer a worker only about itself.
 */
import * as services from "../../proto/gen/services.ts";
import { ANONYMOUS, type Caller } from "../../shared/domain/api/caller.ts";
import type { NodeRole } from "../../shared/domain/objects.ts";
import type { GrpcServerOptions } from "../../shared/node/grpc/server.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { ClusterId, NodeId } from "../../shared/util/ids.ts";

/**
 * - `anyone`: also machines without a certificate; the handler checks a join token or returns
 *   public data.
 * - `node`: a certificate of this cluster, worker or manager.
 * - `manager`: a manager's certificate.
 * - `any-manager`: the same, whatever the store says of the node. After `--force-new-cluster` or a
 *   restore, the two clusters disagree on who is a manager.
 */
export type Access = "anyone" | "node" | "manager" | "any-manager";

export interface Rule {
  readonly access: Access;
  /** Of a request or stream message: several times what honest nodes send. */
  readonly maxBytes: number;
}

type Services = typeof services;
type Rules = { readonly [S in keyof Services]: { readonly [M in keyof Services[S]]: Rule } };
type NodeCaller = Extract<Caller, { kind: "node" }>;

const KB = 1 << 10;
const MB = 1 << 20;
const anyone = (maxBytes: number): Rule => ({ access: "anyone", maxBytes });
const node = (maxBytes: number): Rule => ({ access: "node", maxBytes });
const manager = (maxBytes: number): Rule => ({ access: "manager", maxBytes });

export const RULES: Rules = {
  nodeCaService: {
    getRootCa: anyone(1 * KB),
    // With a join token, or to renew a certificate. A signing request has 500 bytes.
    issueNodeCertificate: anyone(8 * KB),
    // With a join token and a certificate, which has its chain during a rotation.
    readmitNode: anyone(16 * KB),
    // With a join token.
    getDataPath: anyone(1 * KB),
    getUnlockKey: manager(1 * KB),
  },
  // The statuses of 1,000 tasks, or the usage of all tasks of a node.
  dispatcherService: { session: node(2 * MB) },
  // 64 KB of log lines, or a single longer one.
  logsService: { publish: node(1 * MB), read: manager(256 * KB) },
  controlService: {
    // The API takes 4 MB.
    create: manager(5 * MB),
    update: manager(5 * MB),
    remove: manager(4 * KB),
    actOnService: manager(64 * KB),
    // A whole stack is one action.
    actOnCluster: manager(5 * MB),
    queryUsage: manager(4 * MB),
    queryLiveUsage: manager(4 * KB),
    // The handler takes the node from the certificate.
    leave: node(1 * KB),
    reachTask: manager(1 * KB),
    exchangeMemory: manager(1 * KB),
  },
  // The handlers accept only the node of the task. `open` carries pieces of 256 KB.
  taskStreamsService: { connect: node(1 * KB), open: node(1 * MB) },
  // The handler answers only a node that holds a task with the label skep.api=read.
  readApiService: { get: node(8 * KB) },
  resourceAllocatorService: {
    attachNetwork: node(16 * KB),
    detachNetwork: node(1 * KB),
    nameAttachment: node(16 * KB),
  },
  // The names of 100 objects that differ, or of some thousand ranges of ids.
  consistencyService: { examine: manager(2 * MB), repair: manager(16 * KB) },
  raftService: {
    join: manager(4 * KB),
    // The handler believes only what the root key has signed.
    compareSuccession: { access: "any-manager", maxBytes: 4 * KB },
  },
};

const ruleByPath = new Map(
  Object.entries(services).flatMap(([service, methods]) => {
    const rules: Readonly<Record<string, Rule>> = RULES[service as keyof Services];
    return Object.entries(methods).map(([name, { path }]) => [path, rules[name]] as const);
  }),
);

export interface AuthorizationFacts {
  /** Undefined until this manager knows its cluster; until then the certificate alone counts. */
  clusterId(): ClusterId | undefined;
  isRemoved(nodeId: NodeId): boolean;
  wantedRole(nodeId: NodeId): NodeRole | undefined;
  /** The leader knows every node; other managers may lag behind. */
  leader(): "this" | { readonly addr: string | undefined };
}

export function decideAccess(
  path: string,
  caller: Caller,
  facts: AuthorizationFacts,
): ClusterError | undefined {
  const access = ruleByPath.get(path)?.access;
  if (access === undefined)
    return new ClusterError("UNIMPLEMENTED", `${path} is not known here`, {
      reason: { kind: "unknown-call" },
    });
  if (caller.kind === "anonymous") {
    return access === "anyone" ? undefined : denied(`${path} needs a certificate of this cluster`);
  }
  if (access === "any-manager") {
    const isOurs = caller.role === "manager" && caller.clusterId === facts.clusterId();
    return isOurs ? undefined : denied(`${path} is for managers of this cluster`);
  }
  // Also for open calls, or a removed node could renew its certificate.
  const stranger = whyStranger(caller, facts);
  if (stranger !== undefined) return stranger;
  if (access !== "manager" || currentRole(caller, facts) === "manager") return undefined;
  const { nodeId, role } = caller;
  const leader = facts.leader();
  if (role === "worker" || leader === "this") {
    return denied(`${path} is for managers; node ${nodeId} is a worker`);
  }
  // It may have been promoted just now; only the leader's refusal is final.
  const message = `this manager has not heard yet that node ${nodeId} is a manager`;
  return new ClusterError("UNAVAILABLE", message, { leaderAddr: leader.addr });
}

function whyStranger(caller: NodeCaller, facts: AuthorizationFacts): ClusterError | undefined {
  const { nodeId, clusterId } = caller;
  const cluster = facts.clusterId();
  if (cluster === undefined) return undefined;
  if (clusterId !== cluster) {
    return denied(`node ${nodeId} belongs to cluster ${clusterId}, expected ${cluster}`);
  }
  if (facts.isRemoved(nodeId)) return denied(`node ${nodeId} was removed from the swarm`);
  if (facts.wantedRole(nodeId) !== undefined || facts.leader() !== "this") return undefined;
  return denied(`node ${nodeId} is not part of the swarm`);
}

function denied(message: string): ClusterError {
  return new ClusterError("PERMISSION_DENIED", message);
}

/** A manager needs the role in both its certificate and its spec. */
function currentRole({ nodeId, role }: NodeCaller, facts: AuthorizationFacts): NodeRole {
  const wanted = facts.clusterId() === undefined ? role : facts.wantedRole(nodeId);
  return role === "manager" && wanted === "manager" ? "manager" : "worker";
}

/** The caller with its current role. */
export function identify(caller: Caller, facts: AuthorizationFacts): Caller {
  if (caller.kind === "anonymous" || whyStranger(caller, facts) !== undefined) return ANONYMOUS;
  return { ...caller, role: currentRole(caller, facts) };
}

export function accessRules(
  facts: AuthorizationFacts,
): Pick<GrpcServerOptions, "authorize" | "identify" | "maxRequestBytes"> {
  return {
    authorize: (path, caller) => decideAccess(path, caller, facts),
    identify: (caller) => identify(caller, facts),
    maxRequestBytes: (path) => ruleByPath.get(path)?.maxBytes ?? 0,
  };
}
