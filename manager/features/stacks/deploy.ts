/** Gives a stack the networks, secrets, configs and services of one request. */

import type { StackResult } from "../../../shared/domain/api/stack.ts";
import type { Service, StackFile } from "../../../shared/domain/objects.ts";
import { SERVICE_SPEC, type ServiceSpec } from "../../../shared/domain/spec.ts";
import {
  asUpdateOf,
  filesOf,
  networksOf,
  withFileIds,
} from "../../../shared/domain/specs/spec-parts.ts";
import { withMounts } from "../../../shared/domain/volumes/kept-mounts.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { conform, refuse } from "../../../shared/util/document.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { ClusterAct } from "../../api/action.ts";
import { completeSpec, labelsOf, overruleSpec } from "../../api/feature.ts";
import { timestamp } from "../../api/json.ts";
import { CHECKED_VARIABLES } from "../../control/emptied-credentials.ts";
import { FILE_KINDS } from "../../control/file-versions.ts";
import { parseFile } from "../../control/file-writes.ts";
import { warnOfLostCount, withFileCount, withKeptCount } from "../../control/kept-count.ts";
import { GUARDED_TAGS } from "../../control/moved-tag-previous-release.ts";
import { resolveNetworks } from "../../control/service-references.ts";
import { parseServiceSpec } from "../../control/service-spec.ts";
import { noteComparisons } from "../../image-volumes/hidden-files.ts";
import { inheritanceWarnings } from "../../image-volumes/removal.ts";
import { renewVolumes } from "../../image-volumes/renewal.ts";
import { SEEN_VOLUMES } from "../../image-volumes/unkept-database.ts";
import { isOneOffJob, modeOf } from "../../orchestrator/policy.ts";
import { nameKey } from "../../store/schema.ts";
import { NO_LISTS, VOLUME_LISTS } from "../../volumes/mounts/lists.ts";
import { type Sharing, sharingIn } from "../../volumes/sharing.ts";
import { keepVolumes, unusedVolumes, withBorrowedVolumes } from "../image-volumes/deploy.ts";
import { failingIn } from "./failing.ts";
import { ensureFile } from "./file-writes.ts";
import { adoptVolumes } from "./found-volumes.ts";
import { hiddenNames, warnOfHiddenNames } from "./hidden-names.ts";
import { OUTDATED } from "./kept-image.ts";
import { membersOf, nameOf, ownObject } from "./members.ts";
import {
  changesOf,
  composeFilesOf,
  noteDeploy,
  settleStackMounts,
  unchangedOf,
} from "./mount-writes.ts";
import { deployNetworks } from "./network-writes.ts";
import {
  laterCommands,
  noteCommand,
  refuseHalted,
  refuseOvertaken,
  refuseStaleRead,
  spares,
  withLaterScaling,
} from "./order.ts";
import { noteOrigin } from "./origin.ts";
import { allOrNothing, type StackWrite, specsOf } from "./outcome.ts";
import { checkStackName, type Deploy, forEachObject, parseDeploy } from "./parse-deploy.ts";
import { withProtections } from "./protections.ts";
import { acceptRollbacks, retried, withShortTimeKept } from "./retries.ts";
import {
  attemptsOf,
  awaitSteps,
  isUnchanged,
  put,
  removeServices,
  type WantedService,
  writeServices,
} from "./service-writes.ts";
import { earlierDeploys } from "./sources.ts";
import { deployVariables } from "./variables/deployed.ts";
import { finishWrite } from "./version-writes.ts";
import { historyOfStack } from "./versions.ts";

const RENEWAL_LENGTH = 8;

export function deployStack(
  document: unknown,
): ClusterAct<{ answer: StackResult & { IsCheck: boolean } }> {
  const deploy = parseDeploy(document);
  return (tx, now, context) => {
    checkStackName(context.subject);
    const result = allOrNothing(tx, context, deploy.isCheck, (write) => apply(write, deploy));
    const earlier = deploy.isCheck && earlierDeploys(tx, context.subject, deploy);
    return {
      answer: { ...result, ...earlier, DeployedAt: timestamp(now), IsCheck: deploy.isCheck },
    };
  };
}

