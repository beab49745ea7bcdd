/** Asks the engine and the machine about a Docker Swarm. Changes nothing. */
import { basename } from "node:path";
import type { DockerSwarm } from "../../shared/domain/network/beside-swarm.ts";
import { NEVER } from "../../shared/node/abort-with.ts";
import { readFileIfAny } from "../../shared/node/atomic-file.ts";
import { hostNetworks } from "../../shared/node/host-networks.ts";
import type { SkepdConfig } from "../config/config-schema.ts";
import { EngineClient } from "../engine/client-driver.ts";
import { NetCommands } from "../network/kernel/commands/commands-driver.ts";
import type { LinkView } from "../network/kernel/commands/links.ts";
import type { EntryOptions } from "../node/entry-driver.ts";
import type { Runtime } from "../runtime/runtime.ts";
import {
  dockerSwarmOf,
  type EngineNetwork,
  isInSwarm,
  isOverlay,
  type SwarmInfo,
} from "./docker-swarm.ts";

/** Only a node with a container engine can be beside a Swarm. */
export function engineOptions(config: SkepdConfig, runtime: Runtime): Pick<EntryOptions, "engine"> {
  if (runtime.name !== "docker") return {};
  const ports = { raftPort: Number(config.raftPort), wireguardPort: Number(config.wireguardPort) };
  return { engine: { findSwarm: () => findDockerSwarm(config.engine), ...ports } };
}

/** Undefined if the engine is in no Swarm. */
async function findDockerSwarm(engine: string): Promise<DockerSwarm | undefined> {
  using client = new EngineClient(engine);
  const { Swarm: info } = await client.call<{ Swarm?: SwarmInfo }>("GET", "/info", {}, NEVER);
  if (!info || !isInSwarm(info)) return undefined;
  const networks = await client.call<readonly EngineNetwork[]>("GET", "/networks", {}, NEVER);
  return dockerSwarmOf({
    info,
    networks,
    vxlanPort: await vxlanPort(networks.filter(isOverlay)),
    hostPorts: await boundPorts(),
    hostSubnets: hostNetworks(),
  });
}

/** The engine keeps an overlay's device in a namespace that is named EPOCH-START_OF_ITS_ID. */
async function vxlanPort(overlays: readonly EngineNetwork[]): Promise<number | undefined> {
  const mounts = (await readFileIfAny("/proc/self/mounts")) ?? "";
  for (const [, path = ""] of mounts.matchAll(/^nsfs (\S+) nsfs /gm)) {
    const [, idStart] = /^\d+-(\w+)$/.exec(basename(path)) ?? [];
    if (idStart === undefined || !overlays.some(({ Id }) => Id.startsWith(idStart))) continue;
    const inside = new NetCommands(["nsenter", `--net=${path}`]);
    const show = ["-d", "link", "show", "type", "vxlan"];
    const links = await inside.listIfAny<LinkView>("ip", show, NEVER);
    const [port] = links.flatMap(({ linkinfo }) => linkinfo?.info_data?.port ?? []);
    if (port !== undefined) return port;
  }
  return undefined;
}

async function boundPorts(): Promise<readonly number[]> {
  const files = ["tcp", "tcp6", "udp", "udp6"].map((name) => readFileIfAny(`/proc/net/${name}`));
  const sockets = (await Promise.all(files)).join("\n").matchAll(/^ *\d+: \w+:(\w{4}) 0+:0000 /gm);
  return [...new Set([...sockets].map(([, port = ""]) => Number.parseInt(port, 16)))];
}
