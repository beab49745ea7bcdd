/** Asks a Prometheus server for the present value of a query. */
import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import type { PromqlQuestion } from "../../features/autoscale/signals-topic.ts";
import type { HostPort } from "../../util/host-port.ts";
import { jsonIn } from "../../util/json.ts";
import { request as httpRequest } from "../owned/http.ts";
import { request as httpsRequest } from "../owned/https.ts";
import { readBytes } from "../read-bytes.ts";
import { MAX_ANSWER_BYTES, type Source } from "./source.ts";

export function openPromql(question: PromqlQuestion, endpoint: HostPort): Source {
  return {
    ask: async (signal) => {
      const response = await post(question, endpoint, signal);
      const tooLong = (): Error => new Error("the answer is too long: expected one number");
      const answer = await readBytes(response, { maxBytes: MAX_ANSWER_BYTES, tooLong });
      return { value: valueIn(response.statusCode ?? 0, answer.toString()) };
    },
    close: () => {},
  };
}

/** A redirect is not followed, because it could lead the password to another server. */
function post(
  { url, query, password }: PromqlQuestion,
  endpoint: HostPort,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const login = Buffer.from(`${url.user}:${password ?? ""}`).toString("base64");
  const authorization = url.user === "" ? password && `Bearer ${password}` : `Basic ${login}`;
  const host = isIP(url.host) === 6 ? `[${url.host}]` : url.host;
  const headers = {
    host: url.port === (url.isTls ? 443 : 80) ? host : `${host}:${url.port}`,
    "content-type": "application/x-www-form-urlencoded",
    ...(authorization && { authorization }),
  };
  const options = {
    ...endpoint,
    method: "POST",
    // People also write the address of the API, or of the query itself.
    path: `${url.path.replace(/\/api\/v1(\/query)?$/, "")}/api/v1/query`,
    headers,
    signal,
  };
  return new Promise((resolve, reject) => {
    const request = (url.isTls ? httpsRequest : httpRequest)(options, resolve);
    request.on("error", reject).end(new URLSearchParams({ query }).toString());
  });
}

interface QueryAnswer {
  readonly error?: unknown;
  readonly data?: { readonly resultType?: unknown; readonly result?: unknown };
}

function valueIn(status: number, text: string): number {
  if (status === 401 || status === 403) {
    throw new Error(`the server refuses the login (${status}): check skep.scale.promql.secret`);
  }
  const { error, data }: QueryAnswer = jsonIn(text) ?? {};
  if (typeof error === "string") throw new Error(error);
  const { resultType, result } = data ?? {};
  if (status !== 200 || !Array.isArray(result)) {
    throw new Error(`the answer (status ${status}) is not from Prometheus: check the address`);
  }
  if (resultType !== "scalar" && resultType !== "vector") {
    throw new Error("the result is no number: expected an instant vector or a scalar");
  }
  if (result.length === 0) {
    throw new Error('the result is empty: if that means no load, add "or vector(0)" to the query');
  }
  if (resultType === "vector" && result.length > 1) {
    throw new Error(`the result has ${result.length} series: expected one, as sum() gives`);
  }
  const value: unknown = (resultType === "scalar" ? result : result[0]?.value)?.[1];
  return typeof value === "string" && value !== "" ? Number(value) : Number.NaN;
}
