import { once } from "node:events";
import { createServer } from "node:net";
import { expect, test } from "vitest";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { probePath } from "./path-probe-driver.ts";
import { PathWatch } from "./path-watch.ts";

function watching() {
  const clock = new HandClock();
  const probes: ((isBack: boolean) => void)[] = [];
  const seen = { reconnects: 0 };
  const probe = () => new Promise<boolean>((resolve) => void probes.push(resolve));
  const watch = new PathWatch(probe, clock, () => seen.reconnects++);
  return { clock, probes, seen, watch };
}

test("an answer in time needs no probe", async () => {
  const { clock, probes, watch } = watching();
  watch.expectAnswer();
  await clock.advance(400);
  watch.stop();
  await clock.advance(5_000);
  expect(probes).toEqual([]);
});

test.each([
  ["reconnects when the network is back", false, 1],
  ["keeps a connection on which the manager has spoken meanwhile", true, 0],
])("%s", async (_, isHeard, reconnects) => {
  const { clock, probes, seen, watch } = watching();
  watch.expectAnswer();
  await clock.advance(2_000);
  if (isHeard) watch.stop();
  probes[0]?.(true);
  await clock.advance(0);
  expect([probes.length, seen.reconnects]).toEqual([1, reconnects]);
});

test("a busy manager gets one probe in ten seconds, and keeps its agents", async () => {
  const { clock, probes, seen, watch } = watching();
  for (let second = 0; second < 10; second++) {
    watch.expectAnswer();
    await clock.advance(800);
    probes.at(-1)?.(false);
    await clock.advance(200);
    watch.stop();
  }
  expect([probes.length, seen.reconnects]).toEqual([1, 0]);
});

test("a path that answers or refuses the first handshake has lost nothing", async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = `127.0.0.1:${(server.address() as { port: number }).port}`;
  const probe = () => probePath(address, () => {}, new AbortController().signal);
  expect(await probe()).toBe(false);
  await once(server.close(), "close");
  expect(await probe()).toBe(false);
});
