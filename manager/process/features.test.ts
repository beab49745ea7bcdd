import { setMaxListeners } from "node:events";
import { readFileSync } from "node:fs";
import { describe, expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { SERVICE_ACTIONS } from "../control/service-actions.ts";
import { startDeciding } from "../duties/deciding-duties.ts";
import { gatewayForTest } from "../gateway/testing/gateway.ts";
import { listen } from "../gateway/testing/http-client.ts";
import { MemoryTelemetryStore } from "../telemetry/memory-store.ts";
import { ManagerMetrics } from "../telemetry/metrics/metrics-loop.ts";
import { NO_USAGE } from "../telemetry/recent-usage.ts";
import { FEATURES, SERVICE_LABELS } from "./features.ts";
import { EXPIRY } from "./testing/example-feature.ts";

const repeated = (names: readonly string[]) => names.filter((one, i) => names.indexOf(one) !== i);

test("no two features claim the same label or action", () => {
  const actions = (kind: "serviceActions" | "clusterActions") =>
    FEATURES.flatMap((feature) => Object.keys(feature[kind] ?? {}));
  expect(repeated(SERVICE_LABELS.map(({ name }) => name))).toEqual([]);
  expect(repeated([...Object.keys(SERVICE_ACTIONS), ...actions("serviceActions")])).toEqual([]);
  expect(repeated(actions("clusterActions"))).toEqual([]);
});

test.each(SERVICE_LABELS)("$name takes the values that the reference shows", (label) => {
  expect(label.name).toMatch(/^skep(\.[a-z-]+)+$/);
  expect(label.examples).not.toEqual([]);
  expect(label.examples.filter((text) => label.parse(text) === undefined)).toEqual([]);
  expect(label.parse("")).toBeUndefined();
});

describe("a feature that is added to the list", () => {
  const features = [...FEATURES, EXPIRY];

  async function start() {
    const gateway = await gatewayForTest(features);
    const client = await listen(gateway.listener);
    const life = new AbortController();
    setMaxListeners(0, life.signal);
    onTestFinished(() => {
      life.abort();
      return client.close();
    });
    const create = (Name: string, Labels: object) =>
      client.ask("POST", "/services/create", {
        Name,
        Labels,
        TaskTemplate: { ContainerSpec: { Image: "nginx" } },
      });
    return { ...gateway, client, create, signal: life.signal };
  }

  test("is the example that the manual shows", () => {
    const read = (path: string) => readFileSync(new URL(path, import.meta.url), "utf8");
    expect(read("../../docs/design/architecture.md")).toContain(
      read("./testing/example-feature.ts"),
    );
  });

  test.each([
    [{ "skep.expire": "soon" }, '"soon": expected a duration of at least 1s'],
    [{ "skep.expier": "1h" }, "did you mean skep.expire?"],
  ])("has its label validated: %j", async (labels, message) => {
    const { create } = await start();
    const { status, json } = await create("preview", labels);
    expect([status, json.message]).toEqual([400, expect.stringContaining(message)]);
  });

  test("answers its route, shows its metric and runs its duty", async () => {
    const { store, consensus, ports, client, create, signal } = await start();
    const { json: created } = await create("preview", { "skep.expire": "1h" });
    await create("shop", {});
    expect(created.Warnings ?? []).toEqual([]);
    const { json: expiries } = await client.ask("GET", "/skep/v1/expiries");
    expect(expiries).toEqual([{ id: created.ID, at: expect.any(Number) }]);

    const { now } = ports;
    const telemetry = new MemoryTelemetryStore(now);
    const metrics = new ManagerMetrics({ store, consensus, features, telemetry, now });
    metrics.start(signal);
    expect(await metrics.text()).toContain("\nskep_expiring 1\n");

    const clock = new HandClock();
    await clock.advance(expiries[0].at - clock.now() - 1_000);
    const rng = seededRng(1);
    startDeciding({ store, clock, rng, logger: silentLogger, features, usage: NO_USAGE }, signal);
    const names = () => store.view((tx) => [...tx.all("service")].map(({ spec }) => spec.Name));
    await clock.advance(999);
    expect(names().sort()).toEqual(["preview", "shop"]);
    await clock.advance(1);
    expect(names()).toEqual(["shop"]);
  });
});
