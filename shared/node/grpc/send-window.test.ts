import { expect, test } from "vitest";
import { LinkSpeed } from "./link-speed.ts";
import { SendWindow } from "./send-window.ts";

const KIB = 1 << 10;

/** Sends for a minute as fast as the window allows. Returns the rate, and the last ping's delay. */
function simulate(mbit: number, roundTripMs: number): { mbit: number; delayMs: number } {
  let [nowMs, linkFreeMs, delayMs, sent] = [0, 0, 0, 0];
  const answers: { readonly atMs: number; readonly answer: () => void }[] = [];
  const ping = (answer: () => void): boolean => {
    delayMs = linkFreeMs - nowMs;
    answers.push({ atMs: linkFreeMs + roundTripMs, answer });
    expect(answers.length).toBeLessThan(10);
    return true;
  };
  const window = new SendWindow({ ping, destroyed: false }, new LinkSpeed(() => nowMs));
  const fill = (): void => {
    while (!window.isFull) {
      linkFreeMs = Math.max(linkFreeMs, nowMs) + (8 * 16 * KIB) / (1_000 * mbit);
      sent += 16 * KIB;
      window.count(16 * KIB);
    }
    window.onRoom(fill);
  };
  for (fill(); nowMs < 60_000;) {
    const { atMs, answer } = answers.shift();
    nowMs = atMs;
    answer();
  }
  return { mbit: (8 * sent) / 60e6, delayMs };
}

test.each([
  { mbit: 0.25, roundTripMs: 50, delayMs: 2_500 },
  { mbit: 10, roundTripMs: 1, delayMs: 1_000 },
  { mbit: 100, roundTripMs: 200, delayMs: 1_000 },
  { mbit: 1_000, roundTripMs: 10, delayMs: 50 },
])("fills a link of $mbit Mbit/s and $roundTripMs ms, and its queue stays short", (link) => {
  const { mbit, delayMs } = simulate(link.mbit, link.roundTripMs);
  expect(mbit / link.mbit).toBeGreaterThan(0.9);
  expect(delayMs).toBeLessThan(link.delayMs);
});
