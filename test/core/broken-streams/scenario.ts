import { flag, oneOf, optional, pattern, randomSeed, whole } from "../../lib/options.ts";
import { RELEASES, releaseProgram } from "../../lib/release.ts";
import { declare } from "../../programs/program.ts";
import { play } from "./play.ts";
import { Stage } from "./stage.ts";

export const program = declare({
  needs: "hosts",
  options: {
    seed: randomSeed("draws the order of the calls, their mishaps and the kills"),
    rounds: whole("how often every call is broken", 5),
    short: flag("leaves out backups and the worker without an engine, as CI does"),
    only: optional("makes only the calls that match", "PATTERN", pattern),
    release: optional("runs that release instead of this build", "VERSION", oneOf(RELEASES)),
  },
  async run({ short, release, ...options }, { note, keep }) {
    note(`seed ${options.seed}`);
    const program = release && (await releaseProgram(release));
    const stage = new Stage({ isWhole: !short, program });
    keep(stage.hosts);
    await stage.start();
    await play(stage, options, note);
  },
});
