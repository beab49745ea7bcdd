/** Creates, updates, rolls back and removes services. */
import type { Instant } from "../../shared/clock.ts";
import { refuse, show } from "../../shared/document.ts";
import type { Service, SpecRevision } from "../../shared/domain/objects.ts";
import { AFTER_LABEL } from "../../shared/domain/service-labels.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { type ServiceId, specRevisionId } from "../../shared/ids.ts";
import { plainLine } from "../../shared/plain-text.ts";
import { isSame } from "../is-same.ts";
import {
  changedService,
  newService,
  rolledBackService,
  type ServiceWithRevision,
} from "../orchestrator/next-spec.ts";
import { modeOf } from "../orchestrator/policy.ts";
import { hasSameTimes } from "../orchestrator/schedule.ts";
import { dependenciesOf, findCircle, reasonToWait } from "../orchestrator/start-order.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { decidedOn } from "./decided-on.ts";
import { keepVersions } from "./file-writes.ts";
import { find } from "./find.ts";
import type { UpdateRequest } from "./requests.ts";
import { checkService } from "./service-checks.ts";
import { checkNameIsFree, resolveNetworks } from "./service-references.ts";

/** Characters. */
const MAX_CLIENT = 100;

/** @returns warnings for the client */
export function createService(
  tx: WriteTx,
  id: ServiceId,
  given: ServiceSpec,
  auth: Uint8Array,
  now: Instant,
): readonly string[] {
  checkNameIsFree(tx, given.Name ?? "");
  const spec = resolveNetworks(tx, given);
  const warnings = checkService(tx, spec, undefined);
  checkStartOrder(tx, spec);
  const write = newService(id, spec, auth.length > 0 ? auth : undefined, now);
  checkNextRun(write.service, {});
  const waitsFor = reasonToWait(tx, spec);
  const held = waitsFor === undefined ? {} : { waitsFor };
  tx.create("service", { ...write.service, ...held, specSince: tx.index });
  keepRevision(tx, write.revision);
  return warnings;
}

/** @returns warnings for the client */
export function updateService(
  tx: WriteTx,
  request: UpdateRequest,
  spec: ServiceSpec,
  now: Instant,
): readonly string[] {
  const service = find(tx, "service", request.id as ServiceId);
  const auth = authOf(service, request);
  const rollback = request.rollback === "previous";
  if (rollback && service.previousSpec === undefined) {
    refuse("", `service ${service.id} does not have a previous spec`, "FAILED_PRECONDITION");
  }
  const revision = tx.get("specRevision", specRevisionId(service.id, service.specVersion));
  // Only a rollout of secrets or configs lets a client that read an earlier spec continue.
  const isOlder = request.versionIndex < (revision?.meta.versionIndex ?? 0);
  const given = isOlder ? keepVersions(tx, service.spec, spec) : spec;
  const asked = rollback ? (service.previousSpec ?? spec) : given;
  if (asked.Name !== service.spec.Name) {
    refuse("", "renaming services is not supported", "UNIMPLEMENTED");
  }
  if (modeOf(asked) !== modeOf(service.spec)) {
    refuse("", "service mode change is not allowed", "UNIMPLEMENTED");
  }
  const wanted = resolveNetworks(tx, asked);
  const warnings = checkService(tx, wanted, service);
  // A service that has started waits for no other, so the order that it keeps blocks nothing.
  const keepsOrder = rollback || isSame(dependenciesOf(wanted), dependenciesOf(service.spec));
  if (!keepsOrder || service.waitsFor !== undefined) checkStartOrder(tx, wanted);
  const write = rollback
    ? rolledBackService(service, auth, now)
    : changedService(service, wanted, auth, now);
  if (!rollback) checkNextRun(write.service, service.spec);
  tx.update("service", { ...write.service, ...decidedOn(tx, service, request.versionIndex) });
  keepRevision(tx, askedBy(write.revision, request.client));
  return warnings;
}

export function removeService(tx: WriteTx, id: ServiceId): void {
  find(tx, "service", id);
  tx.remove("service", id);
}

/** A client that read the spec before is out of sequence then. */
export function writeSpec(
  tx: WriteTx,
  { service, revision }: ServiceWithRevision,
  client: string,
): void {
  tx.update("service", { ...service, specSince: tx.index });
  keepRevision(tx, askedBy(revision, client));
}

function askedBy(revision: SpecRevision, client: string): SpecRevision {
  return client === "" ? revision : { ...revision, client: plainLine(client, MAX_CLIENT) };
}

export function keepRevision(tx: WriteTx, revision: SpecRevision): void {
  if (tx.get("specRevision", revision.id) === undefined) {
    tx.create("specRevision", revision);
  }
}

/** A job that has had its last run can still be changed. */
function checkNextRun({ spec, schedule }: Service, before: ServiceSpec): void {
  if (schedule === undefined || schedule.nextMs !== undefined) return;
  if (hasSameTimes(spec, before)) return;
  refuse(
    'Labels["skep.cron"]',
    `${show(spec.Labels?.["skep.cron"])}: expected a run in the future`,
  );
}

function checkStartOrder(tx: ReadTx, spec: ServiceSpec): void {
  const circle = findCircle(tx, spec);
  if (circle === undefined) return;
  refuse(`Labels["${AFTER_LABEL}"]`, `these services would wait for each other: ${circle}`);
}

function authOf(service: Service, request: UpdateRequest): Uint8Array | undefined {
  if (request.registryAuth.length > 0) return request.registryAuth;
  const previous = request.registryAuthFrom === "previous-spec" || request.rollback === "previous";
  return previous ? service.previousRegistryAuth : service.registryAuth;
}
