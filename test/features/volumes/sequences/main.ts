/** `npm run sequences -- D7 backups` plays the named sequences and sections: see README.md. */
import { inspect } from "node:util";
import { HOSTS_NEED } from "../../../lib/hosts.ts";
import { install } from "../../../lib/machine.ts";
import { BACKUPS } from "./backups.ts";
import { COPIES } from "./copies.ts";
import { COPY_COMMANDS } from "./copy-commands.ts";
import { DEPLOYS } from "./deploys.ts";
import { IMAGE_VOLUMES } from "./image-volumes.ts";
import { MIGRATION } from "./migration.ts";
import { type Sequence, Stage } from "./stage.ts";
import { UPDATES } from "./updates.ts";

const SECTIONS = {
  copies: COPIES,
  "copy-commands": COPY_COMMANDS,
  "image-volumes": IMAGE_VOLUMES,
  updates: UPDATES,
  backups: BACKUPS,
  migration: MIGRATION,
  deploys: DEPLOYS,
};

const all = Object.entries(SECTIONS).flatMap(([section, sequences]) =>
  Object.entries(sequences).map(([name, sequence]) => ({ section, name, sequence })),
);
const known = [...Object.keys(SECTIONS), ...all.map(({ name }) => name)];
const names = process.argv.slice(2);
const unknown = names.filter((name) => !known.includes(name));
if (unknown.length > 0) {
  console.error(`There is no sequence ${unknown.join(", ")}. There are: ${known.join(", ")}`);
  process.exit(2);
}
const chosen = all
  .filter(
    ({ section, name }) => names.length === 0 || names.includes(section) || names.includes(name),
  )
  // Those that share hosts come first, so that only one set of hosts runs at a time.
  .sort((a, b) => Number("hosts" in a.sequence) - Number("hosts" in b.sequence));

let stage: Stage | undefined;

function stopHosts(): void {
  stage?.hosts.stop();
  stage = undefined;
}

async function play(sequence: Sequence): Promise<void> {
  const isAlone = sequence.hosts !== undefined;
  if (isAlone) stopHosts();
  stage ??= await Stage.start(sequence.hosts);
  if (sequence.postgres) await stage.loadPostgres();
  await sequence.play(stage);
  if (isAlone || stage.isShifted) stopHosts();
  else await stage.removeServices();
}

for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => process.exit(130));
for (const tool of HOSTS_NEED) install(tool);
const failed: string[] = [];
for (const { name, sequence } of chosen) {
  const since = performance.now();
  let result = "ok";
  try {
    await play(sequence);
  } catch (error) {
    result = "FAILED";
    failed.push(name);
    console.log(`${(await stage?.describe()) ?? ""}\n${inspect(error)}`);
    stopHosts();
  }
  const seconds = Math.round((performance.now() - since) / 1000);
  console.log(`${result} ${name}: ${sequence.title} (${seconds} s)`);
}
stopHosts();
console.log(`${chosen.length - failed.length} passed, ${failed.length} failed`, ...failed);
process.exitCode = failed.length > 0 ? 1 : 0;
