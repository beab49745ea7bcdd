/** What happens to the cluster. After each step, the scenario waits until every alarm is resolved. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../lib/wait.ts";
import { OF_LOAD } from "./webhook.ts";
import { succeeded, WAIT_MS, type World } from "./world.ts";

/** Longer than a scrape and an evaluation of the rules. */
const SEEN_MS = 25_000;

/** Does something, and fails if anybody is told of it before no alert is pending any more. */
async function quietly(world: World, act: () => Promise<unknown>): Promise<void> {
  const before = world.webhook.alarms.length;
  await act();
  await sleep(SEEN_MS);
  await eventually("no alert is pending or held back", WAIT_MS, async () => {
    const open = `ALERTS{alertname!~"${OF_LOAD.join("|")}"} or skep:node_rebooting`;
    for (const one of world.managers) assert.deepEqual(await world.query(open, one), []);
    return true;
  });
  assert.deepEqual(world.webhook.alarms.slice(before), [], "an alarm was sent");
}

export const STEPS: Readonly<Record<string, (world: World) => Promise<void>>> = {
  /** No port of the monitoring answers outside the cluster, but `skep forward` reaches Prometheus. */
  async outsiders({ servers: { laptop, machines }, managers, manager }) {
    const answers = async (from, url: string) =>
      (await from.run("curl", "-s", "--max-time", "5", url)).code === 0;
    const nodes = JSON.parse(await manager.runOk("skep", "node", "ls", "--json"));
    const inside = `http://${nodes[0].Status.Addr}:9323/healthz`;
    for (const one of machines) assert.equal(await answers(one, inside), managers.includes(one));
    const listening = await manager.runOk("ss", "-Hltun");
    assert.doesNotMatch(listening, /(?<!127\.0\.0\.1):909\d\s/);
    for (const port of [9090, 9093, 9094, 9323])
      assert(!(await answers(laptop, `http://${manager.station.address}:${port}/`)), `${port}`);
    const ask = "curl -sf --retry 30 --retry-delay 1 --retry-all-errors 127.0.0.1:9090/-/ready";
    const script = `skep forward monitoring_prometheus 9090 & ${ask}; code=$?; kill $!; exit $code`;
    assert.match(await laptop.runOk("sh", "-c", script), /Ready/);
  },

  "good-deploy": (world) => quietly(world, async () => succeeded(await world.deployShop(2))),

  async "broken-deploy"(world) {
    const sinceMs = Date.now();
    const { code } = await world.deployShop(3, "echo no database; exit 3");
    assert.equal(code, 5);
    await world.bothHear(/shop\.test is still up\. shop_web has paused its update/, sinceMs);
    await world.skep("stack", "rollback", "shop");
  },

  /** The tasks run, but answer 503. That is a notice for Skep, and an alert for Prometheus. */
  async "site-errors"(world) {
    const { laptop } = world.servers;
    const home = await world.machineOf("shop_notes");
    const task = await home.engine("ps", "-q", "--filter", "name=shop_notes");
    const resolve = `notes.test:443:${world.manager.station.address}`;
    const visit = ["-sk", "-m", "5", "--resolve", resolve, "https://notes.test/cgi-bin/page"];
    const end = new AbortController();
    const visiting = (async () => {
      while (!end.signal.aborted)
        await Promise.all([laptop.station.run("curl", ...visit), sleep(1_000)]);
    })();
    try {
      await home.engine("exec", task, "touch", "/tmp/fails");
      await world.hears("alertmanager", /SkepSiteErrors.*shop_notes/, Date.now(), 90_000);
    } finally {
      await home.engine("exec", task, "rm", "/tmp/fails");
      await world.recover().finally(() => end.abort());
      await visiting;
    }
  },

  async failover(world) {
    const primary = await world.machineOf("pg_db", ", serving");
    const sinceMs = world.cutPower(primary);
    const first = await world.hears("skep", /pg_db.* lost (its|their) primar/, sinceMs);
    assert.match(first.text, /A standby of pg_db.* should take over/);
    await world.hears("skep", /pg_db serves again from \w, after \d+ /, sinceMs);
    await world.hears("alertmanager", /pg_db/, sinceMs);
    await eventually("`skep ps` tells the members apart", WAIT_MS, async () => {
      const ps = await world.manager.runOk("skep", "ps", "pg_db");
      for (const state of [", serving", ", standby", ", unknown (node down)"])
        assert.equal(ps.split(state).length, 2, ps);
      return true;
    });
    world.run.note((await world.manager.run("skep", "status")).stdout);
  },

  /** Every manager runs a Prometheus. This one also has the only copy of a site's data. */
  async "lost-machine"(world) {
    const sinceMs = world.cutPower(await world.machineOf("shop_notes"));
    await world.bothHear(/notes\.test is down\..*The manager \w is down.*You need to act/, sinceMs);
  },

  reboot: (world) =>
    quietly(world, async () => {
      world.run.note(await world.skep("node", "reboot", "--all", "--yes"));
    }),

  async "new-node"(world) {
    await quietly(world, async () => {
      await world.skep("node", "add", "--yes", world.servers.machines[3].login);
      await world.watches(4);
    });
  },

  /** The calls end without a quorum, and a Prometheus tells of that. */
  async "lost-quorum"(world) {
    const { heartbeatsMs } = world.webhook;
    await eventually("a heartbeat has come", WAIT_MS, () => heartbeatsMs.length > 0);
    const [, sinceMs] = world.managers.slice(1).map((one) => world.cutPower(one));
    await world.bothHear(/The cluster has lost its quorum/, sinceMs);
    await sleep(sinceMs + 70_000 - Date.now());
    assert(heartbeatsMs.at(-1) < sinceMs + 5_000, "a heartbeat came without a quorum");
    await world.recover();
    await eventually("the heartbeat is back", WAIT_MS, () => heartbeatsMs.at(-1) > sinceMs + 5_000);
  },
};
