/** Creates, updates, rolls back and removes services. */

import { passGuard } from "../../shared/domain/api/guard.ts";
import type { Service, SpecRevision } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isSameSpec } from "../../shared/domain/specs/same-spec.ts";
import { isStopped, stoppedText } from "../../shared/domain/specs/stopped.ts";
import { sharesHome, withSharedHome } from "../../shared/domain/volumes/shared-home.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { refuse } from "../../shared/util/document.ts";
import { type ServiceId, specRevisionId } from "../../shared/util/ids.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import {
  completeSpec,
  type ManagerFeature,
  overruleSpec,
  type ServiceWrite,
} from "../api/feature.ts";
import type { CreateRequest, UpdateRequest } from "../api/requests.ts";
import {
  guardHiddenFiles,
  readImageVolumes,
  withLatestVolumes,
} from "../image-volumes/questions-driver.ts";
import { withInheritedVolumes } from "../image-volumes/removal.ts";
import { renewVolumes } from "../image-volumes/renewal.ts";
import { keepRevision, withRoomInHistory } from "../orchestrator/history.ts";
import {
  changedService,
  newService,
  rolledBackService,
  type ServiceWithRevision,
} from "../orchestrator/next-spec.ts";
import { modeOf } from "../orchestrator/policy.ts";
import { earlierIn } from "../protections/earlier.ts";
import { passProtections, protectServiceRollback, protectSpec } from "../protections/protect.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { withPresentVolumes } from "../volumes/lasting-mounts.ts";
import { withSharing } from "../volumes/sharing.ts";
import { decidedOn } from "./decided-on.ts";
import { emptiedCredentialDoubts } from "./emptied-credentials.ts";
import { keepVersions } from "./file-versions.ts";
import { find } from "./find.ts";
import { type Guarding, settleMounts } from "./mount-writes.ts";
import {
  followsTagUnasked,
  type ImageChange,
  movedSinceRemovalDoubts,
  movedTagDoubts,
} from "./moved-tag.ts";
import { checkService } from "./service-checks.ts";
import { checkNameIsFree, resolveNetworks } from "./service-references.ts";
import { withoutUndeployed } from "./undeployed.ts";

const MAX_CLIENT_CHARACTERS = 100;

export interface WriteContext extends Guarding {
  readonly now: Instant;
  readonly features: readonly ManagerFeature[];
  /** The service comes from a Swarm, where its replicas have a volume on each node. */
  readonly isImport?: boolean;
}

/** @returns warnings for the client */
export function createService(
  tx: WriteTx,
  id: ServiceId,
  given: ServiceSpec,
  request: CreateRequest,
  context: WriteContext,
): readonly string[] {
  const { now, features, views } = context;
  const { registryAuth, client = "" } = request;
  const auth = registryAuth.length > 0 ? registryAuth : undefined;
  checkNameIsFree(tx, given.Name ?? "");
  // A Swarm's specs lack the ports' addresses, as the docker CLI's do.
  const guard = context.isImport ? undefined : context.guard;
  const protection = protectSpec(earlierIn(tx), given, undefined, guard, context.isImport);
  const own = resolveNetworks(tx, completeSpec(features, protection.spec, undefined));
  const heir = context.isImport ? own : withInheritedVolumes(tx, own);
  const renewal = renewVolumes(tx, [{ spec: heir, stored: undefined, login: auth }], context);
  const complete = renewal.changes[0]?.spec ?? heir;
  const spec = context.isImport
    ? withSharedHome(complete, false)
    : withSharing(tx, complete, undefined);
  const warnings = [
    ...checkService(tx, spec, undefined, features, now, views),
    ...passProtections(protection, guard),
  ];
  const write = newService(id, spec, auth, now);
  const asked = { service: write.service, stored: undefined, isRollback: false, now };
  tx.create("service", { ...admitted(tx, asked, features), specSince: tx.index });
  keepRevision(tx, askedBy(write.revision, client));
  const read = readImageVolumes(tx, undefined, find(tx, "service", id), { ...context, request });
  const hidden = guardHiddenFiles(tx, renewal.comparisons, { ...context, request });
  const isUnasked = followsTagUnasked(spec) && !context.isImport;
  const doubts = isUnasked ? movedSinceRemovalDoubts(tx, find(tx, "service", id), context) : [];
  const moved = passGuard(doubts, context.guard);
  return [...warnings, ...moved, ...hidden, ...settleMounts(tx, id, undefined, context, read)];
}

