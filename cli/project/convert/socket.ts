/** Limits the Docker socket of a service that begins to mount it with `:ro`. */

import {
  asksOnlyToRead,
  isSocketLimited,
  withMonitorSocket,
} from "../../../shared/domain/labels/read-only-socket.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { ServiceScope } from "./scope.ts";

export function withSocketLimit({ stored }: ServiceScope, spec: ServiceSpec): ServiceSpec {
  // A service that runs with such a mount may depend on the whole API, and a limit would restart it.
  const hasWholeApi = stored !== undefined && asksOnlyToRead(stored) && !isSocketLimited(stored);
  return asksOnlyToRead(spec) && !hasWholeApi ? withMonitorSocket(spec) : spec;
}
