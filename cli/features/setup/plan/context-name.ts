/** Chooses the docker context through which this computer reaches the cluster. */
import { SKEPD_SOCKET } from "../../../connection/docker-context.ts";
import type { MachinePlan } from "./plan.ts";

export interface ContextPlan {
  readonly name: string;
  /** The manager that it leads to. */
  readonly login: string;
  readonly host: string;
  readonly exists: boolean;
}

const DEFAULT_NAME = "skep";

/** Docker's rule. */
export function isContextName(name: string): boolean {
  return /^[a-z\d][\w.+-]+$/i.test(name) && name !== "default";
}

/** With the path, `docker` reaches skepd and not the engine. */
export function contextHostOf(login: string): string {
  return `ssh://${login}${SKEPD_SOCKET}`;
}

/**
 * Keeps a context that leads to one of the managers. Returns undefined if `name` is another
 * context's.
 * @param contexts the host of each context, by its name
 */
export function chooseContext(
  managers: readonly Pick<MachinePlan, "login">[],
  contexts: ReadonlyMap<string, string>,
  name: string | undefined,
): ContextPlan | undefined {
  for (const { login } of managers) {
    const host = contextHostOf(login);
    const found = [...contexts].find((one) => one[1] === host && (name ?? one[0]) === one[0]);
    if (found !== undefined) return { name: found[0], login, host, exists: true };
  }
  if (name !== undefined && contexts.has(name)) return undefined;
  let free = name ?? DEFAULT_NAME;
  for (let number = 2; contexts.has(free); number++) free = `${DEFAULT_NAME}-${number}`;
  const login = managers[0]?.login ?? "";
  return { name: free, login, host: contextHostOf(login), exists: false };
}
