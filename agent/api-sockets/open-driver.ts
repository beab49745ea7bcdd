/** Connects the sockets of tasks to skepd's own API and to the managers. */
import type { Server } from "node:http";
import { resolve } from "node:path";
import type { Clock } from "../../shared/clock.ts";
import type { Logger } from "../../shared/logger.ts";
import type { SkepdConfig } from "../config/config-schema.ts";
import { parseEngineAddress } from "../engine/address.ts";
import { socketGroup } from "../host-driver.ts";
import type { JoinedNode } from "../node/lifecycle.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { ManagerReads } from "./manager-reads-driver.ts";
import type { HostPaths } from "./plan-socket.ts";
import { createReadServer } from "./read-server.ts";
import { TaskSockets } from "./task-sockets-driver.ts";

export interface OpenOptions {
  readonly config: SkepdConfig;
  readonly hostname: string;
  readonly runtime: Pick<Runtime, "name">;
  readonly createApi: () => Server;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Returns undefined for the fake runtime, whose tasks mount nothing. */
export async function openTaskSockets(
  options: OpenOptions,
  membership: JoinedNode,
  signal: AbortSignal,
): Promise<TaskSockets | undefined> {
  const { config, hostname, runtime, clock } = options;
  if (runtime.name === "fake") return undefined;
  const { nodeId, identity } = membership;
  const managers = (): readonly string[] => membership.managers().map(({ addr }) => addr);
  const reads = new ManagerReads({ identity, managers, clock }, signal);
  const sockets = new TaskSockets({
    host: hostPathsOf(options),
    owner: () => ({ uid: process.getuid?.() ?? 0, gid: socketGroup(config), mode: 0o660 }),
    createServer: (kind) =>
      kind === "full" ? options.createApi() : createReadServer({ nodeId, hostname, reads }),
    clock,
    logger: options.logger.child({ part: "sockets" }),
  });
  await sockets.restore();
  return sockets;
}

function hostPathsOf({ config, runtime }: OpenOptions): HostPaths {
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
