/** Reads and writes the settings that are fields or labels of the cluster's spec. */
import type { KnownPath } from "../../../shared/contract/lookup.ts";
import type { SwarmSpec } from "../../../shared/domain/spec.ts";
import { type LogLimitSetting, logLimitOf } from "../../../shared/domain/specs/log-limit.ts";
import type { AnswerAt } from "../../connection/api-client.ts";
import type { CliContext } from "../../context/context.ts";

export type Get = <Path extends string>(
  path: KnownPath<"GET", Path>,
) => Promise<AnswerAt<"GET", Path>>;

/** Returns the spec that it has sent. */
export async function changeSpec(
  { api }: CliContext,
  change: (spec: SwarmSpec) => SwarmSpec,
): Promise<SwarmSpec> {
  const { Version, Spec } = await api().call("/swarm");
  const body = { ...Spec, ...change(Spec) };
  await api().call("/swarm/update", { method: "POST", query: { version: Version.Index }, body });
  return body;
}

/** @param value undefined removes the label */
export function withLabel(name: string, value: string | undefined): (spec: SwarmSpec) => SwarmSpec {
  return ({ Labels: { [name]: _old, ...others } = {} }) => ({
    Labels: value === undefined ? others : { ...others, [name]: value },
  });
}

/** What the change leaves out stays, but any change ends `Off`. */
export function withLogLimit(change: LogLimitSetting | "default"): (spec: SwarmSpec) => SwarmSpec {
  return ({ TaskDefaults }) => {
    const { Off: _, ...kept } = TaskDefaults?.LogLimit ?? {};
    const LogLimit = change === "default" ? {} : { ...kept, ...change };
    return { TaskDefaults: { ...TaskDefaults, LogLimit } };
  };
}

export function logLimitText({ TaskDefaults }: SwarmSpec): string {
  const limit = logLimitOf(TaskDefaults?.LogLimit);
  if (limit === undefined) return "off";
  const text = `${limit.maxFiles} ${limit.maxFiles === 1 ? "file" : "files"} of ${limit.maxSize}`;
  const hasDriver = Boolean(TaskDefaults?.LogDriver?.Name);
  return hasDriver ? `${text}, but the cluster's default log driver comes first` : text;
}
