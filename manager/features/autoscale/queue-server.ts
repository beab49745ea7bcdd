/** Finds the Redis server of a service's queues in the service's own variables. */

import { unescape as percentDecoded } from "node:querystring";
import type { LabelValues } from "../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { variablesOf } from "../../../shared/domain/specs/spec-parts.ts";
import { REDIS_SECRET } from "../../../shared/features/autoscale/secret-labels.ts";
import { type ServerUrl, serverUrls } from "../../../shared/features/autoscale/server-url.ts";
import { show } from "../../../shared/util/document.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { Unclear } from "../../../shared/util/typed-text.ts";

const MAX_URL_CHARACTERS = 4_000;
/** In a container, these mean the container itself, and not the leader that would ask them. */
const OWN_HOST = /^(?:localhost|127\.[\d.]+|0\.0\.0\.0|::1?)$/i;

export const REDIS_SCHEME: RegExp = /^rediss?:\/\//i;

export const REDIS_URLS: LabelValues<ServerUrl> = serverUrls({
  plain: "redis",
  ports: [6379, 6379],
  path: /^(\/\d{1,5})?$/,
  example: "redis://queue:6379/0",
  secretLabel: REDIS_SECRET.name,
});

export interface QueueServer {
  readonly variable: string;
  readonly url: ServerUrl;
  /** Empty if the variable has none. */
  readonly password: string;
}

/** A problem names variables, but never their values, which may hold passwords. */
export function serverInVariables(spec: ServiceSpec): QueueServer | Unclear {
  const servers: QueueServer[] = [];
  for (const [variable, text] of variablesOf(spec)) {
    if (!REDIS_SCHEME.test(text)) continue;
    const server = parseServer(variable, text);
    if (server === undefined) {
      return { problem: `Skep can't use the address in the variable ${show(variable)}` };
    }
    servers.push(server);
  }
  const [first] = servers;
  if (first === undefined) return { problem: "no variable of the service has a redis:// address" };
  const other = servers.find(({ url }) => !isSame(url, first.url));
  if (other === undefined) return servers.find(({ password }) => password !== "") ?? first;
  const names = `${show(first.variable)} and ${show(other.variable)}`;
  return { problem: `the variables ${names} have different Redis addresses` };
}

/** Refuses an address with options, because one like `?db=2` may change where the queues are. */
function parseServer(variable: string, text: string): QueueServer | undefined {
  const typed = text.length <= MAX_URL_CHARACTERS ? URL.parse(text) : null;
  if (typed === null || typed.search !== "" || typed.hash !== "") return undefined;
  const password = percentDecoded(typed.password);
  typed.password = "";
  const url = REDIS_URLS.parse(typed.href);
  if (url === undefined || OWN_HOST.test(url.host)) return undefined;
  return { variable, url: { ...url, path: url.path || "/0" }, password };
}
