/** Assembles skepd: all that runs whether or not the node is in a cluster. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { NodePage } from "../../shared/contract/node.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { writeFileAtomic } from "../../shared/node/atomic-file.ts";
import { systemClock as clock, systemRng } from "../../shared/node/clock.ts";
import { resolveLogFormat } from "../../shared/node/logger.ts";
import { ProcessMetrics } from "../../shared/node/metrics/process-metrics.ts";
import { packageFile } from "../../shared/node/package-file.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { engineOptions } from "../beside-swarm/docker-swarm-driver.ts";
import { addressPools } from "../config/config.ts";
import type { SkepdConfig } from "../config/config-schema.ts";
import { logFormatOf, logLevelOf } from "../config/log-settings.ts";
import { parseEngineAddress } from "../engine/address.ts";
import { EngineClient } from "../engine/client-driver.ts";
import { flushEngine } from "../engine/storage-driver.ts";
import { EngineWrites } from "../engine/writes/engine-writes-driver.ts";
import { startFailedDocker } from "../engine/writes/option-files-driver.ts";
import { chooseAdminApi, type NetworkAccess } from "../engine-proxy/adapters/exchange.ts";
import { createEngineProxy, type EngineProxy } from "../engine-proxy/engine-proxy-server.ts";
import { warnOfOpenAddresses } from "../engine-proxy/open-addresses.ts";
import type { HostInfo } from "../engine-proxy/swarm-info.ts";
import { choosePageApi } from "../features/access/login-driver.ts";
import { recoveryCalls } from "../features/cluster-backups/recover/recovery-driver.ts";
import { SearchCalls } from "../features/logs/search-server.ts";
import { MigrationCalls } from "../features/migration/calls-server.ts";
import { removeEdge } from "../features/sites/capability.ts";
import { VolumeMounters } from "../features/volume-copies/mounters-driver.ts";
import { ClusterImages } from "../images/cluster-images-loop.ts";
import { Images } from "../images/images-driver.ts";
import { serveKeptImages } from "../images/node-images-server.ts";
import { repairImages } from "../images/repair/repair-images-driver.ts";
import type { LocalNodeStatus, RunningAgent, StartAgent } from "../membership/lifecycle.ts";
import { findOverlayAbility } from "../network/support/overlay-ability-driver.ts";
import { NetworkSupport } from "../network/support/support-driver.ts";
import { NodeLifecycle } from "../node/node-loop.ts";
import { findEnding } from "../node/stop-reason-driver.ts";
import { serveNodePage } from "../page/node-page-driver.ts";
import { chooseRuntime } from "../runtime/choose-driver.ts";
import { FakeRuntime } from "../runtime/fake/fake-runtime.ts";
import { bootName } from "../runtime/process/task-folder-driver.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { AgentMetrics } from "../stats/agent-metrics.ts";
import { HOST_DISK } from "../volumes/folder-driver.ts";
import { Records } from "../volumes/records-driver.ts";
import { type AgentOptions, startAgent } from "./agent-driver.ts";
import { listCapabilities } from "./capabilities.ts";
import { claimDataRoot } from "./claim-driver.ts";
import {
  hostFacts,
  interfaceAddresses,
  listenAll,
  notifySystemd,
  routeTo,
  writePidFile,
} from "./host-driver.ts";
import { type MetricsListener, serveMetrics } from "./metrics-server.ts";
import { SHUTDOWN_MS } from "./shutdown-driver.ts";
import { serveTaskCalls } from "./task-calls-driver.ts";

const MANAGER_MODULE = packageFile("dist/manager/main.js");
const PAGE_ASSETS = packageFile("dist/web/");
const PAGE_MODULE = packageFile("dist/agent/page/main.js");

/** What skepd has found on its machine. */
interface Machine {
  readonly config: SkepdConfig;
  readonly host: HostInfo;
  readonly runtime: Runtime;
  readonly images: Images;
  /** Undefined without an engine on this machine. */
  readonly writes: EngineWrites | undefined;
  readonly logger: Logger;
}

/** @param allow gives the stop that much more time */
export type StopDaemon = (allow: (ms: number) => Promise<void>) => Promise<void>;

/** Resolves when skepd listens, with the function that stops it. */
export async function startDaemon(config: SkepdConfig, logger: Logger): Promise<StopDaemon> {
  for (const folder of [config.dataRoot, config.execRoot]) {
    mkdirSync(folder, { recursive: true, mode: 0o711 });
  }
  const releaseDataRoot = claimDataRoot(config.dataRoot);
  const removePidFile = writePidFile(config.pidfile);
  const daemon = new Daemon(await openMachine(config, logger));
  await daemon.start();
  return async (allow) => {
    await daemon.stop(allow);
    removePidFile();
    releaseDataRoot();
  };
}

