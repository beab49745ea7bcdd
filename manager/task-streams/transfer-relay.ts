/**
 * Joins the streams of a volume's old and new home (agent/volumes), or of two nodes that exchange
 * an image. Both nodes call this manager, so neither needs an open port.
 */
import { joinStreams } from "../../shared/node/join-streams.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { NodeConnection, type NodeStream } from "./node-stream-driver.ts";

/** Returns the two nodes of a transfer, while they may exchange its data. */
export type TransferEnds = (
  transferId: string,
) => { readonly source: NodeId; readonly target: NodeId } | undefined;

interface Held {
  readonly nodeId: NodeId;
  readonly stream: NodeStream;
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
  admit(transferId: string, nodeId: NodeId): (stream: NodeStream) => void {
    const ends = this.#endsOf(transferId);
    if (ends === undefined || (nodeId !== ends.source && nodeId !== ends.target)) {
      throw new ClusterError("NOT_FOUND", "no move of a volume waits for this stream");
    }
    return (stream) => {
      const other = this.#waiting.get(transferId);
      this.#waiting.delete(transferId);
      if (other !== undefined && other.nodeId !== nodeId) return join(other.stream, stream);
      // The node has restarted, and this manager has not noticed that its old connection is dead.
      other?.stream.close();
      this.#waiting.set(transferId, { nodeId, stream });
      stream.onClose(() => {
        if (this.#waiting.get(transferId)?.stream === stream) this.#waiting.delete(transferId);
      });
    };
  }
}

function join(a: NodeStream, b: NodeStream): void {
  if (a instanceof NodeConnection && b instanceof NodeConnection) return void a.toNode(b);
  // A node without a connection of its own needs this process to put the bytes into messages.
  Promise.all([a.open(), b.open()]).then(
    ([one, other]) => joinStreams(one, other),
    () => {
      // Both nodes see their streams break, and try again.
      a.close();
      b.close();
    },
  );
}
