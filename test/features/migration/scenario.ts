import { flag } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { MANAGER_ENGINE, otherEngine } from "./swarm-hosts.ts";
import { runMigration } from "./whole/run.ts";

export const program = declare({
  needs: "debian",
  options: { manager: MANAGER_ENGINE, short: flag("runs what CI runs") },
  async run({ manager, short }, { note }) {
    const worker = otherEngine(manager);
    const engines = short ? [manager, worker] : [manager, manager, worker];
    const rows = await runMigration({ engines, isWhole: !short, note });
    console.log(`All services run in Skep, and none of ${rows} rows is missing.`);
  },
});
