import { setImmediate } from "node:timers/promises";
import { ROUTE_TABLE } from "../../../../shared/domain/gen/routes.ts";
import { flag, repeated, whole } from "../../../lib/options.ts";
import { declare } from "../../../programs/program.ts";
import { ACTIONS, draw, formatFailure, parseSteps, play, shrink } from "./play.ts";

export const program = declare({
  options: {
    seed: whole("the first seed", 1),
    seeds: whole("how many seeds", 300),
    play: repeated("plays this sequence instead of seeds, and prints it", "STEPS", String),
    noShrink: flag("prints a failed sequence whole"),
  },
  async run({ seed: first, seeds, play: texts, noShrink }, run) {
    for (const text of texts) {
      const played = await play(parseSteps(text));
      console.log(formatFailure(played) ?? played.world.transcript.join("\n"));
      if (played.violation !== undefined) run.fault(text);
    }
    if (texts.length > 0) return;

    // An action that is always refused tests nothing.
    const counts = new Map(Object.keys(ACTIONS).map((action) => [action, 0]));
    const routes = new Set<string>();
    for (let seed = first; seed < first + seeds; seed++) {
      // Lets a signal in.
      await setImmediate();
      const played = await play(draw(seed));
      for (const { action } of played.acted) counts.set(action, (counts.get(action) ?? 0) + 1);
      for (const route of played.world.routes) routes.add(route);
      if (seed % 100 === 0) console.log(`played up to seed ${seed}`);
      if (played.violation === undefined) continue;
      console.log(`seed ${seed}: ${formatFailure(noShrink ? played : await shrink(played))}\n`);
      run.fault(`seed ${seed}`);
    }
    console.log(`steps that took effect: ${[...counts].map((pair) => pair.join(" ")).join(", ")}`);
    const unused = ROUTE_TABLE.filter(
      ({ access, method }) => access === "deploy" && method !== "GET",
    )
      .map(({ method, path }) => `${method} ${path}`)
      .filter((route) => !routes.has(route));
    console.log(`writing routes that have accepted no login's request: ${unused.join(", ")}`);
  },
});
