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

/** 0.5.0 has no archive, and COMPOSE_FILE would hide a step's compose.override.yaml. */
const WITHOUT_ARCHIVE = ["upgrade", "empty-etcd"];

/** Returns false, after a report, if the action has failed. */
async function attempt(run: Run, db: Database, name: string, action: () => Promise<string>) {
  try {
    run.note(`ok ${name}: ${await action()}`);
    return true;
  } catch (error) {
    run.fault(name);
    run.note(`FAILED ${name}: ${inspect(error)}`);
    for (const part of [db, db.stage]) console.log(await part.describe().catch(String));
    return false;
  }
}

/** Returns the steps that are left if a failure has broken the database. */
async function play(run: Run, names: readonly string[], stage: Stage, withArchive: boolean) {
  const old = names.includes("upgrade") ? await buildRelease("0.5.0") : undefined;
  const db = new Database(stage, "pg", old && join(old, "deploy/stacks/postgres-ha"));
  if (withArchive && !names.some((name) => WITHOUT_ARCHIVE.includes(name)))
    await prepareArchive(db);
  run.note("deploying");
  const isDeployed = await attempt(run, db, "deploy", async () => {
    await db.up();
    await db.sql("CREATE TABLE writes (id bigint PRIMARY KEY)");
    await db.startWriter();
    return "the database takes writes";
  });
  if (!isDeployed) return names;
  for (const [index, name] of names.entries()) {
    const hasPassed = await attempt(run, db, name, async () => {
      for (const host of stage.hosts.nodes) host.syncDisks();
      const shown = await STEPS[name](db);
      await db.whole();
      return shown;
    });
    // After a failed upgrade, the later steps might test the folder of 0.5.0.
    if (!hasPassed && (name === "upgrade" || !(await works(db)))) return names.slice(index + 1);
  }
  return [];
}

function works(db: Database): Promise<boolean> {
  return Promise.all([db.whole(), db.gapSince(Date.now())]).then(
    () => true,
    () => false,
  );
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
    // One build with a real apt is enough, so only the first cluster has it.
    let hasApt = !preinstalled;
    for (let { steps, disks } of clusters) {
      while (steps.length > 0) {
        const stage = await Stage.start({ managers: 3, disks });
        run.keep(stage.hosts);
        await (hasApt ? loadSlimImage(stage.hosts) : loadBaseImage([stage.manager]));
        const left = await play(run, steps, stage, withArchive);
        stage.hosts.stop();
        if (left.length === steps.length && !hasApt) break;
        [steps, hasApt] = [left, false];
      }
    }
  },
});
