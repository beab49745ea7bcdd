/** Runs the CLI's commands for stacks against a real gateway, with and without the stacks' routes. */
import { createServer } from "node:http";
import { Command } from "commander";
import { describe, expect, onTestFinished, test } from "vitest";
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import { registerStackCommands } from "../../../cli/features/stacks/commands.ts";
import { registerDown } from "../../../cli/features/stacks/down/command.ts";
import { sendStack } from "../../../cli/features/stacks/send-stack.ts";
import { registerStop } from "../../../cli/features/stop/command.ts";
import { STACKS } from "../../../manager/features/stacks/feature.ts";
import {
  app,
  file,
  NETWORK,
  secret,
  shopForTest,
} from "../../../manager/features/stacks/testing.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { task } from "../../lib/objects.ts";

const ON_NETWORK = { TaskTemplate: { Networks: [{ Target: "shop_default" }] } };

const stack = (v: number, ...more: object[]) => ({
  Networks: [NETWORK],
  Secrets: [file("key", `key ${v}`)],
  Configs: [],
  Services: [app("web", { Env: [`V=${v}`], ...secret("shop_key") }, ON_NETWORK), ...more],
});

async function cliForTest(features = FEATURES) {
  const shop = await shopForTest(features);
  const server = createServer(shop.listener);
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  const api = new ApiClient(targetFrom(`tcp://127.0.0.1:${server.address().port}`));
  const notes: string[] = [];
  let output = "";
  const context = {
    api: () => api,
    note: (text) => notes.push(text),
    rawNote: (text: string) => notes.push(text),
    write: (text: string) => {
      output += text;
    },
    now: shop.ports.now,
    signal: new AbortController().signal,
  };
  return {
    ...shop,
    notes,
    send: (Spec: object, rest = {}) => sendStack(context, "shop", { Spec, ...rest }),
    down: (...words: string[]) => {
      const command = new Command();
      registerDown(command, context);
      return command.parseAsync(["down", ...words], { from: "user" });
    },
    skep: async (...words: string[]) => {
      const command = new Command();
      for (const register of [registerStackCommands, registerStop]) register(command, context);
      output = "";
      await command.parseAsync(words, { from: "user" });
      return output;
    },
  };
}

test("ls, history and rollback show a stack's versions", async () => {
  const { send, skep, notes } = await cliForTest();
  for (const v of [1, 2]) await send(stack(v));
  expect(await skep("ls", "--format", "{{.Name}} {{.Tasks}} {{.Version}}")).toBe("shop 0/1 2\n");
  expect(await skep("rollback", "shop", "--detach")).toBe(
    "shop goes back to version 1, as version 3.\nUpdated secret shop_key\nUpdated service shop_web\n",
  );
  expect(await skep("rollback", "shop", "-d", "--to", "1")).toContain("version 1 already");
  expect(await skep("history", "shop")).toMatch(/^3 .*rollback to version 1: shop_web: Env/m);
  await expect(skep("ps", "blog")).rejects.toMatchObject({ exitCode: 3 });
  expect(notes).toEqual([]);
});

test("a stack above the size of a request is refused with its largest objects", async () => {
  const Configs = [1, 2, 3, 4].map((n) => file(`c${n}`, "x".repeat(800_000 + 3 * n)));
  const { send } = await cliForTest();
  await expect(send({ ...stack(1), Configs })).rejects.toThrow("largest objects are shop_c4 (");
});

describe("stop and down", () => {
  const afterDb = { Labels: { "skep.after": "db:started" } };
  const withDb = { ...stack(1), Services: [app("db"), app("web", {}, afterDb)] };

  test("end a service before its database", async () => {
    const { send, skep, down, store, service } = await cliForTest();
    await send(withDb);
    const [{ id: nodeId }] = store.view((tx) => [...tx.all("node")]);
    const running = task("t", service("shop_web").id, { nodeId, state: "running" });
    await store.update((tx) => tx.create("task", running));
    await expect(skep("stop", "shop", "--timeout", "1ms")).rejects.toThrow(
      "tasks of shop_web are still stopping. The stop continues",
    );
    expect(service("shop_db").stoppedMs).toBeDefined();
    await expect(down("shop", "--yes", "--timeout", "1ms")).rejects.toThrow("still stopping");
    expect([service("shop_web"), service("shop_db")?.spec.Name]).toEqual([undefined, "shop_db"]);
  });

  test("take a stack's short names with -p, and refuse a name with two meanings", async () => {
    const { send, skep, stockDeploy, service } = await cliForTest();
    await send(withDb);
    await stockDeploy({ ...app("other"), Name: "shop", Labels: {} });
    await expect(skep("stop", "shop")).rejects.toThrow(
      /shop could mean the service .* or the stack/,
    );
    await expect(skep("stop", "shop_web", "nope")).rejects.toMatchObject({ exitCode: 3 });
    await expect(skep("stop")).rejects.toMatchObject({ exitCode: 2 });
    await expect(skep("stop", "-p", "staging", "shop")).rejects.toMatchObject({ exitCode: 3 });
    expect(service("shop_web").stoppedMs).toBeUndefined();
    expect(await skep("stop", "-p", "shop", "db")).toContain("shop_db is stopped.");
    expect(await skep("start", "-d", "shop_web")).toBe("Starting service shop_db\n");
  });

  test("down changes nothing without a terminal, unless it has --yes", async () => {
    const { send, down, store } = await cliForTest();
    await send(withDb);
    await expect(down("shop")).rejects.toThrow("without a terminal, add --yes");
    expect(store.view((tx) => tx.count("service"))).toBe(2);
    await down("shop", "--yes");
    expect(store.view((tx) => [tx.count("service"), tx.count("secret")])).toEqual([0, 0]);
    await expect(down("shop", "-v", "-y")).rejects.toThrow("only its file can say");
  });
});

describe("rm", () => {
  test("removes the other objects only when the tasks have stopped", async () => {
    const { send, skep, store, service } = await cliForTest();
    await send(stack(1));
    const [{ id: nodeId }] = store.view((tx) => [...tx.all("node")]);
    const running = task("t", service("shop_web").id, { nodeId, state: "running" });
    await store.update((tx) => tx.create("task", running));
    await expect(skep("rm", "shop", "--timeout", "1ms")).rejects.toThrow(
      "shop_web are still stopping",
    );
    expect(store.view((tx) => tx.count("secret"))).toBe(1);
    await store.update((tx) => tx.remove("task", "t"));
    expect(await skep("rm", "shop")).toBe(
      "Removed secret shop_key\nRemoved network shop_default\n",
    );
    await expect(skep("rm", "shop")).rejects.toThrow("stack shop not found");
  });

  test("names what a service outside the stack uses, and removes the rest", async () => {
    const { send, skep, store, ok } = await cliForTest();
    await send(stack(1));
    await ok("POST", "/services/create", { ...app("foreign", {}, ON_NETWORK), Labels: {} });
    await expect(skep("rm", "shop")).rejects.toThrow(/network shop_default: .*in use by service/);
    expect(store.view((tx) => [tx.count("service"), tx.count("secret")])).toEqual([1, 0]);
  });
});

test("a deploy to a cluster without the stacks' routes says so, and changes nothing", async () => {
  const { send, skep, index } = await cliForTest(FEATURES.filter((one) => one !== STACKS));
  const before = index();
  await expect(send(stack(1))).rejects.toThrow(/keeps no versions.*docker stack deploy/);
  expect(index()).toBe(before);
  expect(await skep("ls", "-q")).toBe("");
});
