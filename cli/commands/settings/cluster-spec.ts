/** Reads and writes the settings that are fields or labels of the cluster's spec. */
import type { KnownPath } from "../../../shared/contract/lookup.ts";
import type { SwarmSpec } from "../../../shared/domain/spec.ts";
import type { AnswerAt } from "../../connection/api-client.ts";
import type { CliContext } from "../../context/context.ts";

export type Get = <Path extends string>(
  path: KnownPath<"GET", Path>,
) => Promise<AnswerAt<"GET", Path>>;

/** @param rotations the flags of the query that renew a token or the unlock key */
export async function changeSpec(
  { api }: CliContext,
  change: (spec: SwarmSpec) => SwarmSpec,
  rotations: Readonly<Record<string, boolean>> = {},
): Promise<void> {
  const { Version, Spec } = await api().call("/swarm");
  const body = { ...Spec, ...change(Spec) };
  const query = { version: Version.Index, ...rotations };
  await api().call("/swarm/update", { method: "POST", query, body });
}

/** @param value undefined removes the label */
export function withLabel(name: string, value: string | undefined): (spec: SwarmSpec) => SwarmSpec {
  return ({ Labels: { [name]: _old, ...others } = {} }) => ({
    Labels: value === undefined ? others : { ...others, [name]: value },
  });
}
