/**
 * A member sends arbitrary messages. The cluster may lose its leader, or a follower its log, but no
 * process may end.
 */
import * as fc from "fast-check";
import { EntryType, MessageType } from "raft-ts";
import { expect, test } from "vitest";
import { skep } from "../../../proto/messages.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { encodeMembership, type MemberList } from "../membership.ts";
import { SimCluster, type SimManager } from "../testing/sim-cluster.ts";
import { parseMessage } from "./raft-messages.ts";

type WireMessage = skep.v1.RaftMessage.$Properties;

/** Small numbers match existing ones; others test overflows. */
const numbers = fc.oneof(
  { weight: 8, arbitrary: fc.nat({ max: 12 }) },
  { weight: 1, arbitrary: fc.constantFrom(2 ** 31, 2 ** 48, 2 ** 53 - 1, 2 ** 53, 2 ** 63) },
);
const bytes = fc.uint8Array({ maxLength: 20 });
const ids = fc.array(fc.nat({ max: 4 }), { maxLength: 4 });

/** Ids 1 to 3 are the cluster's managers. */
const lies = fc.record({
  type: fc.constantFrom(...Object.values(MessageType), 99),
  term: numbers,
  logTerm: numbers,
  index: numbers,
  commit: numbers,
  rejectHint: numbers,
  reject: fc.boolean(),
  context: fc.oneof(bytes, fc.constant(new TextEncoder().encode("CampaignTransfer"))),
  entries: fc.array(
    fc.record({
      term: numbers,
      index: numbers,
      type: fc.constantFrom(...Object.values(EntryType), 7),
      data: bytes,
    }),
    { maxLength: 4 },
  ),
  shaped: fc.boolean(),
  snapshot: fc.record({ index: numbers, term: numbers, voters: ids, learners: ids, data: bytes }),
  honestMembers: fc.boolean(),
});
type Lie = typeof lies extends fc.Arbitrary<infer T> ? T : never;

function wireOf(lie: Lie, from: number, to: number, realIds: readonly number[]): WireMessage {
  const { shaped, honestMembers, snapshot, entries, ...rest } = lie;
  const name = (id: number): number => realIds[id - 1] ?? id;
  const { index, term, data } = snapshot;
  const voters = honestMembers ? [...realIds] : snapshot.voters.map(name);
  const learners = honestMembers ? [] : snapshot.learners.map(name);
  const members: MemberList = {
    members: [...realIds]
      .sort((a, b) => a - b)
      .map((raftId) => ({ raftId, nodeId: "m", addr: "m:1", raftPort: 1, learner: false })),
    removed: [],
  };
  return {
    ...{ ...rest, from, to },
    entries: (shaped ? shapedEntries(lie) : entries) as skep.v1.RaftEntry.$Properties[],
    snapshot: {
      meta: { index, term, confState: { voters, learners } },
      data: honestMembers ? encodeMembership(members) : data,
    },
  };
}

/** An append has consecutive entries, a read has one, others have none. */
function shapedEntries({ type, entries, index, term }: Lie): Lie["entries"] {
  if (type === MessageType.ReadIndex || type === MessageType.ReadIndexResp)
    return entries.slice(0, 1);
  if (type !== MessageType.App) return [];
  return entries.map((entry, i) => ({ ...entry, index: index + 1 + i, term: Math.max(1, term) }));
}

async function tell(victim: SimManager, cluster: SimCluster, wire: WireMessage): Promise<void> {
  const events = cluster.network.raftPorts.get(victim.addr);
  try {
    const message = parseMessage(
      skep.v1.RaftMessage.decode(skep.v1.RaftMessage.encode(wire).finish()),
    );
    if (message === undefined || events === undefined) return;
    if (message.type === MessageType.Snap) {
      const taken = events.snapshot(message, chunks()).catch(refused);
      await cluster.clock.settle(taken, 1_000, "a snapshot is taken or refused");
    } else events.messages(message.from, [message]);
  } catch (error) {
    refused(error);
  }
}

async function* chunks(): AsyncIterable<Uint8Array> {
  yield new TextEncoder().encode("a");
}

function refused(error: unknown): void {
  if (error instanceof ClusterError && error.code === "INVALID_ARGUMENT") return;
  throw error;
}

test("arbitrary messages from a member stop no other manager", () =>
  fc.assert(
    fc.property(
      fc.array(fc.record({ lie: lies, toLeader: fc.boolean(), waitMs: fc.nat({ max: 300 }) }), {
        minLength: 5,
        maxLength: 40,
      }),
      async (said) => {
        const cluster = new SimCluster(1);
        await cluster.grow(3);
        const leader = await cluster.leader();
        for (const line of ["a", "b", "c"]) {
          await cluster.clock.settle(cluster.propose(leader, line), 1_000, "a commit");
        }
        const [liar, victim] = cluster.managers.filter((one) => one !== leader);
        if (liar === undefined || victim === undefined) throw new Error("no two followers");
        const realIds = cluster.managers.map(({ consensus }) => consensus.raftId);
        const from = liar.consensus.raftId;
        liar.crash();
        for (const { lie, toLeader, waitMs } of said) {
          const to = toLeader ? leader : victim;
          await tell(to, cluster, wireOf(lie, from, to.consensus.raftId, realIds));
          await cluster.clock.run(waitMs);
        }
        await cluster.clock.run(2_000);
        for (const { consensus, nodeId } of [leader, victim]) {
          expect(consensus.status().role, nodeId).not.toBe("stopped");
        }
      },
    ),
    { numRuns: 100, endOnFailure: true },
  ));
