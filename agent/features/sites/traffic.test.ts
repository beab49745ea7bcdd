import { expect, test } from "vitest";
import { renderFamilies } from "../../../shared/node/metrics/render.ts";
import { edgeFamilies, Meter, Traffic } from "./traffic.ts";

const row = (count) => [{ name: "b0", open: 0, started: count, finished: [0, count, 0, 0, 0, 0] }];
/** The key of a bucket of the first backend. */
const bucket = (at) => 1_600 + at;

test("gives a backend's next owner none of the last one's requests", () => {
  const [traffic, meter] = [new Traffic(), new Meter()];
  meter.readCounts(row(5), () => traffic.of("old"));
  meter.readCounts(row(7), () => traffic.of("new"));
  expect([traffic.of("old").started, traffic.of("new").finished[1]]).toEqual([5, 2]);
});

test("keeps counting response times when HAProxy empties its table", async () => {
  const [traffic, meter] = [new Traffic(), new Meter()];
  const shop = traffic.of("shop");
  meter.readCounts(row(6), () => shop);
  for (const table of [
    [
      [bucket(0), 3],
      [bucket(11), 1],
    ],
    [],
    [[bucket(0), 2]],
  ]) {
    meter.readResponses(new Map(table), (backend) => (backend === "b0" ? shop : undefined));
  }
  const text = await renderFamilies(
    edgeFamilies(true, [{ name: "shop", traffic: shop, open: 0, readyTasks: 1 }]),
  );
  expect(text).toContain('skep_http_response_seconds_bucket{service="shop",le="10"} 5\n');
  expect(text).toContain('skep_http_response_seconds_count{service="shop"} 6\n');
});
