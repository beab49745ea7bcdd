/** Walks the whole table of routes on the port for logins, as nobody and as each role. */

import { readFileSync } from "node:fs";
import { Agent, request } from "node:https";
import { connect } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ask } from "../../agent/engine-proxy/testing/fakes.ts";
import { ROUTE_TABLE } from "../../shared/domain/gen/routes.ts";
import { liveSocketOf } from "../../shared/domain/nodes/live-socket.ts";
import { ACCESS_ROLES } from "../../shared/domain/objects.ts";
import { openChannel, writeSocketOf } from "../../shared/node/write-channel.ts";
import { runCommand, TestCluster } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";

const PORT = 2378;
/** The engine's routes have no row, and are an admin's. */
const OF_ENGINE = [
  ...["/containers/json", "/images/json", "/volumes", "/system/df", "/plugins"].map((path) => [
    "GET",
    path,
  ]),
  ...[
    "/containers/create",
    "/containers/x/start",
    "/build",
    "/session",
    "/images/load",
    "/commit",
  ].map((path) => ["POST", path]),
  ["DELETE", "/containers/x"],
  ["DELETE", "/volumes/x"],
].map(([method, path]) => ({ method, path, access: "admin" }));
/** An admin's call of these routes would end the walk. */
const ENDING = ["POST /skep/v1/backup/local/leave", "DELETE /skep/v1/access/port"];

const CALLS = [...ROUTE_TABLE, ...OF_ENGINE].map(({ method, path, access }) => ({
  method: method === "*" ? "PATCH" : method,
  path: path.replace(/:\w+|\*/g, "x"),
  access,
}));

describe.skipIf(unavailable("docker"))("the routes on the port for logins", () => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 1, workers: 0 });
    await cluster.first.skepOk("access", "listen");
  });
  afterAll(() => cluster?.stop());

  test("the manager refuses a request that names no caller, and skepd names itself", async () => {
    const { execRoot, metricsAddr } = cluster.first.plan;
    const socket = join(execRoot, "manager.sock");
    const statusOf = async (at, path) => (await ask(at, "HEAD", path)).status;
    expect(await statusOf(socket, "/swarm")).toBe(401);
    await expect.poll(() => statusOf(liveSocketOf(socket), "/skep/v1/live")).toBe(401);
    const channel = connect(writeSocketOf(socket));
    const write = { id: 1, method: "DELETE", url: "/services/x", headers: {}, body: "" };
    const answer = await new Promise((resolve) => openChannel(channel, resolve)(write));
    channel.destroy();
    expect(answer.status).toBe(401);

    expect((await cluster.first.api("/info")).Swarm).toMatchObject({ Error: "", Managers: 1 });
    expect((await fetch(`http://${metricsAddr}/readyz`)).status).toBe(200);
  });

  async function keysOf(role) {
    const [file, config] = [join(cluster.folder, role), join(cluster.folder, "docker")];
    const stacks = role === "admin" ? [] : ["--stack", "x"];
    await cluster.first.skepOk("access", "create", role, "--role", role, ...stacks, "-o", file);
    const docker = (...args) => runCommand("docker", ["--config", config, "context", ...args]);
    await docker("import", role, file);
    const folder = (
      await docker("inspect", role, "--format", "{{.Storage.TLSPath}}")
    ).stdout.trim();
    const [cert, key] = ["cert", "key"].map((name) =>
      readFileSync(join(folder, `docker/${name}.pem`)),
    );
    return { cert, key };
  }

  /** Returns the calls that get the status of a missing login, and those that lack a role. */
  async function walk(keys, calls) {
    const agent = new Agent({ ...keys, keepAlive: true, rejectUnauthorized: false });
    const found = { unknown: [], denied: [] };
    for (const { method, path } of calls) {
      const { status, text } = await call(agent, method, path);
      if (status === 401) found.unknown.push(`${method} ${path}`);
      if (status === 403 && /has the role|^$/.test(text)) found.denied.push(`${method} ${path}`);
    }
    agent.destroy();
    return found;
  }

  function call(agent, method, path) {
    // No route takes this body, so that a call that gets through changes nothing.
    const body = method === "POST" || method === "PUT" ? "0" : "";
    const headers = { "content-type": "application/json", "content-length": body.length };
    const to = { host: cluster.first.plan.address, port: PORT, path: `/v1.47${path}` };
    return new Promise((resolve, reject) => {
      const sent = request({ ...to, agent, method, headers }, async (answer) => {
        // A good answer may be a stream without an end.
        const isEndless = answer.statusCode < 300 && !answer.headers["content-length"];
        const text = isEndless ? "" : (await answer.toArray()).join("");
        if (isEndless) answer.destroy();
        resolve({ status: answer.statusCode, text });
      });
      sent.on("error", (cause) => reject(new Error(`${method} ${path}`, { cause }))).end(body);
    });
  }

  const named = (calls) => calls.map(({ method, path }) => `${method} ${path}`);

  test("nobody gets none", async () => {
    expect(await walk({}, CALLS)).toEqual({ unknown: named(CALLS), denied: [] });
  });

  test.for(ACCESS_ROLES)("%s gets those of its role, and no others", async (role) => {
    const calls = CALLS.filter(
      ({ method, path }) => role !== "admin" || !ENDING.includes(`${method} ${path}`),
    );
    const above = calls.filter(
      ({ access }) => ACCESS_ROLES.indexOf(access) > ACCESS_ROLES.indexOf(role),
    );
    expect(await walk(await keysOf(role), calls)).toEqual({ unknown: [], denied: named(above) });
  });

  test("read changes nothing, and only an admin gets the cluster's keys", () => {
    const ofRead = ROUTE_TABLE.filter(({ access }) => access === "read");
    expect(ofRead.filter(({ method }) => method !== "GET" && method !== "HEAD")).toEqual([]);
    const ofKeys = ROUTE_TABLE.filter(({ path }) =>
      /^\/swarm|^\/skep\/v1\/(backup|raft|recovery|restore)/.test(path),
    );
    expect(new Set(ofKeys.map(({ access }) => access))).toEqual(new Set(["admin"]));
  });
});
