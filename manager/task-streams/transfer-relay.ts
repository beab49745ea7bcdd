/**
 * Joins the streams of a volume's old and new home (agent/volumes). Both nodes call this manager,
 * so neither needs an open port. The relay holds a few chunks, and then slows the sender.
 */
import type { Duplex } from "node:stream";
import { joinStreams } from "../../shared/node/join-streams.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";

/** Returns the two nodes of a transfer that the store has, while they may exchange its data. */
export type TransferEnds = (
  transferId: string,
) => { readonly source: NodeId; readonly target: NodeId } | undefined;

interface Held {
  readonly nodeId: NodeId;
  readonly stream: Duplex;
}

export class TransferRelay {
  readonly #endsOf: TransferEnds;
  /** Each transfer has at most one stream that waits for its partner. */
  readonly #waiting = new Map<string, Held>();

  constructor(endsOf: TransferEnds) {
    this.#endsOf = endsOf;
  }

  /**
   * Returns the function that takes the node's stream.
   *
   * @throws NOT_FOUND unless the node is an end of the transfer
   */
  admit(transferId: string, nodeId: NodeId): (stream: Duplex) => void {
    const ends = this.#endsOf(transferId);
    if (ends === undefined || (nodeId !== ends.source && nodeId !== ends.target)) {
      throw new ClusterError("NOT_FOUND", "no move of a volume waits for this stream");
    }
    return (stream) => {
      const other = this.#waiting.get(transferId);
      this.#waiting.delete(transferId);
      if (other !== undefined && other.nodeId !== nodeId) return joinStreams(other.stream, stream);
      // The node has restarted, and this manager has not noticed that its old connection is dead.
      other?.stream.destroy();
      this.#waiting.set(transferId, { nodeId, stream });
      stream.once("close", () => {
        if (this.#waiting.get(transferId)?.stream === stream) this.#waiting.delete(transferId);
      });
    };
  }
}
