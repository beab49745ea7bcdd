/** `skep status` and the waits, at a real gateway in front of a cluster on virtual time. */

import { createServer } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { CliError, EXIT } from "../../../cli/base/exit.ts";
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import { readStatus } from "../../../cli/features/problems/read-driver.ts";
import { statusLines } from "../../../cli/features/problems/status-text.ts";
import { awaitStack } from "../../../cli/waiting/await-stack.ts";
import { waitUntilConverged } from "../../../cli/waiting/converge.ts";
import { PROBLEMS_VIEW } from "../../../manager/features/problems/source.ts";
import { createGateway } from "../../../manager/gateway/gateway-server.ts";
import { asSkepdByDefault } from "../../../manager/gateway/testing/default-caller.ts";
import { gatewayForTest } from "../../../manager/gateway/testing/gateway.ts";
import { mounting } from "../../lib/volume-cluster.ts";
import { on, ProblemCluster } from "./problem-cluster.ts";

const NAME = "shop_db";
const STACK = { Labels: { "com.docker.stack.namespace": "shop" } };
const TIMEOUT_MS = 600_000;

async function terminal(listFailure) {
  const cluster = await ProblemCluster.withManagers();
  const signal = new AbortController().signal;
  cluster.views.publish(PROBLEMS_VIEW, cluster.manager(), signal);
  const { store, views, clock } = cluster;
  const { ports } = await gatewayForTest();
  const server = createServer(
    asSkepdByDefault(createGateway({ ...ports, store, views, passesBarrier: true })),
  );
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  const client = new ApiClient(targetFrom(`tcp://127.0.0.1:${server.address().port}`));
  // Each round of a wait asks for one of these, and takes a second of the cluster's time.
  const call = async (path, options) => {
    if (path === "/nodes" || path === "/skep/v1/problems") await cluster.run(1);
    if (path === "/skep/v1/problems" && listFailure !== undefined) throw listFailure;
    return client.call(path, options);
  };
  const said = [];
  const say = (text) => said.push(text);
  const context = {
    api: () => ({ call, target: client.target }),
    note: say,
    rawNote: say,
    write: say,
    interactive: false,
    now: () => clock.now(),
    signal,
  };
  const id = () => store.view((tx) => tx.by("service", "name", NAME)[0].id);
  const result = () => ({ Changes: [{ Kind: "service", ID: id(), Name: NAME, Action: "update" }] });
  await cluster.run(12);
  return {
    cluster,
    said,
    status: async () => statusLines(await readStatus(context), { columns: 200 }).join("\n"),
    "skep up": () => awaitStack(context, "shop", result(), TIMEOUT_MS),
    "skep service update": () => waitUntilConverged(context, id(), { timeoutMs: TIMEOUT_MS }),
  };
}

const COMMANDS = ["skep up", "skep service update"];

test.each(COMMANDS)(
  "%s fails soon if a volume is gone, and succeeds with the cure",
  async (command) => {
    const { cluster, status, ...commands } = await terminal();
    await cluster.add(NAME, on("d", mounting(["data"], STACK)));
    await cluster.scale(NAME, 0);
    await cluster.run(4);
    cluster.machine("d").volumes.delete("data");
    await cluster.scale(NAME, 1);
    expect(await status()).not.toContain("All is well");
    const began = cluster.clock.now();
    await expect(commands[command]()).rejects.toThrow(
      "Cause:    The volume data is gone from host-d.",
    );
    expect(cluster.clock.now() - began).toBeLessThan(15_000);

    await cluster.update(NAME, on("d", mounting(["other"])));
    await commands[command]();
    expect(await status()).toMatch(/^! The volume other has no backup.*1 of 1 replica running/s);
  },
);

test.each(COMMANDS)("all is well right after %s has ended a crash loop", async (command) => {
  const { cluster, status, said, ...commands } = await terminal();
  await cluster.add(NAME, on("d", STACK));
  cluster.crashEvery("d", 1_000);
  await cluster.run(25);
  expect(await status()).toContain("CRITICAL: shop_db keeps crashing");
  cluster.crashEvery("d", undefined);
  await cluster.update(NAME, on("d", STACK, "app:2"));
  await commands[command]();
  expect(cluster.problems()).toEqual([]);
  expect(said).toContain("Waiting for the end of an earlier problem: shop_db keeps crashing\n");
  expect(await status()).toContain("All is well");
});

const UNRESTARTED = { TaskTemplate: { RestartPolicy: { Condition: "none" } } };
const updated = (FailureAction) => ({
  Mode: { Replicated: { Replicas: 2 } },
  UpdateConfig: { Parallelism: 1, FailureAction, Monitor: 10e9 },
});

test.each([
  ["crashes again and again", {}, "again and again", "keeps crashing"],
  ["is not restarted", UNRESTARTED, "is not restarted", "has failed and is not restarted"],
  ["pauses its update", updated("pause"), "is paused", "has paused its update"],
  ["rolls its update back", updated("rollback"), "was rolled back", "has rolled back its update"],
])("skep up and skep status agree on a service that %s", async (_how, spec, said, title) => {
  const { cluster, status, ...commands } = await terminal();
  const own = { ...STACK, ...spec };
  const isUpdate = "UpdateConfig" in spec;
  if (isUpdate) {
    await cluster.add(NAME, on("a", own));
    await cluster.run(15);
  }
  cluster.crashEvery("d", 1_000);
  await (isUpdate ? cluster.update(NAME, on("d", own)) : cluster.add(NAME, on("d", own)));
  await expect(commands["skep up"]()).rejects.toThrow(said);
  await cluster.run(4);
  expect(await status()).toContain(`shop_db ${title}`);
});

test.each(COMMANDS)("%s says so if it cannot read the problems", async (command) => {
  const { cluster, said, ...commands } = await terminal(new CliError(EXIT.failed, "forbidden"));
  await cluster.add(NAME, STACK);
  await commands[command]();
  expect(said.join("")).toContain("cannot read the cluster's problems: forbidden");
});

test("skep status names two services that write one volume, and lists no problem", async () => {
  const { cluster, status } = await terminal();
  for (const name of [NAME, "shop_pg"]) await cluster.add(name, on("d", mounting(["data"], STACK)));
  const text = await status();
  expect(text).toMatch(/^! Several services write the same data in cluster/);
  expect(text).toContain(
    "  Writers:  shop_db, shop_pg write the volume data with the same program.",
  );
  await cluster.scale(NAME, 0);
  await cluster.run(4);
  expect(await status()).toMatch(/^! The volume data has no backup off its machine in cluster/);
});

test("skep status stops advising the removal of a node as soon as it is removed", async () => {
  const { cluster, status } = await terminal();
  await cluster.setState("d", "down");
  await cluster.run(10);
  expect(await status()).toContain("remove it with `skep node rm`");
  expect(await status()).toMatch(/skep\s+node\s+replace\s+host-d\s+USER@HOST/);
  await cluster.removeNode("d");
  expect(await status()).toContain("All is well");
  expect(cluster.problems()).toMatchObject([{ kind: "lost-node" }]);
});
