/** Asks the cluster what the conversion of a project depends on. */

import type { ApiVolume } from "../../../../shared/domain/api/api-types.ts";
import type { FoundVolumes } from "../../../../shared/domain/api/stack.ts";
import { GPU } from "../../../../shared/domain/devices/node-devices.ts";
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { nodeFrom } from "../../../../shared/domain/specs/api-node.ts";
import { isLocalDriver } from "../../../../shared/domain/volumes/local-volumes.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { isLimited } from "../../../api/is-limited.ts";
import { refuseTooOld } from "../../../api/node-versions.ts";
import { type CliContext, filtersQuery } from "../../../context/context.ts";
import { networkKeysOf, PREDEFINED } from "../../../project/convert/networks.ts";
import { type ClusterFacts, fullName } from "../../../project/convert/scope.ts";
import type { Project } from "../../../project/read/model.ts";
import type { Remark } from "../../../project/remark.ts";
import { importHelper } from "../../volumes/import-driver.ts";
import { existingVolumes, unlocatedVolumes, volumeNamesOf } from "./existing-volumes.ts";

async function runningSpecs(context: CliContext, stack: string): Promise<readonly ServiceSpec[]> {
  const query = { filters: filtersQuery([`label=${STACK_LABEL}=${stack}`]) };
  const services = await context.api().call("/services", { query, signal: context.signal });
  return services.map(({ Spec }) => Spec);
}

export async function clusterFacts(context: CliContext, stack: string): Promise<ClusterFacts> {
  const [nodes, limited, running] = await Promise.all([
    context.api().call("/nodes", { signal: context.signal }),
    isLimited(context),
    runningSpecs(context, stack),
  ]);
  refuseTooOld(nodes);
  return {
    nodes: nodes.map(({ Description: { Platform, Resources, Devices } = {} }) => ({
      architecture: Platform?.Architecture ?? "",
      devices: Devices && {
        paths: Devices.Paths,
        unlistedFolders: Devices.UnlistedFolders,
        cdi: Devices.CDI,
        missingPaths: [],
        runtimes: [],
        hasCdi: true,
      },
      hasGpu: (Resources?.GenericResources ?? []).some(
        (one) => (one.NamedResourceSpec ?? one.DiscreteResourceSpec)?.Kind?.toLowerCase() === GPU,
      ),
    })),
    running,
    isLimited: limited,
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
  const networks = await context.api().call("/networks", { signal: context.signal });
  return external.flatMap((key): readonly Remark[] => {
    const name = fullName(project, key, project.networks?.[key]);
    const found = networks.filter(({ Name }) => Name === name);
    if (PREDEFINED.includes(name) || found.some(({ Scope }) => Scope === "swarm")) return [];
    const create = sh`docker network create --driver overlay --attachable ${name}`;
    const replace = `${sh`docker network rm ${name}`} && ${create}`;
    const message =
      found.length === 0
        ? `the cluster has no network ${name}. Make it: ${create}`
        : `${name} reaches only the containers of one machine. Replace it: ${replace}`;
    return [{ verdict: "refused", path: ["networks", key, "external"], message }];
  });
}

export async function findVolumes(
  context: CliContext,
  project: Project,
  services: readonly ServiceSpec[],
  cluster: Pick<ClusterFacts, "isLimited">,
  sharesVolumes: boolean,
): Promise<{ readonly found?: FoundVolumes; readonly remarks: readonly Remark[] }> {
  const mounted = new Set(services.flatMap(volumeNamesOf));
  if (project.volumes === undefined && mounted.size === 0) return { remarks: [] };
  const api = context.api();
  const { signal } = context;
  const [info, all, homes] = await Promise.all([
    api.call("/info", { signal }),
    api.call("/services", { signal }),
    api.call("/skep/v1/volumes", { signal }),
  ]);
  const known = new Set([
    ...homes.map(({ Name }) => Name),
    ...all.flatMap(({ Spec }) => volumeNamesOf(Spec)),
  ]);
  if (cluster.isLimited) return { remarks: unlocatedVolumes({ project, services, known }) };
  const [node, onNode] = await Promise.all([
    api.call(`/nodes/${info.Swarm.NodeID}`, { signal }).then(nodeFrom),
    engineVolumes(context),
  ]);
  const { names, remarks } = existingVolumes({
    project,
    services,
    node,
    onNode,
    known,
    sharesVolumes,
  });
  const torn: Remark[] = [];
  for (const name of [...mounted].filter((one) => onNode.has(one) && !known.has(one))) {
    if ((await api.find(`/containers/${importHelper(name)}/json`)) === undefined) continue;
    const next = "Wait for it, or run `skep volume import` again";
    const message = `the import into the volume ${name} has not ended. ${next}`;
    torn.push({ verdict: "refused", path: [], message });
  }
  const found = names.length > 0 && { found: { NodeID: node.id, Names: names } };
  return { ...found, remarks: [...remarks, ...torn] };
}

/** A manager without an engine has no volumes to list. */
async function engineVolumes({ api, signal }: CliContext): Promise<ReadonlyMap<string, boolean>> {
  try {
    const { Volumes } = await api().call<{ readonly Volumes: readonly ApiVolume[] | null }>(
      "/volumes",
      { signal },
    );
    return new Map(
      Volumes?.map(({ Name, Driver, Options }) => [Name, isLocalDriver(Driver, Options ?? {})]),
    );
  } catch (error) {
    if (isBecause(error, "no-engine")) return new Map();
    throw error;
  }
}
