import { expect, onTestFinished, test } from "vitest";
import { COPIES, WHOLE_LIST } from "../../../shared/features/volume-copies/copies-topic.ts";
import { HandTopics } from "../../../test/lib/hand-topics.ts";
import { VolumeCluster } from "../../../test/lib/volume-cluster.ts";
import { DutyViews } from "../../topics/duty-views.ts";
import { VOLUME_LISTS } from "../../volumes/mounts/lists.ts";
import { COPIES_VIEW, CopiesLoop } from "./copies-loop.ts";

test("a listing that began before a renewal cannot say that a volume is absent", async () => {
  const [topics, views, end] = [new HandTopics(), new DutyViews(), new AbortController()];
  onTestFinished(() => end.abort());
  class Cluster extends VolumeCluster {
    startMore(ports, signal) {
      new CopiesLoop({ ...ports, topics: topics.leader, views }).start(signal);
    }
  }
  const cluster = await Cluster.start();
  const topic = topics.of(COPIES);
  const answer = async (orders = []) => {
    const rows = [...orders].map(([key, { id }]) => [key, { kind: "answer", id }]);
    topic.reports.set("a", new Map([[WHOLE_LIST, { kind: "answer", id: "" }], ...rows]));
    topic.onChange("a");
    await cluster.run(0.5);
  };
  await answer();
  // A new leader waits this long for the first lists of the other nodes.
  await cluster.run(5);
  cluster.store.view((tx) => views.read(COPIES_VIEW).refresh(tx, "data"));
  await cluster.run(0.5);
  const earlier = topic.orders.get("a");
  expect(earlier.size).toBe(1);

  const renewed = views.read(VOLUME_LISTS).renew(end.signal);
  await answer(earlier);
  await cluster.run(3);
  const lists = await renewed;
  expect(lists.has("a", "data")).toBe(undefined);
  await answer(topic.orders.get("a"));
  expect(lists.has("a", "data")).toBe(false);
});
