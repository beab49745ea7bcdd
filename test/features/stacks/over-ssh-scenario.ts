/** Deploys from a laptop over a slow ssh: good versions, broken ones, and slow ones. */
import assert from "node:assert/strict";
import { messageOf } from "../../../shared/util/errors.ts";
import { Desk } from "../../bench/deploy/desk.ts";
import { writeProject } from "../../bench/deploy/tools.ts";
import { type Hosts, startHosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import { declare } from "../../programs/program.ts";

const healthcheck = {
  test: ["CMD", "wget", "-qO-", "http://127.0.0.1:8080/page"],
  interval: "15s",
};
const on = (host: string, replicas = 2) => ({
  deploy: { replicas, placement: { constraints: [`node.hostname == ${host}`] } },
});

function stepsFor(hosts: Hosts, desk: Desk) {
  const skep = async (line: string, code = 0): Promise<string> => {
    const { stdout, stderr, ...result } = await desk.try(`skep ${line}`);
    console.log(`$ skep ${line}  (${JSON.stringify(result)})\n${stderr}${stdout}`);
    assert.equal(result.code, code);
    return stderr + stdout;
  };
  const write = (page: string, more: object = {}): void => {
    writeProject(desk, { healthcheck, ...on("host-1"), ...more });
    desk.write("page", page);
  };
  const shown = async () =>
    (await hosts.client.curl(`http://${hosts.first.address}:8080/page`)).trim();
  const engineCheck = async () => {
    const [id] = (await hosts.first.engine("ps", "-q", "-f", "name=shop_web")).split("\n");
    return JSON.parse(
      await hosts.first.engine("inspect", "-f", "{{json .Config.Healthcheck}}", id),
    );
  };
  return {
    "a first start is not checked early, and says where its time went": async () => {
      write("one");
      assert.match(await skep("up"), /spent \d+ s waiting for the health check of shop_web/);
      assert.equal((await engineCheck()).StartInterval, undefined);
    },
    "an update is checked early, and its history has the laptop's user": async () => {
      write("two");
      const lines = (await skep("up")).split("\n").filter((line) => /^[·✔] /.test(line));
      assert.equal((await engineCheck()).StartInterval, 250e6);
      assert.doesNotMatch(await skep("service inspect shop_web --json"), /StartInterval/);
      const history = await skep("stack history shop");
      assert.match(history, /ada \(unverified\) via host-1 +deploy: shop_web: image content$/m);
      assert.deepEqual(lines, [...new Set(lines)]);
    },
    "--rollback takes back a version that crashes": async () => {
      write("crashes", { command: ["sh", "-c", "echo no such table; exit 3"] });
      assert.match(await skep("up --rollback", 5), /no such table[\s\S]*rolled back. Migrations/);
      assert.equal(await shown(), "two");
      await skep("status");
    },
    "--rollback takes back a version that is not healthy in time": async () => {
      write("hangs", { command: ["sh", "-c", "trap exit TERM; sleep 1d & wait"] });
      assert.match(await skep("up --rollback --timeout 30s", 5), /up again, with version 4/);
      assert.equal(await shown(), "two");
    },
    "skep why has the next step of a paused update": async () => {
      write("crashes", { command: ["false"] });
      await skep("up", 5);
      await eventually("skep why has advice", 30_000, async () =>
        /^Next: [\s\S]*skep stack rollback shop --to 6/m.test(await skep("why shop_web")),
      );
    },
    "a deploy names a program that ignores SIGTERM, and an engine that checks late": async () => {
      write("deaf", {
        command: ["busybox", "httpd", "-f", "-p", "8080", "-h", "/www"],
        ...on("host-1", 1),
      });
      await skep("up");
      write("late", { ...on("host-2", 1), healthcheck: { ...healthcheck, interval: "6s" } });
      const said = await skep("up");
      assert.match(said, /waits for its health check, which may take 6s \(host-2\)/);
      assert.match(said, /spent \d+ s stopping shop_web, which did not end on SIGTERM/);
    },
    "successors start together, and an old task outlasts their crash": async () => {
      const deploy = { ...on("host-1", 3).deploy, update_config: { order: "start-first" } };
      const quick = { deploy, healthcheck: { ...healthcheck, interval: "2s" } };
      const urls = hosts.nodes.map(({ address }) => `http://${address}:8080/page`);
      write("steady", quick);
      await skep("up");
      write("joint", quick);
      const [, visits] = await desk.visiting(urls, "joint", () => skep("up"));
      assert.equal(visits.failed, 0);
      const filters = JSON.stringify({ "desired-state": ["running"] });
      const tasks = await hosts.first.api(`/tasks?${new URLSearchParams({ filters })}`);
      assert.equal(new Set(tasks.map(({ CreatedAt }) => CreatedAt)).size, 1);
      const command = ["sh", "-c", "busybox httpd -p 8080 -h /www; sleep 4; exit 3"];
      write("crashes late", { ...quick, command });
      assert.match(await skep("up", 5), /its update is paused/);
      const { stdout } = await desk.run(
        "docker service ps --quiet -f desired-state=running shop_web",
      );
      assert.equal(tasks.filter(({ ID }) => stdout.includes(ID.slice(0, 12))).length, 1);
      await eventually("the old task serves", 10_000, async () => (await shown()) === "joint");
    },
  };
}

export const program = declare({
  needs: "hosts",
  options: {},
  async run(_, run) {
    const hosts = run.keep(await startHosts({ count: 2, engine: ["docker-28", "docker-20"] }));
    hosts.image();
    const [desk] = await Promise.all([Desk.start(hosts, 50), hosts.init()]);
    for (const [title, step] of Object.entries(stepsFor(hosts, desk))) {
      run.note(title);
      await step().catch((error) => run.fault(`${title}: ${messageOf(error)}`));
    }
  },
});
