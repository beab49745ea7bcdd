/** Problems, and a receiver on loopback, for the tests of this folder. */

import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";
import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import type { News } from "../../../shared/features/notify/message.ts";
import { sh } from "../../../shared/util/command-line.ts";

/** Problems whose ids differ only after the `@` are occurrences of one trouble. */
export function problem(id: string, given: Partial<Problem> = {}): Problem {
  const [name = ""] = id.split("@");
  return {
    id,
    kind: "crash-loop",
    severity: "critical",
    title: `${name} keeps crashing`,
    cause: "Its process exits with code 3.",
    startedMs: 0,
    evidence: {},
    consequences: [],
    next: { text: "Read its log.", command: sh`skep logs ${name}` },
    services: [{ id: name, name }],
    nodes: [],
    ...given,
  };
}

export function news(given: Partial<News> = {}): News {
  const lists = { started: [], worsened: [], ended: [], passed: [], deploys: [] };
  return { cluster: "prod", manager: "m1", ...lists, omitted: 0, open: 0, ...given };
}

/** Like "started web, ended db". */
export function briefly(told: News): string {
  return (["started", "worsened", "improved", "ended", "passed"] as const)
    .flatMap((list) => (told[list] ?? []).map(({ id }) => `${list} ${id}`))
    .join(", ");
}

export interface Received {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export async function receiverForTest(
  answer: (response: ServerResponse, request: Received) => void = (response) => response.end(),
  tls?: { readonly cert: string; readonly key: string },
) {
  const requests: Received[] = [];
  const server = tls === undefined ? createServer() : createTlsServer(tls);
  server.on("request", async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString();
    const received = { method: request.method, url: request.url, headers: request.headers, body };
    requests.push(received);
    answer(response, received);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const close = (): void => {
    server.closeAllConnections();
    server.close();
  };
  onTestFinished(close);
  const { port } = server.address() as AddressInfo;
  return { requests, close, origin: `${tls ? "https" : "http"}://127.0.0.1:${port}` };
}
