/** Starts the tasks, the networks and the session of a node in a cluster. */

import { setMaxListeners } from "node:events";
import type { Server } from "node:http";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import type { Clock } from "../shared/clock.ts";
import type { GenericResource, NodeDescription } from "../shared/domain/objects.ts";
import { messageOf } from "../shared/errors.ts";
import { bareHost } from "../shared/host-port.ts";
import { splitKeyValue } from "../shared/key-value.ts";
import type { Logger } from "../shared/logger.ts";
import { parseSubnet } from "../shared/network/subnet.ts";
import { hostNetworks } from "../shared/node/host-networks.ts";
import { issuerOfChain } from "../shared/node/pki.ts";
import type { Rng } from "../shared/rng.ts";
import { SKEP_VERSION } from "../shared/version.ts";
import { openTaskSockets } from "./api-sockets/open-driver.ts";
import { engineOptions } from "./beside-swarm/docker-swarm-driver.ts";
import type { SkepdConfig } from "./config/config-schema.ts";
import { EngineClient } from "./engine/client-driver.ts";
import type { NetworkAccess } from "./engine-proxy/adapters/exchange.ts";
import { ClusterContent } from "./images/cluster-content-driver.ts";
import type { Images } from "./images/images-driver.ts";
import { LogPublisher } from "./logs/log-loop.ts";
import { Attachments } from "./network/attachments/attachments-loop.ts";
import { chooseNetwork } from "./network/choose-network-driver.ts";
import { doctorFacts } from "./network/doctor/facts-driver.ts";
import { findingsOf } from "./network/doctor/findings.ts";
import { NetworkModel } from "./network/model.ts";
import type { NodeNetwork } from "./network/network.ts";
import { FileNetworkDb } from "./network/network-db-driver.ts";
import { NetworkLoop } from "./network/network-loop.ts";
import type { NetworkSupport } from "./network/support/support-driver.ts";
import { workerIn } from "./node/adapters/state-file.ts";
import { besideSwarm } from "./node/entry-driver.ts";
import type { AgentParts, JoinedNode, NodeInCluster } from "./node/lifecycle.ts";
import { Presence } from "./node/presence-loop.ts";
import type { Runtime } from "./runtime/runtime.ts";
import { AgentSession } from "./session/agent-session-loop.ts";
import { ManagerChannels } from "./session/grpc-driver.ts";
import { TaskStreamClient } from "./session/task-streams.ts";
import type { MetricsSource } from "./stats/agent-metrics.ts";
import { NodeUsageReader } from "./stats/node-usage-driver.ts";
import { UsageLoop } from "./stats/stats-loop.ts";
import { FileTaskDb } from "./task/task-db-driver.ts";
import { TaskWorker } from "./task/worker-loop.ts";
import type { ServedTask } from "./task-api/process-api-server.ts";

export interface PartsOptions {
  readonly config: SkepdConfig;
  readonly hostname: string;
  readonly runtime: Runtime;
  readonly networkSupport: NetworkSupport;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly showMetrics: (source: MetricsSource) => { close(): void };
  readonly showNetworks: (networks: NetworkAccess | undefined) => void;
  /** Serves a manager's calls on a task's container, or without a task on the node's images. */
  readonly serveTask: (connection: Duplex, task: ServedTask | undefined) => void;
  readonly images: Pick<Images, "join">;
  /** Creates a server of skepd's Docker API, for a task's socket. */
  readonly createApi: () => Server;
}

const DESCRIBE_TIMEOUT_MS = 10_000;
/** For the tasks, then for their networks. */
const REMOVE_TIMEOUT_MS = 30_000;

