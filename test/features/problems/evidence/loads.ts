/** Loads that make the cluster slow, and break nothing. */
import { availableParallelism } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import type { Kinds, Repair } from "./kind.ts";
import { SITE, WEB } from "./shop.ts";

/** Repeats the steps side by side until the repair, which throws if a step has failed. */
function repeat(...steps: readonly (() => Promise<unknown>)[]): Repair {
  let isOver = false;
  const ends = Promise.allSettled(
    steps.map(async (step) => {
      while (!isOver) await step();
    }),
  );
  return async () => {
    isOver = true;
    for (const end of await ends) if (end.status === "rejected") throw end.reason;
  };
}

export const LOADS: Kinds = {
  // The hosts share their processors.
  "busy-cpu": {
    isHarmless: true,
    hits: "all",
    cause({ victim }) {
      const spin = () => victim.runOk("bash", "-c", "while ((SECONDS < 3)); do :; done");
      return repeat(...Array(2 * availableParallelism()).fill(spin));
    },
  },
  "busy-disks": {
    isHarmless: true,
    cause({ victim }) {
      const script = 'dd if=/dev/zero of="$0/ballast" bs=1M count=64 conv=fsync; rm "$0/ballast"';
      const write = (folder: string) => () => victim.runOk("sh", "-ec", script, folder);
      return repeat(write(victim.plan.dataRoot), write(victim.engineRoot));
    },
  },
  "request-bursts": {
    isHarmless: true,
    cause({ hosts, victim }) {
      const edge = ["--insecure", "--resolve", `${SITE}:443:${victim.address}`];
      const burst = ["--no-globoff", "--parallel", "--parallel-max", "24", "--max-time", "30"];
      return repeat(async () => {
        await hosts.client.curl(`https://${SITE}/?[1-1000]`, ...edge, ...burst);
        await pause(2_000);
      });
    },
  },
  deploys: {
    isHarmless: true,
    deploys: WEB,
    cause: ({ victim }) =>
      repeat(() => victim.dockerOk("service", "update", "--force", "--quiet", WEB)),
  },
};