function apply(write: StackWrite, deploy: Deploy): StackResult {
  const { tx, stack, outcome, review } = write;
  review.intent = "deploy";
  review.note(GUARDED_TAGS, deploy.guardedTags);
  if (deploy.checksVariables) review.note(CHECKED_VARIABLES, true);
  const history = historyOfStack(tx, stack, failingIn(write));
  const variables = deployVariables(write, history, deploy);
  refuseStaleRead(tx, deploy);
  const later = laterCommands(write, deploy.began);
  const listed = new Set(deploy.documents.service.map(({ Name }) => nameKey(Name)));
  const isUnlisted = (service: Service): boolean => !listed.has(nameKey(nameOf(service)));
  const isPruned = (one: Service): boolean =>
    isUnlisted(one) && !deploy.kept.has(nameKey(nameOf(one))) && !spares(write, later, one);
  const attempts = attemptsOf(write);
  const removed = deploy.prunes ? removeServices(write, attempts, isPruned) : [];
  deployNetworks(write, deploy);
  const files = FILE_KINDS.flatMap((kind) =>
    forEachObject(write, deploy, kind, (one) => ensureFile(write, kind, parseFile(one))),
  );
  const unused = unusedVolumes(tx, write.views, deploy.seen.values());
  const asked = forEachObject(write, deploy, "service", (document, name) =>
    wantedService(write, deploy, document, name, unused),
  ).flat();
  const { changes: given, comparisons } = renewVolumes(tx, withProtections(write, asked), write);
  const specs = [...given, ...membersOf(tx, "service", stack).filter(isUnlisted)].map(
    ({ spec }) => spec,
  );
  const sharing = sharingOf(write, deploy, specs);
  const wanted = given
    .map((one) => ({ ...one, spec: sharing(withBorrowedVolumes(one.spec, specs), one.stored) }))
    .map((one) => (deploy.untimed.has(nameOf(one)) ? withShortTimeKept(tx, one) : one));
  const followers = membersOf(tx, "service", stack)
    .filter(isUnlisted)
    .flatMap((service) => follower(write, service, files));
  const changed = [...wanted.filter((one) => !isUnchanged(one)), ...followers];
  noteOrigin(write, deploy, changed);
  const hiddenBefore = hiddenNames(tx, stack);
  writeServices(write, changed, { kind: "deploy", cause: `deploy of the stack ${stack}` });
  refuseOvertaken(write, later, (name) => listed.has(nameKey(name)));
  refuseHalted(
    write,
    later,
    wanted.flatMap(({ stored }) => stored ?? []),
  );
  // A check comes before the build, when the new images may not exist.
  if (!deploy.isCheck && outcome.refusals.length === 0) noteComparisons(tx, comparisons, write);
  review.note(SEEN_VOLUMES, deploy.seen);
  warnOfHiddenNames(write, hiddenBefore);
  adoptVolumes(tx, stack, deploy.found);
  const unchanged = unchangedOf(wanted);
  const leaving = settleStackMounts(write, {
    changes: changesOf(write, changed, deploy),
    unchanged,
    removed,
    files: composeFilesOf(write, deploy),
    renews: deploy.anonymousVolumes === "renew",
  });
  for (const {
    spec: { Name = "" },
    stored,
    notices = [],
  } of wanted) {
    const [created] = stored === undefined ? tx.by("service", "name", Name) : [];
    if (created !== undefined) outcome.warn("service", Name, inheritanceWarnings(tx, created));
    if (!leaving.includes(Name)) outcome.warn("service", Name, notices);
  }
  for (const service of unchanged) checkUnchanged(write, service);
  noteDeploy(write, wanted, deploy);
  const renewed = afterDeploy(write, (service) => !deploy.isPart || !isUnlisted(service));
  const retries = wanted
    .filter(isUnchanged)
    .flatMap((one) => keepService(write, one, renewed, deploy));
  const { Commit: commit, IsDirty: isDirty } = deploy.checkout ?? {};
  const cause = { cause: "deploy", origin: "deploy" } as const;
  const version = finishWrite(write, history, files, cause, { commit, isDirty, variables });
  acceptRollbacks(tx, wanted.filter(isUnchanged));
  const isIdle = !outcome.isChanged && !deploy.isPart;
  for (const service of retries) outcome.note("update", "service", nameOf(service), service.id);
  noteFileCounts(write, asked);
  const Started = startStopped(write, wanted);
  if (isIdle && Started.length === 0) review.note(OUTDATED, deploy.outdated);
  awaitSteps(write, attempts, deploy.endsSteps);
  const result = { ...outcome.result(version), ...(Started.length > 0 && { Started }) };
  const { began, prunes, kept, source } = deploy;
  if (began === undefined) return result;
  const objects = [...files, ...[...listed].map((name) => ({ kind: "service", name }))];
  noteCommand(write, { kind: "deploy", began, version, objects, prunes, kept: [...kept], source });
  return { ...result, Specs: specsOf(tx, wanted.map(nameOf)) };
}

