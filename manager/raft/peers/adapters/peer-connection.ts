/**
 * A connection that another manager opened. After its hello it brings member lists and messages, or
 * one snapshot.
 */
import type { Message } from "raft-ts";
import type { skep } from "../../../../proto/messages.ts";
import { checkProtocol } from "../../../../shared/domain/version.ts";
import { ClusterError, messageOf } from "../../../../shared/util/errors.ts";
import { type MemberAddress, parseMember } from "../../membership.ts";
import { parseMessage } from "../raft-messages.ts";
import type { TransportCounters, TransportEvents } from "../transport.ts";
import { ChunkBuffer } from "./chunk-buffer.ts";
import type { Frame, PeerStream } from "./peer-stream.ts";

/** Limits a snapshot's chunk. Several may wait in memory. */
export const MAX_CHUNK_BYTES: number = 4 << 20;
/** Applies until the peer has said who it is. */
export const MAX_HELLO_BYTES: number = 4 << 10;
/** A batch has 1 MiB, but a single entry may have 8. */
const MAX_FRAME_BYTES = 10 << 20;
const MAX_MEMBERS = 100;

export interface PeerConnectionOptions {
  readonly stream: PeerStream;
  readonly nodeId: string;
  readonly clusterId: string;
  readonly events: TransportEvents;
  readonly onHello: (member: MemberAddress) => void;
  readonly onMembers: () => void;
  readonly counters: TransportCounters;
}

export class PeerConnection {
  readonly #options: PeerConnectionOptions;
  #raftId = 0;
  #chunks: ChunkBuffer | undefined;

  constructor(options: PeerConnectionOptions) {
    this.#options = options;
    const { stream } = options;
    stream.onMessage((frame) => this.#onFrame(frame));
    stream.onEnd(() => {
      if (this.#chunks === undefined) stream.end();
    });
    stream.onClose((error) => {
      this.#chunks?.fail(error ?? new ClusterError("CANCELLED", "the connection was ended"));
    });
  }

  get nodeId(): string {
    return this.#options.nodeId;
  }

  get stream(): PeerStream {
    return this.#options.stream;
  }

  get refusal(): ClusterError | undefined {
    if (this.#raftId === 0) return undefined;
    return this.#options.events.admission.refuse(this.nodeId, this.#raftId);
  }

  #onFrame(frame: Frame): void {
    if (frame.hello) this.#onHello(frame.hello);
    else if (this.#raftId === 0) throw invalid("the first frame is not a hello");
    else if (frame.batch) this.#onBatch(frame.batch);
    else if (frame.chunk) this.#onChunk(frame.chunk);
    else if (frame.members) this.#onMembers(frame.members);
  }

  #onHello(hello: skep.v1.RaftHello.$Properties): void {
    const { clusterId, events, stream, onHello } = this.#options;
    if (this.#raftId !== 0) throw invalid("a second hello");
    checkProtocol(hello.protocolVersion);
    if (hello.clusterId !== clusterId) {
      throw invalid(`cluster_id is ${hello.clusterId}, expected ${clusterId}`);
    }
    const member = parseMember(hello.from);
    if (member === undefined) throw invalid("from is not a raft member");
    if (member.nodeId !== this.nodeId) {
      throw new ClusterError("PERMISSION_DENIED", `node_id is ${member.nodeId}, not the caller's`);
    }
    if (hello.toRaftId !== events.raftId) {
      const message = `to_raft_id is ${hello.toRaftId}, this is raft member ${events.raftId}`;
      throw new ClusterError("UNAVAILABLE", message);
    }
    const refusal = events.admission.refuse(this.nodeId, member.raftId);
    if (refusal !== undefined) throw refusal;
    this.#raftId = member.raftId;
    stream.maxFrameBytes = MAX_FRAME_BYTES;
    onHello(member);
  }

  #onMembers({ members }: skep.v1.RaftMembers.$Properties): void {
    const named = (members ?? []).slice(0, MAX_MEMBERS).map(parseMember);
    this.#options.events.admission.named(
      this.nodeId,
      named.filter((member) => member !== undefined),
    );
    this.#options.onMembers();
  }

  #onBatch(batch: skep.v1.RaftMessageBatch.$Properties): void {
    const messages = (batch.messages ?? []).map((wire) => this.#parse(wire));
    this.#options.counters.received += messages.length;
    // Types that only later versions know count as lost messages.
    this.#options.events.messages(
      this.#raftId,
      messages.filter((message) => message !== undefined),
    );
  }

  #parse(wire: skep.v1.RaftMessage.$Properties): Message | undefined {
    const message = parseMessage(wire);
    if (message === undefined || message.from === this.#raftId) return message;
    throw invalid(`from is ${message.from}, the sender is raft member ${this.#raftId}`);
  }

  #onChunk(chunk: skep.v1.RaftSnapshotChunk.$Properties): void {
    const data = chunk.data ?? new Uint8Array(0);
    if (data.length > MAX_CHUNK_BYTES) {
      const error = invalid(
        `data of a chunk is ${data.length} bytes, expected at most ${MAX_CHUNK_BYTES}`,
      );
      this.#chunks?.fail(error);
      throw error;
    }
    if (this.#chunks === undefined) this.#takeSnapshot(chunk.message ?? {});
    else if (chunk.last === true) this.#chunks.finish();
    else this.#chunks.push(data);
  }

  #takeSnapshot(wire: skep.v1.RaftMessage.$Properties): void {
    const { stream, events } = this.#options;
    const message = this.#parse(wire);
    if (message?.snapshot === undefined) throw invalid("a snapshot must begin with its message");
    const chunks = new ChunkBuffer(stream);
    this.#chunks = chunks;
    events.snapshot(message, chunks).then(
      () => {
        // Confirms that the snapshot is durable. An end alone could mean that this process died.
        stream.send({});
        stream.end();
      },
      (error: unknown) => {
        stream.fail(new ClusterError("ABORTED", `snapshot not accepted: ${messageOf(error)}`));
      },
    );
  }
}

function invalid(message: string): ClusterError {
  return new ClusterError("INVALID_ARGUMENT", message);
}
