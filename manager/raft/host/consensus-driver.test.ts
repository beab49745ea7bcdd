import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { type Authorize, GrpcServer } from "../../../shared/node/grpc/server.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../../../shared/node/pki.ts";
import { type KeyPair, TlsIdentity } from "../../../shared/node/tls.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { ClusterId, NodeId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import type { ConsensusOptions, RunningConsensus, StartMode, TlsMaterial } from "../options.ts";
import { serveJoin } from "../peers/adapters/join-server.ts";
import { startConsensusInline } from "../testing/inline-consensus.ts";
import { Recorder } from "../testing/recorder.ts";

const CLUSTER = "testcluster" as ClusterId;
let root: KeyPair;
const cleanups: (() => Promise<void> | void)[] = [];

beforeAll(async () => {
  root = await createRoot(Date.now());
});
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function tlsOf(nodeId: string, role: "manager" | "worker" = "manager"): Promise<TlsMaterial> {
  const { csrPem, keyPem } = await createSigningRequest();
  const now = Date.now();
  const id = nodeId as NodeId;
  const request = { root, csrPem, nodeId: id, role, clusterId: CLUSTER, now, lifeMs: 3_600_000 };
  return { certPem: await issueCertificate(request), keyPem, caPem: root.certPem };
}

/** Each manager has its own address, since a free port may be taken a moment later. */
let hosts = 0;
function ownAddress(): string {
  const { pid } = process;
  return `127.${224 + ((pid >> 8) & 15)}.${pid & 255}.${++hosts}:2377`;
}

class Manager {
  readonly machine: Recorder = new Recorder();
  readonly options: ConsensusOptions;
  running: RunningConsensus | undefined;

  private constructor(options: Omit<ConsensusOptions, "machine">) {
    this.options = { ...options, machine: this.machine };
  }

  static async create(name: string, mode: StartMode): Promise<Manager> {
    const stateDir = tempFolder();
    const addr = ownAddress();
    const manager = new Manager({
      stateDir,
      listenAddr: addr,
      advertiseAddr: addr,
      nodeId: name as NodeId,
      clusterId: CLUSTER,
      mode,
      tls: await tlsOf(name),
      sealingKey: { kind: "local" },
      raftPort: 7946,
      storeEntries: false,
      logger: silentLogger,
    });
    cleanups.push(() => manager.running?.stop());
    manager.running = await startConsensusInline(manager.options);
    await manager.serve();
    return manager;
  }

  async serve(): Promise<void> {
    const { tls, listenAddr } = this.options;
    const identity = new TlsIdentity(tls.caPem, tls);
    const authorize: Authorize = (_path, caller) =>
      caller.kind === "node" && /^(node|late)/.test(caller.nodeId)
        ? undefined
        : new ClusterError("PERMISSION_DENIED", "this node is a worker");
    const server = new GrpcServer({ identity, authorize, log: silentLogger });
    const consensus = {
      join: (...args: Parameters<RunningConsensus["join"]>) => this.consensus.join(...args),
      leadership: () => this.consensus.leadership(),
      status: () => this.consensus.status(),
    };
    serveJoin(server, consensus);
    await server.listen(listenAddr);
    cleanups.push(() => server.stop(0));
  }

  get consensus(): RunningConsensus {
    if (this.running === undefined) throw new Error("not started");
    return this.running;
  }

  propose(text: string): Promise<number> {
    return this.consensus.propose(new TextEncoder().encode(text));
  }
}

async function until(holds: () => boolean, what: string, ms = 30_000): Promise<void> {
  const end = Date.now() + ms;
  while (!holds()) {
    if (Date.now() > end) throw new Error(`not within ${ms} ms: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

async function clusterOf(count: number): Promise<Manager[]> {
  const managers: Manager[] = [];
  for (let i = 0; i < count; i++) {
    const remoteAddrs = managers.map((one) => one.options.advertiseAddr);
    const mode: StartMode = i === 0 ? { kind: "bootstrap" } : { kind: "join", remoteAddrs };
    const manager = await Manager.create(`node${i + 1}`, mode);
    managers.push(manager);
    const votes = (): boolean => {
      const { members } = manager.consensus.status();
      return members.length === i + 1 && members.every((one) => !one.learner);
    };
    await until(votes, `${i + 1} vote`);
  }
  return managers;
}

function leaderOf(managers: readonly Manager[]): Manager | undefined {
  return managers.find((one) => one.running?.leadership() !== undefined);
}

describe("with real disks and connections", () => {
  test("followers read the leader's entry, and replace the leader when it stops", async () => {
    const managers = await clusterOf(3);
    await until(() => leaderOf(managers) !== undefined, "somebody leads");
    const first = leaderOf(managers);
    await first?.propose("a");
    const follower = managers.find((one) => one !== first);
    await follower?.consensus.readBarrier();
    expect(follower?.machine.lines).toEqual(["a"]);

    await first?.consensus.stop();
    const rest = managers.filter((one) => one !== first);
    await until(() => leaderOf(rest) !== undefined, "another leads");
    const index = await leaderOf(rest)?.propose("b");
    await until(() => rest.every((one) => one.machine.index >= (index ?? 0)), "both have it");
    for (const one of rest) expect(one.machine.lines).toEqual(["a", "b"]);
  });

  test("a manager restarts from disk and sends a large snapshot to a joining manager", async () => {
    const [first] = await clusterOf(1);
    if (first === undefined) throw new Error("no manager");
    await until(() => leaderOf([first]) !== undefined, "it leads");
    first.consensus.setLogPolicy({
      snapshotInterval: 50,
      keepOldSnapshots: 0,
      logEntriesForSlowFollowers: 5,
    });
    const line = "x".repeat(100_000);
    for (let i = 0; i < 100; i++) await first.propose(line);
    await until(() => first.consensus.details().snapshotIndex > 0, "a snapshot");
    const sealingKey = { kind: "unlock-key", key: new Uint8Array(32).fill(1) } as const;
    await first.consensus.changeKeys({ kind: "rotate", sealingKey });
    await first.consensus.changeKeys({ kind: "settle" });
    await first.consensus.stop();

    const restart: ConsensusOptions = {
      ...first.options,
      mode: { kind: "restart", forceNewCluster: false },
    };
    await expect(startConsensusInline(restart)).rejects.toThrow("unlock key is needed");
    const machine = new Recorder();
    first.running = await startConsensusInline({ ...restart, machine, sealingKey });
    await until(() => machine.lines.length === 100, "all is there again");
    expect(machine.restores).toBe(1);

    const remoteAddrs = [first.options.advertiseAddr];
    const second = await Manager.create("late", { kind: "join", remoteAddrs });
    await until(() => second.machine.lines.length === 100, "the joiner has it");
    expect(second.machine.restores).toBe(1);
    expect(second.machine.lines).toEqual(machine.lines);
  });
});

describe("joining", () => {
  test("refuses a node that is not a manager", async () => {
    const [manager] = await clusterOf(1);
    if (manager === undefined) throw new Error("no manager");
    const remoteAddrs = [manager.options.advertiseAddr];
    const tls = await tlsOf("worker1", "worker");
    const stateDir = tempFolder();
    const listenAddr = ownAddress();
    const options: ConsensusOptions = {
      ...manager.options,
      machine: new Recorder(),
      stateDir,
      listenAddr,
      advertiseAddr: listenAddr,
      nodeId: "worker1" as NodeId,
      mode: { kind: "join", remoteAddrs },
      tls,
    };
    await expect(startConsensusInline(options)).rejects.toMatchObject({
      code: "PERMISSION_DENIED",
    });
  });
});
