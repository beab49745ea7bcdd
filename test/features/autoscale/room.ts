/** A trial of a full node, on which a replica with data keeps its room. */
import { expect, test } from "vitest";
import { LONG } from "../../lib/later.ts";
import { eventually } from "../../lib/wait.ts";
import { IDLE, type ScaleWorld, WAIT_MS } from "./world.ts";

export function room(getWorld: () => ScaleWorld): void {
  test("a database keeps its memory, and is told who has it after a stop", LONG, async () => {
    const world = getWorld();
    const { last, manager } = world;
    const format = "--format={{.Description.Resources.MemoryBytes}}";
    // Three tasks must fit beside the other programs of this machine, and four must not.
    const bytes = Math.floor(
      0.251 * Number(await world.docker("node", "inspect", format, last.name)),
    );
    const flags = [`--reserve-memory=${bytes}`, `--constraint=node.hostname==${last.name}`];
    await world.create("db", ...flags, "--mount=type=volume,src=db,dst=/data", ...IDLE);
    await world.runs("db", 1);
    await world.create("crowd", ...flags, "--replicas=3", ...IDLE);
    await world.runs("crowd", 2);

    const containerOfDb = () => last.engine("ps", "--quiet", "--filter=name=db.1");
    const gaps = {
      "a crash": async () => last.engine("kill", await containerOfDb()),
      "an update": () => world.docker("service", "update", "--detach", "--force", "db"),
      "a reboot": () => last.reboot(),
    };
    for (const [gap, cause] of Object.entries(gaps)) {
      const before = await containerOfDb();
      await cause();
      await eventually(`db runs after ${gap}`, 3 * WAIT_MS, async () => {
        return !["", before].includes(await containerOfDb());
      });
      await world.runs("crowd", 2);
    }

    await manager.skepOk("stop", "db");
    await world.runs("crowd", 3);
    await manager.skep("start", "--detach", "db");
    const status = await eventually("the status names the holder", 2 * WAIT_MS, async () => {
      const { stdout } = await manager.skep("status");
      return stdout.replace(/\s+/g, " ").includes("memory is held by crowd") && stdout;
    });
    const why = (await manager.skep("why", "db")).stdout;
    expect(`${status}${why}`).not.toContain("volume forget");
    await world.docker("service", "rm", "crowd");
    await world.runs("db", 1);
    await world.docker("service", "rm", "db");
  });
}
