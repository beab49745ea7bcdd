import { MessageChannel, type Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import type { LogIndex } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import type { StateMachine } from "../consensus.ts";
import type { FromLoop, ToLoop } from "../loop-protocol.ts";
import type { ConsensusOptions } from "../options.ts";
import { startConsensusThread } from "./consensus-driver.ts";

const CHUNKS = 100;

test("the event loop gets a turn after each chunk of a snapshot, however fast the raft thread is", async () => {
  const { port1: main, port2: thread } = new MessageChannel();
  onTestFinished(() => main.close());
  const say = (message: FromLoop): void => thread.postMessage(message);
  const worker = {
    on: main.on.bind(main),
    postMessage: (posted: ToLoop[] | ConsensusOptions) => {
      for (const message of Array.isArray(posted) ? posted : []) {
        const goesOn =
          message.kind === "image" || (message.kind === "image-chunk" && message.chunk);
        if (goesOn) say({ kind: "image-pull" });
      }
    },
  };
  const order: string[] = [];
  function* chunks(): Iterable<Uint8Array> {
    for (let made = 0; made < CHUNKS; made++) {
      order.push("chunk");
      setImmediate(() => order.push("turn"));
      yield Uint8Array.of(made);
    }
  }
  const machine: StateMachine = {
    apply: () => {},
    image: () => ({ index: 1 as LogIndex, chunks }),
    restore: async () => {},
  };
  say({ kind: "status", status: { role: "follower", term: 1, leader: 0, commit: 1, members: [] } });
  const options = { machine, logger: silentLogger } as ConsensusOptions;
  await startConsensusThread(options, worker as unknown as Worker);

  say({ kind: "image-wanted" });
  await expect.poll(() => order).toHaveLength(2 * CHUNKS);
  expect(order.join(" ")).not.toContain("chunk chunk");
});
