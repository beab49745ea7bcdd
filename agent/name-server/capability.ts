/** Serves the cluster's names to containers, on the agent that owns the network host. */

import { BLOCKED_HOSTS_TOPIC } from "../../shared/features/previews/open-hosts.ts";
import { every } from "../../shared/util/clock.ts";
import type { Capability, ContainerHooks } from "../capability/capability.ts";
import { checkedNames, isUp } from "../network/own-service.ts";
import { BlockedHostLog } from "./blocked-hosts.ts";
import { currentRows } from "./current-rows.ts";
import { nameServerFindings } from "./findings.ts";
import { plainAddress } from "./name-index.ts";
import { NameServer } from "./name-server-driver.ts";

const CHECK_MS = 10_000;

export const nameServer: Capability = {
  name: "names",
  start({ kernel, membership, model, session, clock, logger }) {
    if (kernel === undefined) return undefined;
    const { report } = session.topics.follow(BLOCKED_HOSTS_TOPIC, () => {});
    const blocked = new BlockedHostLog(clock, report);
    const { nodeId } = membership;
    const server = new NameServer({ kernel, nodeId, model, blocked, clock, logger });
    const ownership = kernel.onOwned((owned) => (owned ? server.start() : void server.stop()));
    const checks = every(clock, CHECK_MS, () => server.check());
    return {
      // The server drops a task's names before the kernel drops its rules for that task.
      beforeApply({ members }) {
        const leaving = members.filter(({ before, after }) => isUp(before) && !after?.ready);
        if (leaving.length === 0) return;
        server.apply(currentRows(model, { networks: [], services: [], members: leaving }));
      },
      // New names wait until the kernel can reach their addresses.
      apply(change) {
        if (change.networks.length + change.services.length + change.members.length === 0) return;
        server.apply(currentRows(model, change));
      },
      containers: containerHooks(server),
      diagnose: ({ asked }) => nameServerFindings(server.status, asked.length > 0),
      async stop(why) {
        checks.cancel();
        blocked.close();
        ownership.close();
        if (why === "leave") await server.stop();
        else server.release();
      },
    };
  },
};

/** Tells the server about its clients. The server delays their answers until `started`, briefly. */
function containerHooks(server: NameServer): ContainerHooks {
  return {
    attached({ task, spec }, { networks }) {
      if (networks.length === 0) return;
      server.tell(task.id, {
        addresses: networks
          .flatMap(({ ipv4 = "", ipv6 = "" }) => [ipv4, ipv6])
          .filter((address) => address !== "")
          .map(plainAddress),
        resolvers: spec.TaskTemplate?.ContainerSpec?.DNSConfig?.Nameservers ?? [],
        checkedNames: checkedNames(spec),
      });
    },
    beside: (taskId, beside) => server.tell(taskId, { beside }),
    started: (taskId) => server.tell(taskId, { programmed: true }),
    released: (taskId) => server.gone(taskId),
  };
}
