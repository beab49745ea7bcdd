/**
 * Lists the requests that `skep.api=read` may make.
 *
 * INVARIANT: each filter tests only allowed fields. Otherwise a client could guess a hidden value
 * and see from the answer whether it is right.
 */

import { formatApiVersion, splitTarget } from "../../../shared/domain/api/docker-api.ts";
import { readRefusal } from "../../../shared/domain/labels/api-access.ts";
import {
  type Fields,
  HIDDEN_LABELS,
  NETWORK_FIELDS,
  NODE_FIELDS,
  SERVICE_FIELDS,
  TASK_FIELDS,
} from "../../../shared/features/api-sockets/allowed-fields.ts";
import { filtersOf } from "../../../shared/node/docker-query.ts";
import { refuse } from "../../../shared/util/document.ts";

interface Resource {
  /** Absent for events, whose fields depend on their type. */
  readonly fields?: Fields;
  readonly parameters: readonly string[];
  /** Absent for events: their filters see only what is allowed. */
  readonly filters?: readonly string[];
}

const RESOURCES: ReadonlyMap<string, Resource> = new Map<string, Resource>([
  [
    "services",
    {
      fields: SERVICE_FIELDS,
      parameters: ["status", "insertDefaults"],
      filters: ["id", "name", "label", "mode", "runtime"],
    },
  ],
  [
    "tasks",
    {
      fields: TASK_FIELDS,
      parameters: [],
      filters: ["id", "name", "label", "service", "node", "desired-state", "runtime"],
    },
  ],
  [
    "nodes",
    {
      fields: NODE_FIELDS,
      parameters: [],
      filters: ["id", "name", "label", "node.label", "role"],
    },
  ],
  [
    "networks",
    {
      fields: NETWORK_FIELDS,
      parameters: ["scope"],
      filters: ["id", "name", "label", "driver", "scope", "type"],
    },
  ],
  ["events", { parameters: ["since", "until"] }],
]);

export interface AllowedRequest {
  /** For the gateway. It has only the allowed parameters. */
  readonly url: string;
  /** Undefined for events. */
  readonly fields: Fields | undefined;
}

/** @throws PERMISSION_DENIED for another path, INVALID_ARGUMENT for another filter */
export function parseReadRequest(target: string): AllowedRequest {
  const { version, path, query } = splitTarget(target);
  const [, name = "", id = ""] = /^\/([a-z]+)(\/[^/#;]+)?\/?$/.exec(path) ?? [];
  const resource = RESOURCES.get(name);
  if (resource === undefined) throw readRefusal("GET", path);
  const allowed = ["filters", ...resource.parameters];
  const kept = new URLSearchParams(
    [...new URLSearchParams(query)].filter(([parameter]) => allowed.includes(parameter)),
  );
  const filters = filtersOf(kept, resource.filters);
  for (const test of ["label", "node.label"].flatMap((name) => filters.get(name) ?? [])) {
    const [label = ""] = test.split("=");
    if (HIDDEN_LABELS.includes(label)) refuse("filters", `the label ${label} is hidden`);
  }
  const prefix = version === undefined ? "" : `/v${formatApiVersion(version)}`;
  return { url: `${prefix}/${name}${id}?${kept}`, fields: resource.fields };
}
