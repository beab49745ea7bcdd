/** Holds floating addresses on an edge. A node that gets no order runs no process and no timer. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { SCRIPT_FILE } from "../../../../shared/features/sites/floating/address.ts";
import {
  ADDRESSES_TOPIC,
  ORDER_KEY,
} from "../../../../shared/features/sites/floating/addresses-topic.ts";
import { HTTP_PORT, LOCAL_CHECK_ADDRESS } from "../../../../shared/features/sites/route.ts";
import { readFileIfAny, writeFileAtomic } from "../../../../shared/node/atomic-file.ts";
import { SerialQueue } from "../../../../shared/node/slots.ts";
import { anything, conform, object, string } from "../../../../shared/util/document.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type {
  Capability,
  CapabilityNode,
  RunningCapability,
} from "../../../capability/capability.ts";
import { NetCommands } from "../../../network/kernel/commands/commands-driver.ts";
import { dialDirectly } from "../../../sockets/dial/dial-driver.ts";
import { FloatingLoop } from "./floating-loop.ts";
import { type Order, parseOrder } from "./order.ts";

export const floatingAddresses: Capability = { name: "floating-addresses", start };

const SAVED = object({ clusterId: string, order: anything });

async function start(node: CapabilityNode): Promise<RunningCapability> {
  const { config, kernel, session, membership, clock, logger } = node;
  const { clusterId } = membership;
  // With this file, an edge takes part after a reboot without managers.
  const file = join(config.dataRoot, "swarm", "floating-addresses.json");
  const writes = new SerialQueue();
  const save = (order: Order | undefined): Promise<void> =>
    writes
      .run(() =>
        order === undefined
          ? rm(file, { force: true })
          : writeFileAtomic(file, JSON.stringify({ clusterId, order }), 0o600),
      )
      .catch((error) => logger.error({ file, err: messageOf(error) }, "cannot save the addresses"));
  const topic = session.topics.follow(ADDRESSES_TOPIC, (rows) => {
    const row = rows.get(ORDER_KEY);
    try {
      const order = row && parseOrder(row);
      loop.order(order);
      void save(order);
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
    report: (address, report) => topic.report(address, report),
    clock,
    logger,
  });
  try {
    const saved = conform(JSON.parse((await readFileIfAny(file)) ?? "{}"), SAVED, "");
    if (saved.clusterId === clusterId) loop.order(parseOrder(saved.order));
  } catch (error) {
    const err = messageOf(error);
    logger.warn(
      { file, err },
      "cannot read the floating addresses, so the edge waits for the managers",
    );
  }
  return {
    prepareStop: (why) => loop.close(why === "restart"),
    async stop(why) {
      await loop.close(why === "restart");
      await (why === "leave" ? save(undefined) : writes.run(async () => {}));
      await loop.routed.removeAll(why === "restart");
    },
  };
}
