/**
 * Warns of options that some nodes run a task without. They protect nothing, and stored
 * services that have them must keep running, so the agent cannot reject them like the others.
 */
import type { NodeDescription } from "../../shared/domain/objects.ts";
import type { ContainerSpec, ServiceSpec, TaskSpec } from "../../shared/domain/spec.ts";
import type { ReadTx } from "../store/types.ts";

interface Nodes {
  readonly have: string;
  readonly include: (node: NodeDescription) => boolean;
}

const OLD_ENGINE: Nodes = {
  have: "an engine before Docker 25",
  include: ({ runtime, engineVersion }) => runtime === "docker" && /^2[0-4]\./.test(engineVersion),
};
const NO_ENGINE: Nodes = { have: "no engine", include: ({ runtime }) => runtime === "process" };
const NO_ROOT: Nodes = {
  have: "no engine and a skepd that is not root",
  include: ({ runtime, engineLabels }) =>
    runtime === "process" && engineLabels["skep.isolation"] === "none",
};

type IsSet = (container: ContainerSpec, task: TaskSpec) => unknown;

const OPTIONS: readonly (readonly [option: string, isSet: IsSet, ignoredBy: Nodes])[] = [
  ["--health-start-interval", ({ Healthcheck }) => Healthcheck?.StartInterval, OLD_ENGINE],
  ["stdin_open", ({ OpenStdin }) => OpenStdin, NO_ENGINE],
  ["--dns-search", ({ DNSConfig }) => DNSConfig?.Search?.length, NO_ENGINE],
  ["--dns-option", ({ DNSConfig }) => DNSConfig?.Options?.length, NO_ENGINE],
  ["--memory-swappiness", (_, { Resources }) => (Resources?.MemorySwappiness ?? -1) > 0, NO_ENGINE],
  ["--init", ({ Init }) => Init, NO_ROOT],
  ["--oom-score-adj", ({ OomScoreAdj }) => OomScoreAdj, NO_ROOT],
];

/** Only for options that the request adds. */
export function ignoredOptionWarnings(
  tx: ReadTx,
  { TaskTemplate: task = {} }: ServiceSpec,
  { TaskTemplate: stored = {} }: ServiceSpec = {},
): readonly string[] {
  const isProcess = /^host(?:[:@]|$)/.test(task.ContainerSpec?.Image ?? "");
  return OPTIONS.flatMap(([option, isSet, { have, include }]) => {
    if (!isSet(task.ContainerSpec ?? {}, task) || isSet(stored.ContainerSpec ?? {}, stored)) {
      return [];
    }
    const isIgnored = [...tx.all("node")].some(
      ({ description: node }) =>
        node && (node.runtime === "process") === isProcess && include(node),
    );
    return isIgnored ? [`${option} has no effect on this cluster's nodes with ${have}`] : [];
  });
}
