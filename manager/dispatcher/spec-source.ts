/** Encodes tasks' specs, once for all agents. */

import type { skep } from "../../proto/messages.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { isHostImage } from "../../shared/domain/images/host-image.ts";
import { isNodeLocal, nodeLocalId, STACK_BRIDGE } from "../../shared/domain/network/node-local.ts";
import type { SpecRevision, Task } from "../../shared/domain/objects.ts";
import type { Mount, ServiceSpec } from "../../shared/domain/spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { mountsOf, withMounts } from "../../shared/domain/volumes/kept-mounts.ts";
import type { NetworkId, SpecRevisionId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { joinsIngress, networksOf } from "../allocator/needs.ts";
import type { ReadTx } from "../store/types.ts";
import { patternOf, recordOfVolume } from "../store/volume-patterns.ts";
import { recordNamesOf, volumeOwnerOn } from "../volumes/owner.ts";
import type { SourceSpec } from "./assignment-set.ts";

/**
 * What agents need to create node-local networks. An engine puts a container without a network on
 * its default bridge, among those of all stacks, so a team's stack has a bridge of its own.
 */
function nodeLocalNetworks(
  tx: ReadTx,
  spec: ServiceSpec,
  team: string | undefined,
): readonly skep.v1.NodeLocalNetwork.$Properties[] {
  if (team !== undefined && networksOf(spec).length === 0 && !joinsIngress(spec))
    return [{ id: nodeLocalId(team), specJson: jsonBytes(STACK_BRIDGE) }];
  return networksOf(spec).flatMap(({ Target = "" }) => {
    const network = isNodeLocal(Target) ? tx.get("network", Target as NetworkId) : undefined;
    return network === undefined ? [] : [{ id: network.id, specJson: jsonBytes(network.spec) }];
  });
}

/** With raw sockets, a task could pose as another stack's on the ingress network. Adding them takes a grant. */
function withoutRawSockets(spec: ServiceSpec): ServiceSpec {
  const container = spec.TaskTemplate?.ContainerSpec ?? {};
  const { CapabilityAdd = [], CapabilityDrop = [] } = container;
  const isSettled = [...CapabilityAdd, ...CapabilityDrop].some((one) =>
    /^(?:CAP_)?(?:ALL|NET_RAW)$/i.test(one),
  );
  if (isSettled || !joinsIngress(spec)) return spec;
  const ContainerSpec = { ...container, CapabilityDrop: [...CapabilityDrop, "CAP_NET_RAW"] };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

/** An engine copies the image's files into an empty volume, also through a read-only mount. */
function withoutFillingOthers(tx: ReadTx, spec: ServiceSpec, team: string): ServiceSpec {
  const isOthers = ({ Type, Source = "", ReadOnly }: Mount): boolean => {
    const name = Type === "volume" && ReadOnly ? patternOf(Source, spec.Name) : undefined;
    return name ? recordOfVolume(tx, name)?.owner !== team : false;
  };
  if (!mountsOf(spec).some(isOthers)) return spec;
  const mounts = mountsOf(spec).map((mount) =>
    isOthers(mount) ? { ...mount, VolumeOptions: { ...mount.VolumeOptions, NoCopy: true } } : mount,
  );
  return withMounts(spec, mounts);
}

/**
 * Returns the owners of a task's volumes, by the indexes of their mounts. An admin's own service
 * gets whatever has the name, and only marks a new volume for the team.
 */
export function volumeOwnersOf(tx: ReadTx, task: Task, spec: ServiceSpec): Uint8Array | undefined {
  if (tx.count("ownedVolume") === 0) return undefined;
  const isAdmins = tx.get("service", task.serviceId)?.owner === undefined;
  const owners = recordNamesOf(tx, task, spec).flatMap((name, at) => {
    const team = volumeOwnerOn(tx, name, task.nodeId);
    return team ? [[at, isAdmins ? { ...team, identities: [""] } : team]] : [];
  });
  return jsonBytes(Object.fromEntries(owners));
}

export class SpecSource {
  readonly #logger: Logger;
  readonly #made = new WeakMap<SpecRevision, SourceSpec & { readonly team: string | undefined }>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get(tx: ReadTx, id: SpecRevisionId): SourceSpec | undefined {
    const revision = tx.get("specRevision", id);
    if (revision === undefined) {
      this.#logger.error({ revision: id }, "a task names a spec that is not stored");
      return undefined;
    }
    const known = this.#made.get(revision);
    const service = tx.get("service", revision.serviceId);
    const auth =
      service?.specVersion === revision.specVersion
        ? service.registryAuth
        : service?.previousSpecVersion === revision.specVersion
          ? service.previousRegistryAuth
          : undefined;
    const { spec, serviceId } = revision;
    const team = isHostImage(imageOf(spec)) ? undefined : service?.owner;
    if (
      known !== undefined &&
      known.team === team &&
      (auth === undefined || known.wire.registryAuth === auth)
    )
      return known;
    const wire: skep.v1.AssignedSpec.$Properties = {
      id,
      specJson: jsonBytes(team ? withoutFillingOthers(tx, withoutRawSockets(spec), team) : spec),
      serviceId,
      networks: [...nodeLocalNetworks(tx, spec, team)],
    };
    if (auth !== undefined) wire.registryAuth = auth;
    const made = { spec, wire, team };
    this.#made.set(revision, made);
    return made;
  }
}
