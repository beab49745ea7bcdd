/** A process full of agents with fake runtimes, without disk or Docker API. */
import { randomBytes } from "node:crypto";
import { createSecureContext } from "node:tls";
import { ChannelCredentials } from "@grpc/grpc-js";
import { LogPublisher } from "../../../agent/features/logs/log-loop.ts";
import type { ManagerAddr } from "../../../agent/membership/lifecycle.ts";
import { fetchRoot } from "../../../agent/node/adapters/ca-client.ts";
import { FakeRuntime } from "../../../agent/runtime/fake/fake-runtime.ts";
import type { LogChunk, Observed, RunnableTask } from "../../../agent/runtime/runtime.ts";
import { AgentSession } from "../../../agent/session/agent-session-loop.ts";
import { ManagerChannels } from "../../../agent/session/grpc-driver.ts";
import type { ManagerConnection } from "../../../agent/session/manager-connection.ts";
import { TaskWorker } from "../../../agent/task/worker-loop.ts";
import { nodeCaService } from "../../../proto/gen/services.ts";
import type { skep } from "../../../proto/messages.ts";
import { SERVER_NAMES } from "../../../shared/domain/api/caller.ts";
import { parseJoinToken } from "../../../shared/domain/nodes/join-token.ts";
import type { NodeDescription } from "../../../shared/domain/objects.ts";
import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import { systemClock, systemRng } from "../../../shared/node/clock.ts";
import { GrpcChannel } from "../../../shared/node/grpc/channel.ts";
import { createLogger } from "../../../shared/node/logger.ts";
import {
  createSigningRequest,
  publicKeyOf,
  readCertificate,
  type SigningRequest,
} from "../../../shared/node/pki.ts";
import { anonymousCredentials, type KeyPair, TlsIdentity } from "../../../shared/node/tls.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import { observed } from "./observed-session.ts";
import type { FromFleet, RunningTask, ToFleet } from "./protocol.ts";

type JoinMessage = Extract<ToFleet, { kind: "join" }>;

const JOINS = 32;
/** More concurrent connects would block the shared event loop. */
const CONNECTS = 16;
const COUNT_MS = 50;
/** 2 MB/s for each reader. */
const LINES_AT_ONCE = 1_000;
const LINES_EVERY_MS = 100;

const HAS_NETWORKS = process.argv.includes("--networks");

const logger = createLogger({ name: "fleet", level: "warn", format: "json" });
const rng = systemRng();
const over = new AbortController();

/** Creates its TLS context once: real agents do so in parallel. */
class AgentIdentity extends TlsIdentity {
  readonly #credentials: ChannelCredentials;

  constructor(rootPem: string, pair: KeyPair) {
    super(rootPem, pair);
    const context = createSecureContext({ ca: rootPem, cert: pair.certPem, key: pair.keyPem });
    this.#credentials = ChannelCredentials.createFromSecureContext(context);
  }

  override channelCredentials(): ChannelCredentials {
    return this.#credentials;
  }
}

interface Member {
  readonly nodeId: NodeId;
  readonly hostname: string;
  readonly identity: TlsIdentity;
}

let members: readonly Member[] = [];
let managers: readonly ManagerAddr[] = [];
let opened = 0;
let lost = 0;
const networkCounts = { networks: 0, peers: 0, members: 0, services: 0, messages: 0 };
const running = new Map<string, RunningTask>();
const sessions: AgentSession[] = [];
const allChannels: ManagerChannels[] = [];
const connections = new Set<ManagerConnection>();

function tell(message: FromFleet): void {
  if (process.connected) process.send?.(message);
}

/** In waves, because a listener serves the newest first: an endless supply would starve the oldest. */
async function eachOf<T>(
  items: readonly T[],
  limit: number,
  work: (item: T) => Promise<void>,
): Promise<void> {
  for (let at = 0; at < items.length; at += limit) {
    await Promise.all(items.slice(at, at + limit).map(work));
  }
}

