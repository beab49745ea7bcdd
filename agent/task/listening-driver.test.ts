import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../../test/lib/free-port.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { awaitListeners, listenersOf } from "./listening-driver.ts";

const SPEC = { Labels: { "skep.http": "a.test:8000" } };
const NETWORKING = { networks: [], nameServers: [], env: [], hostPorts: [] };
const OBSERVED = { ports: [{ protocol: "tcp", targetPort: 8000, publishedPort: 41_000 }] };

test("a container listens at the label's port, and a process at the one that it was given", () => {
  const ofContainer = { ...NETWORKING, networks: [{}], siteAddress: "10.0.0.5" };
  expect(listenersOf(SPEC, ofContainer, OBSERVED)).toEqual([{ host: "10.0.0.5", port: 8000 }]);
  expect(listenersOf(SPEC, { ...NETWORKING, siteAddress: "192.0.2.1" }, OBSERVED)).toEqual([
    { host: "192.0.2.1", port: 41_000 },
  ]);
  expect(listenersOf({}, ofContainer, OBSERVED)).toEqual([]);
});

/** Resolves when the wait has said its reason. */
async function waiting() {
  const clock = new HandClock();
  const listener = { host: "127.0.0.1", port: await freePort() };
  const end = new AbortController();
  const said = new EventTarget();
  const onReason = ({ err: detail }) => said.dispatchEvent(new CustomEvent("reason", { detail }));
  const ticks = setInterval(() => void clock.advance(500), 1);
  onTestFinished(() => clearInterval(ticks));
  const done = awaitListeners({ clock }, [listener], onReason, end.signal);
  const [{ detail }] = await once(said, "reason");
  expect(detail).toBe(`does not listen on port ${listener.port} yet`);
  return { listener, end, done };
}

test("the wait names the port, and ends when the task listens", async () => {
  const { listener, done } = await waiting();
  const server = createServer().listen(listener);
  onTestFinished(() => void server.close());
  await Promise.all([once(server, "connection"), done]);
});

test("the wait ends with its signal", async () => {
  const { end, done } = await waiting();
  end.abort(new Error("not wanted"));
  await expect(done).rejects.toThrow("not wanted");
});

test.runIf(process.platform === "linux")("a task at another address is told so", async () => {
  const server = createServer().listen({ host: "127.0.0.1", port: 0 });
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address();
  const clock = new HandClock();
  const ticks = setInterval(() => void clock.advance(500), 1);
  onTestFinished(() => clearInterval(ticks));
  const end = new AbortController();
  const waiter = { clock, pid: process.pid, dial: async () => undefined };
  const onReason = ({ err }) => end.abort(new Error(err));
  await awaitListeners(waiter, [{ host: "192.0.2.1", port }], onReason, end.signal).catch(String);
  expect(end.signal.reason.message).toBe(
    `does not listen on port ${port} yet, except at 127.0.0.1; make it listen on 0.0.0.0`,
  );
});
