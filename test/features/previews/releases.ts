/** The way from staging to production: variables, a promotion, a changed value and a rollback. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../lib/wait.ts";
import type { Clone } from "./clone.ts";
import type { World } from "./world.ts";

export const PRODUCTION = "shop.test";
export const STAGING = "staging.test";
const MARKER = "m4rk3r-of-a-laptop";
const ODD = `a $$ \${B} "c" 'd' # e\n{{.Node.ID}}`;

export const composeFileOf = (clone: Clone): string =>
  readFileSync(join(clone.folder, "compose.yaml"), "utf8");

const imagesOf = ({ admin }: World, stack: string): Promise<string> =>
  admin.ok(
    `for s in web worker db; do docker service inspect ${stack}_$s --format '{{.Spec.TaskTemplate.ContainerSpec.Image}}' | cut -d@ -f2; done`,
  );

const tasksOf = ({ admin }: World, stack: string): Promise<string> =>
  admin.ok(`docker stack ps -q -f desired-state=running ${stack} | sort`);

/** An admin imports each environment's file once. Nobody has one afterwards. */
export async function stacks(world: World): Promise<void> {
  const { admin, main, nodes } = world;
  for (const [stack, host, node] of [
    ["shop", PRODUCTION, nodes[0]],
    ["staging", STAGING, nodes[1]],
  ]) {
    const values = [`HOST=${host}`, `DATABASE_PASSWORD=of-${stack}`, `DATABASE_NODE=${node.name}`];
    admin.write(
      "../values",
      [...values, "EMAIL_HOST=smtp.example.com", `BANNER=${stack}`, ""].join("\n"),
    );
    await admin.ok(`skep env import ../values -p ${stack}; rm ../values`);
    await admin.ok(
      `skep access grant ${stack} --host ${host} --backup url --backup password --backup keys`,
    );
  }
  // A login may run only what a registry has or its stack has uploaded, and there is no registry.
  await main.ok("skep image push pg redis --stack staging; skep image push pg redis --stack shop");
  await main.ok("skep up staging");
  await main.ok("skep up shop --images-from staging");
  for (const host of [STAGING, PRODUCTION]) await world.order(host);
  assert.equal((await world.page(PRODUCTION)).banner, "shop");
}

export async function promotion(world: World): Promise<void> {
  const { main } = world;
  main.checkOut({ "shop/version.py": 'VERSION = "2"\n' });
  await main.ok("skep up staging");
  const tested = await imagesOf(world, "staging");
  const [{ Version }] = JSON.parse(await main.ok("skep stack history staging --json"));
  // Staging goes on while production waits for somebody's approval.
  main.checkOut({ "shop/version.py": 'VERSION = "3"\n' });
  await main.ok("skep up staging");
  const { output, code } = await main.try(`skep up shop --images-from staging@${Version}`);
  assert.equal(code, 0, output);
  assert.doesNotMatch(output, /Uploading|FROM django/);
  assert.equal(await imagesOf(world, "shop"), tested);
  const { version, banner } = await world.page(PRODUCTION);
  assert.deepEqual({ version, banner }, { version: "2", banner: "shop" });
}

/** Aim: `skep env set` serves in at most the time of an edited line. */
export async function value(world: World): Promise<void> {
  const { main, admin } = world;
  main.checkOut({ "shop/version.py": 'VERSION = "3"\n' });
  main.write("compose.yaml", composeFileOf(main).replace("FOOTER: first", "FOOTER: second"));
  const edited = await world.timeUntilServed(
    () => main.ok("skep up staging"),
    STAGING,
    (seen) => seen.footer === "second",
  );
  const set = await world.timeUntilServed(
    () => main.ok("cd ..; skep env set -p staging BANNER=sale"),
    STAGING,
    (seen) => seen.banner === "sale",
  );
  world.note(
    `aim: env set serves after ${set.served} s and ends after ${set.ended} s; an edited line after ${edited.served} s and ${edited.ended} s`,
  );
  const before = await tasksOf(world, "staging");
  await main.ok("skep up staging");
  assert.equal(
    await tasksOf(world, "staging"),
    before,
    "a deploy after `env set` replaces nothing",
  );
  admin.write("../odd", ODD);
  await admin.ok("cd ..; skep env set -p shop BANNER < odd");
  assert.equal((await world.page(PRODUCTION)).banner, ODD);
}

export async function rollback(world: World): Promise<void> {
  const { main } = world;
  await main.ok("skep env set -p shop BANNER=mistake");
  await main.ok("skep stack rollback shop --yes");
  assert.equal((await world.page(PRODUCTION)).banner, ODD);
  await main.ok("skep env export -p shop > ../exported; skep env import ../exported -p shop");
  assert.equal((await world.page(PRODUCTION)).banner, ODD);
}

/** The laptop's shell and `.env` reach no spec, and the commands of daily use need neither. */
export async function laptop(world: World): Promise<void> {
  const { main, admin } = world;
  main.write(".env", `BANNER=${MARKER}\nDATABASE_PASSWORD=${MARKER}\n`);
  await main.ok("skep up staging");
  await main.refused(`BANNER=${MARKER} skep up staging`, /--set/);
  assert.doesNotMatch(
    await admin.ok("docker service inspect $(docker service ls -q)"),
    new RegExp(MARKER),
  );
  await main.ok("rm .env; skep logs -n 1 staging_web; skep diff staging");
  assert.match(await main.ok("skep run -p staging web env"), /DATABASE_PASSWORD=of-staging/);
}

/** A value that is set during a build is in the version that the build's deploy commits. */
export async function race(world: World): Promise<void> {
  const { main, admin } = world;
  const slow = readFileSync(join(main.folder, "Dockerfile"), "utf8").replace(
    "CMD",
    "RUN sleep 20\nCMD",
  );
  main.write("Dockerfile", slow);
  const deploying = main.ok("skep up staging > ../log 2>&1 || { cat ../log; false; }");
  const setting = async (): Promise<void> => {
    await eventually(
      "the build runs",
      90_000,
      async () => (await main.try("grep -q 'sleep 20' ../log")).code === 0,
    );
    await admin.ok("skep env set -p staging BANNER=meanwhile");
  };
  await Promise.all([deploying, setting()]);
  assert.equal((await world.page(STAGING)).banner, "meanwhile");
}
