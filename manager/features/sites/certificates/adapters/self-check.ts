/** Fetches a challenge of our own from each address of a host, before the CA is asked to. */
import { randomBytes } from "node:crypto";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { SKEP_VERSION } from "../../../../../shared/domain/version.ts";
import type { HostName } from "../../../../../shared/features/sites/host-name.ts";
import { HTTP_PORT, HTTPS_PORT } from "../../../../../shared/features/sites/route.ts";
import { get } from "../../../../../shared/node/owned/http.ts";
import { get as getSecurely } from "../../../../../shared/node/owned/https.ts";
import { untilAborted } from "../../../../../shared/node/until-aborted.ts";
import { bounded } from "../../../../../shared/node/with-timeout.ts";
import type { Clock } from "../../../../../shared/util/clock.ts";
import { messageOf } from "../../../../../shared/util/errors.ts";
import { type Probe, selfCheckDoubt, selfCheckProblem } from "../acme/self-check-verdict.ts";

export interface SelfCheckOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly onDoubt?: (doubt: string) => void;
  /** Only tests have an edge on other ports. */
  readonly port?: number;
  readonly httpsPort?: number;
}

const LOOKUP_MS = 15_000;
const FETCH_MS = 5_000;
const REDIRECTS = [301, 302, 303, 307, 308];
const MAX_REDIRECTS = 10;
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
  const doubt = selfCheckDoubt(host, probes);
  if (doubt !== undefined) options.onDoubt?.(doubt);
  return selfCheckProblem(host, probes);
}

/** Follows redirects as a CA does, but only within the host, and always at the same address. */
function probe(
  host: HostName,
  address: string,
  thumbprint: string,
  options: SelfCheckOptions,
): Promise<Probe> {
  const token = randomBytes(32).toString("base64url");
  return bounded(options.clock, FETCH_MS, options.signal, async (signal): Promise<Probe> => {
    let url = new URL(`http://${host}/.well-known/acme-challenge/${token}`);
    for (let redirects = 0; ; redirects++) {
      const place = { address, isHttps: url.protocol === "https:" };
      try {
        const { status, location, body } = await fetchAt(address, url, { ...options, signal });
        const isOurs = status === 200 && body.trimEnd() === `${token}.${thumbprint}`;
        if (isOurs) return { ...place, kind: "edge" };
        const next = REDIRECTS.includes(status) ? targetOf(location, url) : undefined;
        if (!next || redirects === MAX_REDIRECTS) return { ...place, kind: "other", status };
        url = next;
      } catch (error) {
        return { ...place, kind: "silent", error: signal.aborted ? "timed out" : codeOf(error) };
      }
    }
  });
}

function targetOf(location: string | undefined, from: URL): URL | undefined {
  if (location === undefined || !URL.canParse(location, from.href)) return undefined;
  const url = new URL(location, from);
  return url.host === from.host && /^https?:$/.test(url.protocol) ? url : undefined;
}

async function fetchAt(
  address: string,
  { protocol, host, pathname, search }: URL,
  { signal, port = HTTP_PORT, httpsPort = HTTPS_PORT }: SelfCheckOptions,
): Promise<{ status: number; location: string | undefined; body: string }> {
  // A CDN's firewall may refuse a request without a User-Agent.
  const headers = { host, "user-agent": `skep/${SKEP_VERSION}` };
  const common = { host: address, path: pathname + search, headers, agent: false, signal };
  // The CA checks no certificate here either, because the host may have none yet.
  const request =
    protocol === "https:"
      ? getSecurely({ ...common, port: httpsPort, rejectUnauthorized: false })
      : get({ ...common, port });
  try {
    const [response] = (await once(request, "response")) as [IncomingMessage];
    // A later error also ends the body, where it is caught.
    request.on("error", (error) => response.destroy(error));
    let body = "";
    for await (const text of response.setEncoding("latin1")) {
      body += text;
      if (body.length > MAX_BODY_LENGTH) break;
    }
    return { status: response.statusCode ?? 0, location: response.headers.location, body };
  } finally {
    request.destroy();
  }
}

function codeOf(error: unknown): string {
  const { code = messageOf(error) }: { code?: string } = Object(error);
  return code;
}
