/** Rewrites requests for engines with an older API, so that they keep their meaning. */

import {
  type ApiVersion,
  compareApiVersions,
  formatApiVersion,
  isBefore,
} from "../../shared/domain/api/docker-api.ts";
import { OLD_COPY_LABEL } from "../../shared/domain/volumes/copy-names.ts";
import {
  type Filters,
  givenFiltersOf,
  refuse,
  strictBooleanOf,
} from "../../shared/node/docker-query.ts";
import { isObject } from "../../shared/util/json.ts";
import { adding, withFilters, without } from "./engine-filters.ts";

const VOLUME_PRUNE_FILTERS = ["label", "label!", "all"] as const;
const ANONYMOUS_LABEL = "com.docker.volume.anonymous";

export function loweredVersion(asked: ApiVersion, engine: ApiVersion): ApiVersion {
  return compareApiVersions(asked, engine) <= 0 ? asked : engine;
}

/** A path without a version stays so. */
export function loweredTarget(
  asked: ApiVersion | undefined,
  path: string,
  query: string,
  engine: ApiVersion,
): string {
  if (asked === undefined) return `${path}${query}`;
  return `/v${formatApiVersion(loweredVersion(asked, engine))}${path}${query}`;
}

export type VolumePrune =
  /** For engines that can't spare named volumes, or the anonymous ones that services keep. */
  | { readonly kind: "anonymous"; readonly filters: Filters }
  /** For a node on which a service mounts a volume. */
  | { readonly kind: "all"; readonly filters: Filters }
  /** @param query replaces the client's own */
  | { readonly kind: "engine"; readonly query: string | undefined };

/**
 * Since 1.42 `volume prune` spares named volumes unless `all` is set. Older engines would delete
 * them, and so would Podman 5, whatever version it speaks.
 */
export function planVolumePrune(
  asked: ApiVersion | undefined,
  engine: ApiVersion,
  query: URLSearchParams,
  isPodman = false,
  { hasKept = false, hasMounted = false }: { hasKept?: boolean; hasMounted?: boolean } = {},
): VolumePrune {
  const sparesNamed = !isBefore(engine, "1.42") && !isPodman;
  const meansAll = isBefore(asked ?? engine, "1.42") || (isPodman && !asked);
  if (!hasMounted && (meansAll || (sparesNamed && !hasKept)))
    return { kind: "engine", query: undefined };
  const given = givenFiltersOf(query, VOLUME_PRUNE_FILTERS);
  const filters = without(given, "all");
  if (meansAll || prunesAll(given.get("all") ?? ["false"])) {
    if (hasMounted) return { kind: "all", filters };
    return { kind: "engine", query: sparesNamed ? undefined : `?${withFilters(query, filters)}` };
  }
  // Such an engine knows an anonymous volume by its label, whatever the name looks like.
  return {
    kind: "anonymous",
    filters: sparesNamed ? adding(filters, "label", [ANONYMOUS_LABEL]) : filters,
  };
}

/**
 * An engine would prune the old copies of moved volumes that are not bound to their own folder. A
 * second `label!` would make the client's own one spare less, so such a request stays as it is.
 */
export function sparingOldCopies(text: string): string {
  const query = new URLSearchParams(text);
  const filters = givenFiltersOf(query, undefined);
  if (filters.has("label!")) return text;
  return `?${withFilters(query, adding(filters, "label!", [OLD_COPY_LABEL]))}`;
}

function prunesAll(values: readonly string[]): boolean {
  const [value = "", ...others] = values;
  if (others.length > 0) refuse("filters", `all: ${values.join(", ")}: expected one value`);
  return strictBooleanOf(new URLSearchParams({ all: value }), "all");
}

/** Since 1.48 `--keep-storage` has a new name. Without it the engine deletes the whole cache. */
export function buildPruneQuery(engine: ApiVersion, query: URLSearchParams): string | undefined {
  const reserved = query.get("reserved-space");
  if (reserved === null || !isBefore(engine, "1.48")) return undefined;
  const lowered = new URLSearchParams(query);
  lowered.delete("reserved-space");
  lowered.set("keep-storage", reserved);
  return `?${lowered.toString()}`;
}

/** Before 1.44 a container had one network, and one MAC address outside of it. */
export interface LoweredCreate {
  readonly document: unknown;
  readonly connect: readonly { readonly network: string; readonly endpoint: unknown }[];
}

export function lowerContainerCreate(document: unknown, engine: ApiVersion): LoweredCreate {
  const unchanged: LoweredCreate = { document, connect: [] };
  if (!isBefore(engine, "1.44") || !isObject(document)) return unchanged;
  const networking = document["NetworkingConfig"];
  const endpoints = isObject(networking) ? networking["EndpointsConfig"] : undefined;
  if (!isObject(networking) || !isObject(endpoints)) return unchanged;
  const host = document["HostConfig"];
  const mode = isObject(host) && typeof host["NetworkMode"] === "string" ? host["NetworkMode"] : "";
  const names = Object.keys(endpoints);
  const first = names.find((name) => name === mode) ?? names[0];
  if (first === undefined) return unchanged;
  const endpoint = endpoints[first];
  const mac = isObject(endpoint) ? endpoint["MacAddress"] : undefined;
  const own = document["MacAddress"];
  return {
    document: {
      ...document,
      ...(typeof mac === "string" && mac !== "" && (own ?? "") === "" && { MacAddress: mac }),
      NetworkingConfig: { ...networking, EndpointsConfig: { [first]: endpoint } },
    },
    connect: names
      .filter((name) => name !== first)
      .map((name) => ({ network: name, endpoint: endpoints[name] })),
  };
}
