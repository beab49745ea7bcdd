/** Reads and writes the settings that are labels of the cluster's spec. */
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import type { CliContext } from "../context/context.ts";

interface Swarm {
  readonly Version: { readonly Index: number };
  readonly Spec: SwarmSpec;
}

export function readSwarm(context: CliContext): Promise<Swarm> {
  return context.api().call<Swarm>("/swarm");
}

/** @param value undefined removes the label */
export async function setClusterLabel(
  context: CliContext,
  name: string,
  value: string | undefined,
): Promise<void> {
  const { Version, Spec } = await readSwarm(context);
  const { [name]: _old, ...others } = Spec.Labels ?? {};
  const body = { ...Spec, Labels: value === undefined ? others : { ...others, [name]: value } };
  const query = { version: Version.Index };
  await context.api().call("/swarm/update", { method: "POST", query, body });
}
