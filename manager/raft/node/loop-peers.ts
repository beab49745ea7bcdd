/**
 * Handles other managers' messages. The transport has checked their sender and form; this compares
 * them with this manager's log.
 */

import { type Message, MessageType } from "raft-ts";
import { notRunning } from "../../../shared/domain/api/refusals.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { peerFault } from "../log/entry-fault.ts";
import type { TransportEvents } from "../peers/transport.ts";
import type { FastFailover } from "./fast-failover.ts";
import type { LoopContext } from "./loop-context.ts";
import type { MembershipDriver } from "./loop-membership.ts";
import type { SnapshotSender } from "./snapshot-sender.ts";
import type { StallWatch } from "./stall-watch.ts";

/** A follower whose disk is full or hangs would otherwise get a snapshot after each heartbeat. */
const SNAPSHOT_RETRY_MS = 1_000;

/** @param heardLeader called when a message has set the election timer to zero */
export function peerInbox(
  loop: LoopContext,
  members: MembershipDriver,
  failover: FastFailover,
  snapshots: SnapshotSender,
  stalls: StallWatch,
  heardLeader: () => void,
): TransportEvents {
  const { node, act, counters, clock, admission, identity, signal } = loop;

  const refuseFalse = (message: Message): void => {
    const fault = peerFault(message, node.basicStatus(), loop.format);
    if (fault !== undefined) throw new ClusterError("INVALID_ARGUMENT", fault);
  };
  const step = (message: Message): void => {
    const { lead, role, hardState } = node.basicStatus();
    // Snapshots arrive through `snapshot`. Only the leader may start an election that ignores
    // leases. A follower drops reads, and their sender repeats them.
    if (message.type === MessageType.Snap) return;
    if (message.type === MessageType.TimeoutNow && message.from !== lead) return;
    if (message.type === MessageType.ReadIndex && role !== "leader") return;
    if (stalls.ignores(message)) return;
    node.step(message);
    const isLeading = message.type === MessageType.Heartbeat || message.type === MessageType.App;
    if (isLeading && message.from === lead && message.term === hardState.term) heardLeader();
  };

  return {
    raftId: identity.raftId,
    admission,
    messages: (from, messages) => {
      members.heardFrom(from);
      if (node.basicStatus().lead === from) counters.heardLeader(from, clock.now());
      for (const message of messages) {
        // Outside `act`, where an error ends this process: this one is the peer's fault.
        refuseFalse(message);
        act(() => step(message));
      }
    },
    snapshot: async (message, chunks) => {
      if (signal.aborted) throw notRunning("this manager is stopping");
      // Each attempt would block another thread of the pool.
      if (stalls.diskHangs) throw new ClusterError("UNAVAILABLE", "this manager's disk hangs");
      refuseFalse(message);
      await snapshots.receive(message, chunks);
      act(() => node.step(message));
    },
    unreachable: (raftId) => act(() => node.reportUnreachable(raftId)),
    gone: (raftId) => failover.onGone(raftId),
    snapshotSent: (raftId, ok) => {
      if (ok) act(() => node.reportSnapshot(raftId, "finished"));
      else clock.after(SNAPSHOT_RETRY_MS, () => act(() => node.reportSnapshot(raftId, "failed")));
    },
    removed: (by) => members.toldRemoved(by),
  };
}
