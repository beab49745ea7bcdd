import { beforeEach, describe, expect, it } from "vitest";
import type { FromLoop } from "../loop-protocol.ts";
import { PendingReads } from "./pending-reads.ts";

let nowMs: number;
let asked: Uint8Array[];
let told: FromLoop[];

function readsFrom(firstKey: number): PendingReads {
  const clock = { now: () => nowMs, after: () => ({ cancel: () => {} }) };
  const node = { readIndex: (context: Uint8Array) => void asked.push(context) };
  return new PendingReads({ clock, node, emit: (message) => told.push(message) }, firstKey);
}

/** What `act` asks the leader, and tells the main thread. */
function effects(act: () => void): { asked: Uint8Array[]; told: FromLoop[] } {
  [asked, told] = [[], []];
  act();
  return { asked, told };
}

const answer = (requestContext: Uint8Array | undefined) => [
  { index: 7, requestContext: requestContext ?? new Uint8Array(0) },
];
const readAt = (...ids: number[]) => ({ kind: "read-at", ids, index: 7 });
const refused = (...ids: number[]) => ({
  ...{ kind: "refused", ids, error: expect.objectContaining({ code: "UNAVAILABLE" }) },
});

describe("reads", () => {
  let reads: PendingReads;
  let first: Uint8Array;

  beforeEach(() => {
    [nowMs, asked, told] = [100, [], []];
    reads = readsFrom(5);
    reads.add(1);
    reads.add(2);
    reads.ask();
    first = asked[0] ?? new Uint8Array(0);
    reads.add(3);
  });

  it("share one request, and later reads share the next", () => {
    const second = effects(() => reads.ask()).asked;
    expect(second).toHaveLength(1);
    expect(second).not.toEqual([first]);
    expect(effects(() => reads.ask()).asked).toEqual([]);
    const answers = effects(() => reads.answer([...answer(second[0]), ...answer(first)]));
    expect(answers.told).toEqual([readAt(3), readAt(1, 2)]);
  });

  it("are answered once, and only by the answer to their own request", () => {
    const stranger = readsFrom(1000);
    stranger.add(9);
    const [strange] = effects(() => stranger.ask()).asked;
    expect(effects(() => reads.answer(answer(strange))).told).toEqual([]);
    expect(effects(() => reads.answer(answer(new Uint8Array(3)))).told).toEqual([]);
    const twice = [...answer(first), ...answer(first)];
    expect(effects(() => reads.answer(twice)).told).toEqual([readAt(1, 2)]);
  });

  it("are requested again after a while and expire after the timeout", () => {
    const tickAt = (ms: number) => {
      nowMs = ms;
      return effects(() => reads.onTick());
    };
    expect(tickAt(399)).toEqual({ asked: [], told: [] });
    expect(tickAt(400)).toEqual({ asked: [first], told: [] });
    expect(tickAt(699)).toEqual({ asked: [], told: [] });
    expect(tickAt(5099).told).toEqual([]);
    expect(tickAt(5100)).toEqual({ asked: [], told: [refused(1, 2)] });
    expect(effects(() => reads.answer(answer(first))).told).toEqual([]);
  });

  it("are requested again at once after a change of leader", () => {
    nowMs = 350;
    expect(effects(() => reads.onLeader(2)).asked).toEqual([first]);
    nowMs = 649;
    expect(effects(() => reads.onTick()).asked).toEqual([]);
    nowMs = 650;
    expect(effects(() => reads.onTick()).asked).toEqual([first]);
  });

  it("are all refused when the loop stops, also those not requested yet", () => {
    expect(effects(() => reads.refuseAll()).told).toEqual([refused(1, 2, 3)]);
    expect(effects(() => reads.answer(answer(first))).told).toEqual([]);
    expect(effects(() => reads.ask()).asked).toEqual([]);
  });
});
