/** Creates a service that starts no task, or replaces the spec of one that is still held. */

import type { Migration, Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { HELD_REASON, isHeldForMigration } from "../../../shared/domain/specs/migration-stage.ts";
import {
  anything,
  boolean,
  conform,
  object,
  refuse,
  show,
  string,
} from "../../../shared/util/document.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { ClusterAct } from "../../api/action.ts";
import { completeSpec, labelsOf, type ManagerFeature } from "../../api/feature.ts";
import { NO_BYTES, type UpdateRequest } from "../../api/requests.ts";
import { resolveNetworks } from "../../control/service-references.ts";
import { parseServiceSpec } from "../../control/service-spec.ts";
import { createService, updateService } from "../../control/service-writes.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx } from "../../store/types.ts";

const HELD = object({
  Spec: anything,
  SwarmID: string,
  SwarmDigest: string,
  RegistryAuth: string,
  IsWhole: boolean,
});

export function holdService(document: unknown): ClusterAct {
  const { Spec, SwarmID, SwarmDigest, RegistryAuth = "", IsWhole } = conform(document, HELD, "");
  const swarmId = parseWord(SwarmID, "SwarmID");
  const swarmDigest = parseWord(SwarmDigest, "SwarmDigest");
  if (!/^[A-Za-z0-9+/_-]*={0,2}$/.test(RegistryAuth)) {
    refuse("RegistryAuth", "expected base64url of a JSON document");
  }
  const registryAuth = new Uint8Array(Buffer.from(RegistryAuth, "base64"));
  return (tx, _now, context) => {
    const spec = parseServiceSpec(Spec, labelsOf(context.features));
    const [stored] = tx.by("service", "name", nameKey(spec.Name ?? ""));
    const earlier = stored?.migration?.swarmId === swarmId ? stored.migration : undefined;
    const places = earlier?.places ?? [];
    // The stored keys come first, because `isSame` sees their order.
    const migration: Migration = { ...earlier, swarmId, swarmDigest, stage: "held", places };
    const hold: ManagerFeature = { admit: (_tx, { service }) => held(service, migration) };
    const features = IsWhole ? context.features.map(withoutStoredSpec) : context.features;
    context.review.intent = "import";
    const write = {
      ...context,
      features: [...features.map(withoutHoldWarning), hold],
    };
    const asked = {
      kind: "service",
      specJson: NO_BYTES,
      registryAuth,
      client: context.client,
    } as const;
    if (stored === undefined) {
      return createService(tx, context.newId() as ServiceId, spec, asked, write);
    }
    requireHeld(stored);
    const wanted = resolveNetworks(tx, completeSpec(features, spec, stored.spec));
    const login = registryAuth.length > 0 ? registryAuth : (stored.registryAuth ?? NO_BYTES);
    const isUnchanged =
      isSame([wanted, migration], [stored.spec, stored.migration]) &&
      Buffer.compare(login, stored.registryAuth ?? NO_BYTES) === 0;
    if (isUnchanged) return [];
    const request: UpdateRequest = {
      ...asked,
      id: stored.id,
      versionIndex: stored.meta.versionIndex,
      registryAuthFrom: "spec",
      rollback: "",
      rotateWorkerToken: false,
      rotateManagerToken: false,
      rotateManagerUnlockKey: false,
      replaceData: false,
    };
    return updateService(tx, request, spec, write);
  };
}

/** Tells whoever changes a held service that no task will start. */
export function warnOfHold(
  _tx: ReadTx,
  { Name }: ServiceSpec,
  stored: Service | undefined,
): readonly string[] {
  return stored !== undefined && isHeldForMigration(stored) ? [`${Name} ${HELD_REASON}`] : [];
}

function withoutHoldWarning(feature: ManagerFeature): ManagerFeature {
  return feature.check === warnOfHold ? { ...feature, check: () => [] } : feature;
}

function withoutStoredSpec(feature: ManagerFeature): ManagerFeature {
  return { ...feature, complete: (spec) => feature.complete?.(spec, undefined) ?? spec };
}

export function parseWord(text: string | undefined, field: string): string {
  if (text !== undefined && /^[\w:-]{1,100}$/.test(text)) return text;
  return refuse(field, `${show(text)}: expected up to 100 letters and digits`);
}

function requireHeld({ spec: { Name }, migration }: Service): void {
  if (migration === undefined) {
    refuse(
      "",
      `service ${Name} exists already, and does not come from the Swarm`,
      "ALREADY_EXISTS",
    );
  }
  if (migration.stage === "held") return;
  const why = `service ${Name} has left the Swarm, or is on its way`;
  refuse("", `${why}: see \`skep migrate status\``, "FAILED_PRECONDITION");
}

/** No earlier spec has run, and a rollback to one would drop the volumes that a move has kept. */
function held(service: Service, migration: Migration): Service {
  const { previousSpec, previousSpecVersion, previousRegistryAuth, history, ...rest } = service;
  return { ...rest, migration };
}