export function sharingOf(
  { tx, views }: StackWrite,
  { sharesVolumes, found }: Deploy,
  specs: readonly ServiceSpec[],
): Sharing {
  const lists = views.read(VOLUME_LISTS) ?? NO_LISTS;
  return sharingIn(tx, { specs, compose: sharesVolumes ? { lists, found } : undefined });
}

function checkUnchanged({ tx, outcome, features }: StackWrite, service: Service): void {
  const warnings = features.flatMap((feature) => feature.checkUnchanged?.(tx, service) ?? []);
  outcome.warn("service", nameOf(service), warnings);
}

function noteFileCounts({ tx }: StackWrite, wanted: readonly WantedService[]): void {
  for (const { spec, file = {} } of wanted) {
    const [service] = tx.by("service", "name", nameKey(spec.Name));
    const noted = service && withFileCount(tx, service, file);
    if (noted !== undefined && noted !== service) put(tx, noted);
  }
}

/** As `docker compose up` does. Returns their names. */
function startStopped(
  { tx, now, features }: StackWrite,
  wanted: readonly WantedService[],
): readonly string[] {
  const known = wanted.flatMap(({ stored }) => stored ?? []);
  const ids = known.map(({ id }) => id);
  const started = features.flatMap(({ startDeployed }) => startDeployed?.(tx, ids, now) ?? []);
  return known.filter(({ id }) => started.includes(id)).map(nameOf);
}

