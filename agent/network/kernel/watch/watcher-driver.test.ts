import { expect, test } from "vitest";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { watchForeign } from "./watcher-driver.ts";

function watching() {
  const clock = new HandClock(0);
  const monitors = new Map<string, { end: () => void; print: (line: string) => void }>();
  const looks: string[] = [];
  const lives: string[] = [];
  const follow = (
    command: string,
    _args: unknown,
    print: (line: string) => void,
    signal: AbortSignal,
  ) =>
    new Promise<void>((end) => {
      monitors.set(command, { end, print });
      if (command === "nft") lives.push(`start at ${clock.now()}`);
      signal.addEventListener("abort", () => {
        if (command === "nft") lives.push(`end at ${clock.now()}`);
        end();
      });
    });
  const stop = new AbortController();
  const ended = watchForeign(
    {
      commands: { follow },
      clock,
      isOwn: () => false,
      lacks: () => false,
      onFirewall: () => {},
      onPort: () => {},
      onForeign: (what) => looks.push(`${what} at ${clock.now()}`),
    },
    stop.signal,
  );
  return { clock, monitors, looks, lives, stop, ended };
}

test.each([
  ["nft", "rules at 60600"],
  ["ip", "other at 60600"],
])("after %s monitor has died, asks for a check once the next one listens", async (name, look) => {
  const { clock, monitors, looks } = watching();
  await clock.advance(60_000);
  monitors.get(name)?.end();
  await clock.advance(60_000);
  expect(looks).toEqual([look]);
});

test("polls, but rewrites no table, while nft monitor keeps failing", async () => {
  const { clock, monitors, looks } = watching();
  for (let ms = 0; ms < 20_000; ms += 100) {
    monitors.get("nft")?.end();
    await clock.advance(100);
  }
  const times = [100, 300, 700, 1_500, 3_100, 6_300, 11_300, 16_300];
  expect(looks).toEqual(times.map((ms) => `other at ${ms}`));
});

test("asks for a check when nft monitor has lost events", () => {
  const { monitors, looks } = watching();
  monitors.get("nft")?.print("# ERROR: We lost some netlink events!");
  expect(looks).toEqual(["other at 0"]);
});

test("replaces an nft monitor that has heard of changes, without a gap or a check", async () => {
  const { clock, monitors, looks, lives } = watching();
  await clock.advance(1_000_000);
  const first = monitors.get("nft");
  first?.print("add rule ip nat DOCKER counter");
  await clock.advance(300_000);
  first?.print("delete table inet skep");
  first?.print("# new generation 7 by process 9 (nft)");
  await clock.advance(1_000_000);
  expect(lives).toEqual(["start at 0", "start at 1300000", "end at 1310000"]);
  expect(looks).toEqual(["rules at 1300000"]);
});

test("ends both nft monitors when it stops during a replacement", async () => {
  const { clock, monitors, lives, stop, ended } = watching();
  monitors.get("nft")?.print("add rule ip nat DOCKER counter");
  await clock.advance(301_000);
  monitors.get("nft")?.print("add rule ip nat DOCKER counter");
  stop.abort();
  await ended;
  await clock.advance(1_000_000);
  expect(lives).toEqual(["start at 0", "start at 300000", "end at 301000", "end at 301000"]);
});
