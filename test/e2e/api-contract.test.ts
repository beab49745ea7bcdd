/**
 * Calls Skep's own routes on a cluster of processes, and checks each request and answer against the
 * OpenAPI document. Unit tests check more answers, through manager/gateway/testing/http-client.ts.
 */
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { receiverForTest } from "../../manager/features/notify/testing.ts";
import { askerOf } from "../../manager/gateway/testing/http-client.ts";
import { DockerClient } from "../../shared/node/docker-client/docker-client.ts";
import { createSigningRequest } from "../../shared/node/pki.ts";
import { checkAnswer, checkRequest, OPERATION_NAMES, operationAt } from "../lib/api-contract.ts";
import { TestCluster } from "../lib/cluster.ts";
import { lacksRoot, unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

/** The routes that give no good answer here, by what they would need. Call a new route below. */
const NOT_REACHED = {
  "an engine": [
    "POST /images/builds",
    "POST /uploads/{id}",
    "PUT /uploads/{id}/layers/{digest}",
    "DELETE /uploads/{id}",
  ],
  "backups in a repository": [
    "GET /backup/run",
    "POST /backup/run",
    "GET /volumes/backup",
    "POST /volumes/backup",
    "POST /volumes/backup/accept",
    "GET /volumes/extract",
    "POST /volumes/restore",
    "POST /volumes/snapshots",
    "POST /recovery/folder",
    "POST /recovery/state",
    "POST /recovery/survey",
    "POST /recovery/volume",
  ],
  "old copies of a volume": [
    "POST /volumes/use",
    "POST /volumes/{id}/discard",
    "POST /volumes/{id}/copies/discard",
  ],
  "a lost node or cluster": ["POST /recovery/nodes", "POST /raft/resume"],
  "a network of its own": ["POST /http/addresses", "DELETE /http/addresses/{id}"],
  "a site on an edge": ["POST /http/claims/drop"],
  "a stack with a site and a backup": ["POST /stacks/{id}/previews", "DELETE /previews/{id}"],
  "a CI system": ["POST /access/oidc"],
};

const DEPLOY = "/stacks/shop/deploy?resolveImage=never";
const SLEEP = ["sh", "-c", "echo started; exec sleep 100000"];
const OF_SHOP = { "com.docker.stack.namespace": "shop" };
const DATA = { Type: "volume", Source: "shop_data", Target: "/mnt" };
const CACHE = { Type: "volume", Source: "shop_cache", Target: "/srv" };

function service(name, { Labels, Mode, ...container } = {}) {
  return {
    Name: `shop_${name}`,
    Labels: { ...OF_SHOP, ...Labels },
    Mode,
    TaskTemplate: {
      ContainerSpec: { Image: "host", Args: SLEEP, ...container },
      RestartPolicy: { Delay: 1e8 },
    },
    UpdateConfig: Mode ? undefined : { Monitor: 1e8 },
  };
}

function shop(release, data = "first") {
  const file = { Name: "shop_file", Labels: OF_SHOP, Data: btoa(data) };
  const Services = [
    service("web", {
      Env: [`RELEASE=${release}`],
      Labels: { "skep.scale": "1..2", "skep.scale.cpu": "0.5" },
    }),
    service("db", { Mounts: [DATA, CACHE] }),
    service("broken", { Args: ["sh", "-c", "echo no database; exit 3"] }),
    service("report", { Labels: { "skep.cron": "@yearly" }, Mode: { ReplicatedJob: {} } }),
  ];
  return { Spec: { Networks: [], Secrets: [file], Configs: [file], Services } };
}

const cannotRun = unavailable("docker") || lacksRoot();

describe.skipIf(cannotRun)("real answers match the OpenAPI document", () => {
  const reached = new Set();
  let cluster: TestCluster;
  let client: DockerClient;

  /** The call must succeed. `path` counts from /skep/v1. */
  async function call(method, path, body) {
    const target = `/skep/v1${path}`;
    checkRequest(method, target, body);
    const answer = await askerOf(client)(method, target, body);
    expect(answer.status, `${method} ${path}: ${answer.text}`).toBeLessThan(300);
    const operation = operationAt(method, target);
    reached.add(operation.name);
    const { content } = operation.responses[answer.status];
    const form = content?.[answer.headers["content-type"]];
    return form?.schema && !form["x-skep-lines"] ? answer.json : answer.text;
  }
  const get = (path) => call("GET", path);
  const post = (path, body) => call("POST", path, body);
  const remove = (path) => call("DELETE", path);
  const docker = (path) => cluster.first.api(path);
  const runningTaskOf = (name) =>
    eventually(`${name} runs`, 15_000, async () => {
      const { ID } = await docker(`/services/${name}`);
      const tasks = await docker("/tasks");
      return tasks.find(
        (task) =>
          task.ServiceID === ID && task.DesiredState + task.Status.State === "runningrunning",
      );
    });

  beforeAll(async () => {
    const flags = ({ address }) => [
      "--ui-addr",
      `${address}:2380`,
      "--local-backup-interval",
      "1m",
    ];
    cluster = await TestCluster.start({ managers: 1, workers: 1, flags });
    client = new DockerClient({ address: { kind: "unix", path: cluster.first.plan.socket } });
    const Began = await get("/command-start");
    await post(DEPLOY, { ...shop(1), Began });
    await Promise.all(["shop_web", "shop_db"].map(runningTaskOf));
  });
  afterAll(() => cluster?.stop());

  test("stacks", async () => {
    await post(DEPLOY, { ...shop(2), Check: true });
    await post(`${DEPLOY}&guard=accept`, shop(2));
    expect(await get("/stacks")).toHaveLength(1);
    expect(await get("/stacks/shop/history")).toHaveLength(2);
    await get("/stacks/shop/change?after=1&ms=1");
    expect(await get("/stacks/shop/difference?from=1&to=2")).toHaveLength(1);
    await get("/stacks/shop/difference/whole?from=1&to=2");
    await get("/stacks/shop/rollback?to=1");
    await post("/stacks/shop/rollback", { To: 1, WithSpecs: true });
    await post("/stacks/shop/volumes", { Refresh: true });
  });

  test("a stack's variables and images", async () => {
    const path = "/stacks/tiny/variables";
    await post(path, { Set: [{ Name: "A", Value: "1" }], IsImport: true });
    const { Revision } = await get(path);
    const TaskTemplate = { ContainerSpec: { Image: "host", Args: SLEEP, Env: ["A=1"] } };
    const web = { Name: "tiny_web", TaskTemplate, Mode: { Replicated: { Replicas: 0 } } };
    const Spec = { Networks: [], Secrets: [], Configs: [], Services: [web] };
    const uses = { Name: "tiny_web", Environment: [{ Name: "A" }], Fixed: [] };
    const Variables = { Revision, Uses: { Services: [uses], Files: [] } };
    await post("/stacks/tiny/deploy?resolveImage=never", { Spec, Variables });
    expect((await post(path, { Set: [{ Name: "A", Value: "2" }] })).Changes).toHaveLength(1);
    await get(`${path}/values`);
    await get("/stacks/tiny/images");
    await remove(path);
    await cluster.first.skepOk("stack", "rm", "tiny");
  });

  test("services, secrets and configs", async () => {
    await post("/services/shop_web/restart", {});
    await post("/services/shop_web/restart?warnings=1", {});
    await get("/services/shop_web/settings");
    const [{ Version }] = await get("/services/shop_web/history");
    expect(await get(`/services/shop_web/difference?to=${Version}`)).toEqual([]);
    for (const verb of ["stop", "start"]) await post(`/${verb}`, { Services: ["shop_web"] });
    await post("/restart", { Services: ["shop_db"] });
    for (const kind of ["secrets", "configs"]) {
      const { Spec, Version } = await docker(`/${kind}/shop_file`);
      await post(`/${kind}/shop_file/update?version=${Version.Index}`, {
        ...Spec,
        Data: btoa("2"),
      });
      await get(`/${kind}/shop_file/history`);
    }
    expect(await get("/scale")).toHaveLength(1);
    await get("/scale/shop_web");
    expect(await get("/schedules")).toHaveLength(1);
    await get("/schedules/shop_report");
    await get("/rebalance");
    await get("/used-images");
  });

  test("one-off runs", async () => {
    const Run = { End: "command", Args: ["true"] };
    const { ID } = await post("/runs?service=shop_web", Run);
    await post(`/runs/${ID}/start`);
    await post(`/runs/${ID}/watch`);
    const { Spec } = shop(1);
    await post("/stacks/shop/run?resolveImage=never", {
      Spec: { ...Spec, Services: [service("web")] },
      Run,
    });
  });

  test("plans", async () => {
    const { ID } = await post("/plans");
    const planned = `/skep/v1/plans/${ID}/docker/skep/v1${DEPLOY}`;
    await cluster.first.api(planned, { method: "POST", body: shop(3, "2") });
    await get(`/plans/${ID}`);
    await remove(`/plans/${ID}`);
    await get("/nodes/worker-1/loss");
    await get("/indispensable-nodes");
  });

  test("the cluster", async () => {
    await post("/task-limit", { MaxTasks: 100 });
    await post("/raft/check");
    await post("/raft/repair", { From: "manager-1", DryRun: true });
    await post("/reconnect", { RemoteAddrs: [cluster.first.controlAddr] });
    const paths = ["/task-limit", "/raft/status", "/managers", "/swarm-info", "/network/doctor"];
    for (const path of [...paths, `/path?path=${cluster.folder}`]) await get(path);
  });

  test("backups", async () => {
    await get("/backup");
    await get("/raft/members/manager-1/backup");
    const Secrets = { repository: "backup_url", password: "backup_password" };
    const texts = { backup_url: join(cluster.folder, "repository"), backup_password: "secret" };
    for (const [Name, text] of Object.entries(texts)) {
      await cluster.first.api("/secrets/create", {
        method: "POST",
        body: { Name, Data: btoa(text) },
      });
    }
    await post("/backup/schedule", { Schedule: "@yearly", Secrets });
    await post("/backup/sheet", { WithSecrets: true });
    await post("/backup/drill", { Schedule: "@yearly" });
    await get("/backup/schedule");
    await get("/backup/drill");
    await remove("/backup/schedule");
    const Texts = { repository: texts.backup_url, password: texts.backup_password };
    await post("/backup/place/test", { Texts });
    await post("/backup/place", { Texts, Schedule: "manual" });
    await post("/backup/schedule", { Stacks: false });
    await remove("/backup/schedule");
    const { Name } = await eventually(
      "the manager has made its first local backup",
      60_000,
      async () => (await get("/backup/local"))[0],
    );
    await post("/backup/local/export", { Name });
  });

  test("images", async () => {
    const { NodeID } = (await docker("/info")).Swarm;
    await post("/images/prune");
    const paths = ["/images", "/images/builds", "/images/progress", "/uploads"];
    for (const path of [...paths, `/images/missing?node=${NodeID}`]) await get(path);
  });

  test("encryption", async () => {
    await post("/network/encrypt");
  });

  test("sites", async () => {
    await post("/http/access-log", { Enabled: true });
    await post("/http/trust", { Networks: ["192.0.2.0/24"] });
    await post("/http/ca");
    for (const path of ["/http", "/http/addresses", "/http/acme", "/http/logs"]) await get(path);
    // No service has a site, so nothing asks this CA.
    await post("/http/acme", {
      Email: "ops@example.com",
      Directory: `https://${cluster.first.plan.address}:14000/directory`,
    });
    await remove("/http/acme");
  });

  test("notifications", async () => {
    const { origin } = await receiverForTest();
    const { Name } = await post("/receivers", { URL: origin });
    await post(`/receivers/${Name}/test`);
    expect(await get("/receivers")).toHaveLength(1);
    await remove(`/receivers/${Name}`);
  });

  test("volumes", async () => {
    const { NodeID } = await runningTaskOf("shop_db");
    const other = (await docker("/nodes")).find(({ ID }) => ID !== NodeID).ID;
    await post("/volumes/policy", await get("/volumes/policy"));
    expect(await get("/volumes")).toHaveLength(2);
    await get("/volumes/shop_data/size");
    await get("/volumes/backup/folders");
    await get("/volume-copies?refresh=true");
    await post("/volume-moves", { Name: "shop_data", Node: other, DryRun: true });
    const { ID } = await post("/volume-moves", { Name: "shop_data", Node: other });
    await post(`/volume-moves/${ID}/cancel`);
    await get(`/volume-moves/${ID}`);
    expect(await get("/volume-moves")).toHaveLength(1);
  });

  test("migration", async () => {
    const held = { Spec: { ...service("old"), Name: "old", Labels: {} }, SwarmID: "s".repeat(25) };
    await post("/migration/services", { ...held, SwarmDigest: "d".repeat(64) });
    const [{ ID, Migration }] = await get("/migration/services");
    await post("/migration/stages", [{ ID, Migration }]);
  });

  test("problems, logs and usage", async () => {
    await eventually("shop_broken is a problem", 30_000, async () =>
      JSON.stringify((await docker("/skep/v1/problems")).problems).includes("shop_broken"),
    );
    const task = await runningTaskOf("shop_web");
    await get("/problems?indispensable=1");
    await get(`/trace/${task.ID}`);
    expect(await get("/logs?stack=shop&tail=5")).toContain("started");
    for (const name of ["shop_broken", "shop_db", "shop_report", "shop_web"])
      await get(`/why/${name}`);
    for (const by of ["service", "task", "node"]) await get(`/top?by=${by}`);
    const paths = ["/evidence", "/nodes/worker-1/evidence", "/disks", "/usage"];
    for (const path of [...paths, "/prometheus/targets"]) await get(path);
  });

  test("the live state", async () => {
    const { ID } = await docker("/services/shop_web");
    const stream = await client.send({ method: "GET", path: "/skep/v1/live" });
    await post("/services/shop_web/restart", {});
    const awaited = new Set(["state", "problems", "changes", "usage"]);
    for await (const text of createInterface(stream)) {
      checkAnswer("GET", "/skep/v1/live", {
        status: stream.statusCode,
        headers: stream.headers,
        text,
      });
      awaited.delete(JSON.parse(text).kind);
      if (awaited.size === 0) break;
    }
    stream.destroy();
    expect([...awaited]).toEqual([]);
    reached.add("GET /skep/v1/live");
    await get(`/live/at?time=${Date.now()}`);
    await get("/live/timeline");
    await get("/live/usage?by=service");
    await get("/live/usage?tasks=");
    await get(`/live/activity?service=${ID}`);
    await get("/page/index.html");
  });

  test("access", async () => {
    const { csrPem: CSR } = await createSigningRequest();
    await post("/audit", { KeepSeconds: 86_400 });
    await post("/access/port", { Names: ["cluster.example.com"] });
    await post("/access/port/certificate", { CSR });
    await post("/access/logins", {
      Name: "jane",
      Role: "deploy",
      Stacks: ["blog"],
      LifetimeSeconds: 86_400,
      CSR,
    });
    await post("/access/logins/jane/update", { Role: "read" });
    await post("/access/stacks/blog/grants", { Grants: ["port=8080"] });
    await post("/stacks/blog/hand-over", {});
    await post("/access/confirm");
    const token = {
      Name: "wall",
      Role: "read-only",
      LifetimeSeconds: 3600,
      Digest: "0".repeat(64),
    };
    const { ID } = await post("/ui/tokens", token);
    const [{ ID: login }] = await get("/access/logins");
    await get(`/access/logins/${login}`);
    await get(`/access/tasks/${(await runningTaskOf("shop_db")).ID}?task-ids=1`);
    for (const path of ["/access/self", "/access/port", "/ui", "/ui/tokens", "/audit"])
      await get(path);
    for (const path of [`/ui/tokens/${ID}`, "/access/logins/jane", "/access/port"])
      await remove(path);
  });

  test("the settings of previews", async () => {
    await cluster.first.api("/secrets/create", {
      method: "POST",
      body: {
        Name: "visitors",
        Data: btoa("ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ="),
      },
    });
    await post("/stacks/shop/preview-settings", {
      Domain: "pr.example.com",
      AuthSecret: "visitors",
      ACME: true,
    });
    await get("/previews");
    await remove("/stacks/shop/preview-settings");
  });

  test("removals", async () => {
    await post("/volumes/leave", { Names: ["shop_data"] });
    await post("/stacks/shop/removal");
    await cluster.first.skepOk("stack", "rm", "shop");
    const { Copies } = await eventually("the volume is free", 15_000, () =>
      post("/volumes/shop_data/remove?guard=accept", {}),
    );
    await get(`/volume-copies/${Copies[0].ID}/deletion`);
    await post("/volumes/forget", { Names: ["shop_cache"] });
  });

  test("a restore from the manager's own backup", async () => {
    const backup = await askerOf(client)("GET", "/skep/v1/backup");
    const addresses = await post("/backup/local/leave");
    await post(`/restore?${new URLSearchParams(addresses)}`, backup.bytes);
  });

  test("every other route is listed with what it would need", () => {
    const others = OPERATION_NAMES.filter((name) => !reached.has(name));
    const listed = Object.values(NOT_REACHED).flat();
    expect(others.map((name) => name.replace("/skep/v1", "")).sort()).toEqual(listed.sort());
  });
});
