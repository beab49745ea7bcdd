/** Deploys versions that fail their requests, and harmless ones amid errors, through real HAProxy. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../../shared/util/errors.ts";
import { type Hosts, startHosts } from "../../../lib/hosts.ts";
import { loadSiteImage, SITE_IMAGE } from "../../../lib/site/image.ts";
import { Visitor } from "../../../lib/site/visitor.ts";
import { eventually } from "../../../lib/wait.ts";
import { declare } from "../../../programs/program.ts";
import { ONLY } from "../../../programs/tests.ts";
import { SkepProject } from "../../stacks/sides.ts";

const WAIT_MS = 60_000;
const healthcheck = {
  test: ["CMD", "wget", "-qO/dev/null", "http://127.0.0.1:8080/health"],
  interval: "2s",
  timeout: "20s",
};

/** A stack with one site, and its visitors. */
class Site {
  /** Oldest first. */
  answers = [];
  #visits = new AbortController();

  constructor(hosts: Hosts, visitor: Visitor, name: string, deploy: object) {
    Object.assign(this, { hosts, visitor, name, deploy, host: hosts.first });
  }

  async up(VERSION, environment = {}, code = 0, ...flags) {
    const { name, deploy } = this;
    const labels = { "skep.http": `${name}.test:8080`, ...deploy.labels };
    const web = { image: SITE_IMAGE, healthcheck, environment: { VERSION, ...environment } };
    const file = JSON.stringify({
      name,
      services: { web: { ...web, deploy: { ...deploy, labels } } },
    });
    const project = new SkepProject(this.hosts, name);
    project.write("compose.yaml", file);
    const result = await project.tryUp(...flags);
    const said = result.stderr + result.stdout;
    console.log(`${name}$ skep up ${flags.join(" ")}  (${VERSION}, exit ${result.code})\n${said}`);
    assert.equal(result.code, code);
    // The first site starts the edges' HAProxy.
    for (const edge of VERSION === "one" ? this.hosts.nodes : []) {
      const visit = { url: `https://${name}.test/health`, via: edge.address };
      await eventually(`${edge.name} serves ${name}`, WAIT_MS, async () => {
        return (await this.visitor.request(visit)).status === 200;
      });
    }
    return said;
  }

  async get(path, edge = this.host) {
    const url = `https://${this.name}.test${path}`;
    const { status, body } = await this.visitor.request({ url, via: edge.address });
    const version = /"version":"(\w*)"/.exec(body)?.[1];
    this.answers.push({ atMs: Date.now(), status, version });
  }

  /** Asks for these paths in turn, until the site is removed. */
  async visit(perSecond, paths = ["/page"], edges = this.hosts.nodes) {
    for (let at = 0; !this.#visits.signal.aborted; at++) {
      this.get(paths[at % paths.length], edges[at % edges.length]).catch(String);
      await sleep(1_000 / perSecond);
    }
  }

  async status() {
    return (await this.host.api(`/services/${this.name}_web`)).UpdateStatus;
  }

  /** Waits until only so many tasks of that version run, and checks that no other version answers. */
  async runsOnly(version, replicas) {
    await eventually(`${replicas} tasks of ${version} run`, WAIT_MS, async () => {
      const filters = JSON.stringify({ service: [`${this.name}_web`] });
      const tasks = await this.host.api("/tasks", { query: { filters } });
      const running = tasks.filter(({ Status }) => Status.State === "running");
      const isRight = ({ Spec }) => Spec.ContainerSpec.Env.includes(`VERSION=${version}`);
      return running.length === replicas && running.every(isRight);
    });
    const since = this.answers.length;
    await sleep(2_000);
    assert.deepEqual(
      this.answers.slice(since).filter((one) => one.version !== version),
      [],
    );
    assert.deepEqual(
      this.answers.filter((one) => one.version === undefined),
      [],
    );
  }

  says(pattern) {
    return eventually(`skep status says ${pattern}`, 2 * WAIT_MS, async () => {
      const { stdout } = await this.host.skep("status");
      assert.match(stdout, pattern);
      console.log(stdout);
      return stdout;
    });
  }

  async remove() {
    this.#visits.abort();
    await this.host.docker("stack", "rm", this.name);
  }
}

