/** Sends snapshots from the disk to peers, and stores received ones. */
import type { Message } from "raft-ts";
import { decodeMembership } from "../membership.ts";
import type { LoopContext } from "./loop-context.ts";
import type { MembershipDriver } from "./loop-membership.ts";
import type { SnapshotTaker } from "./loop-snapshots.ts";

export class SnapshotSender {
  readonly #loop: LoopContext;
  readonly #members: MembershipDriver;
  readonly #taker: SnapshotTaker;

  constructor(loop: LoopContext, members: MembershipDriver, taker: SnapshotTaker) {
    this.#loop = loop;
    this.#members = members;
    this.#taker = taker;
  }

  send(message: Message): void {
    const { snapshots, transport, logger } = this.#loop;
    const meta = message.snapshot?.meta;
    if (meta === undefined) return;
    const { voters, learners } = meta.confState;
    if (!voters.includes(message.to) && !learners.includes(message.to)) {
      // Raft refuses a snapshot that was taken before the receiver joined.
      this.#wantNewer(message.to);
      return;
    }
    snapshots.read(meta).then(
      (reader) => {
        // Otherwise the peer may wait for thousands of entries.
        reader.onDamage = () => this.#taker.want();
        transport.sendSnapshot(message, reader);
      },
      (error: unknown) => {
        logger.error({ error }, "the newest snapshot cannot be read");
        this.#wantNewer(message.to);
      },
    );
  }

  #wantNewer(to: number): void {
    const { act, node } = this.#loop;
    this.#taker.want();
    act(() => node.reportSnapshot(to, "failed"));
  }

  /** Durable when it resolves, but it counts only once Raft has restored it. */
  async receive(message: Message, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const { snapshots, format, levelMark } = this.#loop;
    const { meta, data } = message.snapshot ?? {};
    const membership = data && decodeMembership(data);
    if (meta === undefined || membership === undefined) throw new Error("it has no members");
    const writer = await snapshots.create({ ...meta, membership });
    const check = format.checkImage();
    try {
      for await (const chunk of chunks) {
        this.#members.heardFrom(message.from);
        check.push(chunk);
        await writer.write(chunk);
      }
      check.end();
      await levelMark.raise(check.level);
      await writer.finish();
    } catch (error) {
      await writer.abort().catch(() => {});
      throw error;
    }
  }
}
