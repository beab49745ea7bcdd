/** Warns a client of the data in an image's `VOLUME` that end with their task. */

import { type ApiCaller, callerHeaders } from "../../../shared/domain/api/api-caller.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { unkeptWarnings } from "../../../shared/domain/volumes/image-volumes.ts";
import type { ProxyParts } from "./exchange.ts";

/**
 * Call it after the write. The stored spec decides, because it may have mounts that the client's lacks.
 * @param servicePath may be in a plan; undefined if the service has no other mounts than the given
 * @param paths those of the image's `VOLUME`
 */
export async function volumeWarnings(
  parts: ProxyParts,
  servicePath: string | undefined,
  given: ServiceSpec,
  paths: readonly string[],
  { signal, caller }: { readonly signal: AbortSignal; readonly caller: ApiCaller },
): Promise<readonly string[]> {
  const warnings = unkeptWarnings(given, paths);
  if (warnings.length === 0 || servicePath === undefined) return warnings;
  // The write has succeeded, so a manager that is gone now must not fail it.
  const request = { method: "GET", target: servicePath, headers: callerHeaders(caller), signal };
  const asked = async () => parts.manager().json(request);
  const { value } = await asked().catch(() => ({ value: undefined }));
  return unkeptWarnings(Object(value).Spec ?? given, paths);
}
