/** Runs the agent of a node in a cluster: its networks, tasks, session and capabilities. */

import { setMaxListeners } from "node:events";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { NEVER } from "../../shared/node/abort-with.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { bareHost } from "../../shared/util/host-port.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";
import { containerAttachments } from "../attachments/capability.ts";
import type { Capability } from "../capability/capability.ts";
import { CapabilityRunner } from "../capability/runner.ts";
import { withCapabilities } from "../capability/with-capabilities.ts";
import type { SkepdConfig } from "../config/config-schema.ts";
import type { NetworkAccess } from "../engine-proxy/adapters/exchange.ts";
import { LogPublisher } from "../features/logs/log-loop.ts";
import type { NodeInCluster, RunningAgent, StopReason } from "../membership/lifecycle.ts";
import { chooseNetwork, type KernelAccess } from "../network/choose-network-driver.ts";
import { NetworkModel } from "../network/model.ts";
import type { NodeNetwork } from "../network/network.ts";
import { FileNetworkDb } from "../network/network-db-driver.ts";
import { NetworkLoop } from "../network/network-loop.ts";
import type { NetworkSupport } from "../network/support/support-driver.ts";
import { workerIn } from "../node/adapters/state-file.ts";
import { Presence } from "../node/presence-loop.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { AgentSession } from "../session/agent-session-loop.ts";
import { ManagerChannels } from "../session/grpc-driver.ts";
import type { ServedTask } from "../session/task-streams.ts";
import { TaskStreamClient } from "../session/task-streams.ts";
import type { MetricsSource } from "../stats/agent-metrics.ts";
import { FileTaskDb } from "../task/task-db-driver.ts";
import { TaskWorker } from "../task/worker-loop.ts";
import { HOST_DISK } from "../volumes/folder-driver.ts";
import { Records } from "../volumes/records-driver.ts";
import { nodeDescriber } from "./describe-driver.ts";
import { runDoctor } from "./doctor-driver.ts";
import { prepareShutdown } from "./shutdown-driver.ts";

export interface AgentOptions {
  readonly config: SkepdConfig;
  readonly hostname: string;
  readonly runtime: Runtime;
  readonly networkSupport: NetworkSupport;
  readonly capabilities: readonly Capability[];
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  /** Adds the source to /metrics until the result is closed. */
  readonly showMetrics: (source: MetricsSource) => { close(): void };
  /** Gives the Docker API access to the node's networks, or takes it away. */
  readonly showNetworks: (networks: NetworkAccess | undefined) => void;
  /** Serves a manager's calls on a task's container, or without a task on the node's images. */
  readonly serveTask: (connection: Duplex, task: ServedTask | undefined) => void;
}

interface Networks {
  readonly network: NodeNetwork;
  readonly kernel: KernelAccess | undefined;
  readonly model: NetworkModel;
  readonly networkLoop: NetworkLoop;
  readonly holdStop: NetworkLoop["holdStop"];
  readonly networkDb: FileNetworkDb;
}

interface Core extends Networks {
  readonly worker: TaskWorker;
  readonly taskDb: FileTaskDb;
  readonly streams: TaskStreamClient;
  readonly session: AgentSession;
  readonly presence: Presence;
}

/** Removing the tasks may take this long, and removing their networks as long again. */
const REMOVE_TIMEOUT_MS = 30_000;

export async function startAgent(
  options: AgentOptions,
  membership: NodeInCluster,
): Promise<RunningAgent> {
  const { identity } = membership;
  const end = new AbortController();
  // Every loop of the agent listens to this signal.
  setMaxListeners(0, end.signal);
  const runner = new CapabilityRunner();
  const core = await createCore(options, membership, runner);
  const { network, worker, session, presence } = core;
  // The capabilities start first, so that they miss no change and no container.
  await runner.start(options.capabilities, { ...options, ...core, membership, signal: end.signal });
  // Networks and tasks come back from disk, since the managers may be down.
  await core.networkLoop.start();
  await worker.start(end.signal);
  runner.run();
  const metrics = options.showMetrics(runner);
  const redescribe = (): void => session.redescribe();
  const attachments = runner.find(containerAttachments)?.attachments;
  options.showNetworks({
    ...(attachments !== undefined && { attachments }),
    redescribe,
    doctor: () => runDoctor({ ...options, ...core, membership, runner }),
  });
  // A task with devices may have failed because one is gone. Its successor must not come here then.
  const failures = worker.onStatus((id, { state }) => {
    if ((state === "failed" || state === "rejected") && worker.usesDevices(id)) redescribe();
  });
  // A root rotation waits for the new description.
  identity.addIdentityCertificateListener(redescribe);
  identity.addCaCertificateListener(redescribe);
  const welcomed = new Promise<void>((resolve) => session.onConnected(() => resolve()));
  const stopTasks = prepareShutdown({ ...options, worker, session, signal: end.signal });
  let prepared: Promise<void> | undefined;
  presence.start();
  return {
    welcomed,
    async stopTasks() {
      if (end.signal.aborted) return;
      // Visitors leave the node first.
      prepared = runner.prepareStop("shutdown");
      await prepared;
      await stopTasks();
    },
    isConnected: () => session.connected,
    readdress() {
      network.readdress?.();
      session.readdress();
    },
    async stop(why) {
      await (prepared ?? runner.prepareStop(why));
      if (why === "leave") {
        const bound = AbortSignal.timeout(REMOVE_TIMEOUT_MS);
        await worker.removeAll(bound);
        if (bound.aborted) options.logger.warn({}, "tasks: gave up waiting for their removal");
      } else if (why !== "fallen-out") await presence.announceStop(why === "restart");
      metrics.close();
      failures.close();
      options.showNetworks(undefined);
      identity.removeIdentityCertificateListener(redescribe);
      identity.removeCaCertificateListener(redescribe);
      end.abort(new Error(`skepd: ${why}`));
      await close(core, runner, why, options.logger);
    },
  };
}

