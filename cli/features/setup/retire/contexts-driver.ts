/** Keeps this computer's way to the cluster when the manager that it leads to is retired. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { selfId } from "../../../api/node-calls.ts";
import { asCliError } from "../../../base/exit.ts";
import { ApiClient, targetFrom } from "../../../connection/api-client.ts";
import { contextHosts, writeContext } from "../../../connection/docker-context.ts";
import { readKnownClusters, updateKnownClusters } from "../../../connection/known-clusters.ts";
import { type CliContext, warn } from "../../../context/context.ts";
import { isManager, isReady } from "../nodes.ts";
import { contextHostOf } from "../plan/context-name.ts";

export interface Detour {
  /** Goes to another manager than the retired one, if this computer knows one. */
  readonly context: CliContext;
  /** A line for the plan, or empty. */
  readonly text: string;
  /** Points docker's contexts at that manager. */
  begin(): Promise<void>;
  /** Forgets the node's ssh address. */
  end(): Promise<void>;
}

/** Returns the names of docker's contexts that lead to the node over ssh. */
export function contextsAt(context: CliContext, nodeId: string, isSelf: boolean): string[] {
  const login = readKnownClusters(process.env).machines[nodeId];
  const hosts = [login && contextHostOf(login), isSelf && context.api().target.name];
  return [...contextHosts(process.env)].flatMap(([name, host]) =>
    hosts.includes(host) && host.startsWith("ssh://") ? name : [],
  );
}

/** @param successorId the manager that is tried first */
export async function detourAround(
  context: CliContext,
  { ID }: ApiNode,
  successorId?: string,
): Promise<Detour> {
  const { env } = process;
  const isSelf = (await selfId(context)) === ID;
  const names = contextsAt(context, ID, isSelf);
  const next = isSelf || names.length > 0 ? await findManager(context, ID, successorId) : undefined;
  const lines = next
    ? names.map((name) => `The context "${name}" will lead to ${next.login}.\n`)
    : [];
  return {
    context: next && isSelf ? { ...context, api: () => next.api } : context,
    text: lines.join(""),
    begin: async () => {
      for (const name of names) if (next) await writeContext(name, contextHostOf(next.login), env);
    },
    end: async () => {
      await updateKnownClusters(env, ({ machines: { [ID]: _login, ...others }, ...known }) => ({
        ...known,
        machines: others,
      }));
      for (const name of next ? [] : names) {
        const update = `skep context update ${name} ssh://USER@HOST`;
        warn(context, `the context "${name}" leads to the retired node. Name a manager: ${update}`);
      }
    },
  };
}

/** Returns another manager that answers at its remembered address. */
async function findManager(
  context: CliContext,
  retiredId: string,
  successorId: string | undefined,
): Promise<{ readonly login: string; readonly api: ApiClient } | undefined> {
  const { signal } = context;
  const nodes = await context.api().call("/nodes", { signal });
  const logins = readKnownClusters(process.env).machines;
  const managers = nodes
    .filter((node) => isManager(node) && isReady(node))
    .sort((a, b) => Number(b.ID === successorId) - Number(a.ID === successorId));
  for (const { ID } of managers) {
    const login = logins[ID];
    if (ID === retiredId || login === undefined) continue;
    const api = new ApiClient(targetFrom(contextHostOf(login)));
    try {
      if ((await selfId({ ...context, api: () => api })) === ID) return { login, api };
      warn(context, `${login} is no longer the node ${ID}`);
    } catch (error) {
      const known = asCliError(error);
      if (known === undefined || signal.aborted) throw error;
      warn(context, known.message);
    }
  }
  return undefined;
}
