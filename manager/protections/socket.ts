/** Keeps a rollback from giving the whole API to a service whose Docker socket is limited. */

import { API_LABEL } from "../../shared/domain/labels/api-access.ts";
import {
  isSocketLimited,
  mountsSocket,
  withMonitorSocket,
} from "../../shared/domain/labels/read-only-socket.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isFinished } from "../orchestrator/history.ts";

export function protectSocket(
  version: ServiceSpec,
  stored: Service | undefined,
): { readonly spec: ServiceSpec; readonly notes: readonly string[] } {
  const widens = stored !== undefined && isSocketLimited(stored.spec) && !isSocketLimited(version);
  if (!widens || !mountsSocket(version)) return { spec: version, notes: [] };
  // The limit may be why its update fails, and keeping it would replace the healthy old tasks.
  const { previousSpec = stored.spec } = stored;
  if (!isFinished(stored) && mountsSocket(previousSpec) && !isSocketLimited(previousSpec)) {
    const note = `${version.Name} has the whole Docker API again, because the update that limits it did not finish`;
    return { spec: version, notes: [note] };
  }
  const note = `${version.Name} keeps a read-only Docker socket, because a rollback never removes a protection. For the whole API, set ${API_LABEL.name}=full`;
  return { spec: withMonitorSocket(version), notes: [note] };
}
