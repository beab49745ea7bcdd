/** Starts skepd: the Docker API socket, and this node's part in a cluster. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { messageOf } from "../shared/errors.ts";
import type { Logger } from "../shared/logger.ts";
import { systemClock, systemRng } from "../shared/node/clock.ts";
import { closeInheritedFiles } from "../shared/node/inherited-files.ts";
import { createLogger, type LogLevel, resolveLogFormat } from "../shared/node/logger.ts";
import { ProcessMetrics } from "../shared/node/metrics/process-metrics.ts";
import { packageFile } from "../shared/node/package-file.ts";
import { sourceStack } from "../shared/node/source-stack.ts";
import { raiseThreadPriority } from "../shared/node/thread-priority.ts";
import { SKEP_VERSION } from "../shared/version.ts";
import { engineOptions } from "./beside-swarm/docker-swarm-driver.ts";
import { claimDataRoot } from "./claim-driver.ts";
import { addressPools, parseConfig } from "./config/config.ts";
import { checkOnMachine, readConfigFile } from "./config/config-driver.ts";
import type { SkepdConfig } from "./config/config-schema.ts";
import { parseEngineAddress } from "./engine/address.ts";
import { EngineClient } from "./engine/client-driver.ts";
import type { NetworkAccess } from "./engine-proxy/adapters/exchange.ts";
import { createEngineProxy } from "./engine-proxy/engine-proxy-server.ts";
import { warnOfOpenAddresses } from "./engine-proxy/open-addresses.ts";
import {
  hostFacts,
  interfaceAddresses,
  listenAll,
  notifyReady,
  routeTo,
  writePidFile,
} from "./host-driver.ts";
import { ClusterImages } from "./images/cluster-images-loop.ts";
import { Images } from "./images/images-driver.ts";
import { serveNodeImages } from "./images/node-images-server.ts";
import { serveMetrics } from "./metrics-server.ts";
import { NetworkSupport } from "./network/support/support-driver.ts";
import { NodeLifecycle } from "./node/node-loop.ts";
import { findStopReason } from "./node/stop-reason-driver.ts";
import { type NodePage, serveNodePage } from "./page/node-page-driver.ts";
import { startParts } from "./parts-driver.ts";
import { chooseRuntime } from "./runtime/choose-driver.ts";
import { FakeRuntime } from "./runtime/fake/fake-runtime.ts";
import { ProcessRuntime } from "./runtime/process/process-driver.ts";
import type { Runtime } from "./runtime/runtime.ts";
import { AgentMetrics } from "./stats/agent-metrics.ts";
import { ProcessApi, type ServedTask } from "./task-api/process-api-server.ts";

const STOP_TIMEOUT_MS = 30_000;
const MANAGER_MODULE = packageFile("dist/manager/main.js");
const PAGE_ASSETS = packageFile("dist/web/");
const PAGE_MODULE = packageFile("dist/agent/page/main.js");

function configure(): { readonly config: SkepdConfig; readonly warnings: readonly string[] } {
  const result = parseConfig({
    argv: process.argv.slice(2),
    env: process.env,
    readFile: readConfigFile,
    version: SKEP_VERSION,
  });
  switch (result.kind) {
    case "config": {
      const refusal = checkOnMachine(result.config);
      return refusal === undefined ? result : refuse(refusal);
    }
    case "text":
      process.stdout.write(result.text);
      return process.exit(0);
    case "refused":
      return refuse(result.message);
  }
}

function refuse(message: string): never {
  process.stderr.write(`skepd: ${message}\n`);
  return process.exit(2);
}

async function pickRuntime(config: SkepdConfig, logger: Logger, images: Images): Promise<Runtime> {
  if (config.runtime === "fake") {
    return new FakeRuntime({ clock: systemClock, rng: systemRng() });
  }
  const engine = config.runtime === "process" || config.engine === "none" ? "" : config.engine;
  return chooseRuntime({
    engine,
    engineRequired: config.runtime === "docker",
    dataRoot: config.dataRoot,
    runFolder: config.execRoot,
    images,
    clock: systemClock,
    logger,
  });
}

async function run(config: SkepdConfig, logger: Logger): Promise<() => Promise<void>> {
  for (const folder of [config.dataRoot, config.execRoot]) {
    mkdirSync(folder, { recursive: true, mode: 0o711 });
  }
  const releaseDataRoot = claimDataRoot(config.dataRoot);
  const removePidFile = writePidFile(config.pidfile);
  const host = hostFacts(config);
  const end = new AbortController();
  const images = new Images({
    dataRoot: config.dataRoot,
    hostname: host.hostname,
    registryPort: Number(config.registryPort),
    clock: systemClock,
    logger: logger.child({ part: "images" }),
  });
  const runtime = await pickRuntime(config, logger, images);
  const networkSupport = new NetworkSupport(logger.child({ part: "network" }));
  const networksTried = runtime.name === "docker" ? networkSupport.lacking() : undefined;
  // Another machine's engine cannot reach this one's loopback.
  const isNear = runtime.name === "docker" && config.engine.startsWith("unix:");
  if (isNear) images.exchangeWith(new EngineClient(config.engine));
  const metrics = new AgentMetrics({
    process: new ProcessMetrics("agent"),
    status: () => life.status(),
    version: SKEP_VERSION,
    runtime: runtime.name,
  });
  metrics.attach(images);
  let networks: NetworkAccess | undefined;
  let page: (() => NodePage) | undefined;
  const serveImages = serveNodeImages(images, logger.child({ part: "images" }));
  const life: NodeLifecycle = new NodeLifecycle({
    stateDir: join(config.dataRoot, "swarm"),
    apiSocket: join(config.execRoot, "manager.sock"),
    managerModule: MANAGER_MODULE,
    hostname: host.hostname,
    defaultAdvertiseAddr: config.defaultAdvertiseAddr,
    interfaces: interfaceAddresses,
    routeTo,
    ...engineOptions(config, runtime),
    managerSettings: {
      raftPort: Number(config.raftPort),
      logLevel: levelOf(config),
      logFormat: resolveLogFormat(formatOf(config)),
      ...(config.redis === "" ? {} : { redis: config.redis }),
      historyBytes: config.historySize,
    },
    defaultPools: addressPools(config),
    startParts: (membership) =>
      startParts(
        {
          config,
          hostname: host.hostname,
          runtime,
          networkSupport,
          clock: systemClock,
          rng: systemRng(),
          logger,
          showMetrics: (source) => metrics.attach(source),
          showNetworks: (shown) => {
            networks = shown;
          },
          serveTask: (connection, task) => {
            if (task === undefined) return serveImages(connection);
            serveTask(connection, task).catch((error: unknown) => {
              logger.warn({ task: task.id, error: messageOf(error) }, "cannot serve a task's API");
              connection.destroy();
            });
          },
          images,
          createApi: () => proxy.createServer(),
        },
        membership,
      ),
    clock: systemClock,
    rng: systemRng(),
    log: logger.child({ part: "node" }),
  });
  const warnings = warnOfOpenAddresses(config);
  for (const warning of warnings) logger.warn({}, warning.replaceAll(/\s+/g, " "));
  const clusterImages = new ClusterImages({
    images,
    life,
    clock: systemClock,
    logger: logger.child({ part: "images" }),
    signal: end.signal,
  });
  clusterImages.start();
  const proxy = createEngineProxy({
    life,
    engine: runtime.name === "docker" ? parseEngineAddress(config.engine) : undefined,
    host,
    networks: () => networks,
    images: () => clusterImages,
    page: () => page?.(),
    version: SKEP_VERSION,
    warnings: () => [...warnings, ...networkSupport.warnings],
    now: () => Date.now(),
    logger: logger.child({ part: "api" }),
  });
  const processes = runtime instanceof ProcessRuntime ? new ProcessApi(runtime, logger) : undefined;
  const serveTask = async (connection: Duplex, task: ServedTask): Promise<void> => {
    const { id } = task;
    const observed = await runtime.inspect(id, end.signal);
    if (processes !== undefined) processes.serve(connection, task);
    // The engine then answers that there is no such container.
    else proxy.serveContainer(connection, observed?.containerId ?? id);
  };
  // Comes first, so that a taken port fails before any task is touched.
  if (config.metricsAddr !== "") {
    const options = { addr: config.metricsAddr, text: () => metrics.text(), life, logger };
    await serveMetrics({ ...options, awaitsAddress: await life.wasInCluster() }, end.signal);
  }
  if (config.uiAddr !== "") {
    page = await serveNodePage(
      {
        config,
        module: PAGE_MODULE,
        assets: PAGE_ASSETS,
        hostname: host.hostname,
        addresses: () => interfaceAddresses().map(({ address }) => address),
        life,
        api: proxy.createPageApi(),
        logger: logger.child({ part: "page" }),
      },
      end.signal,
    );
  }
  await Promise.all([life.start(), networksTried]);
  await listenAll(config, () => proxy.createServer());
  const where = { hosts: config.hosts, runtime: runtime.name, metrics: config.metricsAddr };
  logger.info(where, "skepd listens");
  tellWhenReady(life, logger);
  return async () => {
    end.abort();
    images.close();
    proxy.close();
    const why =
      life.status().state === "active" ? await findStopReason(runtime, logger) : "restart";
    logger.info({ why }, "stopping");
    await life.stop(why);
    removePidFile();
    releaseDataRoot();
  };
}

/** Does not block, so that skepd can stop while it waits. */
function tellWhenReady(life: NodeLifecycle, logger: Logger): void {
  life
    .resumed()
    .then(() => {
      logger.info({}, "skepd is ready");
      return notifyReady(process.env);
    })
    .catch((error: unknown) => {
      logger.error({ error: messageOf(error) }, "could not tell systemd that skepd is ready");
    });
}

