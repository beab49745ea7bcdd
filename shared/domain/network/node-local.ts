/**
 * Swarm networks that each node creates itself: `--scope swarm` with an engine's driver (bridge,
 * macvlan, ipvlan). The swarm allocates nothing on them.
 *
 * The id marks them, because a service's spec only has its networks' ids.
 */
import type { NetworkId } from "../../util/ids.ts";

export const NODE_LOCAL_DRIVERS: ReadonlySet<string> = new Set(["bridge", "macvlan", "ipvlan"]);

/** A team's stack has one for its tasks that name no network, in place of the engine's default bridge. */
export const STACK_BRIDGE = { Name: "skep-stack", Driver: "bridge" } as const;

const PREFIX = "local-";

export function nodeLocalId(id: string): NetworkId {
  return `${PREFIX}${id.slice(PREFIX.length)}` as NetworkId;
}

export function isNodeLocal(networkId: string): boolean {
  return networkId.startsWith(PREFIX);
}

/** An earlier network may have had the same name. */
export function nodeLocalEngineName(network: NodeLocalName): string {
  return `${network.name}.${network.id}`;
}

export interface NodeLocalName {
  readonly id: string;
  readonly name: string;
}

export function parseNodeLocalEngineName(text: string): NodeLocalName | undefined {
  const [, name, id] = /^(.+)\.(local-[0-9a-z]{19})$/.exec(text) ?? [];
  return name === undefined || id === undefined ? undefined : { id, name };
}
