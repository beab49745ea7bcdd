import type { RaftDetails } from "../../../manager/raft/options.ts";
import { detailsOf, LONGEST_MS, seenIn, TIMEOUT_MS } from "../../bench/heartbeat-gap/gaps.ts";
import { startCluster } from "../../bench/raft/cluster.ts";
import { whole } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";

const WRITERS = 64;
const STEP_S = 20;

/** Each manager's longest stall, by disk or anything else. */
function heldUp(details: readonly RaftDetails[]): string {
  const each = details.map(({ fsync, stalls }) => {
    return `${(1000 * fsync.maxSeconds).toFixed(0)} ms / ${stalls}`;
  });
  return `longest sync / late ticks of each: ${each.join(", ")}`;
}

export const program = declare({
  needs: "build",
  options: {
    minutes: whole("how long it runs", 60),
  },
  async run({ minutes }, run) {
    const cluster = await startCluster(3, [], { verbose: true });
    run.atEnd(() => cluster.stop());
    let [writes, gapMs, elections] = [0, 0, 0];
    const since = performance.now();
    const until = since + minutes * 60_000;
    const { elections: first } = seenIn(await detailsOf(cluster));
    while (performance.now() < until) {
      const leader = await cluster.leader();
      const written = leader.next("written");
      leader.send({ kind: "write", writers: WRITERS, seconds: STEP_S, bytes: 512 });
      const { latencies, failure } = await written;
      if (failure !== "") console.log(`a write failed: ${failure}`);
      writes += latencies.length;
      const details = await detailsOf(cluster);
      const seen = seenIn(details);
      gapMs = Math.max(gapMs, seen.gapMs);
      elections = seen.elections - first;
      const minute = ((performance.now() - since) / 60_000).toFixed(1).padStart(5);
      console.log(
        `${minute} min, ${writes} writes, gap of late ${seen.gapMs.toFixed(0)} ms, ` +
          `elections ${elections}; ${heldUp(details)}`,
      );
    }
    console.log(
      `${minutes} minutes, ${writes} writes: elections ${elections}, worst gap ${gapMs.toFixed(0)} ms ` +
        `(election timeout ${TIMEOUT_MS} to ${LONGEST_MS} ms)`,
    );
    if (elections > 0) run.fault(`${elections} elections`);
  },
});
