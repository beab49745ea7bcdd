/** Lists the requests that `skep.api=monitor` may make. All others are refused. */
import {
  formatApiVersion,
  ONLY_ID_DETAILS,
  splitTarget,
} from "../../../shared/domain/api/docker-api.ts";
import { API_LABEL } from "../../../shared/domain/labels/api-access.ts";
import {
  type Fields,
  keepFields,
  NETWORK_FIELDS,
  NODE_FIELDS,
  SERVICE_FIELDS,
  TASK_FIELDS,
} from "../../../shared/features/api-sockets/allowed-fields.ts";
import { booleanOf } from "../../../shared/node/docker-query.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import {
  CONFIG_FIELDS,
  IMAGE_FIELDS,
  LISTED_CONTAINER_FIELDS,
  shownContainer,
  shownInfo,
  VOLUME_FIELDS,
} from "./monitor-fields.ts";

export type Shown =
  | { readonly kind: "unchanged" }
  | { readonly kind: "events" }
  | { readonly kind: "document"; readonly show: (document: unknown) => unknown };

export interface MonitorRequest {
  /** For skepd's whole API. */
  readonly target: string;
  readonly shown: Shown;
}

const only = (fields: Fields): Shown => ({
  kind: "document",
  show: (document) => keepFields(document, fields),
});

/** INVARIANT: a name has no escape and is never `..`, so that the engine sees the same route. */
const NAME = String.raw`\w[\w.:@-]*`;

const ALLOWED: readonly (readonly [string, Shown])[] = [
  ["_ping|version", { kind: "unchanged" }],
  [`(?:containers|services|tasks)/${NAME}/logs`, { kind: "unchanged" }],
  [`containers/${NAME}/stats`, { kind: "unchanged" }],
  ["events", { kind: "events" }],
  ["info", { kind: "document", show: shownInfo }],
  ["containers/json", only(LISTED_CONTAINER_FIELDS)],
  [`containers/${NAME}/json`, { kind: "document", show: shownContainer }],
  [`images(?:/${NAME})*/json`, only(IMAGE_FIELDS)],
  ["volumes", only({ Volumes: VOLUME_FIELDS })],
  [`volumes/${NAME}`, only(VOLUME_FIELDS)],
  [`networks(?:/${NAME})?`, only({ ...NETWORK_FIELDS, Containers: true })],
  [`services(?:/${NAME})?`, only(SERVICE_FIELDS)],
  [`tasks(?:/${NAME})?`, only(TASK_FIELDS)],
  [`nodes(?:/${NAME})?`, only(NODE_FIELDS)],
  // A program inspects a config for its data, and would take one without data for an empty one.
  ["configs", only(CONFIG_FIELDS)],
];
const ROUTES = ALLOWED.map(([path, shown]) => ({ path: new RegExp(`^/(?:${path})$`), shown }));

/** @throws PERMISSION_DENIED for a request that is not listed */
export function parseMonitorRequest(method: string, url: string): MonitorRequest {
  const { version, path: written, query } = splitTarget(url);
  const path = written.replace(/\/$/, "");
  const isRead = method === "GET" || (method === "HEAD" && path === "/_ping");
  const route = isRead ? ROUTES.find((one) => one.path.test(path)) : undefined;
  if (route === undefined) {
    throw new ClusterError(
      "PERMISSION_DENIED",
      `${method} ${written.slice(0, 100)}: this Docker socket is read-only, and gives only lists, ` +
        "events, stats and logs. For the whole API, which is root, give the service the label " +
        `${API_LABEL.name}=full`,
    );
  }
  const prefix = version === undefined ? "" : `/v${formatApiVersion(version)}`;
  const parameters = new URLSearchParams(query);
  // With the log option `env`, a log's details have variables. `docker service logs` needs the ids.
  const needsIds = /^\/(?:services|tasks)\//.test(path) && booleanOf(parameters, "details");
  if (needsIds) parameters.set("details", ONLY_ID_DETAILS);
  else parameters.delete("details");
  const kept = parameters.size === 0 ? "" : `?${parameters}`;
  return { target: prefix + path + kept, shown: route.shown };
}
