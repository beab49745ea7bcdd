import { expect, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import type { StateMachine } from "../consensus.ts";
import { pack, type ToLoop } from "../loop-protocol.ts";
import { HostConsensus, RemovedError } from "./host-consensus.ts";

const machine: StateMachine = {
  apply: () => {},
  image: () => ({ index: 0 as never, chunks: () => [] }),
  restore: async () => {},
};

test("a member that was removed while it was down says so when it starts", async () => {
  const host = new HostConsensus({ machine, post: () => {}, logger: silentLogger });
  const reading = host.readBarrier();
  host.end({ kind: "removed" });
  await expect(host.started).rejects.toBeInstanceOf(RemovedError);
  await expect(reading).rejects.toBeInstanceOf(RemovedError);
  await expect(host.readBarrier()).rejects.toBeInstanceOf(RemovedError);
});

test("proposals of one turn go out as one message, and each learns its own index", async () => {
  const posted: ToLoop[] = [];
  const host = new HostConsensus({
    machine,
    post: (one) => posted.push(one),
    logger: silentLogger,
  });
  const [first, second, third] = [Uint8Array.of(1), Uint8Array.of(2), Uint8Array.of(3)];
  const impatient = new AbortController();
  const outcomes = Promise.allSettled([
    host.propose(first),
    host.propose(Uint8Array.of(9), AbortSignal.abort()),
    host.propose(second, impatient.signal),
    host.propose(third),
  ]);
  await Promise.resolve();
  const data = pack([first, second, third]);
  expect(posted).toEqual([{ kind: "propose", id: 1, data }]);

  impatient.abort();
  const entries = { firstIndex: 7, terms: [1, 1, 1], data, commit: 9 };
  host.receive({ kind: "committed", ...entries, proposals: [[1, 7]] });
  const cancelled = { reason: { code: "CANCELLED" } };
  expect(await outcomes).toMatchObject([{ value: 7 }, cancelled, cancelled, { value: 9 }]);
});

test("finishes its own snapshot although the leader's arrives, so that later ones can start", async () => {
  const posted: ToLoop[] = [];
  const chunk = Uint8Array.of(1);
  const host = new HostConsensus({
    machine: { ...machine, image: () => ({ index: 3 as never, chunks: () => [chunk] }) },
    post: (one) => posted.push(one),
    logger: silentLogger,
  });
  host.receive({ kind: "image-wanted" });
  host.receive({ kind: "restore", index: 9 });
  host.receive({ kind: "image-pull" });
  await expect.poll(() => posted.at(-1)).toEqual({ kind: "image-chunk", chunk });
});
