import { expect, test } from "vitest";
import { DEFAULT_LOG_LIMIT } from "../../../shared/domain/specs/log-limit.ts";
import { EngineError } from "../../engine/client-driver.ts";
import { PartRemoved } from "../runtime.ts";
import { LogOptions } from "./log-options-driver.ts";

const { signal } = new AbortController();
const STOCK = { Type: "json-file", Config: {} };
const LIMITED = { "max-size": "20m", "max-file": "5" };

function setUp(LogConfig, isPodman = false) {
  const engine = { LogConfig, requests: [], warnings: [], refusal: undefined };
  const call = async (method) => {
    engine.requests.push(method);
    if (method === "POST" && engine.refusal) throw engine.refusal;
    return { HostConfig: { LogConfig: engine.LogConfig } };
  };
  const options = new LogOptions({ call, isPodman: async () => isPodman }, (reason) =>
    engine.warnings.push(reason),
  );
  const driverFor = (LogDriver?, more = {}) => {
    const task = { task: {}, spec: { TaskTemplate: { LogDriver } }, logLimit: DEFAULT_LOG_LIMIT };
    return options.driverFor({ ...task, ...more }, "image", signal);
  };
  return { engine, options, driverFor };
}

test.each([
  ["a stock Docker gets the limit", STOCK, false, LIMITED],
  ["Docker's own size stays", { ...STOCK, Config: { "max-size": "1g" } }, false, {}],
  [
    "Docker's own number of files stays",
    { ...STOCK, Config: { "max-file": "9" } },
    false,
    { ...LIMITED, "max-file": "9" },
  ],
  ["the driver local rotates by itself", { Type: "local" }, false, {}],
  ["syslog would refuse a size", { Type: "syslog" }, false, {}],
  [
    "Podman's one file gets the sum",
    { Type: "k8s-file", Size: "-1B" },
    true,
    { "max-size": "100m" },
  ],
  ["Podman's own size stays", { Type: "k8s-file", Size: "10.49MB" }, true, {}],
  ["Podman's journal gets nothing", { Type: "journald", Size: "0B" }, true, {}],
])("%s", async (_, config, isPodman, Options) => {
  expect(await setUp(config, isPodman).driverFor()).toEqual({ Options });
});

test("a service's or the cluster's choice stays as it is, without a probe", async () => {
  const { engine, driverFor } = setUp(STOCK);
  const cluster = { defaultLogDriver: { Name: "syslog" } };
  for (const own of [{ Name: "json-file" }, { Options: { "max-size": "1g" } }]) {
    expect(await driverFor(own, cluster)).toBe(own);
  }
  expect(await driverFor(undefined, cluster)).toBe(cluster.defaultLogDriver);
  expect(await driverFor(undefined, { logLimit: undefined })).toBeUndefined();
  expect(engine.requests).toEqual([]);
});

test("a service's other options come before the limit's", async () => {
  const Options = { tag: "x", "max-file": "2" };
  const driver = await setUp(STOCK).driverFor({ Options });
  expect(driver).toEqual({ Options: { ...LIMITED, ...Options } });
});

test("one probe serves all tasks until the engine restarts", async () => {
  const { engine, options, driverFor } = setUp(STOCK);
  await Promise.all([driverFor(), driverFor()]);
  await driverFor();
  expect(engine.requests).toEqual(["POST", "GET", "DELETE"]);
  engine.LogConfig = { Type: "local" };
  options.forgetEngine();
  expect(await driverFor()).toEqual({ Options: {} });
});

test("a probe that an earlier skepd has left is used and removed", async () => {
  const { engine, driverFor } = setUp(STOCK);
  engine.refusal = new EngineError(409, 'The container name "/x" is already in use');
  expect(await driverFor()).toEqual({ Options: LIMITED });
  expect(engine.requests.at(-1)).toBe("DELETE");
});

test("a refused probe fails no task, and the next task tries again", async () => {
  const { engine, driverFor } = setUp(STOCK);
  engine.refusal = new EngineError(403, "denied by a plugin");
  expect(await driverFor()).toBeUndefined();
  expect(engine.warnings).toEqual(["denied by a plugin"]);
  engine.refusal = new EngineError(404, "No such image: image");
  await expect(driverFor()).rejects.toThrow(PartRemoved);
  engine.refusal = undefined;
  expect(await driverFor()).toEqual({ Options: LIMITED });
});
