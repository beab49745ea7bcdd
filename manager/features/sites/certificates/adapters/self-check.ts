/** Fetches a challenge of our own from each address of a host, before the CA is asked to. */
import { randomBytes } from "node:crypto";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import type { HostName } from "../../../../../shared/features/sites/host-name.ts";
import { HTTP_PORT } from "../../../../../shared/features/sites/route.ts";
import { untilAborted } from "../../../../../shared/node/until-aborted.ts";
import { bounded } from "../../../../../shared/node/with-timeout.ts";
import type { Clock } from "../../../../../shared/util/clock.ts";
import { messageOf } from "../../../../../shared/util/errors.ts";
import { type Probe, selfCheckProblem } from "../acme/self-check-verdict.ts";

export interface SelfCheckOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Only tests have an edge on another port. */
  readonly port?: number;
}

const LOOKUP_MS = 15_000;
const FETCH_MS = 5_000;
const MAX_ADDRESSES = 16;
const MAX_BODY_LENGTH = 1_000;

/** Returns what is wrong, or undefined. */
export async function selfCheck(
  host: HostName,
  thumbprint: string,
  options: SelfCheckOptions,
): Promise<string | undefined> {
  const { clock, signal } = options;
  let addresses: readonly string[];
  try {
    const found = await bounded(clock, LOOKUP_MS, signal, (bound) =>
      untilAborted(lookup(host, { all: true }), bound),
    );
    addresses = [...new Set(found.map(({ address }) => address))].sort().slice(0, MAX_ADDRESSES);
  } catch (error) {
    signal.throwIfAborted();
    if (codeOf(error) !== "ENOTFOUND") return `cannot look up ${host} in DNS: ${codeOf(error)}`;
    addresses = [];
  }
  const probes = await Promise.all(addresses.map((one) => probe(host, one, thumbprint, options)));
  signal.throwIfAborted();
  return selfCheckProblem(host, probes);
}

function probe(
  host: HostName,
  address: string,
  thumbprint: string,
  { clock, signal, port = HTTP_PORT }: SelfCheckOptions,
): Promise<Probe> {
  const token = randomBytes(32).toString("base64url");
  const path = `/.well-known/acme-challenge/${token}`;
  return bounded(clock, FETCH_MS, signal, async (bound): Promise<Probe> => {
    const request = get({
      host: address,
      port,
      path,
      headers: { host },
      agent: false,
      signal: bound,
    });
    try {
      const [response] = (await once(request, "response")) as [IncomingMessage];
      // A later error also ends the body, where it is caught.
      request.on("error", (error) => response.destroy(error));
      const { statusCode: status = 0 } = response;
      let body = "";
      for await (const text of response.setEncoding("latin1")) {
        body += text;
        if (body.length > MAX_BODY_LENGTH) break;
      }
      const isOurs = status === 200 && body.trimEnd() === `${token}.${thumbprint}`;
      return isOurs ? { address, kind: "edge" } : { address, kind: "other", status };
    } catch (error) {
      return { address, kind: "silent", error: bound.aborted ? "timed out" : codeOf(error) };
    } finally {
      request.destroy();
    }
  });
}

function codeOf(error: unknown): string {
  const { code = messageOf(error) }: { code?: string } = Object(error);
  return code;
}
