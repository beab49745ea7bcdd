/** Trials of sites: requests as a signal, and zero. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { LONG } from "../../lib/later.ts";
import { eventually } from "../../lib/wait.ts";
import { type ScaleWorld, scaling, WAIT_MS, WINDOW_S } from "./world.ts";

const UPLOAD_BYTES = 20 << 20;

/** Sends 200 requests and an upload at once, and expects that one task answers all. Returns its name. */
async function expectOneStart(world: ScaleWorld, name: string): Promise<string> {
  const visit = world.visit(name);
  const upload = { ...visit, method: "POST", bytes: UPLOAD_BYTES };
  const visits = [upload, ...Array.from({ length: 200 }, () => visit)];
  const answers = await Promise.all(visits.map((one) => world.visitor.request(one)));
  expect(answers.filter(({ status }) => status !== 200).map(({ body }) => body)).toEqual([]);
  const echoes = answers.map(({ body }) => JSON.parse(body));
  expect(echoes[0].bytes).toBe(UPLOAD_BYTES);
  expect(new Set(echoes.map(({ task }) => task)).size).toBe(1);
  return echoes[0].task;
}

export function requests(getWorld: () => ScaleWorld): void {
  test("200 requests and an upload wake one task, also while the last one stops", async () => {
    const world = getWorld();
    // The site ignores this signal, so each of its tasks takes the whole grace period to stop.
    const slowStop = ["--stop-signal=SIGWINCH", "--stop-grace-period=1m"];
    const labels = scaling({ "": "0..4", requests: "250" });
    await world.createSite("sleepy", "--replicas=0", ...slowStop, ...labels);
    await world.reports("sleepy", { State: "asleep" });
    await world.certified("sleepy");
    const first = await expectOneStart(world, "sleepy");
    await eventually("the edge has given up the task", WAIT_MS, async () =>
      (await world.metrics()).includes('skep_http_ready_tasks{service="sleepy"} 0'),
    );
    await world.runs("sleepy", 1);
    expect(await expectOneStart(world, "sleepy")).not.toBe(first);
    expect((await world.steps("sleepy")).slice(0, 3)).toEqual([1, 0, 1]);
    await world.docker("service", "rm", "sleepy");
  });

  test("open requests scale a site up, and none fails on the way down", async () => {
    const world = getWorld();
    await world.createSite("busy", ...scaling({ "": "1..3", requests: "10" }));
    await world.served("busy");
    const steady = { ...world.visit("busy", "/?wait=300"), kind: "kept", clients: 4 } as const;
    const { failures, answers } = await world.visitor.during([steady], async () => {
      const runs = await world.underLoad("busy", "/?wait=500", 60, async () => {
        await world.reports("busy", { Running: 3, State: "at maximum" });
        const reason = /requests: \d+ open, target 10 a task → \d+\n.* but the maximum is 3/;
        await eventually("skep why names the signal and the maximum", WAIT_MS, async () =>
          reason.test(await world.manager.skepOk("why", "busy")),
        );
      });
      expect(runs.map((run) => run.failures).join("")).toBe("");
      await world.settles("busy", 1);
      await world.runs("busy", 1);
    });
    expect(failures).toEqual([]);
    expect(answers).toBeGreaterThan(0);
    await world.docker("service", "rm", "busy");
  });

  test("an open WebSocket keeps the last task", LONG, async () => {
    const world = getWorld();
    await world.createSite("socket", ...scaling({ "": "0..1" }));
    await world.served("socket");
    const socket = { ...world.visit("socket"), kind: "websocket", pauseMs: 8_000 } as const;
    const { failures } = await world.visitor.during([socket], async () => {
      const before = await world.steps("socket");
      await sleep(4_000 * WINDOW_S);
      expect(await world.steps("socket")).toEqual(before);
    });
    expect(failures).toEqual([]);
    await world.settles("socket", 0);
    await world.docker("service", "rm", "socket");
  });

  test("a broken image gives a 503, and the service goes back to zero", LONG, async () => {
    const world = getWorld();
    await world.createSite(
      "broken",
      "--replicas=0",
      "--entrypoint=false",
      ...scaling({ "": "0..1" }),
    );
    await world.certified("broken");
    expect((await world.visitor.request(world.visit("broken"))).status).toBe(503);
    await world.settles("broken", 0);
    expect(await world.steps("broken")).toEqual([1, 0]);
    await world.docker("service", "rm", "broken");
  });
}
