/** What the managers report about the logins' port. One feature publishes it, another judges it. */
import type { PortReport } from "../../shared/features/access/port-topic.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { DutyView } from "../topics/duty-views.ts";

/** Returns undefined until the manager has reported on the present settings. */
export const ACCESS_PORTS: DutyView<(nodeId: NodeId) => PortReport | undefined> = {
  name: "access-ports",
};
