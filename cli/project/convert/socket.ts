/** Limits the Docker socket of a service that begins to mount it with `:ro`. */

import { apiAccessOf, MONITOR_LEVEL } from "../../../shared/domain/labels/api-access.ts";
import {
  asksOnlyToRead,
  isSocketLimited,
  isSocketMount,
  withMonitorSocket,
} from "../../../shared/domain/labels/read-only-socket.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { ServiceScope } from "./scope.ts";

export function withSocketLimit(
  { stored, cluster, say }: ServiceScope,
  spec: ServiceSpec,
): ServiceSpec {
  // A service that runs with such a mount may depend on the whole API, and a limit would restart it.
  const hasWholeApi = stored !== undefined && asksOnlyToRead(stored) && !isSocketLimited(stored);
  if (!asksOnlyToRead(spec) || hasWholeApi) return spec;
  const isNew = stored === undefined || apiAccessOf(stored) !== "monitor";
  // For 0.6.0: its managers refuse the label that limits the socket.
  if (isNew && cluster.level < MONITOR_LEVEL) {
    say(
      "refused",
      ["volumes", spec.TaskTemplate?.ContainerSpec?.Mounts?.findIndex(isSocketMount) ?? 0],
      "before Skep 0.7.0, the Docker socket takes writes even with :ro. Upgrade all managers first, " +
        "or give the service the label skep.api=read. For the whole API, remove :ro",
    );
  }
  return withMonitorSocket(spec);
}
