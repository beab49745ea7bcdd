/** Reads the tasks of the services that a command waits for. */

import type { ApiTask } from "../../shared/domain/api/api-types.ts";
import { type CliContext, filtersQuery } from "../context/context.ts";
import type { MarkedTask } from "./rollout.ts";

/** The ids travel in the URL, whose length is limited. */
const SERVICES_A_REQUEST = 100;

/** The oldest comes first. */
export async function readTasks(
  { api, signal }: CliContext,
  ids: readonly string[],
  timeout: { readonly timeoutMs?: number } = {},
): Promise<MarkedTask[]> {
  const list = (filters: readonly string[]): Promise<readonly ApiTask[]> =>
    api().call("/tasks", { query: { filters: filtersQuery(filters) }, signal, ...timeout });
  const tasks: MarkedTask[] = [];
  for (let at = 0; at < ids.length; at += SERVICES_A_REQUEST) {
    const filters = ids.slice(at, at + SERVICES_A_REQUEST).map((id) => `service=${id}`);
    const all = await list(filters);
    const upToDate = new Set((await list([...filters, "_up-to-date=true"])).map(({ ID }) => ID));
    for (const task of all) tasks.push({ ...task, isUpToDate: upToDate.has(task.ID) });
  }
  return tasks.sort((a, b) => Date.parse(a.CreatedAt ?? "") - Date.parse(b.CreatedAt ?? ""));
}
