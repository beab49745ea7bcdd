/** The page changes a node's availability. The API's call could also make it a manager. */
import { isDeepStrictEqual } from "node:util";
import type { ApiNode } from "../../domain/api/api-types.ts";
import { splitTarget } from "../../domain/api/docker-api.ts";
import { parseJson } from "../../util/document.ts";
import { ClusterError } from "../../util/errors.ts";
import type { PageUpstream } from "./upstream.ts";

const UPDATE = /^\/nodes\/([^/?]+)\/update(?:\?|$)/;

/** @throws PERMISSION_DENIED for an update of a node that changes anything else */
export async function requireAvailabilityOnly(
  upstream: PageUpstream,
  path: string,
  body: Uint8Array,
  signal: AbortSignal,
): Promise<void> {
  const id = UPDATE.exec(path)?.[1];
  if (id === undefined) return;
  const asked = Object(parseJson(body)) as { readonly Availability?: unknown };
  const { Spec, Version } = await upstream.json<ApiNode>({
    method: "GET",
    path: `/nodes/${id}`,
    signal,
  });
  // Exactly equal, since the API takes names in any case.
  if (isDeepStrictEqual(asked, { ...Spec, Availability: asked.Availability })) return;
  const why = `node ${id}: the page changes only Availability: expected the rest as it is`;
  // The rest may have been right when the page read it.
  const isOld = Number(new URLSearchParams(splitTarget(path).query).get("version")) < Version.Index;
  throw new ClusterError(
    "PERMISSION_DENIED",
    why,
    isOld ? { reason: { kind: "out-of-sequence" } } : {},
  );
}