export async function startParts(
  options: PartsOptions,
  membership: NodeInCluster,
): Promise<AgentParts> {
  const { config, runtime, clock, rng, logger } = options;
  const { nodeId, identity } = membership;
  const end = new AbortController();
  setMaxListeners(0, end.signal); // every part of the agent waits for it
  const folder = workerIn(join(config.dataRoot, "swarm"));
  const networks = await startNetworks(options, membership, folder);
  const describeHere = describer(options, membership, networks.network);
  const description = await describeHere(AbortSignal.timeout(DESCRIBE_TIMEOUT_MS));
  const db = new FileTaskDb(folder, logger);
  const sockets = await openTaskSockets(options, membership, end.signal);
  const worker = new TaskWorker({
    nodeId,
    node: description,
    runtime,
    network: networks.network,
    sockets,
    clock,
    rng,
    logger,
    db,
    onEngine: (state) => (state === "ended" ? presence.engineEnded() : presence.engineAnswers()),
  });
  const taskStreams = new TaskStreamClient({ identity, clock, serve: options.serveTask });
  await options.images.join(
    new ClusterContent({
      nodeId,
      managers: () => membership.managers(),
      connect: (address) => taskStreams.toImages(address),
      rng,
      logger: logger.child({ part: "images" }),
    }),
  );
  const { connect, standBy } = new ManagerChannels(identity);
  const session = new AgentSession({
    membership,
    connect,
    standBy,
    worker,
    logs: new LogPublisher({ nodeId, runtime, clock, logger }),
    networks: networks.loop,
    taskStreams,
    describe: describeHere,
    metricsAddr: config.metricsAddr,
    clock,
    rng,
    logger: logger.child({ part: "session" }),
  });
  const presence: Presence = new Presence(session, logger);
  const welcomed = new Promise<void>((resolve) => session.onConnected(() => resolve()));
  await worker.start(end.signal);
  const usage = startUsage(options, { nodeId, worker, session }, end.signal);
  const redescribe = (): void => session.redescribe();
  showNetworks(options, membership, networks, redescribe, end.signal);
  // A root rotation waits for the new description.
  identity.addIdentityCertificateListener(redescribe);
  identity.addCaCertificateListener(redescribe);
  presence.start();
  return {
    welcomed,
    readdress() {
      networks.network.readdress?.();
      session.readdress();
    },
    async stop(why) {
      if (why === "leave") await removeAll(worker, networks.network, logger);
      else if (why !== "fallen-out") await presence.announceStop(why === "restart");
      usage.close();
      await options.images.join(undefined);
      taskStreams.close();
      identity.removeIdentityCertificateListener(redescribe);
      identity.removeCaCertificateListener(redescribe);
      options.showNetworks(undefined);
      end.abort(new Error(`skepd: ${why}`));
      await presence.close();
      await networks.network.close();
      await Promise.all([db.flush(), networks.db.flush(), sockets?.close()]);
    },
  };
}

interface NodeNetworks {
  readonly network: NodeNetwork;
  readonly model: NetworkModel;
  readonly loop: NetworkLoop;
  readonly db: FileNetworkDb;
}

/** Restores the networks first, since managers may be down. */
async function startNetworks(
  { config, runtime, networkSupport: support, clock, logger }: PartsOptions,
  own: JoinedNode,
  folder: string,
): Promise<NodeNetworks> {
  const { nodeId, managers: all } = own;
  const model = new NetworkModel();
  const log = logger.child({ part: "network" });
  const managers = (): readonly string[] => all().map(({ addr }) => bareHost(addr));
  const choice = { nodeId, own, managers, config, runtime, model, clock, logger: log };
  const network = await chooseNetwork({ ...choice, support });
  const db = new FileNetworkDb(folder, log);
  const loop = new NetworkLoop({ model, network, db, logger: log });
  await loop.start();
  return { network, model, loop, db };
}

function showNetworks(
  options: PartsOptions,
  membership: NodeInCluster,
  networks: NodeNetworks,
  redescribe: () => void,
  signal: AbortSignal,
): void {
  const { config, runtime } = options;
  const { nodeId, managers } = membership;
  const attachments = startAttachments(options, membership, networks, signal);
  options.showNetworks({
    ...(attachments !== undefined && { attachments }),
    redescribe,
    doctor: async () =>
      findingsOf(
        await doctorFacts({
          runtime: runtime.name,
          engine: config.engine,
          nodeId,
          nodeAddr: membership.nodeAddr,
          addressProblem: membership.addressProblem,
          besideSwarm: () =>
            besideSwarm(engineOptions(config, runtime), {
              listenAddr: membership.listenAddr,
              advertiseAddr: "",
            }),
          model: networks.model,
          managers,
          diagnose: () => {
            const found = networks.network.diagnose?.() ?? {};
            const leftOut = [...networks.loop.leftOut, ...(found.leftOut ?? [])];
            return { ...found, leftOut: [...leftOut, ...options.networkSupport.leftOut] };
          },
        }),
      ),
  });
}