/** All agents share one key, since creating keys is not measured. */
async function join(message: JoinMessage): Promise<void> {
  const [leader = ""] = message.managers;
  // Other managers would redirect each agent, at the cost of a second connection.
  managers = [leader].map((addr) => ({ nodeId: "" as NodeId, addr }));
  const rootPem = await fetchRoot([leader], parseJoinToken(message.token), over.signal);
  const request = await createSigningRequest();
  const credentials = anonymousCredentials(rootPem);
  const numbers = Array.from({ length: message.agents }, (_, i) => message.firstNumber + i);
  const joined: Member[] = [];
  await eachOf(numbers, JOINS, async (number) => {
    const serverName = SERVER_NAMES.manager;
    const channel = new GrpcChannel({ address: leader, credentials, serverName });
    joined.push(await joinOne(channel, request, message.token, `agent-${number}`));
    channel.close();
  });
  members = joined;
  tell({ kind: "joined" });
}

async function joinOne(
  channel: GrpcChannel,
  { csrPem, keyPem }: SigningRequest,
  token: string,
  hostname: string,
): Promise<Member> {
  const issued = await channel.call(nodeCaService.issueNodeCertificate, {
    csrPem: Buffer.from(csrPem),
    token,
    hostname,
    availability: "active",
  });
  const text = (bytes: Uint8Array | null | undefined): string =>
    Buffer.from(bytes ?? []).toString();
  const pair = { certPem: text(issued.certPem), keyPem };
  const identity = new AgentIdentity(text(issued.rootCaPem), pair);
  return { nodeId: (issued.nodeId ?? "") as NodeId, hostname, identity };
}

async function connect(): Promise<void> {
  const rootPem = members[0]?.identity.rootPem ?? "";
  const tls = {
    trustRootPem: rootPem,
    certIssuerSubject: readCertificate(rootPem).issuerSubject,
    certIssuerPublicKey: publicKeyOf(rootPem),
  };
  await eachOf(members, CONNECTS, (member) => startAgent(member, tls));
  tell({ kind: "connected" });
}

async function reconnect(): Promise<void> {
  const back = sessions.map((session) => nextConnect(session));
  for (const { session } of connections) {
    session.fail(new ClusterError("CANCELLED", "the network broke"));
  }
  await Promise.all(back);
  tell({ kind: "connected" });
}

function nextConnect(session: AgentSession): Promise<void> {
  return new Promise((resolve) => {
    const listener = session.onConnected((connected) => {
      if (!connected) return;
      listener.close();
      resolve();
    });
  });
}

async function* endlessLog(signal: AbortSignal): AsyncIterable<LogChunk> {
  const data = Buffer.from(`${"a line of a talkative container ".repeat(6)}\n`);
  while (!signal.aborted) {
    for (let i = 0; i < LINES_AT_ONCE; i++) {
      yield { stream: "stdout", timestampMs: Date.now(), timestampNanos: 0, data };
    }
    await new Promise((resolve) => setTimeout(resolve, LINES_EVERY_MS));
  }
}

/**
 * Counts and acknowledges the rows, which each real agent keeps on a machine of its own. As there,
 * a task waits until its host is on the task's networks.
 */
class NetworkedRuntime extends FakeRuntime {
  readonly #networks = new Set<string>();
  readonly #waiting: (() => void)[] = [];

