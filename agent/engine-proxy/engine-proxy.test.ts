/** Tests the proxy over real sockets, before a small engine. */
import { once } from "node:events";
import type { RequestListener } from "node:http";
import { connect } from "node:net";
import { promisify } from "node:util";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SWARM_TEXTS } from "../../shared/domain/api/swarm-errors.ts";
import { echo, engine, manager } from "./testing/answers.ts";
import {
  ask,
  exchange,
  INACTIVE,
  liftTimeLimits,
  MANAGER,
  type ProxyForTest,
  type ProxyForTestOptions,
  proxyForTest,
  WORKER,
} from "./testing/fakes.ts";

let proxy: ProxyForTest;
beforeEach(liftTimeLimits);
afterEach(() => proxy.close());

async function start(options: ProxyForTestOptions = {}, status = INACTIVE): Promise<void> {
  proxy = await proxyForTest({ engine, onUpgrade: echo, ...options });
  proxy.status = status;
}

describe("requests for the live state", () => {
  it("wait for the manager's live thread", async () => {
    await start({ manager }, MANAGER);
    const asked = ask(proxy.socket, "GET", "/v1.50/skep/v1/live/at?time=1");
    await proxy.startLive(({ url }, response) => response.end(`live ${url}`));
    expect(await asked).toMatchObject({ body: "live /v1.50/skep/v1/live/at?time=1" });
  });

  it("are refused on a worker in Swarm's words", async () => {
    await start({}, WORKER);
    const { status, body } = await ask(proxy.socket, "GET", "/skep/v1/page/page.js");
    expect([status, JSON.parse(body).message]).toEqual([503, SWARM_TEXTS.notManager]);
  });
});

describe("requests to the engine", () => {
  it("have a lower API version, and the same body and query", async () => {
    await start();
    const { body } = await ask(proxy.socket, "POST", "/v1.50/images/create?fromImage=a", { a: 1 });
    expect(JSON.parse(body)).toEqual({
      method: "POST",
      path: "/v1.41/images/create?fromImage=a",
      body: '{"a":1}',
      length: "7",
    });
  });

  it("have a Content-Length of 0 when there is no body", async () => {
    await start();
    const { body } = await ask(proxy.socket, "POST", "/v1.50/containers/c/start");
    expect(JSON.parse(body)).toMatchObject({ body: "", length: "0" });
  });

  it("have a connection each, which the proxy closes, not the engine", async () => {
    const asked: string[] = [];
    const ended: Promise<void>[] = [];
    await start({
      engine: (request, response) => {
        if (request.url === "/_ping") return engine(request, response);
        asked.push(request.headers.connection ?? "");
        ended.push(new Promise((resolve) => request.socket.once("end", resolve)));
        return engine(request, response);
      },
    });
    await ask(proxy.socket, "POST", "/v1.50/images/create", { a: 1 });
    await ask(proxy.socket, "POST", "/v1.50/images/create", { a: 1 });
    expect(asked).toEqual(["keep-alive", "keep-alive"]);
    await Promise.all(ended);
  });

  it("keep their trailers, and so do the answers", async () => {
    await start({
      engine: (request, response) => {
        if (request.url === "/_ping") return engine(request, response);
        response.write("built");
        request.resume().once("end", () => {
          response.addTrailers({ "X-Seen": request.trailersDistinct["x-sum"] ?? [] });
          response.end();
        });
      },
    });
    const head = "POST /v1.50/build HTTP/1.1\r\nHost: docker\r\nConnection: close\r\n";
    const body = "3\r\ntar\r\n0\r\nX-Sum: a\r\nX-Sum: b\r\n\r\n";
    const sent = `${head}Transfer-Encoding: chunked\r\n\r\n${body}`;
    const got = await exchange(proxy.socket, sent, "input stays open");
    expect(got).toMatch(/built\r\n0\r\nx-seen: a\r\nx-seen: b\r\n\r\n$/);
  });

  it("get a clear 503 without an engine", async () => {
    proxy = await proxyForTest({});
    const { status, body } = await ask(proxy.socket, "GET", "/v1.50/containers/json");
    expect(status).toBe(503);
    expect(body).toContain("no container engine on this node");
  });

  it.each(["containers/web/json", "images/web/json", "volumes/web", "plugins/web/json"])(
    "without an engine, GET /%s returns 404, so docker inspect tries the swarm",
    async (path) => {
      proxy = await proxyForTest({});
      const { status, body } = await ask(proxy.socket, "GET", `/v1.50/${path}`);
      expect(status).toBe(404);
      expect(body).toMatch(/No such \w+ web: no container engine on this node/);
    },
  );
});