/** Returns nothing for a service that names a refused object: that refusal says it all. */
export function wantedService(
  write: StackWrite,
  deploy: Deploy,
  document: object,
  name: string,
  unused: ReadonlySet<string> = new Set(),
): readonly WantedService[] {
  const { tx, stack, outcome, features } = write;
  const stored = ownObject(tx, "service", stack, name);
  // The name stands in for the id of a missing file, so that the usual check refuses it by name.
  const named = withFileIds(
    conform(document, SERVICE_SPEC, ""),
    (file) => tx.by(file.kind, "name", file.name)[0]?.id ?? file.name,
  );
  const given = parseServiceSpec(named, labelsOf(features), stored?.spec);
  const lacksObject =
    filesOf(given).some((file) => outcome.isRefused(file.kind, file.name)) ||
    networksOf(given).some((network) => outcome.isRefused("network", network));
  if (lacksObject) return [];
  const overruled = overruleSpec(features, given, stored);
  // A file that repeats what its first deploy said needs no warning each time.
  if (overruled.spec !== given) {
    const warnings = overruled.warnings.map((text) => write.review.alter({ name, text }));
    outcome.warn("service", name, warnings);
  }
  // Which volumes the service keeps depends on its number of replicas.
  const sharing = sharingOf(write, deploy, []);
  const counted = withKeptCount(overruled.spec, stored, sharing);
  const scaled = withLaterScaling(write, deploy, stored, counted, sharing);
  outcome.warn("service", name, warnOfLostCount(scaled, stored));
  const renews = deploy.anonymousVolumes === "renew";
  // The features would carry the volumes over that a renewal leaves.
  const before = stored && (renews ? withMounts(stored.spec, []) : stored.spec);
  const complete = resolveNetworks(tx, completeSpec(features, scaled, before));
  if (stored !== undefined) checkUpdate(stored.spec, complete);
  const spec = stored === undefined ? complete : asUpdateOf(stored.spec, complete);
  const login = deploy.logins.get(name) ?? stored?.registryAuth;
  const newest = deploy.guardedTags?.has(name) === false && { ranImage: "" };
  const asked = { login, file: given, ...newest };
  if (deploy.anonymousVolumes === undefined) return [{ spec, stored, ...asked }];
  const renewal = renews ? write.newId().slice(0, RENEWAL_LENGTH) : undefined;
  const seen = deploy.seen.get(name) ?? {};
  const kept = keepVolumes(tx, { spec, stored, seen, unused, renewal });
  return [{ ...kept, ...asked, isAdopted: kept.stored !== stored }];
}

function checkUpdate(stored: ServiceSpec, spec: ServiceSpec): void {
  if (spec.Name !== stored.Name) refuse("", "renaming services is not supported", "UNIMPLEMENTED");
  if (modeOf(spec) !== modeOf(stored)) {
    const why = `service mode change is not allowed, from ${modeOf(stored)} to ${modeOf(spec)}`;
    const remove = sh`skep service rm ${stored.Name ?? ""}`;
    refuse("", `${why}. Remove the service first: ${remove}`, "UNIMPLEMENTED");
  }
}

/** A service of the stack that the request lacks takes the new files with the others. */
function follower(
  { outcome }: StackWrite,
  stored: Service,
  files: readonly StackFile[],
): readonly WantedService[] {
  const renewed = files.filter(({ id }) =>
    outcome.changes.some(({ ID, Action }) => ID === id && Action === "update"),
  );
  const spec = withFileIds(
    stored.spec,
    (old) => renewed.find(({ kind, name }) => kind === old.kind && name === old.name)?.id ?? old.id,
  );
  const wanted = { spec, stored, login: stored.registryAuth };
  return isOneOffJob(spec) || isUnchanged(wanted) ? [] : [wanted];
}

/** Returns the services to which the features have given another run. */
export function afterDeploy(
  { tx, stack, outcome, features, now }: StackWrite,
  takesPart: (service: Service) => boolean,
): readonly ServiceId[] {
  if (outcome.refusals.length > 0) return [];
  const ids = membersOf(tx, "service", stack)
    .filter(takesPart)
    .map(({ id }) => id);
  return features.flatMap((feature) => feature.afterDeploy?.(tx, ids, now) ?? []);
}

/** Stores a new login without a new spec. Returns the service if it gets another try. */
function keepService(
  { tx, outcome, now }: StackWrite,
  { stored: before, login }: WantedService,
  renewed: readonly ServiceId[],
  { rerunsJobs }: Deploy,
): readonly Service[] {
  const stored = before && tx.get("service", before.id);
  if (stored === undefined) return [];
  const retry = renewed.includes(stored.id) ? stored : retried(tx, stored, now, rerunsJobs);
  const hasNewLogin = login && Buffer.compare(login, stored.registryAuth ?? Buffer.of()) !== 0;
  if (retry !== undefined || hasNewLogin) {
    put(tx, { ...(retry ?? stored), ...(login && { registryAuth: login }) });
  }
  if (retry !== undefined) return [retry];
  outcome.note("none", "service", nameOf(stored), stored.id);
  return [];
}