/** @returns warnings for the client */
export function updateService(
  tx: WriteTx,
  request: UpdateRequest,
  spec: ServiceSpec,
  context: WriteContext,
): readonly string[] {
  const { now, features, views } = context;
  const asking = { ...context, request };
  const rollback = request.rollback === "previous";
  const found = find(tx, "service", request.id as ServiceId);
  const service = rollback ? found : withLatestVolumes(tx, found, spec, asking);
  const auth = authOf(service, request);
  if (rollback && service.previousSpec === undefined) {
    refuse("", `service ${service.id} does not have a previous spec`, "FAILED_PRECONDITION", {
      kind: "no-previous-spec",
    });
  }
  const revision = tx.get("specRevision", specRevisionId(found.id, found.specVersion));
  // Only a rollout of secrets or configs lets a client that read an earlier spec continue.
  const isOlder = request.versionIndex < (revision?.meta.versionIndex ?? 0);
  const given = isOlder ? keepVersions(tx, service.spec, spec) : spec;
  const overruled = overruleSpec(features, given, rollback ? undefined : service);
  const guard = context.isImport ? undefined : context.guard;
  const protection = rollback
    ? protectServiceRollback(earlierIn(tx), service.previousSpec ?? spec, service, guard, features)
    : protectSpec(earlierIn(tx), overruled.spec, service, guard, context.isImport);
  const asked = rollback
    ? withPresentVolumes(protection.spec, service.spec)
    : completeSpec(features, protection.spec, service.spec);
  if (asked.Name !== service.spec.Name) {
    refuse("", "renaming services is not supported", "UNIMPLEMENTED");
  }
  if (modeOf(asked) !== modeOf(service.spec)) {
    refuse("", "service mode change is not allowed", "UNIMPLEMENTED");
  }
  const resolved = resolveNetworks(tx, asked);
  const changes = rollback ? [] : [{ spec: resolved, stored: service, login: auth }];
  const renewal = renewVolumes(tx, changes, context);
  const wanted = withSharing(tx, renewal.changes[0]?.spec ?? resolved, service);
  const warnings = [
    ...overruled.warnings,
    ...checkService(tx, wanted, service, features, now, views),
    ...passProtections(protection, guard),
    ...(rollback ? [] : guardUnasked(tx, { stored: service, spec: wanted, login: auth }, context)),
    ...(isStopped(service) ? [stoppedText(service.spec.Name)] : []),
  ];
  // A request that was wholly in vain must not replace the spec that a rollback brings back.
  const isInVain = overruled.warnings.length > 0 && isSameSpec(service.spec, wanted);
  const hasEffect = request.registryAuth.length > 0 || service.updateStatus?.state === "paused";
  if (isInVain && !hasEffect) return warnings;
  const changed = rollback
    ? rolledBackService(
        { ...service, previousSpec: withSharedHome(asked, sharesHome(wanted)) },
        auth,
        now,
      )
    : changedService(service, wanted, auth, now);
  const write = withRoomInHistory(tx, withoutUndeployed(tx, changed));
  const change = { service: write.service, stored: service, isRollback: rollback, now };
  const next = admitted(tx, change, features);
  tx.update("service", { ...next, ...decidedOn(tx, service, request.versionIndex) });
  keepRevision(tx, askedBy(write.revision, request.client));
  // The comparison of the images' files needs the pull that this waits for.
  const read = rollback ? [] : readImageVolumes(tx, service, next, asking);
  const hidden = guardHiddenFiles(tx, renewal.comparisons, asking);
  return [...warnings, ...hidden, ...settleMounts(tx, service.id, service, context, read)];
}

/** Guards against what a client changes although nobody has edited its file. */
function guardUnasked(tx: ReadTx, change: ImageChange, { guard }: Guarding): readonly string[] {
  const { stored, spec } = change;
  const moved = followsTagUnasked(spec) ? movedTagDoubts(tx, change, guard) : [];
  return passGuard([...moved, ...emptiedCredentialDoubts(stored.spec, spec, guard)], guard);
}

/** Each feature gets the service as the features before it have left it. */
export function admitted(
  tx: ReadTx,
  write: ServiceWrite,
  features: readonly ManagerFeature[],
): Service {
  let { service } = write;
  for (const { admit } of features) service = admit?.(tx, { ...write, service }) ?? service;
  return service;
}

export function removeService(
  tx: WriteTx,
  id: ServiceId,
  features: readonly ManagerFeature[],
): void {
  const service = find(tx, "service", id);
  for (const { beforeRemove } of features) beforeRemove?.(tx, service);
  tx.remove("service", id);
}

/** After this write, a client that read the older spec gets `update out of sequence`. */
export function writeSpec(tx: WriteTx, write: ServiceWithRevision, client: string): void {
  const { service, revision } = withRoomInHistory(tx, withoutUndeployed(tx, write));
  tx.update("service", { ...service, specSince: tx.index });
  keepRevision(tx, askedBy(revision, client));
}

export function askedBy(revision: SpecRevision, client: string): SpecRevision {
  return client === "" ? revision : { ...revision, client: clientName(client) };
}

/** Makes a client's name fit for a history. */
export function clientName(client: string): string {
  return plainLine(client, MAX_CLIENT_CHARACTERS);
}

function authOf(service: Service, request: UpdateRequest): Uint8Array | undefined {
  if (request.registryAuth.length > 0) return request.registryAuth;
  const previous = request.registryAuthFrom === "previous-spec" || request.rollback === "previous";
  return previous ? service.previousRegistryAuth : service.registryAuth;
}