describe("connection upgrades", () => {
  const head = (path: string, length: number): string =>
    `POST ${path} HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n` +
    `Content-Type: application/json\r\nContent-Length: ${length}\r\n\r\n`;

  it("forward the request's body, then the input until the client ends it", async () => {
    let seen = "";
    await start({
      onUpgrade: (request, socket, first) => {
        seen = request.headers["content-length"] ?? "";
        echo(request, socket, first);
      },
    });
    const request = `${head("/v1.50/exec/e/start", 12)}{"Tty":true}stdin!`;
    const got = await exchange(proxy.socket, request, "input ends");
    expect(got).toMatch(/^HTTP\/1\.1 101 /);
    expect(got).toContain("X-Path: /v1.41/exec/e/start");
    expect(seen).toBe("12");
    expect(got.endsWith('{"Tty":true}stdin!')).toBe(true);
  });

  it("forward the engine's refusal and close the connection", async () => {
    await start();
    const got = await exchange(
      proxy.socket,
      head("/v1.50/exec/missing/start", 0),
      "input stays open",
    );
    expect(got).toMatch(/^HTTP\/1\.1 404 /);
    expect(got).toContain('{"message":"missing"');
  });

  it("are ignored when the client only offers them", async () => {
    await start({}, MANAGER);
    const got = await exchange(
      proxy.socket,
      "GET /_ping HTTP/1.1\r\nHost: d\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n",
      "input stays open",
    );
    expect(got).toMatch(/^HTTP\/1\.1 200 OK/);
    expect(got.endsWith("OK")).toBe(true);
  });

  it("are refused without an engine", async () => {
    proxy = await proxyForTest({});
    const got = await exchange(
      proxy.socket,
      head("/v1.50/containers/c/attach", 0),
      "input stays open",
    );
    expect(got).toMatch(/^HTTP\/1\.1 503 /);
  });
});

