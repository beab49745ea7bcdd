/** Makes one attempt to deliver a message. It follows no redirect, and never rejects. */
import { once } from "node:events";
import { type IncomingMessage, STATUS_CODES } from "node:http";
import type { Receiver } from "../../../../shared/domain/objects.ts";
import { SKEP_VERSION } from "../../../../shared/domain/version.ts";
import { request as httpRequest } from "../../../../shared/node/owned/http.ts";
import { request as httpsRequest } from "../../../../shared/node/owned/https.ts";
import { bounded } from "../../../../shared/node/with-timeout.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import { parseRetryAfter } from "../../sites/certificates/acme/replies.ts";
import { type Payload, payloadOf } from "../formats.ts";
import type { Attempt } from "../outbox.ts";
import { withoutUrl } from "../receiver-url.ts";
import type { Message } from "../wording.ts";

export type Outcome = Attempt & {
  /** Like "HTTP 200 OK". It holds nothing that the receiver has written. */
  readonly reason: string;
  /** The start of the answer's body. */
  readonly answer: string;
};

const ATTEMPT_MS = 15_000;
/** The status decides, so a body that does not end holds up a message only this long. */
const BODY_MS = 1_000;
/** This exceeds the shown part by the longest URL, so that a cut leaves no half of a secret. */
const READ_CHARACTERS = 8_192;
const SHOWN_CHARACTERS = 300;

/** Node's own messages name the host, so only the code is used. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/^ECONNREFUSED$/, "the connection was refused"],
  [/^(ECONNRESET|EPIPE)$/, "the connection broke off before an answer"],
  [/^ENOTFOUND$/, "DNS does not know the host"],
  [/^EAI_/, "the host's lookup in DNS failed"],
  [/^E(HOST|NET)UNREACH$|^ETIMEDOUT$/, "the host is unreachable"],
  [/SELF_SIGNED|^UNABLE_TO_/, "its certificate is from an unknown CA, which --ca can name"],
  [/^CERT_HAS_EXPIRED$/, "its certificate has expired"],
  [/^ERR_TLS_CERT_ALTNAME/, "its certificate is for another host"],
  [/^EPROTO$|^ERR_SSL_/, "the TLS handshake failed"],
  [/^HPE_/, "the answer is not HTTP"],
];

/** healthchecks.io answers a call that it has not counted with the status 200, and one of these. */
const IGNORED_CALLS: ReadonlyMap<string, string> = new Map([
  ["OK (not found)", "the service has no check with this URL"],
  ["OK (rate limited)", "the service has ignored the call because of its rate limit"],
]);

export function post(
  receiver: Pick<Receiver, "url" | "format" | "secret" | "caPem">,
  message: Message,
  clock: Clock,
  signal: AbortSignal,
): Promise<Outcome> {
  return send(receiver, "POST", payloadOf(receiver, message, clock.now()), clock, signal);
}

/** Calls a heartbeat's URL. Every such service takes GET, and some take nothing else. */
export function ping(receiver: Receiver, clock: Clock, signal: AbortSignal): Promise<Outcome> {
  return send(receiver, "GET", { headers: {}, body: "" }, clock, signal);
}

function send(
  receiver: Pick<Receiver, "url" | "caPem">,
  method: "GET" | "POST",
  { headers, body, query = {} }: Payload,
  clock: Clock,
  signal: AbortSignal,
): Promise<Outcome> {
  const url = new URL(receiver.url);
  const target = new URL(url);
  for (const [name, value] of Object.entries(query)) target.searchParams.set(name, value);
  return bounded(clock, ATTEMPT_MS, signal, async (bound): Promise<Outcome> => {
    const request = (url.protocol === "https:" ? httpsRequest : httpRequest)(target, {
      method,
      headers: { ...headers, "user-agent": `skep/${SKEP_VERSION}` },
      agent: false,
      signal: bound,
      ...(receiver.caPem !== undefined && { ca: receiver.caPem }),
    });
    try {
      request.end(body);
      const [response] = (await once(request, "response", { signal: bound })) as [IncomingMessage];
      const text = withoutUrl(await startOfBody(response, clock), url);
      return outcomeOf(response, plainLine(text.trim(), SHOWN_CHARACTERS), clock);
    } catch (error) {
      const reason = bound.aborted ? `no answer within ${ATTEMPT_MS / 1_000} s` : reasonOf(error);
      return { isDelivered: false, reason, answer: "" };
    } finally {
      request.destroy();
    }
  });
}

async function startOfBody(response: IncomingMessage, clock: Clock): Promise<string> {
  const timer = clock.after(BODY_MS, () => response.destroy());
  let text = "";
  try {
    for await (const part of response.setEncoding("utf8")) {
      text += part;
      if (text.length > READ_CHARACTERS) break;
    }
    return text;
  } catch {
    return "(its body broke off)";
  } finally {
    timer.cancel();
  }
}

function outcomeOf(response: IncomingMessage, answer: string, clock: Clock): Outcome {
  const { statusCode: status = 0, headers } = response;
  const said = `HTTP ${status} ${STATUS_CODES[status] ?? ""}`.trimEnd();
  const ignored = IGNORED_CALLS.get(answer);
  if (ignored !== undefined)
    return { isDelivered: false, reason: `${said}, but ${ignored}`, answer };
  if (status >= 200 && status < 300) return { isDelivered: true, reason: said, answer };
  return {
    isDelivered: false,
    reason: status >= 300 && status < 400 ? `${said}, and Skep follows no redirect` : said,
    answer,
    isRefused: status < 500 && status !== 408 && status !== 429,
    retryAfterMs: parseRetryAfter(headers["retry-after"], clock.now()) ?? 0,
  };
}

function reasonOf(error: unknown): string {
  const { code = "unknown error" }: { code?: string } = Object(error);
  return REASONS.find(([codes]) => codes.test(code))?.[1] ?? `the request failed (${code})`;
}
