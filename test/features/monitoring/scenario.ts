/** An operator sets up monitoring from a laptop. Then things go well, and wrong. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { flag, oneOf, words } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare } from "../../programs/program.ts";
import { PROJECT } from "./images.ts";
import { STEPS } from "./steps.ts";
import { succeeded, WAIT_MS, World } from "./world.ts";

const ALL = Object.keys(STEPS);

export const program = declare({
  needs: "hosts",
  options: {
    names: words("steps, in this order; all by default", "NAME", oneOf(ALL)),
    takeover: flag("deploys monitoring.yml first, and checks that its data stay"),
  },
  async run({ names, takeover }, run) {
    const steps = names.length > 0 ? names : ALL;
    const world = await World.start(run, steps.includes("new-node"));
    run.note("the cluster is set up");
    run.note("=== deploy");
    if (!(await world.attempt("deploy", () => deploy(world, steps.includes("failover"), takeover))))
      return;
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

async function deploy(world: World, hasDatabase: boolean, takesOver: boolean): Promise<void> {
  const { webhook } = world;
  let checkData: (() => Promise<void>) | undefined;
  if (takesOver) {
    await world.attempt("the old stack", async () => {
      checkData = await deployOldStack(world);
    });
    await world.servers.laptop.run("skep", "service", "rm", "monitoring_prometheus");
  }
  const deploys = [world.deployShop(1), ...(hasDatabase ? [world.deployDatabase()] : [])];
  for (const result of await Promise.all(deploys)) succeeded(result);
  await world.skep("settings", "set", "metrics-port", "on");
  const result = await world.deployMonitoring(...(takesOver ? ["--yes"] : []));
  world.run.note(result.stdout + result.stderr);
  succeeded(result);
  await world.attempt("each Prometheus watches", () => world.watches());
  if (checkData) await world.attempt("the old stack's data", checkData);
  await world.attempt("a quiet setup", async () => {
    await world.recover();
    assert.deepEqual(webhook.alarms, [], "the setup has sent an alarm");
  });
  await world.skep("notify", "add", webhook.urlFor("skep"));
  await world.skep("notify", "add", "--heartbeat", webhook.urlFor("heartbeat"));
  const targets = await world.query("up");
  world.run.note(targets.map(({ metric, value }) => `${metric.job} ${value[1]}`).join(", "));
}

/** Returns the check that Prometheus' samples and Grafana's files are still there. */
async function deployOldStack(world: World): Promise<() => Promise<void>> {
  const deploy = ["stack", "deploy", "--detach=false", "--resolve-image=never", "--quiet", "-c"];
  const file = join(PROJECT, "../monitoring.yml");
  await world.servers.laptop.runOk("docker", "--context", "skep", ...deploy, file, "monitoring");
  const home = await world.machineOf("monitoring_prometheus");
  // Only the old configuration gives this label.
  const samples = async () => (await world.query('up{node_state="ready"}[1h]', home)).length;
  await eventually("the old Prometheus has samples", WAIT_MS, async () => (await samples()) > 0);
  const inGrafana = async (...command: readonly string[]) => {
    const machine = await world.machineOf("monitoring_grafana");
    const task = await machine.engine("ps", "-q", "--filter", "name=monitoring_grafana");
    await machine.engine("exec", task, ...command);
  };
  await inGrafana("touch", "/var/lib/grafana/grafana.db");
  const { stdout, stderr } = await world.deployMonitoring();
  world.run.note(stdout + stderr);
  assert.match(stderr, /skep service rm monitoring_prometheus/);
  return async () => {
    assert((await samples()) > 0, "the old samples are gone");
    await inGrafana("test", "-e", "/var/lib/grafana/grafana.db");
  };
}
