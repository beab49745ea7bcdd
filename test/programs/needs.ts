/** Provides what a program needs. Both functions end the process if they can't. */
import { spawnSync } from "node:child_process";
import { installCondaPackages } from "../lib/hosts/conda.ts";
import { prepareInside } from "../lib/hosts/inside.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { cannotInstall, install, missing } from "../lib/machine.ts";
import type { Program } from "./program.ts";

export function build(): void {
  const { status } = spawnSync("npm", ["run", "--silent", "build"], { stdio: "inherit" });
  if (status !== 0) giveUp("The build failed.");
}

export async function provide(needs: Program["needs"]): Promise<void> {
  let reason: string | undefined;
  if (needs === "debian") reason = await prepareInside();
  if (needs === "hosts") {
    if (cannotInstall() === undefined) {
      for (const tool of HOSTS_NEED) install(tool);
      await installCondaPackages(["node-24"]);
    }
    reason = missing(...HOSTS_NEED);
  }
  if (reason !== undefined) giveUp(`It can't run here: ${reason}.`);
}

function giveUp(message: string): never {
  console.error(message);
  process.exit(1);
}
