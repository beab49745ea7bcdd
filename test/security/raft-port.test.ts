/** The Raft port accepts only members, not every certificate. */
import { connect } from "node:tls";
import { type Message, type MessageFields, MessageType, newMessage } from "raft-ts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RAFT_ALPN } from "../../manager/raft/peers/adapters/peer-dialer.ts";
import { toWire } from "../../manager/raft/peers/raft-messages.ts";
import type { skep } from "../../proto/messages.ts";
import { RAFT_PORT } from "../../shared/domain/nodes/default-ports.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import type { ClusterError } from "../../shared/util/errors.ts";
import { TestCluster, type TestNode } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";
import { dialRaft, raftIdentity, stolenIdentity } from "./attacker.ts";

const GARBAGE = Uint8Array.of(0xde, 0xad, 0xbe, 0xef, 0x00, 0x01);
const FAR_TERM = 1_000_000;

function strangerAt(node: TestNode, ca: string | undefined): Promise<string> {
  const to = { host: node.plan.address, port: RAFT_PORT, servername: "raft.skep" };
  const socket = connect({ ...to, ca, ALPNProtocols: [RAFT_ALPN] });
  socket.write(GARBAGE);
  return new Promise((resolve) => {
    let heard = "";
    socket.on("data", (bytes) => {
      heard += bytes;
    });
    socket.on("error", () => {});
    socket.on("close", () => resolve(heard));
  });
}

describe.skipIf(unavailable("docker"))("the raft port", () => {
  let cluster: TestCluster;
  let leader: TestNode;

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 3, workers: 1 });
    leader = await cluster.leader();
  });
  afterAll(() => cluster?.stop());

  const others = (node: TestNode): TestNode[] =>
    cluster.nodes.filter((one) => one.plan.role === "manager" && one !== node);

  const metric = async (node: TestNode, name: string): Promise<number> => {
    const text = await (await fetch(`http://${node.plan.metricsAddr}/metrics`)).text();
    const [, value] = new RegExp(`^${name}(?:{[^}]*})? (\\d+)$`, "m").exec(text) ?? [];
    if (value === undefined) throw new Error(`${node.name} has no metric ${name}`);
    return Number(value);
  };

  /** What elections and crashes would change. */
  const facts = async (nodes: readonly TestNode[]) =>
    Promise.all(
      nodes.map(async (node) => ({
        pids: node.childPids("manager/main"),
        term: await metric(node, "skep_raft_term"),
        elections: await metric(node, "skep_raft_elections_total"),
      })),
    );

  /** Returns why the connection ended. */
  const say = async (
    as: TlsIdentity,
    to: TestNode,
    raftId: number,
    frames: readonly skep.v1.RaftFrame.$Properties[],
  ): Promise<ClusterError | undefined> => {
    const stream = dialRaft(as, to, raftId);
    stream.onMessage(() => {});
    const over = new Promise<ClusterError | undefined>((resolve) => stream.onClose(resolve));
    for (const frame of frames) stream.send(frame);
    return over;
  };

  const batch = (...messages: Message[]) => ({ batch: { messages: messages.map(toWire) } });

  /** Everything that could change a member's state. */
  const attacks = (from: number, to: number, term: number) => {
    const message = (fields: MessageFields): Message => newMessage({ from, to, term, ...fields });
    const entry = { term, index: 1, type: 0 as const, data: GARBAGE };
    const confState = { voters: [from], learners: [], votersOutgoing: [], learnersNext: [] };
    const meta = { index: 1e9, term, confState: { ...confState, autoLeave: false } };
    const snapshot = message({
      ...{ type: MessageType.Snap, snapshot: { meta, data: new Uint8Array(0) } },
    });
    return [
      [batch(message({ type: MessageType.App, entries: [entry], commit: 1 }))],
      [batch(message({ type: MessageType.Vote, index: 1e9, logTerm: term }))],
      [batch(message({ type: MessageType.Heartbeat, commit: 1e9 }))],
      [batch(message({ type: MessageType.Prop, term: 0, entries: [entry] }))],
      [{ chunk: { message: toWire(snapshot) } }, { chunk: { last: true } }],
    ];
  };

  test("refuses workers and machines without a certificate", async () => {
    const before = await facts(cluster.nodes.slice(0, 3));
    const worker = await stolenIdentity(cluster.named("worker-1"));
    for (const to of cluster.nodes.slice(0, 3)) {
      const { raftId } = raftIdentity(to);
      for (const frames of attacks(raftId, raftId, FAR_TERM)) {
        expect((await say(worker, to, raftId, frames))?.code).toBe("PERMISSION_DENIED");
      }
    }
    expect(await strangerAt(leader, worker.rootPem)).toContain("PERMISSION_DENIED");
    expect(await facts(cluster.nodes.slice(0, 3))).toEqual(before);
  });

  test("refuses impossible messages from a member, and keeps working", async () => {
    const [liar, victim] = others(leader);
    if (liar === undefined || victim === undefined) throw new Error("no two followers");
    const as = await stolenIdentity(liar);
    const { raftId } = raftIdentity(liar);
    const before = await facts(cluster.nodes.slice(0, 3));
    const term = await metric(victim, "skep_raft_term");
    for (const to of [leader, victim]) {
      const toId = raftIdentity(to).raftId;
      const [garbage = [], , heartbeat = [], proposal = [], snapshot = []] = attacks(
        raftId,
        toId,
        term,
      );
      for (const frames of [garbage, heartbeat, proposal, snapshot]) {
        const refusal = await say(as, to, raftId, frames);
        expect(refusal?.code, JSON.stringify(frames)).toMatch(/^(INVALID_ARGUMENT|ABORTED)$/);
      }
      const posing = await say(as, to, raftIdentity(victim).raftId, garbage);
      expect(posing?.message).toContain("raft id");
    }
    expect(await facts(cluster.nodes.slice(0, 3))).toEqual(before);
    await leader.dockerOk("config", "create", "after-the-lies", "/etc/hostname");
  });

  test("disconnects and refuses a removed manager", async () => {
    const [gone, stays] = others(leader);
    if (gone === undefined || stays === undefined) throw new Error("no two followers");
    const as = await stolenIdentity(gone);
    const { raftId } = raftIdentity(gone);
    const open = [leader, stays].map((to) => {
      const dialed = dialRaft(as, to, raftId);
      dialed.onMessage(() => {});
      const over = new Promise<ClusterError | undefined>((resolve) => dialed.onClose(resolve));
      return { dialed, over };
    });
    await eventually("it is connected", 5_000, () => open.every(({ dialed }) => dialed.connected));
    await leader.dockerOk("node", "demote", gone.name);
    for (const { over } of open) expect((await over)?.message).toContain("was removed");
    await gone.crash();
    await leader.dockerOk("node", "rm", "--force", gone.name);

    const rest = [leader, stays];
    const before = await facts(rest);
    for (const to of rest) {
      const ids = [raftId, ...rest.map((one) => raftIdentity(one).raftId), 12_345];
      for (const from of ids) {
        for (const frames of attacks(from, raftIdentity(to).raftId, FAR_TERM)) {
          const refusal = await say(as, to, from, frames);
          expect(refusal?.message, `${from}`).toContain("was removed from the cluster");
        }
      }
    }
    // Takes longer than an election.
    await leader.dockerOk("config", "create", "after-the-attack", "/etc/hostname");
    expect(await facts(rest)).toEqual(before);
    const told = leader.log().split("refused a connection to the raft port").length - 1;
    expect(told).toBeGreaterThan(0);
    expect(told).toBeLessThan(10);
  });
});
