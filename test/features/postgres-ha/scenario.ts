import { join } from "node:path";
import { inspect } from "node:util";
import { flag, oneOf, words } from "../../lib/options.ts";
import { buildRelease } from "../../lib/release.ts";
import { declare, type Run } from "../../programs/program.ts";
import { Stage } from "../volumes/sequences/stage.ts";
import { prepareArchive } from "./archive.ts";
import { Database } from "./database.ts";
import { loadBaseImage, loadSlimImage } from "./stack.ts";
import { STEPS, WITHOUT_DISKS } from "./steps.ts";

const ALL = Object.keys(STEPS);

async function play(run: Run, names: readonly string[], stage: Stage, hasArchive: boolean) {
  const old = names.includes("upgrade") ? await buildRelease("0.5.0") : undefined;
  const db = new Database(stage, "pg", old && join(old, "deploy/stacks/postgres-ha"));
  const report = async (error: unknown): Promise<void> =>
    console.log(`${inspect(error)}\n${await db.describe()}\n${await stage.describe()}`);
  if (hasArchive) await prepareArchive(db);
  run.note("deploying");
  await db.up().catch(async (error) => {
    await report(error);
    throw error;
  });
  await db.sql("CREATE TABLE writes (id bigint PRIMARY KEY)");
  await db.startWriter();
  run.note("deployed");
  for (const name of names) {
    try {
      for (const host of stage.hosts.nodes) host.syncDisks();
      const shown = await STEPS[name](db);
      await db.whole();
      run.note(`ok ${name}: ${shown}`);
    } catch (error) {
      run.fault(name);
      await report(error);
      await db.whole();
    }
  }
}

export const program = declare({
  needs: "debian",
  options: {
    names: words("steps, in this order; all by default", "NAME", oneOf(ALL)),
    withArchive: flag("the first deploy has the archive already, which saves an update"),
    preinstalled: flag(
      "saves minutes with a base image that has the packages, instead of a real apt",
    ),
  },
  async run({ names, preinstalled, withArchive }, run) {
    const chosen = names.length > 0 ? names : ALL;
    const plain = chosen.includes("frozen-disk")
      ? chosen.filter((name) => WITHOUT_DISKS.includes(name))
      : chosen;
    const clusters = [
      { steps: chosen.filter((name) => !plain.includes(name)), disks: "one" },
      { steps: plain },
    ];
    for (const { steps, disks } of clusters.filter((one) => one.steps.length > 0)) {
      const stage = await Stage.start({ managers: 3, disks });
      run.keep(stage.hosts);
      await (preinstalled ? loadBaseImage([stage.manager]) : loadSlimImage(stage.hosts));
      await play(run, steps, stage, withArchive);
      stage.hosts.stop();
    }
  },
});
