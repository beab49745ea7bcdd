/** Why the managers give a task no address or no node. */

import { formatTrimmedBytes } from "../../util/size.ts";
import { describeDependencies } from "../labels/after-labels.ts";
import type { Dependency } from "../labels/start-condition.ts";
import { HELD_REASON } from "../specs/migration-stage.ts";
import { followedBy, type WordsTable } from "./words-table.ts";

/** By the scheduler's filter. `#` stands for "1 node" or "3 nodes". Up to `volumes` they are Swarm's. */
const REFUSALS = {
  ready: "# not available for new tasks",
  resources: "insufficient resources on #",
  plugins: "missing plugin on #",
  constraints: "scheduling constraints not satisfied on #",
  platform: "unsupported platform on #",
  hostPort: "host-mode port already in use on #",
  maxReplicas: "max replicas per node limit exceed",
  volumes: "cannot fulfill requested CSI volume mounts on #",
  runtime: "runtime cannot run this image on #",
  networks: "cluster networks are unavailable on #",
  address: "no address for the cluster's networks on #",
  encryption: "encrypted networks need WireGuard, missing on #",
  /** No filter has this name, but tasks of earlier releases have stored it. */
  level: "Skep is too old for this task on #",
  container: "devices and engine options need a container engine, missing on #",
  devices: "missing device, GPU or runtime on #",
  memory: "insufficient memory on #",
} as const;

export type FilterName = keyof typeof REFUSALS;

export interface NodeRefusal {
  readonly filter: FilterName;
  /** How many nodes the filter refuses. Swarm's words for `maxReplicas` do not tell that. */
  readonly nodes?: number;
}

export interface MissingMemory {
  readonly neededBytes: number;
  /** On the node that has the most room. */
  readonly missingBytes: number;
}

export type PlacementReason =
  /** The most frequent refusal is first. */
  | {
      readonly kind: "no-node";
      readonly refusals: readonly NodeRefusal[];
      /** Set if some nodes lack only measured room. */
      readonly memory?: MissingMemory;
    }
  /** The task was made for one node, as a global service's is. */
  | { readonly kind: "node-refuses"; readonly refusals: readonly NodeRefusal[] }
  | { readonly kind: "no-address"; readonly network: string; readonly networkName: string }
  | {
      readonly kind: "address-in-use";
      readonly address: string;
      readonly networkName: string;
      /** The id and the full name of the task that has the address. */
      readonly task?: string;
      readonly taskName?: string;
    }
  | { readonly kind: "services"; readonly dependencies: readonly Dependency[] }
  | { readonly kind: "migration" };

export function refusalsText(refusals: readonly NodeRefusal[]): string {
  return refusals
    .map(({ filter, nodes }) =>
      REFUSALS[filter].replace("#", nodes === 1 ? "1 node" : `${nodes} nodes`),
    )
    .join("; ");
}

export function missingMemoryText({ neededBytes, missingBytes }: MissingMemory): string {
  const [needed, missing] = [neededBytes, missingBytes].map(formatTrimmedBytes);
  return `it needs ${needed}, and the node with the most free memory lacks ${missing}`;
}

export const PLACEMENT_WORDS: WordsTable<PlacementReason> = {
  "no-node": ({ refusals, memory }) =>
    followedBy(
      `no suitable node${refusals.length === 0 ? "" : ` (${refusalsText(refusals)})`}`,
      ": ",
      memory && missingMemoryText(memory),
    ),
  "node-refuses": ({ refusals }) => refusalsText(refusals),
  "no-address": ({ network, networkName }) =>
    `no available IPs on network ${networkName} (${network})`,
  "address-in-use": ({ address, networkName, taskName }) =>
    followedBy(`address ${address} is in use on network ${networkName}`, " by task ", taskName),
  services: ({ dependencies }, remarks) =>
    followedBy(describeDependencies(dependencies), "; ", remarks),
  migration: () => HELD_REASON,
};
