import { randomSeed, whole } from "../../../lib/options.ts";
import { declare } from "../../../programs/program.ts";
import { Stage } from "../../volumes/sequences/stage.ts";
import { type Command, describeHistory } from "./history.ts";
import { judge } from "./judge.ts";
import { Race, uptime } from "./race.ts";
import { drawRounds } from "./rounds.ts";

const QUIET_SECONDS = 10;

export const program = declare({
  needs: "hosts",
  options: {
    seed: randomSeed("draws the commands and the kills"),
    rounds: whole("how often the three clients race", 12),
  },
  async run({ seed, rounds }, { note, fault, keep, atEnd }) {
    note(`seed ${seed}`);
    const stage = await Stage.start({ managers: 3 });
    keep(stage.hosts);
    const race = new Race(stage, note);
    let named: readonly Command[] | undefined = [];
    // An error or a signal leaves a history too.
    atEnd(() => {
      const isShown = (one: Command): boolean => one.code !== 0 || named.includes(one);
      if (named !== undefined)
        console.log(describeHistory(race.history, isShown) + race.describeUnfinished());
    });
    await race.prepare();
    const all = drawRounds(seed, rounds);
    for (const [at, round] of all.entries()) {
      await race.play(round, at + 1);
      // A killed client may have left a migration that still runs.
      const quietSince = round === all.at(-1) ? Number.POSITIVE_INFINITY : uptime() - QUIET_SECONDS;
      const { history } = race;
      const lives = history.lives.filter(
        ({ service, isDone, last }) => service === "web" || isDone || last < quietSince,
      );
      const faults = judge({ ...history, lives });
      for (const { rule, text } of faults) fault(`${rule}: ${text}`);
      named = faults.flatMap(({ commands }) => commands);
      if (faults.length > 0) return;
    }
    named = undefined;
    const { commands } = race.history;
    note(
      `${commands.filter(({ code }) => code === 0).length} of ${commands.length} commands succeeded`,
    );
  },
});