/** Builds the core without restoring a network, running a task or calling a manager. */
async function createCore(
  options: AgentOptions,
  membership: NodeInCluster,
  runner: CapabilityRunner,
): Promise<Core> {
  const { config, runtime, clock, rng, logger } = options;
  const { nodeId, identity } = membership;
  const folder = workerIn(join(config.dataRoot, "swarm"));
  const networks = await createNetworks(options, membership, runner, folder);
  const describe = nodeDescriber(options, membership, networks.network);
  const taskDb = new FileTaskDb(folder, logger);
  const records = new Records(config.dataRoot, HOST_DISK);
  const worker = new TaskWorker({
    nodeId,
    node: await describe(NEVER),
    runtime,
    network: networks.network,
    hooks: runner.tasks,
    clock,
    rng,
    logger,
    db: taskDb,
    onAdoptedVolume: (volume) => {
      records.write("kept", volume, {}).catch((error: unknown) => {
        logger.warn({ volume, error: messageOf(error) }, "cannot protect a volume from a prune");
      });
    },
    onEngine: (state) => (state === "ended" ? presence.engineEnded() : presence.engineAnswers()),
  });
  const streams = new TaskStreamClient({ identity, clock, logger, serve: options.serveTask });
  const { connect, standBy } = new ManagerChannels(identity);
  const session = new AgentSession({
    membership,
    connect,
    standBy,
    worker,
    logs: new LogPublisher({ nodeId, runtime, clock, logger }),
    networks: networks.networkLoop,
    taskStreams: streams,
    describe,
    metricsAddr: config.metricsAddr,
    clock,
    rng,
    logger: logger.child({ part: "session" }),
  });
  const presence: Presence = new Presence(session, logger);
  return { ...networks, worker, taskDb, streams, session, presence };
}

async function createNetworks(
  options: AgentOptions,
  membership: NodeInCluster,
  runner: CapabilityRunner,
  folder: string,
): Promise<Networks> {
  const { config, runtime, clock } = options;
  const model = new NetworkModel();
  const logger = options.logger.child({ part: "network" });
  const chosen = await chooseNetwork({
    nodeId: membership.nodeId,
    own: membership,
    managers: () => membership.managers().map(({ addr }) => bareHost(addr)),
    support: options.networkSupport,
    config,
    runtime,
    model,
    clock,
    logger,
  });
  const network = withCapabilities(chosen.network, runner);
  const networkDb = new FileNetworkDb(folder, logger);
  const networkLoop = new NetworkLoop({ model, network, db: networkDb, logger });
  const holdStop = networkLoop.holdStop.bind(networkLoop);
  return { network, kernel: chosen.kernel, model, networkLoop, networkDb, holdStop };
}

/** The caller has ended the tasks' loops, so that no task needs a capability any more. */
async function close(
  { streams, presence, network, taskDb, networkDb }: Core,
  runner: CapabilityRunner,
  why: StopReason,
  logger: Logger,
): Promise<void> {
  if (why === "leave") {
    await runner.stop(why);
    await network.removeAll(AbortSignal.timeout(REMOVE_TIMEOUT_MS)).catch((error: unknown) => {
      logger.error({ err: messageOf(error) }, "networks: not all of them could be removed");
    });
    // The session ends last, or the managers would take the leaving node for a failed one.
    await presence.close();
  } else {
    // The session ends first, so that no assignment arrives while the capabilities stop.
    await presence.close();
    await runner.stop(why);
  }
  streams.close();
  await network.close();
  await Promise.all([taskDb.flush(), networkDb.flush()]);
}
