import { afterAll, beforeAll, describe, expect, test } from "vitest";
import * as services from "../../proto/gen/services.ts";
import type { Method } from "../../proto/method.ts";
import type { Caller } from "../../shared/domain/api/caller.ts";
import { SERVER_NAMES } from "../../shared/domain/api/caller.ts";
import type { NodeRole } from "../../shared/domain/objects.ts";
import { type ChannelOptions, GrpcChannel } from "../../shared/node/grpc/channel.ts";
import { GrpcServer } from "../../shared/node/grpc/server.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../../shared/node/pki.ts";
import { anonymousCredentials, type KeyPair, TlsIdentity } from "../../shared/node/tls.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { ClusterId, NodeId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import {
  type Access,
  type AuthorizationFacts,
  accessRules,
  decideAccess,
  identify,
  RULES,
  type Rule,
} from "./authorization.ts";

const CLUSTER = "cluster0000000000000000aa" as ClusterId;
const REMOVED = "removed000000000000000000" as NodeId;

const WANTED: Readonly<Record<string, NodeRole>> = {
  worker: "worker",
  manager: "manager",
  promoted: "manager",
  demoted: "worker",
  [REMOVED]: "manager",
};

const leaderFacts: AuthorizationFacts = {
  clusterId: () => CLUSTER,
  isRemoved: (nodeId) => nodeId === REMOVED,
  wantedRole: (nodeId) => WANTED[nodeId],
  leader: () => "this",
};

const CALLERS = [
  ...["anonymous", "worker", "manager", "promoted", "demoted"],
  ...["unknown", "removed", "foreign"],
] as const;
type CallerName = (typeof CALLERS)[number];

const LET_IN: { readonly [A in Access]: readonly CallerName[] } = {
  anyone: ["anonymous", "worker", "manager", "promoted", "demoted"],
  node: ["worker", "manager", "promoted", "demoted"],
  manager: ["manager"],
  "any-manager": CALLERS.filter(
    (name) => !["anonymous", "worker", "promoted", "foreign"].includes(name),
  ),
};

const rows = Object.entries(services).flatMap(([service, methods]) =>
  Object.entries(methods).flatMap(([name, method]) => {
    const access = (RULES[service as keyof typeof services] as Record<string, Rule>)[name]?.access;
    return CALLERS.map((caller) => ({
      path: (method as Method<object, object>).path,
      method: method as Method<object, object>,
      caller,
      letIn: access !== undefined && LET_IN[access].includes(caller),
    }));
  }),
);

describe("access to every method by every caller, over TLS", () => {
  let server: GrpcServer;
  const clients = new Map<CallerName, ChannelOptions>();

  beforeAll(async () => {
    const root = await createRoot(Date.now());
    const certificate = async (
      nodeId: string,
      role: "worker" | "manager",
      clusterId: ClusterId = CLUSTER,
    ): Promise<KeyPair> => {
      const { csrPem, keyPem } = await createSigningRequest();
      const now = Date.now();
      const who = { nodeId: nodeId as NodeId, role, clusterId };
      const certPem = await issueCertificate({ root, csrPem, ...who, now, lifeMs: 3_600_000 });
      return { certPem, keyPem };
    };
    server = new GrpcServer({
      identity: new TlsIdentity(root.certPem, await certificate("server", "manager")),
      ...accessRules(leaderFacts),
      log: silentLogger,
    });
    registerAll(server);
    const address = `127.0.0.1:${await server.listen("127.0.0.1:0")}`;
    const add = (name: CallerName, pair: KeyPair | undefined): void => {
      const credentials =
        pair === undefined
          ? anonymousCredentials(root.certPem)
          : new TlsIdentity(root.certPem, pair).channelCredentials();
      clients.set(name, { address, credentials, serverName: SERVER_NAMES.manager });
    };
    add("anonymous", undefined);
    add("worker", await certificate("worker", "worker"));
    add("manager", await certificate("manager", "manager"));
    // Has not fetched its new certificate yet.
    add("promoted", await certificate("promoted", "worker"));
    add("demoted", await certificate("demoted", "manager"));
    // No longer on the list of removed nodes.
    add("unknown", await certificate("unknown", "manager"));
    add("removed", await certificate(REMOVED, "manager"));
    add("foreign", await certificate("foreign", "manager", "another" as ClusterId));
  });

  afterAll(() => server.stop(100));

  test.each(rows)("$path by $caller: allowed = $letIn", async ({ method, caller, letIn }) => {
    const client = clients.get(caller);
    if (client === undefined) throw new Error(`no client for ${caller}`);
    // Not shared between rows, because the server ends a stranger's connection after 15 s.
    const channel = new GrpcChannel(client);
    const error = await new Promise<ClusterError | undefined>((resolve) => {
      const stream = channel.open(method);
      stream.onMessage(() => {});
      stream.onClose(resolve);
      stream.send({});
      stream.end();
    });
    channel.close();
    // The handlers answer ABORTED, which means that the caller was let in.
    expect(error?.code, error?.message).toBe(letIn ? "ABORTED" : "PERMISSION_DENIED");
  });
});

describe("a follower with outdated nodes and roles", () => {
  const addr = "10.0.0.1:2377";
  const facts: AuthorizationFacts = { ...leaderFacts, leader: () => ({ addr }) };
  const caller = (nodeId: string, role: NodeRole): Caller => ({
    ...{ kind: "node", nodeId: nodeId as NodeId, role, clusterId: CLUSTER },
  });
  const { getUnlockKey } = services.nodeCaService;
  const { session } = services.dispatcherService;

  test.each(["unknown", "demoted"])(
    "sends a node with a manager's certificate to the leader if %s",
    (id) => {
      const refusal = decideAccess(getUnlockKey.path, caller(id, "manager"), facts);
      expect(refusal).toMatchObject({ code: "UNAVAILABLE", leaderAddr: addr });
      expect(identify(caller(id, "manager"), facts)).toEqual(caller(id, "worker"));
    },
  );

  test("lets a new worker open a session, which sends it to the leader", () => {
    expect(decideAccess(session.path, caller("new", "worker"), facts)).toBeUndefined();
  });

  test("refuses a removed node", () => {
    const refusal = decideAccess(session.path, caller(REMOVED, "worker"), facts);
    expect(refusal?.code).toBe("PERMISSION_DENIED");
  });
});

function registerAll(server: GrpcServer): void {
  const inside = new ClusterError("ABORTED", "let in");
  const all = Object.values(services).flatMap((service) => Object.values(service));
  for (const method of all as Method<object, object>[]) {
    if (method.requestStream && method.responseStream) {
      server.stream(method, (stream) => stream.fail(inside));
    } else if (method.requestStream) {
      server.clientStream(method, () => Promise.reject(inside));
    } else if (method.responseStream) {
      server.serverStream(method, (_request, stream) => stream.fail(inside));
    } else {
      server.unary(method, () => Promise.reject(inside));
    }
  }
}
