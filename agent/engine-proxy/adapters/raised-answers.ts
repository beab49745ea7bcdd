/** Asks an older engine, and answers a newer client as `raising.ts` says. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { endToEnd, relay, relayJson } from "../../http/forward-driver.ts";
import type { Upstream } from "../../http/upstream-driver.ts";
import type { Raising } from "../raising.ts";
import type { Exchange } from "./exchange.ts";
import { mergeLines } from "./merge-lines.ts";

export async function answerRaised(
  exchange: Exchange,
  engine: Upstream,
  target: string,
  raising: Raising,
): Promise<void> {
  const { incoming, response, signal } = exchange;
  const asked = { method: "GET", target, headers: headersOfRead(incoming), signal };
  if (raising.kind === "document") {
    const { status, value } = await engine.json(asked);
    const isDocument = status === 200 && typeof value === "object" && value !== null;
    const raised = isDocument ? raising.raise(value) : value;
    return relayJson(response, { status, value: raised });
  }
  const answer = await engine.ask(asked);
  if (answer.statusCode !== 200) return relay(answer, response);
  return sendLines(exchange, "application/json", [answer], raising.raise);
}

/** For a request whose answer skepd reads: the client's wishes for its format don't apply. */
export function headersOfRead(incoming: IncomingMessage): ReturnType<typeof endToEnd> {
  const { accept: _, "accept-encoding": __, "content-length": ___, ...kept } = endToEnd(incoming);
  return kept;
}

/** Sends the lines of all sources as they come, each after `edit`. */
export async function sendLines(
  { response, signal }: Pick<Exchange, "response" | "signal">,
  contentType: string | undefined,
  sources: readonly IncomingMessage[],
  edit: (line: string) => string,
): Promise<void> {
  response.writeHead(200, { "Content-Type": contentType });
  response.flushHeaders();
  await mergeLines(sources, async (text) => {
    const lines = text.split("\n").filter((line) => line !== "");
    if (!response.write(lines.map((line) => `${edit(line)}\n`).join(""))) {
      await once(response, "drain", { signal });
    }
  });
  response.end();
}
