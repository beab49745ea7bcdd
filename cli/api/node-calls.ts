/** Reads and changes one node. */

import type { BodyOf } from "../../shared/contract/lookup.ts";
import type { ApiNode } from "../../shared/domain/api/api-types.ts";
import type { CliContext } from "../context/context.ts";

/** Only a call with `cancel` ends at Ctrl-C, since a command may have to undo its change then. */
type Caller = Pick<CliContext, "api"> & { readonly cancel?: AbortSignal };

/** Empty for the cluster itself. */
export type Prefix = "" | `/skep/v1/plans/${string}/docker`;

const cancelOf = ({ cancel }: Caller): { signal?: AbortSignal } =>
  cancel ? { signal: cancel } : {};

export async function selfId(context: Caller): Promise<string> {
  const info = await context.api().call("/info");
  return info.Swarm.NodeID;
}

/** @param prefix of the paths of a plan */
export async function getNode(
  context: Caller,
  name: string,
  prefix: Prefix = "",
): Promise<ApiNode> {
  const id = name === "self" ? await selfId(context) : name;
  return context.api().call(`${prefix}/nodes/${encodeURIComponent(id)}`, cancelOf(context));
}

export async function updateNode(
  context: Caller,
  name: string,
  change: (spec: ApiNode["Spec"]) => BodyOf<"POST /nodes/:id/update">,
  prefix: Prefix = "",
): Promise<void> {
  const node = await getNode(context, name, prefix);
  await context.api().call(`${prefix}/nodes/${node.ID}/update`, {
    method: "POST",
    query: { version: node.Version.Index },
    body: change(node.Spec),
    ...cancelOf(context),
  });
}
