import { expect, test } from "vitest";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { Launcher } from "./launcher-driver.ts";

test("waits only once for a disk that hangs while HAProxy runs, and starts one look", async () => {
  const clock = new HandClock();
  const looks = [];
  const instance = { summary: { openPorts: [] }, lookAtLibraries: async () => {} };
  const program = { look: () => new Promise((resolve) => looks.push(resolve)) };
  const launcher = new Launcher({ clock, program, processes: { current: { instance } } });
  await Promise.all([launcher.look(), looks[0]({ version: "2.6" })]);
  await Promise.all([launcher.look(), clock.advance(2_000)]);
  await launcher.look();
  expect(looks).toHaveLength(2);
  looks[1]({ version: "3.2" });
  await expect.poll(() => launcher.machine.version).toBe("3.2");
});
