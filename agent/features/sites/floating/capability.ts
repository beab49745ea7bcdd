/** Holds floating addresses on an edge. A node that gets no order runs no process and no timer. */
import { join } from "node:path";
import { SCRIPT_FILE } from "../../../../shared/features/sites/floating/address.ts";
import {
  ADDRESSES_TOPIC,
  ORDER_KEY,
} from "../../../../shared/features/sites/floating/addresses-topic.ts";
import { HTTP_PORT, LOCAL_CHECK_ADDRESS } from "../../../../shared/features/sites/route.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type {
  Capability,
  CapabilityNode,
  RunningCapability,
} from "../../../capability/capability.ts";
import { NetCommands } from "../../../network/kernel/commands/commands-driver.ts";
import { dialDirectly } from "../../../sockets/dial/dial-driver.ts";
import { FloatingLoop } from "./floating-loop.ts";
import { parseOrder } from "./order.ts";
import { SavedOrder } from "./saved-order-driver.ts";

export const floatingAddresses: Capability = { name: "floating-addresses", start };

async function start(node: CapabilityNode): Promise<RunningCapability> {
  const { config, kernel, session, membership, clock, logger } = node;
  const file = join(config.dataRoot, "swarm", "floating-addresses.json");
  const saved = new SavedOrder(file, membership.clusterId, logger);
  const topic = session.topics.follow(ADDRESSES_TOPIC, (rows) => {
    const row = rows.get(ORDER_KEY);
    try {
      const order = row && parseOrder(row);
      loop.order(order);
      void saved.write(order);
    } catch (error) {
      logger.warn({ err: messageOf(error) }, "the edge has skipped an order that it cannot use");
    }
  });
  const pid = kernel?.namespace.pid;
  const loop = new FloatingLoop({
    folder: join(config.execRoot, "floating"),
    scriptFile: SCRIPT_FILE,
    commands: new NetCommands(pid === undefined ? [] : ["nsenter", "-t", pid, "-n", "--"]),
    dial: kernel?.dial ?? dialDirectly,
    edge: { host: LOCAL_CHECK_ADDRESS, port: HTTP_PORT },
    session,
    report: (address, report) => topic.report(address, report),
    clock,
    logger,
  });
  const earlier = await saved.read();
  if (earlier !== undefined) loop.order(earlier);
  return {
    prepareStop: (why) => loop.close(why === "restart"),
    async stop(why) {
      await loop.close(why === "restart");
      await (why === "leave" ? saved.write(undefined) : saved.flush());
      await loop.routed.removeAll(why === "restart");
    },
  };
}
