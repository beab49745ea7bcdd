/** Clients and engines of different API versions meet at the proxy. */
import type { RequestListener } from "node:http";
import { describe, expect, onTestFinished, test } from "vitest";
import { ask, exchange, MANAGER, proxyForTest } from "./testing/fakes.ts";

const EVENT =
  '{"status":"die","id":"c","from":"i","Type":"container","timeNano":1700000000000000001}';
const USAGE = {
  LayersSize: 100,
  Images: [
    { Containers: 1, Size: 60, SharedSize: 20 },
    { Containers: 0, Size: 60, SharedSize: 20 },
  ],
  Containers: [
    { State: "paused", SizeRw: 3 },
    { State: "exited", SizeRw: 4 },
  ],
  Volumes: [{ UsageData: { RefCount: 0, Size: -1 } }, { UsageData: { RefCount: 0, Size: 5 } }],
  BuildCache: [
    { Size: 7, InUse: true },
    { Size: 8, Shared: true },
  ],
};
const ANSWERS: Readonly<Record<string, string>> = {
  "/system/df": JSON.stringify(USAGE),
  "/events": `${EVENT}\n`,
  "/containers/c/stats": '{"total":18446744073709551615}\n{"total":2}\n',
  "/info": '{"Images":3,"KernelMemoryTCP":true}',
};

/** Speaks the API from `1.oldest` to `1.newest`. */
function engineOf(oldest: number, newest: number): RequestListener {
  return ({ url = "" }, response) => {
    const [, minor = newest, path = ""] = /^(?:\/v1\.(\d+))?([^?]*)/.exec(url) ?? [];
    response.setHeader("Api-Version", `1.${newest}`);
    if (Number(minor) < oldest) response.writeHead(400).end('{"message":"too old"}');
    else if (path === "/version") response.end(`{"MinAPIVersion":"1.${oldest}"}`);
    else response.end(ANSWERS[path] ?? JSON.stringify({ url }));
  };
}

async function socketFor(engine: RequestListener): Promise<string> {
  const proxy = await proxyForTest({
    engine,
    manager: ({ url = "" }, response) =>
      response.end(url.includes("/events") ? '{"Type":"service"}\n' : "{}"),
  });
  proxy.status = MANAGER;
  onTestFinished(() => proxy.close());
  return proxy.socket;
}

describe("a client of 1.52 and an older engine", () => {
  test("system df gains the totals, and verbose moves the items into them", async () => {
    const socket = await socketFor(engineOf(24, 51));
    expect(JSON.parse((await ask(socket, "GET", "/v1.52/system/df")).body)).toEqual({
      ...USAGE,
      ImageUsage: { ActiveCount: 1, TotalCount: 2, Reclaimable: 40, TotalSize: 100 },
      ContainerUsage: { ActiveCount: 1, TotalCount: 2, Reclaimable: 4, TotalSize: 7 },
      VolumeUsage: { ActiveCount: 0, TotalCount: 2, Reclaimable: 5, TotalSize: 5 },
      BuildCacheUsage: { ActiveCount: 1, TotalCount: 2, Reclaimable: 0, TotalSize: 7 },
    });
    const verbose = JSON.parse((await ask(socket, "GET", "/v1.52/system/df?verbose=1")).body);
    expect(verbose.ImageUsage.Items).toEqual(USAGE.Images);
    expect(verbose).not.toHaveProperty("Images");
  });

  test("events lose the old fields, keep their nanoseconds, and have one format", async () => {
    const socket = await socketFor(engineOf(24, 41));
    const sent = "GET /v1.52/events HTTP/1.0\r\nAccept: application/json-seq\r\n\r\n";
    const answer = await exchange(socket, sent, "input stays open");
    expect(answer).toContain("Content-Type: application/json-seq\r\n");
    expect(answer).toContain('\x1e{"Type":"container","timeNano":1700000000000000001}\n');
    expect(answer).toContain('\x1e{"Type":"service"}\n');
  });

  test("each line of stats names the system, and keeps its counters", async () => {
    const socket = await socketFor(engineOf(24, 51));
    const { body } = await ask(socket, "GET", "/v1.52/containers/c/stats");
    expect(body).toContain('{"os_type":"linux","total":18446744073709551615}\n');
    expect(body).toContain('{"os_type":"linux","total":2}\n');
  });

  test("/info lacks the field that was removed", async () => {
    const socket = await socketFor(engineOf(24, 51));
    expect((await ask(socket, "GET", "/v1.52/info")).body).not.toContain("KernelMemoryTCP");
    expect((await ask(socket, "GET", "/v1.51/info")).body).toContain("KernelMemoryTCP");
  });
});