describe("requests that the node answers", () => {
  it.each([
    ["inactive", INACTIVE, "inactive"],
    ["worker", WORKER, "active/worker"],
    ["manager", MANAGER, "active/manager"],
    ["locked", { ...INACTIVE, state: "locked" } as const, "locked"],
  ])("/_ping on a node that is %s", async (_name, status, header) => {
    await start({}, status);
    const { head, body } = await ask(proxy.socket, "GET", "/_ping");
    expect(body).toBe("OK");
    expect(head).toContain(`\r\nSwarm: ${header}\r\n`);
    expect(head).toContain("\r\nApi-Version: 1.55\r\n");
    expect(head).toContain("\r\nBuilder-Version: 2\r\n");
  });

  it.each([
    ["worker", WORKER, 200],
    ["manager", MANAGER, 200],
    ["inactive", INACTIVE, 503],
    ["manager without its process", { ...WORKER, isManager: true }, 503],
  ])("/readyz on a node that is %s", async (_name, status, expected) => {
    await start({ manager }, status);
    expect((await ask(proxy.socket, "GET", "/readyz")).status).toBe(expected);
    expect((await ask(proxy.socket, "GET", "/healthz")).body).toBe("ok");
  });

  it("/info adds the swarm to the engine's answer", async () => {
    await start({ manager }, MANAGER);
    const info = JSON.parse((await ask(proxy.socket, "GET", "/v1.50/info")).body);
    expect(info).toMatchObject({ Name: "host1", ServerVersion: "20.10.24" });
    expect(info.Swarm).toMatchObject({
      NodeID: "n1",
      LocalNodeState: "active",
      ControlAvailable: true,
      Nodes: 3,
      RemoteManagers: [{ NodeID: "n1", Addr: "192.0.2.1:2377" }],
    });
  });

  it("/info and /version describe the host when there is no engine", async () => {
    proxy = await proxyForTest({});
    const info = JSON.parse((await ask(proxy.socket, "GET", "/info")).body);
    expect(info).toMatchObject({ Name: "host1", NCPU: 2, Swarm: { LocalNodeState: "inactive" } });
    const version = JSON.parse((await ask(proxy.socket, "GET", "/version")).body);
    expect(version).toMatchObject({ ApiVersion: "1.55", MinAPIVersion: "1.24", Arch: "amd64" });
  });

  it("/swarm/init fills in defaults and refuses invalid options", async () => {
    await start();
    const { status, body } = await ask(proxy.socket, "POST", "/v1.50/swarm/init", {
      ListenAddr: "0.0.0.0:2377",
      Spec: { Name: "default", Labels: null },
      Availability: "",
    });
    expect([status, body]).toEqual([200, '"n1"\n']);
    expect(proxy.inits[0]).toMatchObject({ availability: "active", dataPathPort: 0 });
    for (const [wrong, field] of [
      [{ DataPathPort: 80 }, "DataPathPort"],
      [{ Availability: "asleep" }, "Availability"],
      [{ Spec: { Name: "prod" } }, "Spec.Name"],
      [{ SubnetSize: 30 }, "SubnetSize"],
      [{ Spec: [] }, "Spec: []: expected an object"],
      [{ Spec: { CAConfig: { NodeCertExpiry: 5 } } }, "Spec.CAConfig.NodeCertExpiry: 5ns"],
      [{ Spec: { Raft: { SnapshotInterval: "x" } } }, "Spec.Raft.SnapshotInterval"],
      [{ DefaultAddrPool: ["10.0.0.0"] }, "DefaultAddrPool[0]"],
      [{ DefaultAddrPool: ["fd00::/8"] }, "expected an IPv4 network"],
      // Too small for the cluster's networks.
      [{ DefaultAddrPool: ["10.0.0.0/16"], SubnetSize: 8 }, "/8 or larger"],
      [{ DefaultAddrPool: ["10.0.0.0/25"] }, "/24 or larger"],
      [{ DefaultAddrPool: ["10.0.0.0/8", "10.9.0.0/16"] }, "not overlap with 10.0.0.0/8"],
    ] as const) {
      const refused = await ask(proxy.socket, "POST", "/v1.50/swarm/init", wrong);
      expect(refused.status).toBe(400);
      expect(refused.body).toContain(field);
    }
    const join = await ask(proxy.socket, "POST", "/v1.50/swarm/join", { JoinToken: "t" });
    expect(join.body).toContain("at least 1 RemoteAddr is required to join");
  });
});

describe("a refusal lets the client finish sending", () => {
  const PIECE = Buffer.alloc(2 ** 16, 32);
  const PIECES = 100;

  it.each([
    ["before its body is looked at", "/v1.50/services/create", 503, "This node is not a swarm"],
    ["because of its body", "/v1.50/swarm/init", 400, "body: expected at most"],
  ])("%s", async (_name, path, status, words) => {
    await start();
    const socket = connect({ path: proxy.socket, allowHalfOpen: true });
    let answer = "";
    socket.setEncoding("utf8").on("data", (part) => {
      answer += part;
    });
    const length = PIECES * PIECE.length;
    const type = "Content-Type: application/json";
    socket.write(
      `POST ${path} HTTP/1.1\r\nHost: skep\r\n${type}\r\nContent-Length: ${length}\r\n\r\n`,
    );
    const sendAll = async (): Promise<void> => {
      // Throws on a broken pipe, which keeps most clients from reading the answer.
      for (let n = 0; n < PIECES; n++) {
        if (n === PIECES - 5) await expect.poll(() => answer).toContain(words);
        await promisify<Uint8Array, void>(socket.write.bind(socket))(PIECE);
      }
    };
    await Promise.all([sendAll(), once(socket, "end")]);
    socket.destroy();
    expect(answer).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
    expect(answer).toContain(words);
  });
});

