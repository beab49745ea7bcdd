/** Plays seeds of the simulation in simulation.ts. */
import { flag, whole } from "../lib/options.ts";
import { declare } from "../programs/program.ts";
import { type Outcome, simulate } from "./simulation.ts";

const TICK_MS = 50;

function print(outcome: Outcome, tookMs: number): void {
  const {
    seed,
    managers,
    workers,
    operated,
    virtualMs,
    events,
    committed,
    answered,
    traceHash,
    violation,
  } = outcome;
  const verdict = violation === undefined ? "ok  " : "FAIL";
  console.log(
    `seed ${seed} ${verdict} ${managers} managers, ${workers} workers, ${(virtualMs / 1000).toFixed(1)} s in ` +
      `${(tookMs / 1000).toFixed(1)} s, ${events} events, ${committed} entries, ` +
      `${answered} answers, ${operated} calls, trace ${traceHash} [${outcome.faults.join(" ")}]`,
  );
  if (outcome.undecided) console.log(`seed ${seed}: the clients' history could not be judged`);
}

export const program = declare({
  needs: "build",
  options: {
    seed: whole("the first seed", 1, 0),
    seeds: whole("how many seeds", 1),
    ticks: whole(`how long the faults last, in ticks of ${TICK_MS} ms`, 400, 0),
    trace: flag("prints every event"),
    forever: flag("runs until a seed fails"),
    keepGoing: flag("goes on after a failed seed"),
  },
  async run({ seed: first, seeds, ticks, trace, forever, keepGoing }, run) {
    const tracing = trace ? { onTrace: (line: string) => console.log(line) } : {};
    for (let seed = first; forever || seed < first + seeds; seed++) {
      const start = performance.now();
      const outcome = await simulate({ seed, faultsMs: ticks * TICK_MS, ...tracing });
      print(outcome, performance.now() - start);
      if (outcome.violation === undefined) continue;
      if (!trace) for (const line of outcome.trace) console.log(line);
      const again = `npm run scenario -- sim --seed ${seed} --ticks ${ticks} --trace`;
      run.fault(`seed ${seed}: ${outcome.violation.message}\nagain: ${again}`);
      if (!keepGoing) return;
    }
  },
});
