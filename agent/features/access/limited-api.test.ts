import { expect, onTestFinished, test } from "vitest";
import { CALLER_HEADER, parseApiCaller } from "../../../shared/domain/api/api-caller.ts";
import { exchange, MANAGER, proxyForTest } from "../../engine-proxy/testing/fakes.ts";
import { apiOf } from "./login-driver.ts";
import { Standing } from "./standing.ts";
import { queryFor, taskCallOf, unprivilegedExec, visibleContainer } from "./task-calls.ts";

const JANE = {
  ID: "id",
  Name: "jane",
  Role: "deploy",
  Stacks: ["shop"],
  Grants: [],
  ExpiresAt: new Date(60_000).toISOString(),
  KeyDigest: "key",
  Confirmed: true,
};

async function start(Role = "deploy") {
  const [atEngine, atManager] = [[], []];
  const proxy = await proxyForTest({
    choose: (_incoming, whole) => apiOf(whole, { ...JANE, Role }, "192.0.2.7"),
    engine: ({ url }, response) => {
      atEngine.push(url);
      response.writeHead(200, { "api-version": "1.41" }).end("{}");
    },
    manager: ({ method, url, headers }, response) => {
      const caller = parseApiCaller(headers[CALLER_HEADER] ?? "");
      if (url !== "/agent/audit") atManager.push({ line: `${method} ${url}`, caller });
      response.writeHead(url.includes("/access/tasks/") ? 404 : 200).end("{}");
    },
  });
  proxy.status = MANAGER;
  onTestFinished(proxy.close);
  const send = async (line, headers = "Connection: close\r\n", body = "") => {
    const sent = `${line} HTTP/1.1\r\nHost: docker\r\n${headers}\r\n${body}`;
    const text = await exchange(proxy.socket, sent, "input stays open");
    return { status: Number(text.split(" ")[1]), text };
  };
  return { send, atEngine, atManager };
}

test("refuses the engine's routes, an admin's routes and odd paths, also as upgrades", async () => {
  const { send, atEngine, atManager } = await start();
  const lines = [
    ...["GET /containers/json", "POST /containers/create", "POST /v1.41/build", "POST /session"],
    ...["POST /grpc", "GET /images/x/json", "POST /volumes/create", "POST /networks/prune"],
    ...["POST /networks/x/connect", "GET /swarm", "POST /swarm/leave", "HEAD /services"],
    ...["POST /containers/x.1/update", "GET /containers/x.1/export", "POST /containers/x.1/stop"],
    ...["GET /containers/x.1/attach/ws", "GET /skep/v1/path?path=/", "POST /agent/audit"],
    ...["GET //services", "GET /services/", "GET /%73ervices", "GET /services/..%2Fswarm"],
    ...["GET /services/../swarm", "GET /v1.41/v1.41/services", "POST /services/%63reate"],
    ...["POST /skep/v1/task-stream?container=x.1", "POST /skep/v1/access/oidc"],
    "GET /skep/v1/migration/nodes/n1/engine/containers/json",
  ];
  for (const line of lines) {
    for (const headers of [undefined, "Connection: Upgrade\r\nUpgrade: tcp\r\n"]) {
      const { status } = await send(line, headers);
      expect([403, 404], line).toContain(status);
    }
  }
  expect([...atEngine, ...atManager]).toEqual([]);
});

test("asks only the manager, in the login's name, whatever the client claims", async () => {
  const { send, atEngine, atManager } = await start();
  const claim = `Connection: close, ${CALLER_HEADER}\r\n${CALLER_HEADER}: {"name":"root"}\r\n`;
  const lines = ["GET /networks", "GET /networks/x?scope=local", "GET /events", "GET /services"];
  for (const line of [...lines, "GET /containers/local/logs", "GET /info", "GET /version"]) {
    await send(line, claim);
  }
  const caller = { kind: "login", name: "jane", from: "192.0.2.7", accessId: "id" };
  const lookup = "GET /skep/v1/access/tasks/local?use=read&task-ids=1&program=";
  expect(atManager).toEqual([...lines, lookup].map((line) => ({ line, caller })));
  expect(atEngine).toEqual([]);
});

