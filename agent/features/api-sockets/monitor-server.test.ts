import { once } from "node:events";
import { createServer, request } from "node:http";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { eventually } from "../../../test/lib/wait.ts";
import { createMonitorServer } from "./monitor-server.ts";

const OF_PROXY = [
  "VIRTUAL_HOST=shop.test",
  "EXTERNAL_HTTP_PORT=8080",
  "EXTERNAL_HTTPS_PORT=8443",
  "ENABLE_HTTP_ON_MISSING_CERT=false",
  "ACME_HTTP_CHALLENGE_LOCATION=false",
];
const SECRET = "hunter2";
const LONG_LOG = "a line of the log\n".repeat(200_000);
const TASK_SPEC = { ContainerSpec: { Image: "app", Env: [`A=${SECRET}`], Args: [SECRET] } };
const DOCUMENTS = {
  "/info": { Name: "n", HttpProxy: SECRET, Swarm: { NodeID: "n1", Cluster: { Spec: SECRET } } },
  "/containers/json": [{ Id: "c", Command: SECRET, Labels: { app: "shop" } }],
  "/containers/web.1/json": {
    Args: [SECRET],
    State: { Pid: 7, Health: { Status: "healthy", Log: [{ Output: SECRET }] } },
    Config: { Tty: true, Cmd: [SECRET], Env: [`ACME_EAB_HMAC_KEY=${SECRET}`, ...OF_PROXY] },
    HostConfig: { NetworkMode: "host", LogConfig: { Type: "loki", Config: { url: SECRET } } },
  },
  "/images/ghcr.io/shop/app:1/json": { Id: "i", Config: { Env: [SECRET] } },
  "/volumes": { Volumes: [{ Name: "v", Options: { o: SECRET } }] },
  "/services": [
    { ID: "s", Spec: { Labels: { "skep.pre-stop": SECRET }, TaskTemplate: TASK_SPEC } },
  ],
  "/tasks/t": { ID: "t", Spec: TASK_SPEC, Status: { State: "failed", Err: SECRET } },
  "/configs": [{ ID: "c", Spec: { Name: "site", Data: SECRET } }],
};

let asked = [];
let openStreams = 0;
const wholeApi = createServer(({ method, url, headers }, response) => {
  asked.push({ method, url, headers });
  const path = url.replace(/^\/v[\d.]+|\?.*/g, "");
  if (path === "/_ping") return response.setHeader("Api-Version", "1.50").end("OK");
  if (path.endsWith("/logs")) return response.end(LONG_LOG);
  if (path in DOCUMENTS) return response.end(JSON.stringify(DOCUMENTS[path]));
  if (path !== "/events") return response.writeHead(404).end('{"message":"no such thing"}');
  openStreams++;
  response.once("close", () => openStreams--).setHeader("Content-Type", "application/json");
  const Action = `exec_start: psql ${SECRET}`;
  const Actor = { ID: "c", Attributes: { name: "db" } };
  response.write(`${JSON.stringify({ Type: "container", Action, status: Action, Actor })}\n`);
});
const server = createMonitorServer(wholeApi);

/** Sends the path as it is, which `fetch` would tidy. */
async function open(line: string, headers = {}) {
  const [method, path] = line.split(" ");
  const { port } = server.address();
  const sent = request({ host: "127.0.0.1", port, method, path, headers, agent: false }).end();
  return (await once(sent, "response"))[0];
}

async function ask(line: string, headers = {}) {
  const answer = await open(line, headers);
  return { status: answer.statusCode, body: Buffer.concat(await answer.toArray()).toString() };
}

beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
afterAll(() => server.close().closeAllConnections());
beforeEach(() => {
  asked = [];
});

test.each([
  ...["POST /services/create", "DELETE /containers/c", "POST /containers/c/exec", "PUT /volumes/v"],
  ...["GET /swarm", "GET /swarm/unlockkey", "GET /secrets", "GET /configs/c", "GET /plugins"],
  ...["GET /skep/v1/backup", "GET /skep/v1/ui/tokens", "GET /skep/v1/volumes/extract"],
  ...["archive", "export", "top", "changes", "attach/ws"].map((one) => `GET /containers/c/${one}`),
  ...["GET /images/get?names=app", "GET /images/app/get", "GET /images/app/history"],
  ...["GET /containers/c%2Fexport%3F/json", "GET /containers/../logs", "GET /images/../swarm/json"],
  "GET /libpod/containers/c/json",
])("%s is refused, and the refusal names the label", async (line) => {
  const { status, body } = await ask(line);
  expect([status, asked]).toEqual([403, []]);
  expect(body).toContain("skep.api=full");
});

test("a request for a stream in both directions is refused too", async () => {
  const upgrade = { Connection: "Upgrade", Upgrade: "tcp" };
  expect((await ask("POST /containers/c/attach", upgrade)).status).toBe(403);
});

test.each(Object.keys(DOCUMENTS))("%s comes without variables and commands", async (path) => {
  const { status, body } = await ask(`GET /v1.44${path}`);
  expect(status).toBe(200);
  expect(body).not.toContain(SECRET);
});

test("a container keeps what proxies and collectors read", async () => {
  expect(JSON.parse((await ask("GET /containers/web.1/json")).body)).toEqual({
    State: { Pid: 7, Health: { Status: "healthy" } },
    Config: { Tty: true, Env: OF_PROXY },
    HostConfig: { NetworkMode: "host", LogConfig: { Type: "loki" } },
  });
});

test("the version and the query are passed on, and no header", async () => {
  await ask("GET /v1.44/containers/json?all=1", { "X-Own": "1" });
  expect(asked).toMatchObject([{ method: "GET", url: "/v1.44/containers/json?all=1" }]);
  expect(asked[0].headers).not.toHaveProperty("x-own");
});

test("a log comes without its details, which the log option env fills with variables", async () => {
  await ask("GET /containers/c/logs?details=1&stdout=1");
  expect(asked).toMatchObject([{ url: "/containers/c/logs?stdout=1" }]);
});

test("a service's log keeps the ids, without which the docker CLI can't read it", async () => {
  await ask("GET /services/s/logs?details=1&details=true&stdout=1");
  expect(asked).toMatchObject([{ url: "/services/s/logs?details=ids&stdout=1" }]);
});

test("a ping, a refusal and a long log come as they are", async () => {
  expect((await open("HEAD /_ping")).headers["api-version"]).toBe("1.50");
  expect(await ask("GET /nodes/n")).toMatchObject({
    status: 404,
    body: expect.stringContaining("no such thing"),
  });
  expect((await ask("GET /containers/c/logs?stdout=1")).body).toHaveLength(LONG_LOG.length);
});

test("many streams of events stay open, without an exec's command, until their clients leave", async () => {
  const streams = await Promise.all(Array.from({ length: 40 }, () => open("GET /events")));
  expect(JSON.parse((await once(streams[0], "data"))[0])).toEqual({
    Type: "container",
    Action: "exec_start",
    status: "exec_start",
    Actor: { ID: "c", Attributes: { name: "db" } },
  });
  expect(openStreams).toBe(40);
  for (const stream of streams) stream.destroy();
  await eventually("the streams end", 5_000, () => openStreams === 0);
});
