import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { systemClock } from "../../../shared/node/clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { ShimLink } from "./shim-driver.ts";

/** Obeys `signal`, refuses `kill`, and dies of `start`. */
const STUB = `
import { createServer } from "node:net";
createServer((socket) => {
  const send = (message) => socket.write(JSON.stringify(message) + "\\n");
  socket.on("data", (line) => {
    const { id, op, taskId } = JSON.parse(line);
    if (op === "start") process.exit();
    if (op === "kill") return send({ kind: "failed", id, message: "no such task" });
    send({ kind: "exited", taskId });
    send({ kind: "done", id });
  });
  socket.on("close", () => process.exit());
}).listen("shim.sock");
`;

test("starts the shim, passes on its answers and events, and notices its death", async () => {
  const root = tempFolder();
  const program = join(root, "stub.mjs");
  writeFileSync(program, STUB);
  const events: string[] = [];
  const shim = new ShimLink({
    root,
    program,
    clock: systemClock,
    onStarted: () => {},
    onExited: (taskId) => void events.push(`${taskId} exited`),
    onLost: () => void events.push("lost"),
  });
  onTestFinished(() => shim.close());
  expect(await shim.find()).toBe(false);
  await shim.call({ op: "signal", taskId: "t", signal: "TERM" });
  expect(events).toEqual(["t exited"]);
  const refused = shim.call({ op: "kill", taskId: "t" });
  await expect(refused).rejects.toMatchObject({ code: "UNKNOWN", message: "no such task" });
  const lost = shim.call({ op: "start", taskId: "t", ports: [], env: {} });
  await expect(lost).rejects.toMatchObject({ code: "UNAVAILABLE" });
  expect(events).toEqual(["t exited", "lost"]);
});
