/** Measures how many frames a second the map draws while tasks change. */

import type { CDPSession, Page } from "playwright-core";
import { whole } from "../../lib/options.ts";
import { openBrowser } from "../../lib/page/browser.ts";
import { FakePage } from "../../lib/page/fake-cluster-server.ts";
import { declare } from "../../programs/program.ts";

const METHOD = `
Chromium, without a graphics card, shows the map of a fake cluster in a window of 1440 by 900. Its
server runs on the same machine. The benchmark counts the frames at rest, and while it scrolls
through the whole map. A frame's cost is the CPU time of the page's thread.
`;

/** Resolves with the times between frames. */
const frames = (seconds: number): string => `new Promise((resolve) => {
  const start = performance.now();
  const gaps = [];
  let last = start;
  const frame = (now) => {
    gaps.push(now - last);
    last = now;
    if (now - start < ${seconds * 1000}) requestAnimationFrame(frame);
    else resolve(gaps.slice(1));
  };
  requestAnimationFrame(frame);
})`;
/** Scrolls through the whole map during the measurement. */
const scroll = (seconds: number): string => `{
  const view = document.querySelector("main");
  const start = performance.now();
  const step = (now) => {
    view.scrollTop = view.scrollHeight * ((now - start) / ${seconds * 1000});
    if (now - start < ${seconds * 1000}) requestAnimationFrame(step);
  };
  requestAnimationFrame(step);
}`;

/** Processor time of the page's thread, so that a busy machine changes it little. */
async function busySeconds(session: CDPSession): Promise<number> {
  const { metrics } = await session.send("Performance.getMetrics");
  return metrics.find(({ name }) => name === "TaskDuration")?.value ?? 0;
}

async function measure(
  what: string,
  page: Page,
  session: CDPSession,
  seconds: number,
): Promise<void> {
  const before = await busySeconds(session);
  const gaps = (await page.evaluate(frames(seconds))) as number[];
  const busyMs = ((await busySeconds(session)) - before) * 1000;
  const p99 = gaps.toSorted((a, b) => a - b)[Math.floor(gaps.length * 0.99)] ?? 0;
  const rate = gaps.length / (gaps.reduce((a, b) => a + b, 0) / 1000);
  console.log(
    `${what}: ${rate.toFixed(1)} frames/s, p99 ${p99.toFixed(0)} ms between two, ` +
      `${(busyMs / gaps.length).toFixed(1)} ms of processor time each`,
  );
}

export const program = declare({
  needs: "build",
  method: METHOD,
  options: {
    nodes: whole("how many nodes", 1_000),
    tasks: whole("how many tasks", 20_000),
    changes: whole("how many tasks change each second", 500, 0),
    seconds: whole("the length of each measurement", 10),
  },
  async run({ seconds, ...sizes }, run) {
    const server = new FakePage(sizes);
    const address = await server.start();
    run.atEnd(() => server.stop());
    const browser = await openBrowser();
    run.atEnd(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    const opened = performance.now();
    await page.goto(address.replace("/#", "/nodes#"));
    await page.locator("[data-task]").first().waitFor();
    console.log(`first tasks after ${((performance.now() - opened) / 1000).toFixed(2)} s`);
    const session = await page.context().newCDPSession(page);
    await session.send("Performance.enable", { timeDomain: "threadTicks" });
    await measure("at rest", page, session, seconds);
    await page.evaluate(scroll(seconds));
    await measure("scrolling", page, session, seconds);
  },
});
