/** Two nodes' volume code in this process, with real rsync, and a manager's relay over mutual TLS. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import { OrderExecutor, type Result } from "../../../agent/features/volume-moves/orders-driver.ts";
import { openPeerStream } from "../../../agent/features/volume-moves/peer-streams-driver.ts";
import { MARGIN_MS } from "../../../agent/features/volume-moves/rsync/clock-steps.ts";
import type { RsyncPorts } from "../../../agent/features/volume-moves/rsync/ports.ts";
import { Receiver } from "../../../agent/features/volume-moves/rsync/receiver-driver.ts";
import { Sender } from "../../../agent/features/volume-moves/rsync/sender-driver.ts";
import { ProcessVolumes } from "../../../agent/runtime/process/volumes-driver.ts";
import { TaskStreamClient } from "../../../agent/session/task-streams.ts";
import { VolumeStore } from "../../../agent/volumes/volume-store-driver.ts";
import { TaskStreams } from "../../../manager/task-streams/task-streams-server.ts";
import type { TransferOrder } from "../../../shared/features/volume-moves/transfer-topic.ts";
import { systemClock, systemRng } from "../../../shared/node/clock.ts";
import { GrpcServer } from "../../../shared/node/grpc/server.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../../../shared/node/pki.ts";
import { TlsIdentity } from "../../../shared/node/tls.ts";
import type { ClusterId, NodeId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { skepdStreams } from "../../lib/skepd-streams.ts";

const TRANSFER = { transferId: "move-0", volume: "data" } as const;

export class PairNode {
  readonly dataRoot: string;
  readonly streams: TaskStreamClient;
  /** Runs before each stream that the node opens. */
  beforeStream: () => void = () => {};
  /** With this offset, a baseline begins at its pass, so the tests need not wait for the margin. */
  #clockOffsetMs = MARGIN_MS - 20;
  readonly #ports: RsyncPorts;
  #executor: OrderExecutor | undefined;

  constructor(dataRoot: string, identity: TlsIdentity, manager: string) {
    this.dataRoot = dataRoot;
    mkdirSync(dataRoot);
    this.streams = new TaskStreamClient({
      identity,
      clock: systemClock,
      logger: silentLogger,
      serve: () => {},
    });
    this.#ports = {
      store: new VolumeStore(new ProcessVolumes(dataRoot, async () => false), dataRoot),
      host: { isInContainer: false, isRoot: true },
      connect: (transferId, signal) => {
        this.beforeStream();
        const session = { leaderAddr: manager, onConnected: () => ({ close: () => {} }) };
        return openPeerStream({ session, streams: this.streams }, transferId, signal);
      },
      clock: { ...systemClock, now: () => Date.now() + this.#clockOffsetMs },
      logger: silentLogger,
    };
  }

  folder(name: string = TRANSFER.volume): string {
    return join(this.dataRoot, "process-volumes", name);
  }

  stepClock(byMs: number): void {
    this.#clockOffsetMs += byMs;
  }

  /** Takes the node's place in one stream, and says this text. */
  say(text: string): void {
    void this.#ports
      .connect(TRANSFER.transferId, new AbortController().signal)
      .then(({ stream }) => stream.resume().end(text, "latin1"));
  }

  /** Forgets all that skepd keeps in memory. */
  restart(): void {
    this.#executor = undefined;
  }

  execute(order: TransferOrder, signal = new AbortController().signal): Promise<Result> {
    const ports = this.#ports;
    const receiver = new Receiver(ports);
    this.#executor ??= new OrderExecutor({
      ...ports,
      newSender: () => new Sender(ports),
      fillerOf: async () => receiver,
    });
    return this.#executor.execute(order, { onProgress: () => {}, signal });
  }
}

export class NodePair {
  readonly source: PairNode;
  readonly target: PairNode;
  readonly folder: string;
  readonly #server: GrpcServer;
  #pass = 0;

