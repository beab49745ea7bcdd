/** Tests calls on a process task with real commands, without namespaces. */
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { type Duplex, duplexPair } from "node:stream";
import { text } from "node:stream/consumers";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test, vi } from "vitest";
import type { TaskId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import type { RunningTask } from "../runtime/process/probe-driver.ts";
import type { ProcessRuntime } from "../runtime/process/process-driver.ts";
import { ProcessApi } from "./process-api-server.ts";

setFlagsFromString("--expose-gc");
const collectGarbage: () => void = runInNewContext("gc");

const task = {
  launch: { env: { PATH: "/usr/bin:/bin" }, dir: "/", user: null, root: null },
  started: { pid: process.pid },
  place: { folder: "/", cgroups: [] },
  env: {},
} as unknown as RunningTask;
const runtime = { running: async () => task } as unknown as ProcessRuntime;
const api = new ProcessApi(runtime, silentLogger);

/** @returns the node's end of the connection too */
function send(method: string, path: string, headers: Readonly<Record<string, string>> = {}) {
  const [client, node] = duplexPair();
  api.serve(node, { id: "t" as TaskId, name: "web.1.t" });
  return { node, call: request({ createConnection: () => client, method, path, headers }) };
}

async function ask(method: string, path: string, body = "") {
  const { call } = send(method, path);
  const answer = new Promise<IncomingMessage>((resolve, reject) => {
    call.once("response", resolve).once("error", reject);
  });
  call.end(body);
  return { status: (await answer).statusCode, body: await text(await answer) };
}

const createExec = (...Cmd: readonly string[]): Promise<string> => createExecOf({ Cmd });

async function createExecOf(config: object): Promise<string> {
  const { body } = await ask("POST", "/containers/t/exec", JSON.stringify(config));
  return `/exec/${JSON.parse(body).Id}`;
}

async function exitCodeOf(exec: string): Promise<unknown> {
  return JSON.parse((await ask("GET", `${exec}/json`)).body).ExitCode;
}

test("a command that a signal ends has Docker's exit code", async () => {
  const exec = await createExec("sh", "-c", "kill -9 $$");
  await ask("POST", `${exec}/start`, "{}");
  await expect.poll(() => exitCodeOf(exec)).toBe(137);
});

test("a command's input ends when the client's connection breaks off", async () => {
  const exec = await createExec("cat");
  const { node, call } = send("POST", `${exec}/start`, { connection: "Upgrade", upgrade: "tcp" });
  const upgraded = new Promise((resolve) => call.once("upgrade", resolve));
  call.end();
  await upgraded;
  expect(await exitCodeOf(exec)).toBeNull();
  node.destroy(new Error("lost"));
  await expect.poll(() => exitCodeOf(exec)).toBe(0);
});

test("a command's input ends if the client has left while the command started", async () => {
  const exec = await createExec("cat");
  const { node, call } = send("POST", `${exec}/start`, { connection: "Upgrade", upgrade: "tcp" });
  vi.spyOn(runtime, "running").mockImplementationOnce(async () => {
    await once(node.destroy(), "close");
    return task;
  });
  call.on("error", () => {}).end();
  await expect.poll(() => exitCodeOf(exec)).toBe(0);
});

test("a command that has ended keeps its exit code, but not its client's connection", async () => {
  const exec = await createExec("true");
  const run = async (): Promise<WeakRef<Duplex>> => {
    const { node, call } = send("POST", `${exec}/start`, { connection: "Upgrade", upgrade: "tcp" });
    const [, client] = await once(call.end(), "upgrade");
    client.resume().end();
    await once(node, "close");
    return new WeakRef(node);
  };
  const connection = await run();
  expect(await exitCodeOf(exec)).toBe(0);
  const isKept = (): boolean => {
    collectGarbage();
    return connection.deref() !== undefined;
  };
  await expect.poll(isKept).toBe(false);
});

test("the connection closes after a command that did not read its input", async () => {
  const exec = await createExec("true");
  const { node, call } = send("POST", `${exec}/start`, { connection: "Upgrade", upgrade: "tcp" });
  const upgraded = new Promise<Duplex>((resolve) => {
    call.once("upgrade", (_answer, socket) => resolve(socket));
  });
  call.end();
  const client = await upgraded;
  await once(client.resume(), "end");
  const closed = once(node, "close");
  client.end("too late");
  await closed;
});

test("a shell with a terminal gets what is typed", async () => {
  const exec = await createExecOf({ Cmd: ["sh"], Tty: true });
  const { call } = send("POST", `${exec}/start`, { connection: "Upgrade", upgrade: "tcp" });
  const upgraded = new Promise<Duplex>((resolve) => {
    call.once("upgrade", (_answer, socket) => resolve(socket));
  });
  call.end();
  const client = await upgraded;
  client.resume().write("exit 7\n");
  await expect.poll(() => exitCodeOf(exec)).toBe(7);
});

test.each([
  ["a length", { "content-length": "2" }],
  ["chunks", { "transfer-encoding": "chunked" }],
])("the body of exec start, with %s, does not become input", async (_framing, framing) => {
  const exec = await createExecOf({ Cmd: ["cat"], AttachStdin: true, AttachStdout: true });
  const headers = { connection: "Upgrade", upgrade: "tcp", ...framing };
  const { call } = send("POST", `${exec}/start`, headers);
  const upgraded = new Promise<Duplex>((resolve) => {
    call.once("upgrade", (_answer, socket) => resolve(socket));
  });
  await new Promise((resolve) => call.write("{", resolve));
  call.end("}");
  const client = await upgraded;
  client.end("typed");
  expect((await text(client)).slice(8)).toBe("typed");
});