  receive(state: skep.v1.NetworkState, acknowledge: (ack: object) => void): void {
    networkCounts.networks += state.networks.length + state.removedNetworks.length;
    networkCounts.peers += state.peers.length + state.removedPeers.length;
    networkCounts.members += state.members.length + state.removedMembers.length;
    networkCounts.services += state.services.length + state.removedServices.length;
    networkCounts.messages++;
    for (const id of state.removedNetworks) this.#networks.delete(id);
    for (const { id } of state.networks) this.#networks.add(id);
    if (state.more) return;
    acknowledge({ version: state.version });
    for (const wake of this.#waiting.splice(0)) wake();
  }

  reset(): void {}

  override async prepare(runnable: RunnableTask, signal: AbortSignal): Promise<Observed> {
    // Without `--networks` no rows come.
    const needed = HAS_NETWORKS ? runnable.task.networks : [];
    while (!needed.every(({ networkId }) => this.#networks.has(networkId))) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
    return super.prepare(runnable, signal);
  }
}

async function startAgent(
  { nodeId, hostname, identity }: Member,
  tls: NonNullable<NodeDescription["tls"]>,
): Promise<void> {
  // Each agent stands for a machine, and so has ticks of its own.
  const bootMs = rng.below(1_000);
  const clock = { ...systemClock, uptimeMs: () => Math.floor(performance.now()) + bootMs };
  const runtime = new NetworkedRuntime({ clock, rng, hostname });
  const description: NodeDescription = {
    ...(await runtime.describe()),
    tls,
    skepVersion: SKEP_VERSION,
    ...(HAS_NETWORKS && { networkHostSecret: `${randomBytes(32).toString("base64url")}/1` }),
  };
  const worker = new TaskWorker({ nodeId, node: description, runtime, clock, rng, logger });
  const acceptedAt = new Map<string, number>();
  worker.onStatus((id, { state, timestampMs }) => {
    if (state === "accepted") acceptedAt.set(id, timestampMs);
  });
  const noteRunning = (taskIds: readonly string[]): void => {
    const runningAt = Date.now();
    for (const id of taskIds) {
      const task = worker.assigned(id as TaskId)?.task;
      if (task === undefined || running.has(id)) continue;
      const assignedAt = acceptedAt.get(id) ?? runningAt;
      running.set(id, { serviceId: task.serviceId, assignedAt, runningAt });
    }
  };
  let known = managers;
  const channels = new ManagerChannels(identity);
  allChannels.push(channels);
  const session = new AgentSession({
    membership: {
      ...{ nodeAddr: "", managers: () => known, refused: refuse },
      learn: (update) => {
        known = update.managers ?? known;
      },
    },
    connect: (addr, signal) => {
      const connection = observed(channels.connect, noteRunning)(addr, signal);
      connections.add(connection);
      connection.session.onClose(() => connections.delete(connection));
      return connection;
    },
    standBy: channels.standBy,
    worker,
    networks: runtime,
    logs: new LogPublisher({
      ...{ nodeId, clock, logger },
      runtime: { logs: (_task, _request, reading) => endlessLog(reading) },
    }),
    describe: async () => description,
    metricsAddr: "",
    clock,
    rng,
    logger: logger.child({ node: hostname }),
  });
  sessions.push(session);
  // Its own, because adding a listener to a signal takes as long as it has listeners.
  const life = new AbortController().signal;
  await worker.start(life);
  await new Promise<void>((resolve) => {
    session.onConnected((connected) => {
      if (connected) opened++;
      else lost++;
      resolve();
    });
    void session.run(life);
  });
}

function refuse(reason: string): never {
  throw new Error(`an agent was refused: ${reason}`);
}

function watchCounts(): void {
  let told = 0;
  setInterval(() => {
    if (running.size + opened + lost + networkCounts.messages === told) return;
    told = running.size + opened + lost + networkCounts.messages;
    tell({ kind: "count", running: running.size, lost, connected: opened - lost, networkCounts });
  }, COUNT_MS).unref();
}

async function obey(message: ToFleet): Promise<void> {
  switch (message.kind) {
    case "join":
      return await join(message);
    case "connect":
      return await connect();
    case "reconnect":
      return await reconnect();
    case "standbys":
      tell({ kind: "standbys", open: allChannels.reduce((sum, one) => sum + one.openStandbys, 0) });
      return;
    case "times":
      tell({ kind: "times", tasks: [...running.values()] });
      return;
    case "stop":
      over.abort();
      process.exit(0);
  }
}

watchCounts();
process.on("disconnect", () => process.exit(0));
process.on("message", (message: ToFleet) => {
  obey(message).catch((error: unknown) => {
    logger.error({ err: error }, "the fleet ends");
    process.exit(1);
  });
});