/** Connects `docker run --network` containers to the cluster's networks. */
function startAttachments(
  { config, runtime, clock, logger }: PartsOptions,
  membership: JoinedNode,
  { network, model }: NodeNetworks,
  signal: AbortSignal,
): Attachments | undefined {
  if (runtime.name !== "docker" || network.describe().networkHost === undefined) return undefined;
  const client = new EngineClient(config.engine);
  const attachments = new Attachments({
    membership,
    client,
    network,
    model,
    clock,
    logger: logger.child({ part: "attachments" }),
    signal,
  });
  attachments
    .run()
    .catch((error: unknown) => {
      logger.error({ err: messageOf(error) }, "stopped watching attached containers");
    })
    .finally(() => client.close());
  return attachments;
}

async function removeAll(worker: TaskWorker, network: NodeNetwork, logger: Logger): Promise<void> {
  await worker.removeAll(AbortSignal.timeout(REMOVE_TIMEOUT_MS));
  try {
    await network.removeAll(AbortSignal.timeout(REMOVE_TIMEOUT_MS));
  } catch (error) {
    logger.error({ err: messageOf(error) }, "networks: not all of them could be removed");
  }
}

function startUsage(
  { config, hostname, runtime, clock, logger, showMetrics }: PartsOptions,
  parts: {
    readonly nodeId: JoinedNode["nodeId"];
    readonly worker: TaskWorker;
    readonly session: AgentSession;
  },
  signal: AbortSignal,
): { close(): void } {
  const { nodeId, worker, session } = parts;
  const reader = new NodeUsageReader();
  const loop = new UsageLoop({
    runtime,
    running: () => worker.running(),
    describe: (id) => worker.described(id),
    state: () => ({
      states: [...worker.statuses()].map(([, status]) => status.state),
      connected: session.connected,
    }),
    node: { nodeId, hostname },
    readNode: () => reader.read(),
    send: (batch) => session.sendUsage(batch),
    clock,
    logger: logger.child({ part: "stats" }),
    intervalMs: config.usageInterval,
  });
  void loop.run(signal);
  return showMetrics(loop);
}

/** @returns describes the node, with the runtime's last answer if it does not respond */
function describer(
  options: PartsOptions,
  membership: JoinedNode,
  network: NodeNetwork,
): (signal: AbortSignal) => Promise<NodeDescription> {
  const { runtime, logger } = options;
  let before: Seen | undefined;
  return async (signal) => {
    try {
      before = await runtime.describe(signal);
    } catch (error) {
      if (before === undefined) throw error;
      logger.warn({ err: messageOf(error) }, "cannot get the node's description from the runtime");
    }
    // Reads the certificates last: they may have changed, and a root rotation waits for them.
    return describe(options, membership, network, before);
  };
}

type Seen = Awaited<ReturnType<Runtime["describe"]>>;

function describe(
  { config, hostname }: PartsOptions,
  membership: JoinedNode,
  network: NodeNetwork,
  seen: Seen,
): NodeDescription {
  const { rootPem = "", pair } = membership.identity;
  const issuer = pair && issuerOfChain(pair.certPem, rootPem);
  const subnets = [...(seen.hostNetworks ?? []), ...hostNetworks()].flatMap(
    (text) => parseSubnet(text) ?? [],
  );
  return {
    ...seen,
    ...network.describe(),
    // Sorted, so that the order does not depend on the devices.
    hostNetworks: [...new Set(subnets.filter((subnet) => !subnet.includes(":")))].sort(),
    hostname,
    engineLabels: {
      ...seen.engineLabels,
      ...Object.fromEntries(config.labels.map(splitKeyValue)),
    },
    resources: {
      ...seen.resources,
      generic: [...seen.resources.generic, ...genericResources(config.genericResources)],
    },
    tls: {
      trustRootPem: rootPem,
      certIssuerSubject: issuer?.subject ?? new Uint8Array(),
      certIssuerPublicKey: issuer?.publicKey ?? new Uint8Array(),
    },
    skepVersion: SKEP_VERSION,
    metricsAddr: config.metricsAddr,
  };
}

/** gpu=2 is a count, gpu=UUID a named resource (as dockerd's node-generic-resources). */
function genericResources(pairs: readonly string[]): readonly GenericResource[] {
  return pairs.map((pair) => {
    const [kind, value] = splitKeyValue(pair);
    return /^\d+$/.test(value) ? { kind, count: Number(value) } : { kind, value, count: 1 };
  });
}
