/** An operator sets up monitoring from a laptop. Then things go well, and wrong. */
import assert from "node:assert/strict";
import { oneOf, words } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { STEPS } from "./steps.ts";
import { succeeded, World } from "./world.ts";

const ALL = Object.keys(STEPS);

export const program = declare({
  needs: "hosts",
  options: {
    names: words("steps, in this order; all by default", "NAME", oneOf(ALL)),
  },
  async run({ names }, run) {
    const steps = names.length > 0 ? names : ALL;
    const world = await World.start(run, steps.includes("new-node"));
    run.note("the cluster is set up");
    run.note("=== deploy");
    if (!(await world.attempt("deploy", () => deploy(world, steps.includes("failover"))))) return;
    for (const name of steps) {
      run.note(`=== ${name}`);
      await world.attempt(name, () => STEPS[name](world));
      // An alarm that never ends must not hold up the next steps too.
      if (!(await world.attempt(`the end of ${name}`, () => world.recover())))
        world.webhook.alarms.length = 0;
    }
    const { heartbeatsMs } = world.webhook;
    const gaps = heartbeatsMs
      .slice(1)
      .map((atMs, at) => Math.round((atMs - heartbeatsMs[at]) / 1e3));
    run.note(`seconds between the heartbeats: ${gaps.join(" ")}`);
  },
});

async function deploy(world: World, hasDatabase: boolean): Promise<void> {
  const { webhook } = world;
  const deploys = [world.deployShop(1), ...(hasDatabase ? [world.deployDatabase()] : [])];
  for (const result of await Promise.all(deploys)) succeeded(result);
  await world.skep("settings", "set", "metrics-port", "on");
  const result = await world.deployMonitoring();
  world.run.note(result.stdout + result.stderr);
  succeeded(result);
  await world.attempt("each Prometheus watches", () => world.watches());
  await world.attempt("a quiet setup", async () => {
    await world.recover();
    assert.deepEqual(webhook.alarms, [], "the setup has sent an alarm");
  });
  await world.skep("notify", "add", webhook.urlFor("skep"));
  await world.skep("notify", "add", "--heartbeat", webhook.urlFor("heartbeat"));
  const targets = await world.query("up");
  world.run.note(targets.map(({ metric, value }) => `${metric.job} ${value[1]}`).join(", "));
}
