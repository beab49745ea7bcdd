/** The short form of `npm run scenario -- broken-streams`. */
import { onTestFinished, test } from "vitest";
import { play } from "../core/broken-streams/play.ts";
import { Stage } from "../core/broken-streams/stage.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";

test.skipIf(unavailable(...HOSTS_NEED))(
  "clients that leave or stall, and children that die, leave the daemons as they were",
  async () => {
    const stage = new Stage({ isWhole: false });
    onTestFinished(() => stage.hosts.stop());
    await stage.start();
    await play(stage, { seed: 1, rounds: 1 }, console.log);
  },
);