describe("requests to the swarm", () => {
  it.each([
    ["inactive", INACTIVE, /This node is not a swarm manager. Use \\"docker swarm init\\"/],
    ["worker", WORKER, /Worker nodes can't be used to view or modify cluster state/],
    ["locked", { ...INACTIVE, state: "locked" } as const, /needs to be unlocked/],
  ])("get 503 on a node that is %s", async (_name, status, text) => {
    await start({ manager }, status);
    const answer = await ask(proxy.socket, "GET", "/v1.50/services");
    expect(answer.status).toBe(503);
    expect(answer.body).toMatch(text);
  });

  it("wait for a starting manager, and fail if the node leaves", async () => {
    const starting = { ...MANAGER, controlAvailable: false };
    await start({ manager }, starting);
    const services = ask(proxy.socket, "GET", "/v1.50/services");
    const networks = ask(proxy.socket, "GET", "/v1.50/networks");
    expect((await ask(proxy.socket, "GET", "/_ping")).status).toBe(200);
    proxy.status = MANAGER;
    expect((await services).body).toBe('{"manager":"/v1.50/services"}');
    expect((await networks).body).toContain('"Scope":"swarm"');
    proxy.status = starting;
    const nodes = ask(proxy.socket, "GET", "/v1.50/nodes");
    await ask(proxy.socket, "GET", "/_ping");
    proxy.status = INACTIVE;
    expect((await nodes).status).toBe(503);
  });

  it("tell the manager who asks, whatever the client claims", async () => {
    const clients: unknown[] = [];
    const hears: RequestListener = (request, response) => {
      clients.push(request.headers["skep-client"]);
      response.end("{}");
    };
    await start({ manager: hears }, MANAGER);
    const head =
      "GET /services HTTP/1.1\r\nHost: d\r\nConnection: close\r\nSkep-Client: root\r\n\r\n";
    await exchange(proxy.socket, head, "input stays open");
    expect(clients).toEqual(["host1"]);
  });

  it("reach the manager with path and version unchanged", async () => {
    await start({ manager }, MANAGER);
    const { body } = await ask(proxy.socket, "GET", "/v1.50/services?status=true");
    expect(JSON.parse(body)).toEqual({ manager: "/v1.50/services?status=true" });
  });

  it("return networks and events of both the swarm and the engine", async () => {
    await start({ manager }, MANAGER);
    const networks = JSON.parse((await ask(proxy.socket, "GET", "/v1.50/networks")).body);
    expect(networks).toEqual([
      { Id: "2", Name: "both", Scope: "swarm" },
      { Id: "1", Name: "bridge" },
    ]);
    const { body } = await ask(proxy.socket, "GET", "/v1.50/events");
    const lines = body.split(/\r?\n/).filter((line) => line.startsWith("{"));
    expect(lines.sort()).toEqual(['{"Type":"container"}', '{"Type":"service"}']);
  });

  it("prune the engine's networks too, except the overlays' bridges", async () => {
    await start({ manager }, MANAGER);
    const filters = encodeURIComponent('{"label":{"old":true},"until":{"1h":true}}');
    const { body } = await ask(proxy.socket, "POST", `/v1.50/networks/prune?filters=${filters}`);
    const [local, swarm] = JSON.parse(body).NetworksDeleted;
    expect(new URL(local, "http://engine").searchParams.get("filters")).toBe(
      '{"label":["old"],"until":["1h"],"label!":["skep.network.id"]}',
    );
    expect(swarm).toBe(`/v1.50/networks/prune?filters=${filters}`);
  });

  it("create only overlay networks and cluster volumes", async () => {
    await start({ manager }, MANAGER);
    const create = async (Driver: string): Promise<unknown> =>
      JSON.parse((await ask(proxy.socket, "POST", "/v1.50/networks/create", { Driver })).body);
    expect(await create("overlay")).toEqual({ manager: "/v1.50/networks/create" });
    expect(await create("bridge")).toMatchObject({ path: "/v1.41/networks/create" });
    const volume = async (document: object): Promise<unknown> =>
      JSON.parse((await ask(proxy.socket, "POST", "/v1.50/volumes/create", document)).body);
    expect(await volume({ ClusterVolumeSpec: {} })).toEqual({ manager: "/v1.50/volumes/create" });
    expect(await volume({ Name: "v" })).toMatchObject({ path: "/v1.41/volumes/create" });
  });
});
