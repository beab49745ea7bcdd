/** Tests calls for containers on the cluster's networks, and for its tasks. */
import type { RequestListener } from "node:http";
import { afterEach, describe, expect, it } from "vitest";
import { ClusterError } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { engine } from "./testing/answers.ts";
import {
  ask,
  INACTIVE,
  type ProxyForTest,
  type ProxyForTestOptions,
  proxyForTest,
  WORKER,
} from "./testing/fakes.ts";

let proxy: ProxyForTest;
afterEach(() => proxy.close());

async function start(options: ProxyForTestOptions = {}, status = INACTIVE): Promise<void> {
  proxy = await proxyForTest({ engine, ...options });
  proxy.status = status;
}

describe("container calls", () => {
  it("the is-task filter finds tasks by their label", async () => {
    const asked: string[] = [];
    const listing: RequestListener = (request, response) => {
      if (request.url?.includes("/containers/json") !== true) return engine(request, response);
      asked.push(new URL(request.url, "http://engine").searchParams.get("filters") ?? "");
      const task = { Id: "t", Labels: { "com.docker.swarm.task.id": "x" } };
      response.end(JSON.stringify([task, { Id: "c", Labels: {} }]));
    };
    const attach = async (): Promise<never> => await Promise.reject(new Error("not asked for"));
    await start({ engine: listing, attach }, WORKER);
    const list = async (value: string): Promise<readonly { readonly Id: string }[]> => {
      const filters = encodeURIComponent(JSON.stringify({ "is-task": [value] }));
      const path = `/v1.41/containers/json?filters=${filters}`;
      return JSON.parse((await ask(proxy.socket, "GET", path)).body);
    };
    expect((await list("false")).map(({ Id }) => Id)).toEqual(["c"]);
    await list("true");
    expect(asked).toEqual(["{}", '{"label":["com.docker.swarm.task.id"]}']);
  });

  it("refuse a second endpoint on the same network, with Docker's message", async () => {
    const id = "n".repeat(25);
    const inspecting: RequestListener = (request, response) => {
      if (request.method !== "GET" || request.url === "/_ping") return engine(request, response);
      const NetworkSettings = { Networks: { [`skep-${id}`]: {} } };
      const box = { Id: "c1", Name: "/box", State: { Status: "running" }, NetworkSettings };
      if (request.url?.includes("/networks/") === true) response.statusCode = 404;
      response.end(JSON.stringify(box));
    };
    const attach = async (): Promise<never> => await Promise.reject(new Error("not asked for"));
    const overlay = (): never => ({ id, name: "back" }) as never;
    await start({ engine: inspecting, attach, overlay }, WORKER);
    const body = { Container: "box" };
    const answer = await ask(proxy.socket, "POST", "/v1.41/networks/back/connect", body);
    expect(answer.status).toBe(409);
    expect(answer.body).toContain("box is already attached to network back");
  });

  it("connect a Podman container with Docker's empty answer", async () => {
    const podman: RequestListener = (request, response) => {
      const { url = "" } = request;
      if (url.endsWith("/containers/c/json")) response.end('{"Id":"c1","Name":"/c"}');
      else if (url.endsWith("/skep-net/connect")) {
        response.writeHead(200, { "Content-Type": "text/plain; charset=us-ascii" }).end("OK\n");
      } else if (url.endsWith("/networks/net")) response.writeHead(404).end();
      else engine(request, response);
    };
    const place = { engineNetwork: "skep-net", macAddress: "" };
    const attach = async () => ({
      taskId: "t" as TaskId,
      place,
      nameServers: [],
      settle: () => {},
    });
    await start({ engine: podman, attach }, WORKER);
    const body = { Container: "c" };
    const answer = await ask(proxy.socket, "POST", "/v1.41/networks/net/connect", body);
    expect([answer.status, answer.body]).toEqual([200, ""]);
  });

  it("check a started container at once, before the engine's event", async () => {
    const attach = async (): Promise<never> => await Promise.reject(new Error("not asked for"));
    let looks = 0;
    await start({ attach, look: () => void looks++ }, WORKER);
    expect((await ask(proxy.socket, "POST", "/v1.41/containers/c/start")).status).toBe(200);
    expect(looks).toBe(1);
  });

  it("let the engine refuse an unknown network", async () => {
    const noNetwork: RequestListener = (request, response) => {
      if (request.url?.includes("/networks/") !== true) return engine(request, response);
      response.writeHead(404).end('{"message":"network nowhere not found"}');
    };
    const attach = async (): Promise<never> => {
      throw new ClusterError("NOT_FOUND", "network nowhere not found");
    };
    await start({ engine: noNetwork, attach }, WORKER);
    const body = { Image: "busybox", HostConfig: { NetworkMode: "nowhere" } };
    const answer = await ask(proxy.socket, "POST", "/v1.41/containers/create", body);
    expect(answer.status).toBe(200);
    expect(JSON.parse(JSON.parse(answer.body).body)).toEqual(body);
  });
});
