/** Creates, updates, rolls back and removes services. */

import type { Service, SpecRevision } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isSameSpec } from "../../shared/domain/specs/same-spec.ts";
import { isStopped, stoppedText } from "../../shared/domain/specs/stopped.ts";
import { sharesHome, withSharedHome } from "../../shared/domain/volumes/shared-home.ts";
import { refuse } from "../../shared/util/document.ts";
import { type ServiceId, specRevisionId } from "../../shared/util/ids.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import type { ActionContext } from "../api/action.ts";
import {
  completeSpec,
  type ManagerFeature,
  overruleSpec,
  type ServiceWrite,
} from "../api/feature.ts";
import type { CreateRequest, UpdateRequest } from "../api/requests.ts";
import { noteComparisons } from "../image-volumes/hidden-files.ts";
import { readImageVolumes, withLatestVolumes } from "../image-volumes/questions-driver.ts";
import { inheritanceWarnings, withInheritedVolumes } from "../image-volumes/removal.ts";
import type { Comparison } from "../image-volumes/renewal.ts";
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
import { protectSpec } from "../protections/protect.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { withPresentVolumes } from "../volumes/lasting-mounts.ts";
import { sharingIn, withSharing } from "../volumes/sharing.ts";
import { decidedOn } from "./decided-on.ts";
import { keepVersions } from "./file-versions.ts";
import { find } from "./find.ts";
import { warnOfLostCount, withFileCount, withKeptCount } from "./kept-count.ts";
import { settleMountsOf } from "./mount-writes.ts";
import { checkService } from "./service-checks.ts";
import { checkNameIsFree, resolveNetworks } from "./service-references.ts";
import { withoutUndeployed } from "./undeployed.ts";

const MAX_CLIENT_CHARACTERS = 100;

export type WriteContext = Omit<ActionContext, "client">;

/** @returns warnings for the client */
export function createService(
  tx: WriteTx,
  id: ServiceId,
  given: ServiceSpec,
  request: CreateRequest,
  context: WriteContext,
): readonly string[] {
  const { now, features, views, review } = context;
  const { registryAuth, client = "" } = request;
  const auth = registryAuth.length > 0 ? registryAuth : undefined;
  checkNameIsFree(tx, given.Name ?? "");
  // A service from a Swarm has a volume on each node of its replicas.
  const isImport = review.intent === "import";
  const protection = protectSpec(earlierIn(tx, tx.changes()), given, undefined, review);
  const own = resolveNetworks(tx, completeSpec(features, protection.spec, undefined));
  const heir = isImport ? own : withInheritedVolumes(tx, own);
  const renewal = renewVolumes(tx, [{ spec: heir, stored: undefined, login: auth }], context);
  const complete = renewal.changes[0]?.spec ?? heir;
  const spec = isImport ? withSharedHome(complete, false) : withSharing(tx, complete, undefined);
  const warnings = [
    ...checkService(tx, spec, undefined, features, now, views),
    ...protection.notes,
  ];
  const write = newService(id, spec, auth, now);
  const noted = review.intent === "file" ? withFileCount(tx, write.service, given) : write.service;
  const asked = { service: noted, stored: undefined, isRollback: false, now };
  tx.create("service", { ...admitted(tx, asked, features), specSince: tx.index });
  keepRevision(tx, askedBy(write.revision, client));
  const inherited = inheritanceWarnings(tx, find(tx, "service", id));
  return [
    ...warnings,
    ...inherited,
    ...settleData(tx, id, undefined, renewal.comparisons, context),
  ];
}

/** @returns warnings for the client */
export function updateService(
  tx: WriteTx,
  request: UpdateRequest,
  spec: ServiceSpec,
  context: WriteContext,
): readonly string[] {
  const { now, features, views, review } = context;
  const rollback = request.rollback === "previous";
  const found = find(tx, "service", request.id as ServiceId);
  const service = rollback ? found : withLatestVolumes(tx, found, spec, views);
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
  const isFile = review.intent === "file";
  const counted = isFile ? withKeptCount(overruled.spec, service, sharingIn(tx)) : overruled.spec;
  const chosen = rollback ? (service.previousSpec ?? spec) : counted;
  const protection = protectSpec(earlierIn(tx, tx.changes()), chosen, service, review);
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
    ...overruled.warnings.map((text) => review.alter({ name: spec.Name ?? "", text })),
    ...(isFile ? warnOfLostCount(counted, service) : []),
    ...checkService(tx, wanted, service, features, now, views),
    ...protection.notes,
    ...(rollback ? rollbackWarnings(tx, protection.spec, service, features) : []),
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
  const noted = isFile ? withFileCount(tx, write.service, given) : write.service;
  const change = { service: noted, stored: service, isRollback: rollback, now };
  const next = admitted(tx, change, features);
  tx.update("service", { ...next, ...decidedOn(tx, service, request.versionIndex) });
  keepRevision(tx, askedBy(write.revision, request.client));
  return [...warnings, ...settleData(tx, service.id, service, renewal.comparisons, context)];
}

/** Tells the rules what becomes of the data of a service that the request has written. Returns warnings. */
function settleData(
  tx: WriteTx,
  id: ServiceId,
  before: Service | undefined,
  comparisons: readonly Comparison[],
  context: WriteContext,
): readonly string[] {
  const { review, views } = context;
  const after = find(tx, "service", id);
  const read = review.intent === "rollback" ? [] : readImageVolumes(tx, before, after, views);
  noteComparisons(tx, comparisons, context);
  if (typeof read !== "string") return settleMountsOf(tx, id, before, context, read);
  // The route sends the request again, which would be in vain if a rule blocks it anyway.
  const hold = (): never => refuse("", read, "FAILED_PRECONDITION", { kind: "pull-under-way" });
  if (!review.yes.acceptsAll) review.afterRules(hold);
  return settleMountsOf(tx, id, before, context);
}

export function rollbackWarnings(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service,
  features: readonly ManagerFeature[],
): readonly string[] {
  return features.flatMap(({ checkRollback }) => checkRollback?.(tx, spec, stored) ?? []);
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
