/**
 * Prints how many frames a second the map draws while tasks change, in a browser without a GPU, and
 * what a frame costs the page's thread:
 *
 *     npm run bench:page [-- --nodes 1000 --tasks 20000 --changes 500 --seconds 10]
 */
import type { CDPSession, Page } from "playwright-core";
import { readOptions, wholeNumber } from "../../lib/options.ts";
import { openBrowser } from "../../lib/page/browser.ts";
import { FakePage } from "../../lib/page/fake-cluster-server.ts";

const values = readOptions({
  nodes: { type: "string", default: "1000" },
  tasks: { type: "string", default: "20000" },
  changes: { type: "string", default: "500" },
  seconds: { type: "string", default: "10" },
});
const seconds = wholeNumber("seconds", values.seconds, 1);
const server = new FakePage({
  nodes: wholeNumber("nodes", values.nodes, 1),
  tasks: wholeNumber("tasks", values.tasks, 1),
  changes: wholeNumber("changes", values.changes),
});

/** Resolves with the times between frames. */
const FRAMES = `new Promise((resolve) => {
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
const SCROLL = `{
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

async function measure(what: string, page: Page, session: CDPSession): Promise<void> {
  const before = await busySeconds(session);
  const gaps = (await page.evaluate(FRAMES)) as number[];
  const busyMs = ((await busySeconds(session)) - before) * 1000;
  const p99 = gaps.toSorted((a, b) => a - b)[Math.floor(gaps.length * 0.99)] ?? 0;
  const rate = gaps.length / (gaps.reduce((a, b) => a + b, 0) / 1000);
  console.log(
    `${what}: ${rate.toFixed(1)} frames/s, p99 ${p99.toFixed(0)} ms between two, ` +
      `${(busyMs / gaps.length).toFixed(1)} ms of processor time each`,
  );
}

const address = await server.start();
const browser = await openBrowser();
try {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  const opened = performance.now();
  await page.goto(address.replace("/#", "/nodes#"));
  await page.locator("[data-task]").first().waitFor();
  console.log(`first tasks after ${((performance.now() - opened) / 1000).toFixed(2)} s`);
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  await measure("at rest", page, session);
  await page.evaluate(SCROLL);
  await measure("scrolling", page, session);
} finally {
  await browser.close();
  await server.stop();
}
