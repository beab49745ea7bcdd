/** Asks a scripted Prometheus on loopback. test/conformance/signal-sources asks a real Redis. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test } from "vitest";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import type { ServerUrl } from "../../features/autoscale/server-url.ts";
import type { Answer } from "../../features/autoscale/signals-topic.ts";
import { ANSWER_MS, QuestionsLoop } from "./questions-loop.ts";

let server: Server;
let clock: HandClock;
let end: AbortController;
let answers: (Answer | undefined)[];

beforeEach(async () => {
  [server, clock, end, answers] = [createServer(), new HandClock(), new AbortController(), []];
  await once(server.listen(0, "127.0.0.1"), "listening");
});
afterEach(() => {
  end.abort();
  server.close().closeAllConnections();
});

const nextRequest = () => once(server, "request") as Promise<[IncomingMessage, ServerResponse]>;
const lastAnswer = () => expect.poll(() => answers.at(-1));
const result = (resultType: string, found: unknown): string =>
  JSON.stringify({ status: "success", data: { resultType, result: found } });
const vector = (...values: readonly string[]): string =>
  result(
    "vector",
    values.map((value) => ({ value: [1, value] })),
  );

function ask(address: Partial<ServerUrl> = {}, password?: string) {
  const { port } = server.address() as AddressInfo;
  const locate = () => ({ host: "127.0.0.1", port });
  const onAnswer = (_key, _order, answer) => answers.push(answer);
  const url = { isTls: false, user: "", host: "prometheus", port: 9090, path: "", ...address };
  const question = { signal: "promql", url, query: 'sum(up{job="a+b"})', password } as const;
  const loop = new QuestionsLoop({ clock, locate, onAnswer }, end.signal);
  loop.ask(new Map([["web", { id: "1", question }]]));
  return nextRequest();
}

test.each<[string, number, string, number | string]>([
  ["one series", 200, vector("2.5"), 2.5],
  ["a scalar", 200, result("scalar", [1, "0"]), 0],
  ["no series", 200, vector(), "the result is empty"],
  ["two series", 200, vector("1", "2"), "has 2 series"],
  ["NaN", 200, vector("NaN"), "expected a finite number"],
  ["infinity", 200, vector("+Inf"), "expected a finite number"],
  ["a negative number", 200, vector("-1"), "expected a finite number"],
  ["a range", 200, result("matrix", [{}]), "expected an instant vector"],
  ["a wrong query", 400, '{"error":"parse error"}', "parse error"],
  ["a refused login", 401, "", "check skep.scale.promql.secret"],
  ["a redirect", 302, "", "is not from Prometheus"],
  ["a web page", 200, "<html>", "is not from Prometheus"],
])("reads %s", async (_name, status, body, wanted) => {
  const [, response] = await ask();
  response.writeHead(status).end(body);
  await lastAnswer().toEqual(
    typeof wanted === "number" ? { value: wanted } : { problem: expect.stringContaining(wanted) },
  );
});

test.each<[Partial<ServerUrl>, string, string]>([
  [{}, "/api/v1/query", "Bearer sesame"],
  [{ user: "ops", path: "/prom" }, "/prom/api/v1/query", `Basic ${btoa("ops:sesame")}`],
  [{ path: "/prom/api/v1/query" }, "/prom/api/v1/query", "Bearer sesame"],
])("sends the query and the secret for the address %j", async (address, url, authorization) => {
  const [request] = await ask(address, "sesame");
  expect(request).toMatchObject({ url, headers: { host: "prometheus:9090", authorization } });
  expect(new URLSearchParams(await text(request)).get("query")).toBe('sum(up{job="a+b"})');
});

test("reports a silent server, asks it again, and withdraws the answer at the end", async () => {
  await ask();
  await clock.advance(ANSWER_MS);
  await lastAnswer().toEqual({ problem: `no answer within ${ANSWER_MS} ms` });
  const [[, response]] = await Promise.all([nextRequest(), clock.advance(2_000)]);
  response.end(vector("7"));
  await lastAnswer().toEqual({ value: 7 });
  end.abort();
  expect(answers.slice(1)).toEqual([{ value: 7 }, undefined]);
});
