/** Filters networks as Docker does: names and ids match in part. */
import type { Network } from "../../shared/domain/objects.ts";
import { type Filters, refuse } from "../../shared/node/docker-query.ts";
import type { ReadTx } from "../store/types.ts";
import { allLabels, anyExact } from "./list-filters.ts";
import { isOn } from "./render-network.ts";

export const NETWORK_FILTERS = [
  "dangling",
  "driver",
  "id",
  "label",
  "name",
  "scope",
  "type",
] as const;

const WORDS: ReadonlyMap<string, readonly string[]> = new Map([
  ["scope", ["swarm", "global", "local"]],
  ["type", ["custom", "builtin"]],
  ["dangling", ["true", "false", "1", "0"]],
]);

export function checkNetworkFilters(filters: Filters): void {
  for (const [name, words] of WORDS) {
    for (const value of filters.get(name) ?? []) {
      if (words.includes(value)) continue;
      refuse(
        "filters",
        `invalid filter '${name}=${value.slice(0, 40)}': expected ${words.join(", ")}`,
      );
    }
  }
  const dangling = new Set((filters.get("dangling") ?? []).map(isTrue));
  if (dangling.size > 1) refuse("filters", "dangling: expected one of true, false");
}

function isTrue(value: string): boolean {
  return value === "true" || value === "1";
}

export function networkMatches(tx: ReadTx, filters: Filters, network: Network): boolean {
  const { spec } = network;
  return (
    anyPart(filters, "id", network.id) &&
    anyPart(filters, "name", spec.Name ?? "") &&
    anyExact(filters, "driver", spec.Driver ?? "overlay") &&
    anyExact(filters, "scope", "swarm") &&
    anyExact(filters, "type", "custom") &&
    allLabels(filters, "label", spec.Labels) &&
    danglingMatches(tx, filters, network)
  );
}

/** Docker matches patterns here. */
function anyPart(filters: Filters, name: string, value: string): boolean {
  const wanted = filters.get(name);
  return wanted === undefined || wanted.some((pattern) => matchesPart(pattern, value));
}

function matchesPart(pattern: string, value: string): boolean {
  const start = pattern.startsWith("^");
  const end = pattern.endsWith("$");
  const part = pattern.slice(start ? 1 : 0, end ? -1 : undefined);
  if (start && end) return value === part;
  if (start) return value.startsWith(part);
  return end ? value.endsWith(part) : value.includes(part);
}

function danglingMatches(tx: ReadTx, filters: Filters, network: Network): boolean {
  const [wanted] = filters.get("dangling") ?? [];
  if (wanted === undefined) return true;
  return isTrue(wanted) === !isUsed(tx, network);
}

function isUsed(tx: ReadTx, network: Network): boolean {
  for (const service of tx.all("service")) if (isOn(service, network)) return true;
  let used = false;
  tx.each("task", ({ networks, status }) => {
    used ||= status.state === "running" && networks.some((on) => on.networkId === network.id);
  });
  return used;
}