async function isFoundOut(site, perSecond, fails, ...flags) {
  await site.up("one");
  site.visit(perSecond);
  await sleep(6_000);
  // The route's own path works, so only the visitors' requests can tell.
  const up = site.up("two", { FAILS: fails, FAILING_PATH: "/page" }, 5, ...flags);
  await Promise.race([
    up,
    eventually("the verdict", 2 * WAIT_MS, async () => {
      return (await site.status())?.SkepRequests?.verdict === "worse";
    }),
  ]);
  const first = site.answers.find(({ version }) => version === "two");
  const seconds = (Date.now() - first.atMs) / 1_000;
  console.log(`${site.name}: found out ${seconds.toFixed(1)} s after its first answer`);
  const said = await up;
  assert.match(
    said,
    /new version failed \d+ of \d+ requests \(\d+%\), and the version before 0 of/,
  );
  await site.runsOnly("one", site.deploy.replicas);
  return said;
}

/** Each step has a site with that `deploy`. */
const STEPS = {
  "a version with 20% errors loses its traffic, and its fix gets through": [
    { replicas: 3 },
    async (site) => {
      await isFoundOut(site, 20, 0.2);
      await site.says(/has paused its update[\s\S]*new version failed[\s\S]*stack rollback/);
      assert.match(await site.up("three"), /the new version failed 0 of \d+ requests/);
      await site.runsOnly("three", 3);
    },
  ],
  "--rollback takes back a version that fails a third of five requests a second": [
    { replicas: 1 },
    async (site) => assert.match(await isFoundOut(site, 5, 0.34, "--rollback"), /was rolled back/),
  ],
  "the edge asks a site without visitors itself": [
    { replicas: 1 },
    async (site) => {
      await site.up("one");
      await site.up("two", { FAILS: 0.5 }, 5);
      await site.runsOnly("one", 1);
    },
  ],
  "a visitor who begins to alternate with a broken URL stops no deploy": [
    { replicas: 1 },
    async (site) => {
      await site.up("one");
      const up = site.up("two");
      await eventually("the new version answers", WAIT_MS, async () => {
        await site.get("/");
        return site.answers.at(-1).version === "two";
      });
      site.visit(20, ["/page", "/?status=500"], [site.host]);
      assert.match(await up, /comparing it with the version before/);
      await site.runsOnly("two", 1);
    },
  ],
  "a version in maintenance is deployed": [
    { replicas: 1 },
    async (site) => {
      await site.up("one");
      site.visit(20);
      assert.match(await site.up("two", { FAILS: 1, FAILING_STATUS: 503 }), /failed 0 of \d+/);
    },
  ],
  "with stop-first, the deploy fails and nothing goes back": [
    { replicas: 1, update_config: { order: "stop-first" } },
    async (site) => {
      await site.up("one");
      site.visit(20);
      await sleep(11_000);
      await site.up("two", { FAILS: 0.3 }, 5);
      await site.runsOnly("two", 1);
    },
  ],
  "errors that rise after a deploy are a problem that offers the rollback": [
    { replicas: 1 },
    async (site) => {
      await site.up("one");
      site.visit(20);
      await sleep(6_000);
      await site.up("two");
      await site.get("/?fails=0.3");
      await site.says(/fails more requests since its update[\s\S]*skep stack rollback \w+ --to 1/);
    },
  ],
  "a replica that fails every request is named, and not all is well": [
    { replicas: 2 },
    async (site) => {
      await site.up("one");
      await site.get("/?fails=1");
      site.visit(10);
      await site.says(/! .* fails about \d+% of its requests[\s\S]*\(\w+_web\.\d on host-\d, seen/);
    },
  ],
};

export const program = declare({
  needs: "hosts",
  options: { only: ONLY },
  async run({ only }, run) {
    const hosts = run.keep(await startHosts({ count: 2, engine: ["docker-28", "docker-20"] }));
    await Promise.all([loadSiteImage(hosts.nodes), hosts.init()]);
    await hosts.first.dockerOk("node", "update", "--label-add", "skep.edge=on", hosts.node(1).name);
    const visitor = new Visitor(hosts.outsider);
    run.atEnd(() => visitor.stop());
    for (const [at, [title, [deploy, step]]] of Object.entries(STEPS).entries()) {
      if (only?.test(title) === false) continue;
      run.note(title);
      const site = new Site(hosts, visitor, `site${at}`, deploy);
      await step(site).catch((error) => {
        run.note(messageOf(error));
        run.fault(`${title}: ${messageOf(error)}`);
      });
      await site.remove();
    }
  },
});
