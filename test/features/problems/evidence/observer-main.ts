/**
 * The outside observer. Each second it sends a request to every edge, and a write to one manager's
 * API, each on a new connection. It prints each outcome as a line of JSON.
 */
import { once } from "node:events";
import { type ClientRequest, request as requestHttp } from "node:http";
import { request as requestHttps } from "node:https";
import { text } from "node:stream/consumers";
import { createSecureContext } from "node:tls";
import { type Check, type Outcome, SITE_CHECKS } from "./rules.ts";
import { LARGE_BYTES, SITE } from "./shop.ts";

interface Target {
  readonly name: string;
  readonly address: string;
  readonly socket: string;
}

const TIMEOUT_MS = 5_000;
const LARGE = "x".repeat(LARGE_BYTES);
const targets: readonly Target[] = JSON.parse(process.env["TARGETS"]);
const tls = { servername: SITE, rejectUnauthorized: false, secureContext: createSecureContext() };

async function answerTo(request: ClientRequest, body?: string): Promise<string> {
  const failed = new Promise<never>((_, reject) => request.on("error", reject));
  const [answer] = await Promise.race([failed, once(request.end(body), "response")]);
  const said = await Promise.race([failed, text(answer)]);
  if (answer.statusCode >= 300) throw new Error(`${answer.statusCode} ${said}`);
  return said.trim();
}

async function visit(target: Target, path: string, expected: string, body?: string): Promise<void> {
  const request = requestHttps({
    ...tls,
    host: target.address,
    path,
    method: body === undefined ? "GET" : "POST",
    headers: { host: SITE },
    agent: false,
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  const said = await answerTo(request, body);
  if (said !== expected) throw new Error(`a wrong answer of ${said.length} bytes`);
}

function createConfig(target: Target, name: string): Promise<string> {
  const request = requestHttp({
    socketPath: target.socket,
    path: "/configs/create",
    method: "POST",
    headers: { "content-type": "application/json" },
    agent: false,
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  return answerTo(request, JSON.stringify({ Name: name, Data: btoa(name) }));
}

const SEND: Record<Check, (target: Target, id: string) => Promise<unknown>> = {
  page: (target) => visit(target, "/", "shop"),
  download: (target) => visit(target, "/large/", LARGE),
  write: (target, id) => visit(target, `/cgi-bin/write?${id}`, id, LARGE),
  read: (target) => visit(target, "/cgi-bin/read", LARGE),
  api: createConfig,
};

async function observe(check: Check, target: Target, id: string): Promise<void> {
  const startMs = Date.now();
  const error = await SEND[check](target, id).then(
    () => undefined,
    ({ code, message }) =>
      code === "ABORT_ERR" ? "timeout" : (code ?? message.replace(/\s+/g, " ").slice(0, 120)),
  );
  const outcome: Outcome = { id, check, host: target.name, startMs, endMs: Date.now(), error };
  console.log(JSON.stringify(outcome));
}

let round = 0;
setInterval(() => {
  round++;
  for (const [at, target] of targets.entries()) {
    const id = `${target.name}-${round}`;
    void observe(SITE_CHECKS[(round + at) % SITE_CHECKS.length], target, id);
    if (round % targets.length === at) void observe("api", target, id);
  }
}, 1_000);
