/** Tells the leader which running tasks listen on none of their published TCP ports, or only on IPv4. */
import {
  CLOSED_PORTS_TOPIC,
  IPV4_ONLY_TOPIC,
} from "../../../../shared/features/problems/ports-topic.ts";
import { hostAddresses } from "../../../../shared/node/host-networks.ts";
import type { Capability } from "../../../capability/capability.ts";
import { seesProcess, tcpPortsOf, tcpSocketCountsOf } from "../../../sockets/listening-driver.ts";
import { checkPorts } from "./port-check-loop.ts";

export const portCheck: Capability = {
  name: "port-check",
  start({ runtime, session, worker, clock, signal }) {
    // Only a container has sockets that are all its own.
    if (runtime.name !== "docker") return undefined;
    const { report } = session.topics.follow(CLOSED_PORTS_TOPIC, () => {});
    const reportIpv4Only = session.topics.follow(IPV4_ONLY_TOPIC, () => {}).report;
    const kernel = { hostAddresses, seesProcess, tcpSocketCountsOf, tcpPortsOf };
    return { run: () => checkPorts({ worker, clock, signal, report, reportIpv4Only, ...kernel }) };
  },
};
