/**
 * A worker sends arbitrary messages and bytes for 20 s, or HOSTILE_SECONDS. The rest of the cluster
 * must not notice.
 */
import { readFileSync } from "node:fs";
import { connect } from "node:tls";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import * as services from "../../proto/gen/services.ts";
import type { skep } from "../../proto/messages.ts";
import type { Method } from "../../proto/method.ts";
import { SERVER_NAMES } from "../../shared/domain/api/caller.ts";
import { PROTOCOL_VERSION } from "../../shared/domain/version.ts";
import type { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import { TestCluster, type TestNode } from "../lib/cluster.ts";
import { eventually } from "../lib/wait.ts";
import { messages } from "./arbitrary-messages.ts";
import { dialAs, stolenIdentity } from "./attacker.ts";
import { stateIsFollowed } from "./node-state.ts";

const SECONDS = Number(process.env["HOSTILE_SECONDS"] ?? 20);
const PORT = 18_080;
const APP = "require('http').createServer((q,s)=>s.end('ok')).listen(process.env.PORT)";
/** Above the leader's memory before the attack. */
const MAX_MEMORY = 300 << 20;
const MAX_LOG = 32 << 20;
const NO_MESSAGE = new Uint8Array(0);

interface RaftFacts {
  readonly Term: number;
  readonly LogBytes: number;
}

let cluster: TestCluster;
let leader: TestNode;
let thief: TlsIdentity;
let channel: GrpcChannel;

beforeAll(async () => {
  cluster = await TestCluster.start({ managers: 3, workers: 2 });
  leader = await cluster.leader();
  const create = ["service", "create", "--name", "web", "--replicas", "4", "--detach"];
  const published = ["--publish", `${PORT}:80`, "--constraint", "node.hostname!=worker-2"];
  await leader.dockerOk(...create, ...published, "host", process.execPath, "-e", APP);
  await eventually("the service answers", 20_000, () => answers(cluster.named("worker-1")));
  thief = await stolenIdentity(cluster.named("worker-2"));
  await cluster.named("worker-2").crash();
  channel = dialAs(thief, leader.controlAddr);
});
afterAll(async () => {
  channel?.close();
  await cluster?.stop();
});

async function answers(node: TestNode): Promise<boolean> {
  const signal = AbortSignal.timeout(5_000);
  return (await fetch(`http://${node.plan.address}:${PORT}/`, { signal })).ok;
}

const raft = (): Promise<RaftFacts> => leader.api<RaftFacts>("/skep/v1/raft/status");

/** Resident bytes. */
function memoryOf(node: TestNode): number {
  const [pid = 0] = node.childPids("manager/main");
  const [, kib = "0"] = /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
  return Number(kib) * 1024;
}

class Watch {
  readonly noticed = new Set<string>();
  memory = 0;
  #over = false;
  readonly #done: Promise<void>;

  constructor(nodes: readonly TestNode[]) {
    this.#done = this.#look(nodes);
  }

  async #look(nodes: readonly TestNode[]): Promise<void> {
    while (!this.#over) {
      const states =
        await leader.api<{ Description: { Hostname: string }; Status: { State: string } }[]>(
          "/nodes",
        );
      const others = new Set(nodes.map(({ name }) => name));
      for (const { Description, Status } of states) {
        const name = Description.Hostname;
        if (others.has(name) && Status.State !== "ready")
          this.noticed.add(`${name} is ${Status.State}`);
      }
      for (const node of nodes) {
        const answer = await answers(node).catch(String);
        if (answer !== true) this.noticed.add(`port ${PORT} of ${node.name}: ${answer}`);
      }
      this.memory = Math.max(this.memory, memoryOf(leader));
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  }

  async end(): Promise<void> {
    this.#over = true;
    await this.#done;
  }
}

const CALLS = [
  ["AgentMessage", services.dispatcherService.session],
  ["PublishLogsMessage", services.logsService.publish],
  ["IssueNodeCertificateRequest", services.nodeCaService.issueNodeCertificate],
  ["AttachNetworkRequest", services.resourceAllocatorService.attachNetwork],
  ["DetachNetworkRequest", services.resourceAllocatorService.detachNetwork],
  ["NameAttachmentRequest", services.resourceAllocatorService.nameAttachment],
  ["UpdateRequest", services.controlService.update],
] as const;

type AnyMethod = Method<object, object>;
type Words = readonly (readonly [AnyMethod, readonly object[]])[];

function conversations(known: readonly string[]): fc.Arbitrary<Words> {
  const calls = CALLS.map(([name, method]) => {
    const most = method.requestStream ? 30 : 3;
    const said = fc.array(messages(name, known), { maxLength: most });
    return said.map((list) => [method as unknown as AnyMethod, list] as const);
  });
  return fc.array(fc.oneof({ weight: 8, arbitrary: calls[0] as (typeof calls)[0] }, ...calls), {
    minLength: 1,
    maxLength: 6,
  });
}

/** Waits up to 300 ms for the manager to end the call. */
async function speak(method: AnyMethod, said: readonly object[]): Promise<void> {
  const bound = AbortSignal.timeout(300);
  if (!method.requestStream) {
    await Promise.allSettled(said.map((one) => channel.call(method, one, { signal: bound })));
    return;
  }
  const stream = channel.open(method, { signal: bound });
  stream.onMessage(() => {});
  const over = new Promise<void>((resolve) => stream.onClose(() => resolve()));
  const session = services.dispatcherService.session.path === method.path;
  const description: skep.v1.NodeDescription.$Properties = { hostname: "w", runtime: "process" };
  if (session) stream.send({ hello: { protocolVersion: PROTOCOL_VERSION, description } });
  for (const one of said) stream.send(one);
  await over;
}

function inBytes({
  path,
  requestStream,
  responseStream,
}: AnyMethod): Method<{ bytes: Uint8Array }, object> {
  const asTheyAre = ({ bytes = NO_MESSAGE }: { bytes?: Uint8Array }): Buffer => Buffer.from(bytes);
  const nothing = (): Buffer => Buffer.alloc(0);
  const shape = { path, requestStream, responseStream, requestSerialize: asTheyAre };
  return {
    ...shape,
    requestDeserialize: () => ({ bytes: NO_MESSAGE }),
    responseSerialize: nothing,
    responseDeserialize: () => ({}),
  };
}

/** Not HTTP, but over TLS with the certificate. */
async function sendRaw(bytes: Uint8Array): Promise<void> {
  const [host = "", port = ""] = leader.controlAddr.split(":");
  const { certPem: cert, keyPem: key } = thief.pair ?? {};
  const tls = { cert, key, ca: thief.rootPem, ALPNProtocols: ["h2"] };
  const socket = connect({ host, port: Number(port), servername: SERVER_NAMES.manager, ...tls });
  const closed = new Promise((resolve) => socket.once("close", resolve));
  socket.on("error", () => {}).end(bytes);
  socket.setTimeout(300, () => socket.destroy());
  await closed;
}

test(
  "no message of a hostile worker affects other nodes",
  async () => {
    const tasks = await leader.dockerOk("service", "ps", "-q", "--no-trunc", "web");
    const nodes = await leader.dockerOk("node", "ls", "-q");
    const known = [...tasks.split("\n"), ...nodes.split("\n"), "worker-1", "web", "ingress"];
    const before = { raft: await raft(), memory: memoryOf(leader) };
    const others = cluster.nodes.filter(({ name }) => name !== "worker-2");
    const watch = new Watch(others);
    const noise = fc.uint8Array({ maxLength: 2_000 });
    const property = fc.property(conversations(known), noise, async (words, bytes) => {
      for (const [method, said] of words) await speak(method, said);
      const [method] = words[0] ?? [];
      if (method !== undefined) await speak(inBytes(method) as unknown as AnyMethod, [{ bytes }]);
      await sendRaw(bytes);
      expect([...watch.noticed]).toEqual([]);
    });
    await fc.assert(property, {
      numRuns: 1_000_000,
      plugins: [fc.interruptAfterTimeLimit(SECONDS * 1_000)],
      endOnFailure: true,
    });
    await watch.end();
    expect([...watch.noticed]).toEqual([]);
    const after = await raft();
    expect(after.Term).toBe(before.raft.Term);
    expect(after.LogBytes - before.raft.LogBytes).toBeLessThan(MAX_LOG);
    expect(watch.memory - before.memory).toBeLessThan(MAX_MEMORY);
    expect(await leader.dockerOk("service", "ps", "-q", "--no-trunc", "web")).toBe(tasks);
    await leader.dockerOk("service", "scale", "--detach", "web=5");
    await eventually("a fifth task runs", 10_000, async () => {
      const states = await leader.dockerOk("service", "ps", "--format", "{{.CurrentState}}", "web");
      return states.match(/^Running/gm)?.length === 5;
    });
    await stateIsFollowed(leader, cluster.named("worker-1"));
  },
  (SECONDS + 120) * 1_000,
);