  private constructor(folder: string, server: GrpcServer, source: PairNode, target: PairNode) {
    this.folder = folder;
    this.#server = server;
    this.source = source;
    this.target = target;
    mkdirSync(source.folder(), { recursive: true });
  }

  static async start(parent: string): Promise<NodePair> {
    const now = Date.now();
    const root = await createRoot(now);
    const identityOf = async (name: string, role: "manager" | "worker"): Promise<TlsIdentity> => {
      const { csrPem, keyPem } = await createSigningRequest();
      const who = { nodeId: name as NodeId, role, clusterId: "c" as ClusterId };
      const certPem = await issueCertificate({ root, csrPem, ...who, now, lifeMs: 3_600_000 });
      return new TlsIdentity(root.certPem, { certPem, keyPem });
    };
    const identity = await identityOf("manager", "manager");
    const server = new GrpcServer({ identity, authorize: () => undefined, log: silentLogger });
    new TaskStreams({
      control: { reachTask: async () => {} },
      rng: systemRng(),
      serveImages: () => () => {},
      handOver: skepdStreams().handOver,
      transferEnds: () => ({ source: "source" as NodeId, target: "target" as NodeId }),
      isFollower: () => false,
    }).register(server);
    const address = `127.0.0.1:${await server.listen("127.0.0.1:0")}`;
    const folder = mkdtempSync(join(parent, "skep-transfer-"));
    const nodeOf = async (name: string): Promise<PairNode> =>
      new PairNode(join(folder, name), await identityOf(name, "worker"), address);
    return new NodePair(folder, server, await nodeOf("source"), await nodeOf("target"));
  }

  get staging(): string {
    return this.target.folder(`skep-incoming.${TRANSFER.transferId}`);
  }

  measure(): Promise<Result> {
    return this.source.execute({ ...TRANSFER, action: "measure", identity: "" });
  }

  /** Runs only the target's side of a pass. */
  fill(): Promise<Result> {
    const pass = { ...TRANSFER, pass: ++this.#pass, isLast: false };
    return this.target.execute({ ...pass, action: "fill", from: { kind: "node" } });
  }

  /** Rejects if either node fails. */
  async pass(isLast = false): Promise<Result> {
    const pass = { ...TRANSFER, pass: ++this.#pass, isLast };
    const end = new AbortController();
    const sides = [
      this.source.execute({ ...pass, action: "send", identity: "" }, end.signal),
      this.target.execute({ ...pass, action: "fill", from: { kind: "node" } }, end.signal),
    ];
    try {
      return await Promise.race(sides);
    } finally {
      end.abort();
      await Promise.allSettled(sides);
    }
  }

  /** Runs the last pass, and gives the target the volume. */
  async finish(): Promise<Result> {
    const result = await this.pass(true);
    await this.target.execute({ ...TRANSFER, action: "adopt", replaces: false, labels: {} });
    return result;
  }

  async close(): Promise<void> {
    this.source.streams.close();
    this.target.streams.close();
    await this.#server.stop(0);
    execFileSync("rm", ["-rf", this.folder]);
  }
}

/** @param enter leads to the test host whose programs the script uses */
export function shell(folder: string, script: string, enter: readonly string[] = []): string {
  const [program = "", ...words] = [...enter, "env", "-C", folder, "LC_ALL=C", "bash", "-euc"];
  return execFileSync(program, [...words, script], { encoding: "latin1", maxBuffer: 1 << 26 });
}

/** Describes all that a move must keep, without rsync. */
export function describeTree(folder: string, enter: readonly string[] = []): readonly string[] {
  const all = "find . -print0 | sort -z | xargs -0";
  const script = `
    find . -printf '%p %y %U:%G %m %T@ %l' ! -type d -printf ' %n %s' , -printf '\\n' | sort
    find . -type f -print0 | sort -z | xargs -0r md5sum
    ${all} getfattr -h -d -m - -e hex`;
  return shell(folder, script, enter).split("\n");
}
