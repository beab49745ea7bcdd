/** What happens to the cluster. After each step, the scenario waits until every alarm is resolved. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../lib/wait.ts";
import { succeeded, WAIT_MS, type World } from "./world.ts";

/** Longer than a scrape and an evaluation of the rules. */
const SEEN_MS = 25_000;

/** Does something, and fails if anybody is told of it before no alert is pending any more. */
async function quietly(world: World, act: () => Promise<unknown>): Promise<void> {
  const before = world.webhook.alarms.length;
  await act();
  await sleep(SEEN_MS);
  await eventually("no alert is pending or held back", WAIT_MS, async () => {
    const open = 'ALERTS{severity!="info"} or skep:node_rebooting';
    for (const one of world.managers) assert.deepEqual(await world.query(open, one), []);
    return true;
  });
  assert.deepEqual(world.webhook.alarms.slice(before), [], "an alarm was sent");
}

export const STEPS: Readonly<Record<string, (world: World) => Promise<void>>> = {
  "good-deploy": (world) => quietly(world, async () => succeeded(await world.deployShop(2))),

  async "broken-deploy"(world) {
    const sinceMs = Date.now();
    const { code } = await world.deployShop(3, "echo no database; exit 3");
    try {
      assert.equal(code, 5);
      await world.bothHear(/shop\.test is still up\. shop_web has paused its update/, sinceMs);
    } finally {
      await world.skep("stack", "rollback", "shop");
    }
  },

  async failover(world) {
    const primary = await world.machineOf("pg_db", ", serving");
    const sinceMs = world.cutPower(primary);
    const isBack = /pg_db serves again from \w, after \d+ |So do(es)? [^.]*pg_db/;
    const first = await world.hears("skep", /pg_db/, sinceMs);
    await world.hears("skep", isBack, sinceMs);
    await world.hears("alertmanager", /SkepProblem.*pg_db/, sinceMs);
    await eventually("`skep ps` tells the members apart", WAIT_MS, async () => {
      const ps = await world.manager.runOk("skep", "ps", "pg_db");
      for (const state of [", serving", ", standby", ", unknown (node down)"])
        assert.equal(ps.split(state).length, 2, ps);
      world.run.note(ps);
      return true;
    });
    world.run.note((await world.manager.run("skep", "status")).stdout);
    // If the leader was lost too, a standby may serve before the first message.
    if (!isBack.test(first.text))
      assert.match(first.text, /lost (its|their) primar.*A standby of .*pg_db.* should take over/);
    assert.doesNotMatch(first.advice, /restore [^.]*pg_db/);
  },

  /** Every manager runs a Prometheus. This one also has the only copy of a site's data. */
  async "lost-machine"(world) {
    const sinceMs = world.cutPower(await world.machineOf("shop_notes"));
    await world.bothHear(
      /notes\.test.* down\..*The manager \w is down.*You need to act\./,
      sinceMs,
    );
  },

  reboot: (world) => quietly(world, () => world.rebootAll()),

  /** The monitoring answers no outsider and no container, but `skep forward` reaches Prometheus. */
  async outsiders({ servers: { laptop, machines }, managers, manager }) {
    const answers = async (from, url: string) =>
      (await from.run("curl", "-s", "--max-time", "5", url)).code === 0;
    const own = await manager.runOk("docker", "info", "--format", "{{.Swarm.NodeAddr}}");
    const inside = `http://${own}:9323/healthz`;
    const nodes = await manager.runOk("docker", "node", "ls", "--format", "{{.Hostname}}");
    for (const one of machines)
      assert.equal(await answers(one, inside), nodes.split("\n").includes(one.name), one.name);
    const fetch = ["busybox", "sh", "-c", `timeout 5 wget -qO- ${inside} || echo no answer`];
    for (const one of managers) {
      assert.equal(await one.engine("run", "--rm", "--network=host", ...fetch), "ok");
      assert.equal(await one.engine("run", "--rm", ...fetch), "no answer");
    }
    const listening = await manager.runOk("ss", "-Hltun");
    assert.doesNotMatch(listening, /(?<!127\.0\.0\.1):909\d\s/);
    for (const port of [9090, 9093, 9094, 9323])
      assert(!(await answers(laptop, `http://${manager.station.address}:${port}/`)), `${port}`);
    const ask = "curl -sf --retry 30 --retry-delay 1 --retry-all-errors 127.0.0.1:9090/-/ready";
    const script = `skep forward monitoring_prometheus 9090 >/tmp/forward.log 2>&1 &
      ${ask}; code=$?; kill $!; cat /tmp/forward.log; exit $code`;
    assert.match(await laptop.runOk("sh", "-c", script), /Ready/);
  },

  /** The tasks run, but answer 503. */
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
      await world.hears("alertmanager", /Skep(SiteErrors|Problem).*notes/, Date.now(), 180_000);
    } finally {
      await home.engine("exec", task, "rm", "/tmp/fails");
      await world.recover().finally(() => end.abort());
      await visiting;
    }
  },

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
