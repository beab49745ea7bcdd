/**
 * Decides which servers a visitor's cookie can name. Each backend of a sticky site has these
 * entries in the map `pins`, where TASK is a hash that every edge computes alike:
 *
 *     SERVER/BACKEND     SITE.VERSION.TASK   the cookie that the server's answers set
 *     TASK/BACKEND       SERVER
 *     N/VERSION/BACKEND  SERVER              while a canary waits: each server of the version
 *     VERSION/BACKEND    COUNT               and their number
 */
import { createHash } from "node:crypto";
import type { SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { addEntry, type Command, removeEntry, setEntry } from "./haproxy/commands.ts";

export type Pins = ReadonlyMap<string, string>;

/** Visitors see these tags, and need not learn the cluster's ids. */
export const tagOf = (id: ServiceId | TaskId): string =>
  createHash("sha256").update(id).digest("hex").slice(0, 12);

/** @param servers are those in the balance */
export function pinsOf(
  backend: string,
  serviceId: ServiceId,
  servers: readonly { readonly name: string; readonly taskId: TaskId }[],
  newVersion: SiteOrder["newVersion"],
): Pins {
  const [site, newTasks] = [tagOf(serviceId), new Set(newVersion?.tasks)];
  const versionOf = ({ taskId }: { readonly taskId: TaskId }): string =>
    newVersion === undefined ? "0" : `${newTasks.has(taskId) ? "b" : "a"}${newVersion.after}`;
  const pins = new Map<string, string>();
  for (const [version, alike] of Map.groupBy(servers, versionOf)) {
    for (const [at, { name, taskId }] of alike.entries()) {
      const task = tagOf(taskId);
      pins.set(`${task}/${backend}`, name).set(`${name}/${backend}`, `${site}.${version}.${task}`);
      if (newVersion !== undefined) pins.set(`${at}/${version}/${backend}`, name);
    }
    if (newVersion !== undefined) pins.set(`${version}/${backend}`, String(alike.length));
  }
  return pins;
}

export function pinsByBackend(all: Pins): ReadonlyMap<string, Pins> {
  const groups = Map.groupBy(all, ([key]) => key.slice(key.lastIndexOf("/") + 1));
  return new Map([...groups].map(([backend, entries]) => [backend, new Map(entries)]));
}

/** A version's count changes after its new entries have come, and before its old ones go. */
export function planPins(wanted: Pins, observed: Pins): readonly Command[] {
  const put = [...wanted].flatMap(([key, value]) => {
    if (observed.get(key) === value) return [];
    return [(observed.has(key) ? setEntry : addEntry)("pins", key, value)];
  });
  const gone = [...observed.keys()].filter((key) => !wanted.has(key));
  return [...put, ...gone.map((key) => removeEntry("pins", key))];
}