test("refuses a body on a GET or a DELETE", async () => {
  const { send, atManager } = await start();
  const chunked =
    "Connection: close\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n";
  for (const line of ["GET /services", "DELETE /services/x", "GET /containers/x.1/logs"]) {
    expect((await send(line, chunked, "2\r\n{}\r\n0\r\n\r\n")).status).toBe(400);
  }
  expect(atManager).toEqual([]);
});

test("the role read can't write, and an admin reaches the engine", async () => {
  expect((await (await start("read")).send("DELETE /services/x")).text).toMatch(/expected deploy/);
  expect((await (await start("admin")).send("GET /containers/json")).status).toBe(200);
});

test("an exec keeps only known fields, in any spelling", () => {
  for (const name of ["Privileged", "privileged", "PRIVILEGED"]) {
    expect(unprivilegedExec({ Cmd: ["sh"], [name]: true })).toBeUndefined();
  }
  const twice = { privileged: true, Privileged: false, cmd: ["sh"], Prİvileged: true, Other: 1 };
  expect(unprivilegedExec(twice)).toEqual({ Cmd: ["sh"] });
  expect(taskCallOf("GET", "/containers/x.1/top")).toMatchObject({ dropsQuery: true });
});

test("an inspect shows no path of the host, no variable and no exec", () => {
  const inspected = {
    Id: "c",
    LogPath: "/hidden",
    ExecIDs: ["hidden"],
    HostConfig: { Binds: ["/hidden:/run/secrets/a"] },
    Mounts: [{ Source: "/hidden", Destination: "/run/secrets/a" }],
    Config: { Tty: true, Env: ["A=hidden"] },
  };
  expect(JSON.stringify(visibleContainer(inspected, "deploy"))).not.toMatch(/hidden/);
  expect(visibleContainer(inspected, "deploy")).toMatchObject({ Id: "c", Config: { Tty: true } });
});

const ADMIN = { ...JANE, Role: "admin", Stacks: [] };
test.each([
  ["stays with a new stack", JANE, { ...JANE, Stacks: ["blog", "shop"] }, 2_000, false],
  ["stays with a higher role", JANE, ADMIN, 2_000, false],
  ["ends with a lost stack", JANE, { ...JANE, Stacks: ["blog"] }, 2_000, true],
  ["ends with a lost grant", { ...JANE, Grants: ["port=80"] }, JANE, 2_000, true],
  ["ends with a stack's lost grant", { ...JANE, StackGrants: { a: ["port=80"] } }, JANE, 0, true],
  ["ends with a lower role", ADMIN, JANE, 2_000, true],
  ["ends with a removal", ADMIN, undefined, 2_000, true],
  ["ends with a new key", ADMIN, { ...ADMIN, KeyDigest: "new" }, 2_000, true],
  ["ends with the expiry", ADMIN, ADMIN, 60_000, true],
  ["outlasts an election", JANE, { ...JANE, Confirmed: false }, 8_000, false],
  ["ends without a quorum", JANE, { ...JANE, Confirmed: false }, 10_000, true],
  ["of an admin stays without a quorum", ADMIN, { ...ADMIN, Confirmed: false }, 50_000, false],
])("a connection %s", (_name, before, after, now, isOver) => {
  const standing = new Standing("key", 0);
  standing.note(before, 0);
  standing.note(after, now);
  expect(standing.isOver(now)).toBe(isOver);
});

test("a reader gets neither a health check's output nor the details of a log", () => {
  const Health = { Status: "unhealthy", Log: [{ Output: "sh: check: not found" }] };
  const healthFor = (role) => visibleContainer({ State: { Health } }, role).State.Health;
  expect([healthFor("read"), healthFor("deploy")]).toEqual([{ Status: "unhealthy" }, Health]);
  expect(queryFor("read", "?stdout=1&details=1&det%61ils=1&tail=5")).toBe("?stdout=1&tail=5");
  expect(queryFor("deploy", "?details=1")).toBe("?details=1");
});
