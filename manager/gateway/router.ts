/** Finds the handler of a request, whatever connection the request came over. */

import findMyWay, { type HTTPMethod } from "find-my-way";
import {
  CALLER_HEADER,
  clientWithUser,
  parseApiCaller,
} from "../../shared/domain/api/api-caller.ts";
import {
  CLIENT_HEADER,
  MAX_API_VERSION,
  requireSupported,
  splitTarget,
  USER_HEADER,
} from "../../shared/domain/api/docker-api.ts";
import { noRoute } from "../../shared/domain/api/refusals.ts";
import type { ManagerFeature } from "../api/feature.ts";
import type { RouterPorts } from "../api/ports.ts";
import { sentBy } from "../api/requests.ts";
import type { ApiAnswer, ApiRequest, Handler, Route } from "../api/route.ts";
import { FILE_ROUTES } from "./file-routes.ts";
import { NETWORK_ROUTES } from "./network-routes.ts";
import { OPERATIONS_ROUTES } from "./operations-routes.ts";
import { PLAN_ROUTES } from "./plan-routes.ts";
import { SERVICE_ROUTES } from "./service-routes.ts";
import { STREAM_ROUTES } from "./stream-routes.ts";
import { SWARM_ROUTES } from "./swarm-routes.ts";
import { SYSTEM_ROUTES } from "./system-routes.ts";
import { TASK_LIMIT_ROUTES } from "./task-limit-routes.ts";
import { UI_TOKEN_ROUTES } from "./ui-token-routes.ts";

const CORE_ROUTES: readonly Route[] = [
  ...SWARM_ROUTES,
  ...SERVICE_ROUTES,
  ...STREAM_ROUTES,
  ...FILE_ROUTES,
  ...NETWORK_ROUTES,
  ...SYSTEM_ROUTES,
  ...OPERATIONS_ROUTES,
  ...PLAN_ROUTES,
  ...TASK_LIMIT_ROUTES,
  ...UI_TOKEN_ROUTES,
];

export function routesOf(features: readonly ManagerFeature[]): readonly Route[] {
  return [...CORE_ROUTES, ...features.flatMap(({ routes = [] }) => routes)];
}

type Answerer = (call: Pick<ApiRequest, "header" | "body" | "signal">) => Promise<ApiAnswer>;

/** Throws for an unknown page, before the request's body is read. */
export type Router = (method: string, url: string) => Answerer;

export function createRouter(ports: RouterPorts): Router {
  const router = findMyWay({ ignoreTrailingSlash: true, maxParamLength: 512 });
  const handlers = new Map<unknown, Handler>();
  for (const route of routesOf(ports.features)) {
    // find-my-way needs a distinct function per route.
    const mark = (): void => {};
    handlers.set(mark, handlerOf(route, ports.features));
    router.on(route.method, route.path, mark);
  }
  return (method, url) => {
    const target = splitTarget(url);
    if (target.version !== undefined) requireSupported(target.version);
    const found = router.find((method === "HEAD" ? "GET" : method) as HTTPMethod, target.path);
    const handler = handlers.get(found?.handler);
    if (found === null || handler === undefined) {
      throw noRoute();
    }
    const { params } = found;
    const query = new URLSearchParams(target.query);
    const version = target.version ?? MAX_API_VERSION;
    return async ({ header, body, signal }) => {
      const caller = parseApiCaller(header(CALLER_HEADER) ?? "");
      const client = clientWithUser(header(CLIENT_HEADER) ?? "", caller, header(USER_HEADER));
      const consent = { guard: query.get("guard") ?? "", accept: query.getAll("accept").join(",") };
      const control = sentBy(ports.control, caller, { client, ...consent });
      const request = {
        header,
        body,
        signal,
        url,
        params,
        query,
        version,
        caller,
        now: ports.now(),
      };
      return handler(request, { ...ports, control });
    };
  };
}

function handlerOf(route: Route, features: readonly ManagerFeature[]): Handler {
  return features.reduceRight<Handler>(
    (inner, { aroundRequest }) =>
      aroundRequest === undefined
        ? inner
        : (request, ports) => aroundRequest(route, request, ports, (own) => inner(request, own)),
    route.handler,
  );
}
