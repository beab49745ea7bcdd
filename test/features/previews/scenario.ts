import { messageOf } from "../../../shared/util/errors.ts";
import { some } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { branches, enable, expiry, hostile, interruptions, namesake } from "./previews.ts";
import { laptop, PRODUCTION, promotion, race, rollback, stacks, value } from "./releases.ts";
import { makeWorld, type World } from "./world.ts";

/** No request to production may fail during these. */
const STEPS = {
  branches,
  promotion,
  value,
  rollback,
  hostile,
  interruptions,
  namesake,
  laptop,
  race,
};
const OF_PREVIEWS = ["branches", "hostile", "interruptions", "namesake", "expiry"];

export const program = declare({
  needs: "hosts",
  options: {
    only: some("what is played; rollback, laptop and race need value", [
      ...Object.keys(STEPS),
      "expiry",
    ]),
  },
  async run({ only }, run) {
    const world = await makeWorld(run);
    const play = async (name: string, step: (world: World) => Promise<void>): Promise<void> => {
      run.note(name);
      try {
        await step(world);
        run.note(`${name}: passed`);
      } catch (error) {
        const { output } = await world.admin.try(
          "skep status || true; skep preview ls; docker service ls",
        );
        run.note(`${name}: failed: ${messageOf(error)}\n${output}`);
        run.fault(`${name}: ${messageOf(error)}`);
      }
    };
    run.note("stacks");
    await stacks(world);
    const load = {
      url: `https://${PRODUCTION}/`,
      via: world.hosts.first.address,
      kind: "kept",
      pauseMs: 250,
    } as const;
    const { answers, failures } = await world.visitor.during([load], async () => {
      if (only.some((name) => OF_PREVIEWS.includes(name))) await play("enable", enable);
      for (const [name, step] of Object.entries(STEPS))
        if (only.includes(name)) await play(name, step);
    });
    run.note(`production has answered ${answers} requests, and ${failures.length} have failed`);
    for (const failure of failures.slice(0, 10)) run.fault(failure);
    // It switches a machine off, with the requests that its tasks are answering.
    if (only.includes("expiry")) await play("expiry", expiry);
  },
});