function levelOf(config: SkepdConfig): LogLevel {
  return config.debug ? "debug" : (config.logLevel as LogLevel);
}

function formatOf(config: SkepdConfig): "auto" | "json" | "pretty" {
  return config.logFormat === "text" ? "pretty" : (config.logFormat as "auto" | "json");
}

function stopOn(
  signals: readonly NodeJS.Signals[],
  logger: Logger,
  stop: () => Promise<void>,
): void {
  let stopping = false;
  for (const signal of signals) {
    process.on(signal, () => {
      if (stopping) return;
      stopping = true;
      logger.info({ signal }, "received a signal to stop");
      setTimeout(() => {
        logger.error({}, "did not stop in time");
        process.exit(1);
      }, STOP_TIMEOUT_MS).unref();
      stop().then(
        () => process.exit(0),
        (error: unknown) => {
          logger.error({ err: messageOf(error) }, "did not stop cleanly");
          process.exit(1);
        },
      );
    });
  }
}

async function main(): Promise<void> {
  closeInheritedFiles();
  const { config, warnings } = configure();
  const logger = createLogger({
    name: "skepd",
    level: levelOf(config),
    format: formatOf(config),
  });
  for (const warning of warnings) logger.warn({}, warning);
  for (const event of ["uncaughtException", "unhandledRejection"] as const) {
    process.on(event, (error: unknown) => {
      logger.error(
        { err: messageOf(error), stack: sourceStack(error) },
        "skepd exits on an internal error",
      );
      process.exit(1);
    });
  }
  // Otherwise busy tasks would delay heartbeats and the node's networks.
  const refusal = raiseThreadPriority("above-normal");
  if (refusal !== undefined) logger.info({ reason: refusal }, "cannot raise skepd's priority");
  try {
    stopOn(["SIGTERM", "SIGINT"], logger, await run(config, logger));
  } catch (error) {
    logger.error({ err: messageOf(error) }, "skepd cannot start");
    process.exit(1);
  }
}

await main();
