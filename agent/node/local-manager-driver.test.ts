import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { ManagerStart } from "../../shared/domain/nodes/manager-ipc.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { LocalManager, type ManagerEvent } from "./local-manager-driver.ts";

const READY = { kind: "ready", nodeId: "n", clusterId: "c" };
const LEADS = { kind: "status", leader: true, hasLeader: true, managers: [] };
const FAILED = { kind: "failed", code: "FAILED_PRECONDITION", message: "no key", locked: true };

/** A manager that sends these messages, and exits after a stop message, or at once. */
function supervise(messages: readonly object[], exits = false): Supervised {
  const folder = mkdtempSync(join(tmpdir(), "skep-manager-"));
  const modulePath = join(folder, "manager.mjs");
  const send = messages.map((message) => `process.send(${JSON.stringify(message)});`);
  const end = exits ? "process.disconnect();" : "";
  const listen = `process.on("message", ({ kind }) => kind === "stop" && process.exit(0));`;
  writeFileSync(modulePath, [exits ? "" : listen, ...send, end].join("\n"));
  const options = { modulePath, execArgv: [], clock: systemClock, log: silentLogger };
  const manager = new LocalManager(options);
  const events: ManagerEvent["kind"][] = [];
  manager.listen(({ kind }) => events.push(kind));
  onTestFinished(async () => {
    await manager.stop();
    rmSync(folder, { recursive: true });
  });
  const how = { kind: "restart", forceNewCluster: false };
  return { manager, events, start: { kind: "start", stateDir: folder, how } as ManagerStart };
}

interface Supervised {
  readonly manager: LocalManager;
  readonly events: readonly ManagerEvent["kind"][];
  readonly start: ManagerStart;
}

test("reports a manager's state from its start to its stop", async () => {
  const { manager, start } = supervise([READY, LEADS]);
  const ready = manager.start(start);
  expect(manager.state.phase).toBe("starting");
  expect(await ready).toEqual(READY);
  expect(manager.state.phase).toBe("up");
  await expect.poll(() => manager.state.status).toEqual(LEADS);
  const stopped = manager.stop();
  expect(manager.state).toMatchObject({ phase: "stopping", status: undefined });
  await stopped;
  expect(manager.state).toMatchObject({ phase: "absent", status: undefined, error: "" });
});

test("rests after a crash, and passes on the manager's own error", async () => {
  const { manager, events, start } = supervise([FAILED], true);
  const before = systemClock.now();
  await expect(manager.start(start)).rejects.toMatchObject({
    code: "FAILED_PRECONDITION",
    message: "no key",
  });
  expect(manager.state).toMatchObject({ phase: "resting", error: "no key" });
  expect(manager.state.restartAt).toBeGreaterThan(before);
  expect(events.at(-1)).toBe("locked");
});

test("a manager that has left Raft is not restarted", async () => {
  const { manager, start } = supervise([READY, { kind: "removed" }], true);
  await manager.start(start);
  await expect.poll(() => manager.state.phase).toBe("absent");
  expect(manager.state.removed).toBe(true);
  manager.forgetRemoval();
  expect(manager.state.removed).toBe(false);
});

test("a manager's start is progress until the manager exits", async () => {
  const { manager, start } = supervise([READY]);
  const progress = manager.watch();
  expect(progress.busyMs()).toBe(0);
  await manager.start(start);
  expect(progress.busyMs()).toBeGreaterThan(0);
  expect(progress.isFailing()).toBe(false);
  await manager.stop();
  expect(progress.isFailing()).toBe(true);
  expect(manager.watch().isFailing()).toBe(false);
});
