import { choice, listOf, oneOf, value, whole } from "../../../lib/options.ts";
import { declare } from "../../../programs/program.ts";
import { gitea, mariadb, Writer } from "./clients.ts";
import { STEPS } from "./steps.ts";
import { setPace, throttle } from "./storage.ts";
import { World } from "./world.ts";

const NAMES = Object.keys(STEPS);
const USUAL = NAMES.filter((name) => name !== "speed");

export const program = declare({
  needs: "hosts",
  options: {
    steps: value(`what happens, of ${NAMES.join(", ")}`, USUAL.join(), listOf(oneOf(NAMES))),
    machines: choice("how many machines the steps leader and power replace in all", [3, 2, 1]),
    wait: whole("the seconds of skep.failover", 20),
    bound: whole("the seconds of skep.backup.restore", 180, 60),
    megabytes: whole("the size of the uploads in the step speed", 2_000),
  },
  async run({ steps, machines, wait, bound, megabytes }, run) {
    const world = await World.boot(
      steps.includes("power") ? machines : Number(steps.includes("leader")),
    );
    run.atEnd(() => world.servers.stop());
    const results: string[] = [];
    run.atEnd(() => console.log(results.join("\n")));
    const result = (text: string): void => {
      results.push(text);
      run.note(text);
    };
    try {
      run.note("the machines are up");
      await world.setUp();
      run.note("the cluster is set up");
      throttle(world.storage);
      setPace(world.storage, "slow");
      await world.deploy({ BOUND: `${bound}s`, WAIT: `${wait}s` });
      run.note("the application runs");
      const writers = [new Writer(await gitea(world)), new Writer(await mariadb(world))];
      for (const writer of writers) {
        run.atEnd(() => writer.stop());
        writer.start();
        await writer.writesAfter(0);
      }
      const times = { boundMs: bound * 1_000, waitMs: wait * 1_000 };
      const stage = {
        world,
        run,
        writers,
        ...times,
        megabytes,
        originals: new Set(world.up),
        result,
      };
      for (const name of steps) {
        await STEPS[name](stage).catch(async (error) => {
          run.fault(`${name}: ${error.message}`);
          run.note(`${error.stack}\n${await world.words()}`);
        });
      }
    } catch (error) {
      console.log(await world.words());
      throw error;
    }
  },
});
