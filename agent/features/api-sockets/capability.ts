/** Connects the sockets of tasks to skepd's own API and to the managers. */
import type { Server } from "node:http";
import { resolve } from "node:path";
import type { Capability, CapabilityNode } from "../../capability/capability.ts";
import { socketGroup } from "../../config/config-driver.ts";
import { parseEngineAddress } from "../../engine/address.ts";
import { ManagerReads } from "./manager-reads-driver.ts";
import { createMonitorServer } from "./monitor-server.ts";
import type { HostPaths } from "./plan-socket.ts";
import { createReadServer } from "./read-server.ts";
import { TaskSockets } from "./task-sockets-driver.ts";

/** @param createApi returns a server of skepd's Docker API that does not listen yet */
export function taskSockets(createApi: () => Server): Capability {
  return {
    name: "sockets",
    async start(node) {
      const { config, hostname, membership, runtime, clock, logger, signal } = node;
      // The fake runtime's tasks mount nothing.
      if (runtime.name === "fake") return undefined;
      const { nodeId, identity } = membership;
      const managers = (): readonly string[] => membership.managers().map(({ addr }) => addr);
      const reads = new ManagerReads({ identity, managers, clock }, signal);
      const sockets = new TaskSockets({
        host: hostPathsOf(node),
        owner: () => ({ uid: process.getuid?.() ?? 0, gid: socketGroup(config), mode: 0o660 }),
        createServer: (kind) => {
          if (kind === "read") return createReadServer({ nodeId, hostname, reads });
          return kind === "monitor" ? createMonitorServer(createApi()) : createApi();
        },
        clock,
        logger,
      });
      await sockets.restore();
      return { tasks: sockets, stop: () => sockets.close() };
    },
  };
}

function hostPathsOf({ config, runtime }: CapabilityNode): HostPaths {
  const paths = {
    own: config.hosts
      .flatMap((host) => /^unix:\/\/(.+)$/.exec(host)?.[1] ?? [])
      .map((path) => resolve(path)),
    execRoot: resolve(config.execRoot),
  };
  if (runtime.name === "process") return { ...paths, runtime: "process", engine: undefined };
  const address = parseEngineAddress(config.engine);
  return address.kind === "unix"
    ? { ...paths, runtime: "local", engine: address.path }
    : { ...paths, runtime: "remote", engine: undefined };
}
