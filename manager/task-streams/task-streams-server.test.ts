import { duplexPair } from "node:stream";
import { expect, test } from "vitest";
import type { ChunkStream } from "../../shared/node/grpc/byte-stream.ts";
import type { CallContext, GrpcServer } from "../../shared/node/grpc/server.ts";
import { StreamLife } from "../../shared/node/grpc/stream.ts";
import { joinStreams } from "../../shared/node/join-streams.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { TaskStreams } from "./task-streams-server.ts";

/** A call of a node, which sends `streamId` and then fails. */
class FailingCall extends StreamLife implements ChunkStream {
  readonly peer = "n1";
  readonly #streamId: string;

  constructor(streamId: string) {
    super();
    this.#streamId = streamId;
  }

  onMessage(listener: Parameters<ChunkStream["onMessage"]>[0]): void {
    listener({ streamId: this.#streamId });
    this.close(new ClusterError("INVALID_ARGUMENT", "the request cannot be decoded"));
  }
  onEnd(): void {}
  send(): boolean {
    return true;
  }
  async drained(): Promise<void> {}
  end(): void {}
  fail(error: ClusterError): void {
    this.close(error);
  }
  pause(): void {}
  resume(): void {}
}

test("a node that breaks off at once ends the client's connection, not the manager", async () => {
  const context = { caller: { kind: "node", nodeId: "n1" } } as unknown as CallContext;
  let accept: (call: ChunkStream) => void = () => {};
  const server = {
    serverStream: () => {},
    stream: (_method: unknown, handle: (call: ChunkStream, from: CallContext) => void) => {
      accept = (call) => handle(call, context);
    },
  };
  const streams = new TaskStreams({
    control: {
      reachTask: async ({ streamId }) => {
        accept(new FailingCall(streamId ?? ""));
        // The id is for one call.
        expect(() => accept(new FailingCall(streamId ?? ""))).toThrow("no client waits");
      },
    },
    rng: seededRng(1),
    serveImages: () => () => {},
    isFollower: () => false,
  });
  streams.register(server as unknown as GrpcServer);
  const target = { taskId: "t1" as TaskId, nodeId: "n1" as NodeId };
  const stream = await streams.open(target, new AbortController().signal);
  const [client] = duplexPair();
  joinStreams(client, stream);
  expect(client.destroyed).toBe(true);
  await expect.poll(() => streams.counts).toEqual({ open: 0, opened: 1 });
});
