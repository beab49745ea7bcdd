/** Counts the round trips of the daily commands over ssh, without a clock. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { Command } from "commander";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import { SPARE_CHANNELS } from "../../../cli/connection/ssh-channels-driver.ts";
import { registerLogs } from "../../../cli/features/logs/command.ts";
import { registerStatus } from "../../../cli/features/problems/command.ts";
import { registerStack } from "../../../cli/features/stacks/command.ts";
import { endTunnelsAfterTest } from "../../lib/end-tunnels.ts";
import { fakeCompose } from "../../lib/fake-compose.ts";

/** On a shared connection, ssh opens the session, runs its command, and gets its first output. */
const SESSION = 3;

/** Forwards on this machine, and logs each channel. */
const SSH = `#!${process.execPath}
const { appendFileSync } = require("node:fs");
const { connect, createServer } = require("node:net");
if (process.argv.includes("-G")) process.exit();
const [local, remote] = process.argv[process.argv.indexOf("-L") + 1].split(":");
createServer((near) => {
  appendFileSync(__dirname + "/channels", "x");
  const far = connect(remote);
  for (const [from, to] of [[near, far], [far, near]]) from.on("error", () => to.destroy()).pipe(to);
}).listen(local, () => console.log("open"));
process.stdin.on("end", () => process.exit()).resume();
`;

const NODE = {
  ID: "n1",
  Version: { Index: 1 },
  Spec: { Role: "manager", Availability: "active" },
  Description: { Hostname: "a" },
  Status: { State: "ready" },
  ManagerStatus: { Leader: true, Reachability: "reachable" },
  SkepVersion: "0.7.0",
  FeatureLevel: 7,
};
const SERVICES = ["db", "web"].map((ID) => ({ ID, Spec: { Name: `shop_${ID}` } }));
const ANSWERS = {
  "/nodes": [NODE],
  "/nodes/n1": NODE,
  "/info": { Swarm: { NodeID: "n1" } },
  "/services": SERVICES,
  "/services/db/logs": "",
  "/services/web/logs": "",
  "/tasks": [],
  "/volumes": { Volumes: [] },
  "/skep/v1/access/self": { Role: "admin" },
  "/skep/v1/volumes": [],
  "/skep/v1/problems": { problems: [], services: [] },
  "/skep/v1/raft/status": { Members: [] },
  "/skep/v1/command-start": { Index: 1, Count: 1 },
  "/skep/v1/stacks/shop/deploy": { Changes: [], Warnings: [], Refusals: [] },
};
const PROJECT = {
  name: "shop",
  services: {
    web: { image: "web", ports: [{ target: 80, published: "80" }] },
    db: { image: "db", volumes: [{ type: "volume", source: "data", target: "/data" }] },
  },
  volumes: { data: { name: "shop_data" } },
};

async function overSsh(isLost = (_request): boolean => false) {
  const folder = fakeCompose(PROJECT);
  writeFileSync(join(folder, "ssh"), SSH, { mode: 0o755 });
  const requests = [];
  const server = createServer((request, response) => {
    requests.push(request);
    if (isLost(request)) return void request.socket.destroy();
    const answer = ANSWERS[request.url.split("?")[0]];
    response.writeHead(answer === undefined ? 404 : 200, { "content-type": "application/json" });
    response.end(answer === "" ? "" : JSON.stringify(answer ?? { message: "not found" }));
  });
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server.listen(join(folder, "api.sock")), "listening");
  const api = new ApiClient(targetFrom(`ssh://box${folder}/api.sock`));
  return { api, requests, channels: () => readFileSync(join(folder, "channels")).length };
}

/** A request is one round trip later than the latest one whose answer the command had seen. */
function countRounds(api: ApiClient): () => number {
  let answered = 0;
  for (const method of ["call", "stream"]) {
    const send = api[method].bind(api);
    api[method] = (...args) => {
      const round = answered + 1;
      return send(...args).finally(() => {
        answered = Math.max(answered, round);
      });
    };
  }
  return () => answered;
}

beforeEach(endTunnelsAfterTest);

test.each([
  ["status --json", 6],
  ["logs shop", 7],
  ["up --detach", 12],
])("skep %s needs at most %d round trips", async (line, aim) => {
  const { api, channels } = await overSsh();
  const rounds = countRounds(api);
  const quiet = { write: () => {}, raw: () => {}, note: () => {}, screen: "none" };
  const context = {
    ...quiet,
    api: () => api,
    dockerFlags: async () => [],
    now: Date.now,
    signal: new AbortController().signal,
  };
  const program = new Command().exitOverride();
  for (const register of [registerStatus, registerLogs, registerStack]) register(program, context);
  await program.parseAsync(line.split(" "), { from: "user" });
  expect(SESSION + rounds()).toBeLessThanOrEqual(aim);
  // Any other channel than the probe's and the spare ones would have cost a round trip more.
  await expect.poll(channels).toBe(1 + SPARE_CHANNELS);
});

test("a kept connection that breaks repeats a read, and never a write", async () => {
  let losses = 0;
  const { api, requests } = await overSsh(() => losses-- > 0);
  await api.call("/nodes");
  losses = 1;
  expect(await api.call("/tasks")).toEqual([]);
  losses = 1;
  await expect(api.call("/tasks", { method: "POST" })).rejects.toMatchObject({ exitCode: 4 });
  expect(requests.map(({ method }) => method)).toEqual(["GET", "GET", "GET", "POST"]);
  expect(requests[1].socket).toBe(requests[0].socket);
});

test("a write names the user of this computer", async () => {
  const { api, requests } = await overSsh();
  vi.stubEnv("USER", "ada");
  await api.call("/tasks", { method: "POST" });
  expect(requests[0].headers["skep-user"]).toBe("ada");
});
