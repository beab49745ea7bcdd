/** Reads and changes one node. */

import type { ApiInfo, ApiNode } from "../../shared/domain/api/api-types.ts";
import type { CliContext } from "../context/context.ts";

export async function selfId(context: CliContext): Promise<string> {
  const info = await context.api().call<ApiInfo>("/info");
  return info.Swarm.NodeID;
}

export async function getNode(context: CliContext, name: string): Promise<ApiNode> {
  const id = name === "self" ? await selfId(context) : name;
  return context.api().call<ApiNode>(`/nodes/${encodeURIComponent(id)}`);
}

export async function updateNode(
  context: CliContext,
  name: string,
  change: (spec: ApiNode["Spec"]) => object,
): Promise<void> {
  const node = await getNode(context, name);
  await context.api().call(`/nodes/${node.ID}/update`, {
    method: "POST",
    query: { version: node.Version.Index },
    body: change(node.Spec),
  });
}
