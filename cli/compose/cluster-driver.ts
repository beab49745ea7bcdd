/** Asks the cluster what the conversion of a project depends on. */
import { STACK_LABEL } from "../../shared/domain/service-labels.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { BASE_LEVEL } from "../../shared/feature-level.ts";
import type { ApiNode, ApiService } from "../commands/api-types.ts";
import { type CliContext, filtersQuery } from "../context.ts";
import { networkKeysOf, PREDEFINED } from "./convert/networks.ts";
import { type ClusterFacts, fullName } from "./convert/scope.ts";
import type { Project } from "./project/model.ts";
import type { Remark } from "./remark.ts";

interface ApiNetwork {
  readonly Name: string;
  readonly Scope: string;
}

export async function runningSpecs(
  context: CliContext,
  stack: string,
): Promise<readonly ServiceSpec[]> {
  const query = { filters: filtersQuery([`label=${STACK_LABEL}=${stack}`]) };
  const services = await context
    .api()
    .call<readonly ApiService[]>("/services", { query, signal: context.signal });
  return services.map(({ Spec }) => Spec);
}

export async function clusterFacts(context: CliContext, stack: string): Promise<ClusterFacts> {
  const nodes = await context.api().call<readonly ApiNode[]>("/nodes", { signal: context.signal });
  const managers = nodes.filter(({ ManagerStatus }) => ManagerStatus !== undefined);
  return {
    level: Math.min(...managers.map(({ FeatureLevel = BASE_LEVEL }) => FeatureLevel)),
    nodes: nodes.map(({ Description: { Platform, Resources } = {} }) => ({
      architecture: Platform?.Architecture ?? "",
      hasGpu: (Resources?.GenericResources ?? []).some(
        (one) => (one.NamedResourceSpec ?? one.DiscreteResourceSpec)?.Kind?.toLowerCase() === "gpu",
      ),
    })),
    running: await runningSpecs(context, stack),
  };
}

/** Refuses each external network that is missing, or that only one machine's engine has. */
export async function externalNetworkRemarks(
  context: CliContext,
  project: Project,
): Promise<readonly Remark[]> {
  const used = new Set(Object.values(project.services ?? {}).flatMap(networkKeysOf));
  const external = [...used].filter((key) => project.networks?.[key]?.external === true);
  if (external.length === 0) return [];
  const networks = await context
    .api()
    .call<readonly ApiNetwork[]>("/networks", { signal: context.signal });
  return external.flatMap((key): readonly Remark[] => {
    const name = fullName(project, key, project.networks?.[key]);
    const found = networks.filter(({ Name }) => Name === name);
    if (PREDEFINED.includes(name) || found.some(({ Scope }) => Scope === "swarm")) return [];
    const create = `docker network create --driver overlay --attachable ${name}`;
    const message =
      found.length === 0
        ? `the cluster has no network ${name}. Make it: ${create}`
        : `${name} reaches only the containers of one machine. Replace it: docker network rm ${name} && ${create}`;
    return [{ verdict: "refused", path: ["networks", key, "external"], message }];
  });
}
