/** On a manager: the port for logins. While it is off, nothing here runs. */
import { PORT_ROW, PORT_TOPIC } from "../../../shared/features/access/port-topic.ts";
import type { Capability } from "../../capability/capability.ts";
import type { EngineProxy } from "../../engine-proxy/engine-proxy-server.ts";
import type { LocalNodeStatus } from "../../membership/lifecycle.ts";
import { PortLoop } from "./port-loop.ts";

export function accessPort(proxy: () => EngineProxy): Capability {
  return {
    name: "access-port",
    start(node) {
      const { life } = proxy().parts;
      const topic = node.session.topics.follow(PORT_TOPIC, () => loop.wake());
      const loop: PortLoop = new PortLoop(node, proxy(), (report) =>
        topic.report(PORT_ROW, report),
      );
      let known = "";
      const look = ({ isManager, controlAvailable, nodeAddr }: LocalNodeStatus): void => {
        const facts = `${isManager} ${controlAvailable} ${nodeAddr}`;
        if (facts !== known) loop.wake();
        known = facts;
      };
      const changes = life.onChange(look);
      look(life.status());
      return {
        stop: () => {
          changes.close();
          return loop.close();
        },
      };
    },
  };
}
