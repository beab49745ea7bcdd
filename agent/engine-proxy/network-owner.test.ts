/** Tests whether the engine or the swarm gets a request for a network, over real sockets. */
import type { RequestListener } from "node:http";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SWARM_TEXTS } from "../../shared/domain/api/swarm-errors.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { engine, manager } from "./testing/answers.ts";
import {
  ask,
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

async function start(options: ProxyForTestOptions, status: ProxyForTest["status"]): Promise<void> {
  proxy = await proxyForTest({ engine, ...options });
  proxy.status = status;
}

describe("network names", () => {
  const LOCAL = [
    { Id: "db00000000", Name: "none" },
    { Id: "fe00000000", Name: "cafe" },
    { Id: "be00000000", Name: "other" },
  ];
  const engineWith: RequestListener = (request, response) => {
    const input = /\/networks\/(\w+)/.exec(request.url ?? "")?.[1];
    if (request.method !== "GET" || input === undefined) return engine(request, response);
    if (input === "ad") {
      const message = "network ad is ambiguous (2 matches found based on ID prefix)";
      return void response.writeHead(400).end(JSON.stringify({ message }));
    }
    const found =
      LOCAL.find(({ Name }) => Name === input) ?? LOCAL.find(({ Id }) => Id.startsWith(input));
    response.writeHead(found === undefined ? 404 : 200).end(JSON.stringify(found ?? {}));
  };
  const SWARM = [
    { Id: "x1", Name: "db" },
    { Id: "x2", Name: "cafe" },
    { Id: "x3", Name: "ad" },
    { Id: "be11", Name: "shop" },
  ];
  const managerWith: RequestListener = (request, response) => {
    const input = /\/networks\/(\w+)/.exec(request.url ?? "")?.[1] ?? "";
    const found =
      SWARM.find(({ Name }) => Name === input) ?? SWARM.find(({ Id }) => Id.startsWith(input));
    response.statusCode = found === undefined ? 404 : 200;
    const removed = found === undefined ? { message: "not found" } : { removed: found.Name };
    response.end(JSON.stringify(request.method === "GET" ? found : removed));
  };

  it.each([
    ["a swarm's, as the id of an engine's begins", "db", 200, { removed: "db" }],
    ["a swarm's, as the ids of two of the engine's begin", "ad", 200, { removed: "ad" }],
    [
      "a prefix that both have",
      "cafe",
      400,
      { message: /ambiguous \(2 matches found based on name/ },
    ],
    ["the whole id of an engine's", "fe00000000", 200, { method: "DELETE" }],
    ["the beginning of an engine's id alone", "fe", 200, { method: "DELETE" }],
    ["the beginning of ids of both", "be", 400, { message: /ambiguous/ }],
    ["an unknown one", "zz", 404, { message: "not found" }],
  ])("%s", async (_name, input, status, expected) => {
    await start({ engine: engineWith, manager: managerWith }, MANAGER);
    const answer = await ask(proxy.socket, "DELETE", `/v1.41/networks/${input}`);
    expect(answer.status).toBe(status);
    const { message, ...rest } = expected as { readonly message?: RegExp | string };
    const json = JSON.parse(answer.body);
    expect(json).toMatchObject(rest);
    if (message !== undefined) expect(json.message).toMatch(message);
  });

  it("mean the engine's network while the swarm cannot answer", async () => {
    const leaderless: RequestListener = (_request, response) => response.writeHead(503).end("{}");
    await start({ engine: engineWith, manager: leaderless }, MANAGER);
    const answer = await ask(proxy.socket, "DELETE", "/v1.41/networks/cafe");
    expect(JSON.parse(answer.body)).toMatchObject({ method: "DELETE" });
  });

  it.each([
    ["bridge", "both", "/v1.43", 409],
    ["overlay", "local", "/v1.50", 409],
    ["overlay", "local", "/v1.43", 200],
    ["bridge", "bot", "/v1.50", 200],
  ])("creating a %s network named %s at %s returns %i", async (Driver, Name, version, status) => {
    const networks = JSON.stringify([{ Id: "1", Name: "local" }]);
    const local: RequestListener = (request, response) =>
      request.url?.includes("/networks?") ? response.end(networks) : engine(request, response);
    const swarm: RequestListener = (request, response) =>
      request.url?.includes("/networks?")
        ? response.end('[{"Id":"2","Name":"both"}]')
        : manager(request, response);
    await start({ engine: local, manager: swarm }, MANAGER);
    const answer = await ask(proxy.socket, "POST", `${version}/networks/create`, { Name, Driver });
    expect(answer.status).toBe(status);
    if (status === 409) expect(answer.body).toContain(`network with name ${Name} already exists`);
  });

  it("a name of the engine's Docker Swarm is free, and then lists only the cluster's", async () => {
    const theirs = ["shop", "blog"].map((Name) => ({ Id: `old-${Name}`, Name, Scope: "swarm" }));
    const listing = (networks, other) => (request, response) =>
      request.method === "GET" && request.url?.includes("/networks")
        ? response.end(JSON.stringify(networks))
        : other(request, response);
    const ours = [{ Id: "new-shop", Name: "shop", Scope: "swarm" }];
    await start({ engine: listing(theirs, engine), manager: listing(ours, manager) }, MANAGER);
    const create = (Driver) =>
      ask(proxy.socket, "POST", "/v1.50/networks/create", { Name: "shop", Driver });
    expect((await create("overlay")).status).toBe(200);
    expect((await create("bridge")).status).toBe(409);
    const listed = JSON.parse((await ask(proxy.socket, "GET", "/v1.50/networks")).body);
    expect(listed.map(({ Id }) => Id)).toEqual(["new-shop", "old-blog"]);
  });

  it("a multi-host plugin driver is refused, even on a manager", async () => {
    const refusing: RequestListener = (request, response) =>
      request.method === "POST"
        ? response.writeHead(503).end(JSON.stringify({ message: SWARM_TEXTS.notActive }))
        : engine(request, response);
    await start({ engine: refusing, manager }, MANAGER);
    const document = { Name: "far", Driver: "weave" };
    const answer = await ask(proxy.socket, "POST", "/v1.50/networks/create", document);
    expect(answer.status).toBe(400);
    expect(answer.body).toContain("legacy plugin weave of type NetworkDriver is not supported in");
  });

  const AMBIGUOUS = "network cafe is ambiguous (2 matches found on name)";
  it.each([
    ["networks/create", { Name: "cafe" }, 409, "network with name cafe already exists"],
    ["networks/create", { Name: "other" }, 200, "POST"],
    ["containers/create", { HostConfig: { NetworkMode: "cafe" } }, 400, AMBIGUOUS],
    ["containers/create", { HostConfig: { NetworkMode: "other" } }, 200, "POST"],
    ["networks/cafe/connect", { Container: "c" }, 400, AMBIGUOUS],
    ["networks/cafe/disconnect", { Container: "c" }, 400, AMBIGUOUS],
    ["networks/fe00000000/connect", { Container: "c" }, 200, "POST"],
  ])("on a worker with the overlay cafe, %s %j returns %i", async (path, body, status, words) => {
    const attach = (): Promise<never> => Promise.reject(new Error("not asked for"));
    const overlay = (name: string): never => (name === "cafe" ? { name } : undefined) as never;
    await start({ engine: engineWith, attach, overlay }, WORKER);
    const answer = await ask(proxy.socket, "POST", `/v1.50/${path}`, body);
    expect([answer.status, answer.body]).toEqual([status, expect.stringContaining(words)]);
  });

  it("a container's network is the engine's first, then the cluster's", async () => {
    const asked: string[] = [];
    const attach = async ({ network }: { readonly network: string }): Promise<never> => {
      asked.push(network);
      throw new ClusterError("NOT_FOUND", "not found");
    };
    await start({ engine: engineWith, attach }, WORKER);
    for (const network of ["db", "cafe", "fe"]) {
      const body = { Image: "busybox", HostConfig: { NetworkMode: network } };
      expect((await ask(proxy.socket, "POST", "/v1.41/containers/create", body)).status).toBe(200);
    }
    expect(asked).toEqual(["db", "fe"]);
  });
});