test.each([
  ["an older client", "1.51", 51],
  ["a newer engine", "1.55", 55],
])("answers stay as they are for %s", async (_name, version, newest) => {
  const socket = await socketFor(engineOf(24, newest));
  for (const path of ["/system/df", "/events", "/containers/c/stats"]) {
    expect((await ask(socket, "GET", `/v${version}${path}`)).body).toContain(ANSWERS[path]);
  }
});

const MAC = { EndpointConfig: { MacAddress: "02:00:00:00:00:01" } };
const BLKIO = { BlkioDeviceReadBps: [{ Path: "/dev/sda", Rate: 1 }] };

test.each<[string, string, object | undefined, number, string | undefined]>([
  ["GET", "/v1.52/images/get?platform=a&platform=b", undefined, 51, "more than one platform"],
  ["POST", "/v1.52/images/load?platform=a&platform=b", undefined, 51, "more than one platform"],
  ["GET", "/v1.52/images/get?platform=a", undefined, 51, undefined],
  ["GET", "/v1.54/images/json?identity=1", undefined, 53, "identity"],
  ["GET", "/v1.54/images/json?identity=false", undefined, 53, undefined],
  ["POST", "/v1.54/networks/n/connect", MAC, 51, "EndpointConfig.MacAddress"],
  ["POST", "/v1.54/networks/n/connect", MAC, 47, undefined],
  ["POST", "/v1.51/networks/n/connect", MAC, 51, undefined],
  ["GET", "/v1.55/images/a/b/attestations", undefined, 54, "attestations"],
  ["GET", "/v1.55/images/a/b/attestations", undefined, 55, undefined],
  ["POST", "/v1.55/containers/c/update", BLKIO, 54, "BlkioDeviceReadBps"],
  ["POST", "/v1.54/containers/c/update", BLKIO, 54, undefined],
])("%s %s %j at an engine of 1.%i refuses: %s", async (method, target, body, newest, refused) => {
  const answer = await ask(await socketFor(engineOf(24, newest)), method, target, body);
  expect(answer.status).toBe(refused === undefined ? 200 : 400);
  if (refused !== undefined) expect(answer.body).toContain(`${refused} requires API version`);
});

describe("an engine with a higher minimum", () => {
  test("/version tells it, and /info has the engine's facts for an old client", async () => {
    const socket = await socketFor(engineOf(44, 52));
    const { body } = await ask(socket, "GET", "/v1.24/version");
    expect(JSON.parse(body)).toMatchObject({ ApiVersion: "1.55", MinAPIVersion: "1.44" });
    expect(JSON.parse((await ask(socket, "GET", "/v1.24/info")).body).Images).toBe(3);
  });

  test.each(["/info", "/v1.51/version"])("%s passes on another refusal", async (target) => {
    const socket = await socketFor(({ url }, response) => {
      response.writeHead(url === "/_ping" ? 200 : 403, { "Api-Version": "1.51" });
      response.end('{"message":"denied by a plugin"}');
    });
    const answer = await ask(socket, "GET", target);
    expect(answer).toMatchObject({ status: 403, body: '{"message":"denied by a plugin"}\n' });
  });
});