class Daemon {
  readonly #machine: Machine;
  readonly #end = new AbortController();
  readonly #networkSupport: NetworkSupport;
  readonly #metrics: AgentMetrics;
  readonly #life: NodeLifecycle;
  readonly #proxy: EngineProxy;
  /** Set while the node is in a cluster. */
  readonly #volumeMounters = new VolumeMounters();
  #networks: NetworkAccess | undefined;
  #page: (() => NodePage) | undefined;
  /** The last one that has started. */
  #agent: RunningAgent | undefined;

  constructor(machine: Machine) {
    const { runtime, images, logger } = machine;
    this.#machine = machine;
    this.#networkSupport = new NetworkSupport(logger.child({ part: "network" }));
    this.#metrics = new AgentMetrics({
      process: new ProcessMetrics("agent"),
      status: () => this.#life.status(),
      version: SKEP_VERSION,
      runtime: runtime.name,
    });
    this.#metrics.attach(images);
    const agent = this.#agentOptions();
    this.#life = createLifecycle(machine, this.#networkSupport, async (membership) => {
      this.#agent = await startAgent(agent, membership);
      return this.#agent;
    });
    this.#life.handed.serveImages = serveKeptImages(images);
    this.#proxy = this.#createProxy();
  }

  async start(): Promise<void> {
    const { config, runtime, logger } = this.#machine;
    const networksTried = runtime.name === "docker" ? this.#networkSupport.lacking() : undefined;
    // These ports open first, so that a taken one fails before any task is touched.
    if (config.metricsAddr !== "") {
      const awaitsAddress = await this.#life.wasInCluster();
      await this.#serveMetrics({ addr: config.metricsAddr, awaitsAddress }, this.#end.signal);
    }
    if (config.uiAddr !== "") await this.#servePage();
    await Promise.all([this.#life.start(), networksTried]);
    this.#removeEdgeOutsideCluster();
    await listenAll(config, () => this.#proxy.createServer(chooseAdminApi));
    const where = { hosts: config.hosts, runtime: runtime.name, metrics: config.metricsAddr };
    logger.info(where, "skepd listens");
    tellWhenReady(this.#life, logger);
  }

  async stop(allow: Parameters<StopDaemon>[0]): Promise<void> {
    const { runtime, images, logger } = this.#machine;
    const hasTasks = this.#agent !== undefined && this.#life.status().state !== "inactive";
    const ending = hasTasks ? await findEnding(runtime, logger) : "skepd";
    const why = ending === "skepd" ? "restart" : "shutdown";
    logger.info({ why }, "stopping");
    // The servers stay meanwhile: tasks use the API, and their replacements need this node's images.
    if (ending === "machine") await Promise.all([allow(SHUTDOWN_MS), this.#agent?.stopTasks?.()]);
    this.#end.abort();
    images.close();
    this.#proxy.close();
    await this.#life.stop(why);
  }

  #removeEdgeOutsideCluster(): void {
    const { config, logger } = this.#machine;
    const look = ({ state }: LocalNodeStatus): void => {
      // A skepd that stops reports this state too.
      if (state !== "inactive" || this.#end.signal.aborted) return;
      removeEdge(config).catch((error: unknown) => {
        logger.error({ err: messageOf(error) }, "cannot remove the edge's HAProxy and keys");
      });
    };
    look(this.#life.status());
    this.#life.onChange(look);
  }

  #agentOptions(): AgentOptions {
    const { config, host, runtime, images, logger } = this.#machine;
    const engine = runtime.name === "docker" ? parseEngineAddress(config.engine) : undefined;
    const migration = new MigrationCalls(engine);
    const searches = new SearchCalls(clock);
    return {
      config,
      hostname: host.hostname,
      runtime,
      networkSupport: this.#networkSupport,
      capabilities: listCapabilities(
        () => this.#proxy,
        images,
        migration,
        searches,
        () => this.#life.apiSocket,
        (listener, signal) => this.#serveMetrics(listener, signal),
        this.#volumeMounters,
      ),
      clock,
      rng: systemRng(),
      logger,
      showMetrics: (source) => this.#metrics.attach(source),
      showNetworks: (networks) => {
        this.#networks = networks;
      },
      serveTask: serveTaskCalls({
        config,
        clock,
        runtime,
        images,
        migration,
        searches,
        serveContainer: (connection, id) => this.#proxy.serveContainer(connection, id),
        logger,
        signal: this.#end.signal,
      }),
    };
  }

  #createProxy(): EngineProxy {
    const { config, host, runtime, images, logger } = this.#machine;
    const warnings = warnOfOpenAddresses(config);
    for (const warning of warnings) logger.warn({}, warning.replaceAll(/\s+/g, " "));
    const clusterImages = new ClusterImages({
      images,
      life: this.#life,
      clock,
      logger: logger.child({ part: "images" }),
      signal: this.#end.signal,
    });
    clusterImages.start();
    return createEngineProxy({
      life: this.#life,
      engine: runtime.name === "docker" ? parseEngineAddress(config.engine) : undefined,
      host,
      networks: () => this.#networks,
      images: () => clusterImages,
      engineWrites: this.#machine.writes,
      recovery: recoveryCalls({ config, clock, images, life: this.#life }),
      keptVolumes: () => new Records(config.dataRoot, HOST_DISK).keys("kept"),
      volumeMounters: this.#volumeMounters,
      page: () => this.#page?.(),
      version: SKEP_VERSION,
      warnings: () => [...warnings, ...this.#networkSupport.warnings],
      now: () => Date.now(),
      logger: logger.child({ part: "api" }),
    });
  }

  async #serveMetrics(listener: MetricsListener, signal: AbortSignal): Promise<void> {
    const { logger } = this.#machine;
    const text = (): Promise<string> => this.#metrics.text();
    await serveMetrics({ ...listener, text, life: this.#life, logger }, signal);
  }

  async #servePage(): Promise<void> {
    const { config, host, logger } = this.#machine;
    const options = {
      config,
      module: PAGE_MODULE,
      assets: PAGE_ASSETS,
      hostname: host.hostname,
      addresses: () => interfaceAddresses().map(({ address }) => address),
      life: this.#life,
      api: this.#proxy.createServer(choosePageApi),
      logger: logger.child({ part: "page" }),
    };
    this.#page = await serveNodePage(options, this.#end.signal);
  }
}

async function openMachine(config: SkepdConfig, logger: Logger): Promise<Machine> {
  const host = hostFacts(config);
  const images = new Images({
    dataRoot: config.dataRoot,
    hostname: host.hostname,
    registryPort: Number(config.registryPort),
    unusedLifeMs: config.unusedImageLife,
    clock,
    logger: logger.child({ part: "images" }),
  });
  const writes = await openEngineWrites(config, logger);
  const runtime = await pickRuntime(config, logger, images, writes);
  // Another machine's engine cannot reach the registry on this machine's loopback.
  if (runtime.name === "docker" && writes !== undefined) {
    images.exchangeWith(new EngineClient(config.engine), writes);
    writes.repairInBackground();
  }
  return { config, host, runtime, images, writes, logger };
}

/** Returns undefined unless the engine is on this machine. */
async function openEngineWrites(
  config: SkepdConfig,
  logger: Logger,
): Promise<EngineWrites | undefined> {
  if (!config.engine.startsWith("unix:")) return undefined;
  const writes = new EngineWrites({
    engine: new EngineClient(config.engine),
    startEngine: startFailedDocker,
    repairImages,
    flush: flushEngine,
    writeFile: writeFileAtomic,
    folder: join(config.dataRoot, "engine-writes"),
    boot: bootName(),
    clock,
    logger: logger.child({ part: "engine" }),
  });
  await writes.load();
  return writes;
}

async function pickRuntime(
  config: SkepdConfig,
  logger: Logger,
  images: Images,
  writes: EngineWrites | undefined,
): Promise<Runtime> {
  if (config.runtime === "fake") return new FakeRuntime({ clock, rng: systemRng() });
  const engine = config.runtime === "process" || config.engine === "none" ? "" : config.engine;
  return chooseRuntime({
    engine,
    engineRequired: config.runtime === "docker",
    dataRoot: config.dataRoot,
    runFolder: config.execRoot,
    images,
    writes,
    clock,
    logger,
  });
}

function createLifecycle(
  machine: Machine,
  support: NetworkSupport,
  start: StartAgent,
): NodeLifecycle {
  const { config, host, runtime, logger } = machine;
  return new NodeLifecycle({
    stateDir: join(config.dataRoot, "swarm"),
    apiSocket: join(config.execRoot, "manager.sock"),
    managerModule: MANAGER_MODULE,
    hostname: host.hostname,
    defaultAdvertiseAddr: config.defaultAdvertiseAddr,
    interfaces: interfaceAddresses,
    routeTo,
    ...engineOptions(config, runtime),
    ...(runtime.name === "docker" && {
      findOverlays: () => findOverlayAbility(config.engine, support),
    }),
    managerSettings: {
      raftPort: Number(config.raftPort),
      logLevel: logLevelOf(config),
      logFormat: resolveLogFormat(logFormatOf(config)),
      ...(config.redis === "" ? {} : { redis: config.redis }),
      historyBytes: config.historySize,
      localBackupMs: config.localBackupInterval,
    },
    defaultPools: addressPools(config),
    startAgent: start,
    clock,
    rng: systemRng(),
    log: logger.child({ part: "node" }),
  });
}

/** Tells systemd when the node is ready. It does not block, so that skepd can stop meanwhile. */
function tellWhenReady(life: NodeLifecycle, logger: Logger): void {
  life
    .resumed()
    .then(() => {
      logger.info({}, "skepd is ready");
      return notifySystemd(process.env, "--ready");
    })
    .catch((error: unknown) => {
      logger.error({ error: messageOf(error) }, "could not tell systemd that skepd is ready");
    });
}
