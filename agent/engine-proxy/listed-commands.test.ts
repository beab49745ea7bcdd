import type { RequestListener } from "node:http";
import { afterEach, expect, test } from "vitest";
import {
  COMMANDS_HEADER,
  commandsIn,
  listCommands,
} from "../../shared/domain/api/listed-commands.ts";
import {
  openChannel,
  type WriteAnswer,
  type WriteRequest,
} from "../../shared/node/write-channel.ts";
import { advising, cmd } from "../../shared/util/sentence.ts";
import { wayOut } from "../node/refusals.ts";
import { ask, INACTIVE, MANAGER, type ProxyForTest, proxyForTest } from "./testing/fakes.ts";

let proxy: ProxyForTest;
afterEach(() => proxy.close());

const ADVICE = advising`db has no home; ${cmd`skep volume forget db`} starts it`;
const OWN = advising`built here; ${cmd`skep image ls`} lists it`;
const REMARK = { Kind: "service", Name: "db", Message: ADVICE };
const RESULT = { Changes: [], Warnings: [], Refusals: [] };
const SERVICE = { Name: "db", TaskTemplate: { ContainerSpec: { Image: "app:1" } } };
const DEPLOY = { Spec: { Services: [SERVICE] } };

/** Starts a skepd that adds a warning to each service. */
async function start(manager: RequestListener): Promise<void> {
  proxy = await proxyForTest({
    manager,
    images: {
      volumes: { look: async () => [] },
      names: { answer: () => expect.fail(), settle: async () => ({ warnings: [OWN] }) },
    },
  });
  proxy.status = MANAGER;
}

function answering(status: number, document: object, hasList = true): RequestListener {
  return ({ url }, response) => {
    if (url === "/services") return void response.end("[]");
    response.writeHead(status, hasList ? { [COMMANDS_HEADER]: listCommands(document) } : {});
    response.end(JSON.stringify(document));
  };
}

/** Returns the commands that the CLI takes from skepd's answer. */
async function commandsOf(method: string, path: string, document?: object): Promise<string[]> {
  const { head, body } = await ask(proxy.socket, method, path, document);
  const list = new RegExp(`^${COMMANDS_HEADER}: (.*)$`, "m").exec(head)?.[1];
  const [json = ""] = /\{.*\}/.exec(body) ?? [];
  return commandsIn(JSON.parse(json), list).map(({ command }) => command);
}

const CREATE = ["POST", "/services/create", SERVICE] as const;
const UP = ["POST", "/skep/v1/stacks/shop/deploy", DEPLOY] as const;

const ANSWERS = [
  ["a service's warning", CREATE, 201, { Warnings: [ADVICE] }, ["skep image ls"]],
  ["the refusal of a service", CREATE, 400, { message: ADVICE }, []],
  ["a stack's warning", UP, 200, { ...RESULT, Warnings: [REMARK] }, ["skep image ls"]],
  ["the refusal of a stack's object", UP, 200, { ...RESULT, Refusals: [REMARK] }, []],
  ["the refusal of a stack", UP, 403, { message: ADVICE }, []],
  ["a warning of /info", ["GET", "/info"], 200, { Warnings: [ADVICE] }, []],
  ["the error of /info", ["GET", "/info"], 503, { message: ADVICE }, []],
  ["the refusal of a list", ["GET", "/networks"], 503, { message: ADVICE }, []],
  ["a forwarded answer", ["GET", "/skep/v1/volumes"], 200, { Warnings: [ADVICE] }, []],
] as const;

test.each(ANSWERS)("%s keeps the manager's commands", async (_, call, status, document, own) => {
  await start(answering(status, document));
  expect(await commandsOf(...call)).toEqual(["skep volume forget db", ...own]);
});

test.each(ANSWERS)("%s from an older manager is searched", async (_, call, status, document) => {
  await start(answering(status, document, false));
  expect(await commandsOf(...call)).toContain("skep volume forget");
});

test("the channel for writes passes the manager's commands on", async () => {
  await start(() => expect.fail());
  await proxy.startWrites((socket) => {
    const headers = { [COMMANDS_HEADER]: listCommands(ADVICE) };
    const text = JSON.stringify({ message: ADVICE });
    const send = openChannel<WriteAnswer, WriteRequest>(socket, ({ id }) =>
      send({ id, status: 400, headers, text }),
    );
  });
  expect(await commandsOf("DELETE", "/services/db")).toEqual(["skep volume forget db"]);
});

test.each([
  ["a broken node", "/nodes", { ...INACTIVE, state: "error" }],
  ["a node whose manager is down", "/readyz", { ...MANAGER, controlAvailable: false }],
  ["/info", "/info", { ...INACTIVE, state: "error" }],
] as const)("%s lists the commands in the node's status", async (_, path, status) => {
  await start(() => expect.fail());
  proxy.status = { ...status, error: String(wayOut("/var/lib/skep/raft")) };
  expect(await commandsOf("GET", path)).toEqual(["skep backup ls", "skep backup restore"]);
});
