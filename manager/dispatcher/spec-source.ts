/** Encodes tasks' specs, once for all agents. */
import type { skep } from "../../proto/messages.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { isNodeLocal } from "../../shared/domain/network/node-local.ts";
import type { SpecRevision } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import type { NetworkId, SpecRevisionId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { networksOf } from "../allocator/needs.ts";
import type { ReadTx } from "../store/types.ts";
import { patternOf, recordOfVolume } from "../store/volume-patterns.ts";
import type { SourceSpec } from "./assignment-set.ts";

/** What agents need to create node-local networks. */
function nodeLocalNetworks(
  tx: ReadTx,
  spec: ServiceSpec,
): readonly skep.v1.NodeLocalNetwork.$Properties[] {
  return networksOf(spec).flatMap(({ Target = "" }) => {
    const network = isNodeLocal(Target) ? tx.get("network", Target as NetworkId) : undefined;
    return network === undefined ? [] : [{ id: network.id, specJson: jsonBytes(network.spec) }];
  });
}

/** Returns the indexes of the mounts whose volumes a team has claimed, and no admin has seen. */
function newVolumeMounts(tx: ReadTx, spec: ServiceSpec): number[] {
  return mountsOf(spec).flatMap(({ Type, Source = "" }, at) => {
    const name = Type === "volume" ? patternOf(Source, spec.Name) : undefined;
    const record = name ? recordOfVolume(tx, name) : undefined;
    return record?.isNew && !record.hasOptions ? at : [];
  });
}

export class SpecSource {
  readonly #logger: Logger;
  readonly #made = new WeakMap<SpecRevision, SourceSpec>();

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
    const guarded = service?.owner === undefined ? [] : newVolumeMounts(tx, spec);
    const isCurrent = (known?.wire.newVolumeMounts?.length ?? 0) === guarded.length;
    if (
      known !== undefined &&
      isCurrent &&
      (auth === undefined || known.wire.registryAuth === auth)
    )
      return known;
    const wire: skep.v1.AssignedSpec.$Properties = {
      id,
      specJson: jsonBytes(spec),
      serviceId,
      networks: [...nodeLocalNetworks(tx, spec)],
    };
    if (guarded.length > 0) wire.newVolumeMounts = guarded;
    if (auth !== undefined) wire.registryAuth = auth;
    const made = { spec, wire };
    this.#made.set(revision, made);
    return made;
  }
}
