import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { LOG_SEARCH_PATH } from "../../../shared/features/logs/search.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { eventually } from "../../../test/lib/wait.ts";
import { SearchCalls } from "./search-server.ts";
import { LogStore } from "./store-driver.ts";

const TASK = {
  task: {
    id: "t",
    serviceId: "s",
    serviceName: "web",
    slot: 1,
    meta: { createdMs: 0 },
    status: { state: "running" },
  },
  spec: { Name: "web" },
};
const LINES = {
  stream: "stdout",
  timestampMs: 1,
  timestampNanos: 0,
  data: Buffer.from("line\n".repeat(20_000)),
};

test("closes a container's log when the search is cancelled while that log is slow", async () => {
  const clock = new HandClock();
  const limits = { maxBytes: 1 << 24, lifeMs: 86_400_000 };
  const store = new LogStore({ ...limits, folder: tempFolder(), clock, logger: silentLogger });
  const client = new AbortController();
  let isClosed = false;
  async function* logs() {
    try {
      client.abort();
      // Meanwhile the search's process is killed, and its pipe ends.
      await pause(1_000);
      for (;;) yield LINES;
    } finally {
      isClosed = true;
    }
  }
  const worker = { withContainers: () => ["t"], known: () => TASK };
  const calls = new SearchCalls(clock);
  const { signal } = new AbortController();
  calls.node = { store, loaded: store.load(), runtime: { logs }, worker, clock, signal };
  const server = createServer(calls.answer);
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");

  const url = `http://127.0.0.1:${server.address().port}${LOG_SEARCH_PATH}`;
  const body = JSON.stringify({ services: ["web"] });
  const answer = fetch(url, { method: "POST", body, signal: client.signal });
  await expect(answer.then((one) => one.text())).rejects.toThrow("aborted");
  await eventually("the log is closed", 10_000, () => isClosed);
});
