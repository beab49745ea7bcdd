/** Brings back the services, secrets and configs of an earlier version, as a new version. */

import type { StackRollback } from "../../../shared/domain/api/stack.ts";
import { isHostImage } from "../../../shared/domain/images/host-image.ts";
import { isSameTemplate } from "../../../shared/domain/images/unpinned-writer.ts";
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import {
  DEFAULT_START_TIMEOUT_MS,
  START_TIMEOUT_LABEL,
  withTimeOf,
} from "../../../shared/domain/labels/start-timeout.ts";
import type {
  Service,
  StackFile,
  StackService,
  StackVersion,
} from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import {
  filesOf,
  imageOf,
  withFileIds,
  withForceUpdateOf,
  withNetworks,
  withReplicasOf,
} from "../../../shared/domain/specs/spec-parts.ts";
import { awaitedBy } from "../../../shared/domain/verdict/facts.ts";
import { AUTH_LABEL } from "../../../shared/features/sites/rule-labels.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  boolean,
  conform,
  object,
  refuse,
  string,
  type TypeOf,
  uint64,
} from "../../../shared/util/document.ts";
import type { ClusterAct, ClusterAction } from "../../api/action.ts";
import type { FileId } from "../../control/file-versions.ts";
import { resolveNetworks } from "../../control/service-references.ts";
import { modeOf } from "../../orchestrator/policy.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx } from "../../store/types.ts";
import { withPresentVolumes } from "../../volumes/lasting-mounts.ts";
import { repositoryOf } from "../../volumes/mounts/twins.ts";
import { ranImageOf } from "../../volumes/ran-images.ts";
import { sharingIn } from "../../volumes/sharing.ts";
import { isOutdatedCertificate } from "../sites/certificates/checks.ts";
import { sitesWithUsersIn, usersSecretOf } from "../sites/rules/in-force.ts";
import { differenceOf } from "./difference.ts";
import { failingIn } from "./failing.ts";
import { reviveFile } from "./file-writes.ts";
import { membersOf, nameOf, ownObject, stackOf } from "./members.ts";
import { changesOf, settleStackMounts, unchangedOf } from "./mount-writes.ts";
import { ensureNetwork } from "./network-writes.ts";
import { noteCommand } from "./order.ts";
import { allOrNothing, type StackWrite, specsOf } from "./outcome.ts";
import { withProtections } from "./protections.ts";
import { acceptRollbacks } from "./retries.ts";
import { chooseTarget, type Target } from "./rollback-target.ts";
import { withRotations } from "./rotated-secrets.ts";
import {
  attemptsOf,
  awaitSteps,
  isUnchanged,
  removeServices,
  type WantedService,
  writeServices,
} from "./service-writes.ts";
import { checkUndo } from "./undo.ts";
import { restoreVariables } from "./variables/restore.ts";
import { finishWrite } from "./version-writes.ts";
import { basisOf, historyOfStack, isOwnFile, type StackHistory, specIn } from "./versions.ts";

const ARGUMENTS = object({
  To: uint64,
  Basis: string,
  EndSteps: boolean,
  WithSpecs: boolean,
  Undoes: object({ Version: uint64, Began: object({ Index: uint64, Count: uint64 }) }),
});
type Arguments = TypeOf<typeof ARGUMENTS>;
export const rollBackStack: ClusterAction = (document) => rollingBack(document, false);
export const checkStackRollback: ClusterAction = (document) => rollingBack(document, true);

function rollingBack(document: unknown, isCheck: boolean): ClusterAct<{ answer: StackRollback }> {
  const given = conform(document, ARGUMENTS, "");
  const steps = (write: StackWrite): StackRollback => ({
    ...(isCheck ? check : apply)(write, given),
    ...(given.WithSpecs && {
      Specs: specsOf(write.tx, membersOf(write.tx, "service", write.stack).map(nameOf)),
    }),
  });
  return (tx, _now, context) => ({ answer: allOrNothing(tx, context, isCheck, steps) });
}

/** Compares what runs before and after, because a scaled service may keep its replicas. */
function check(write: StackWrite, given: Arguments): StackRollback {
  const { tx, stack } = write;
  const running = () => ({ services: membersOf(tx, "service", stack), networks: [] });
  const before = running();
  const Basis = basisOf(tx, stack, historyOfStack(tx, stack));
  const result = apply(write, given);
  return { ...result, Basis, Difference: differenceOf(tx, before, running()) };
}

function apply(write: StackWrite, given: Arguments): StackRollback {
  const { To, Basis, EndSteps = false, Undoes } = given;
  const { tx, stack, outcome, review } = write;
  review.intent = "rollback";
  const history = historyOfStack(tx, stack, failingIn(write));
  if (Basis !== undefined && Basis !== basisOf(tx, stack, history)) {
    const message = `${stack} has changed since this rollback was checked`;
    refuse("", message, "FAILED_PRECONDITION", { kind: "out-of-sequence" });
  }
  const began = Undoes && { Index: 0, Count: 0, ...Undoes.Began };
  if (began) checkUndo(write, history, { Version: Undoes?.Version ?? 0, Began: began });
  const target = chooseTarget(stack, history, To);
  const version = began ? withRotations(tx, target.version) : target.version;
  const Variables = restoreVariables(write, history, version, began !== undefined);
  const attempts = attemptsOf(write);
  // No update changes a service's mode, so such a service is made anew.
  const removed = removeServices(write, attempts, (service) => {
    const spec = specIn(version, nameOf(service));
    return spec === undefined || modeOf(spec) !== modeOf(service.spec);
  });
  for (const network of version.networks.filter((one) => stackOf(one) === stack)) {
    outcome.attempt("network", nameOf(network), () => ensureNetwork(write, network.spec));
  }
  const files = neededFiles(write, version).flatMap(
    (file) => outcome.attempt(file.kind, file.name, () => fileAfter(write, history, file)) ?? [],
  );
  const sharing = sharingIn(tx, { specs: version.services.map(({ spec }) => spec) });
  const earlier = version.services
    .map((one) => withPresentUsers(write, history, one))
    .filter(({ spec }) => !filesOf(spec).some(({ kind, name }) => outcome.isRefused(kind, name)))
    .flatMap(
      (one) =>
        outcome.attempt("service", nameOf(one), () => wantedService(write, target, one)) ?? [],
    )
    .map((one) => ({ ...one, spec: sharing(one.spec, one.stored) }));
  const wanted = withProtections(write, earlier);
  const unchanged = unchangedOf(wanted);
  for (const service of unchanged) outcome.note("none", "service", nameOf(service), service.id);
  const changed = wanted.filter((one) => !isUnchanged(one));
  for (const one of changed) outcome.warn("service", nameOf(one), imageWarnings(one));
  const cause = `rollback of the stack ${stack} to its version ${version.version}`;
  writeServices(write, changed, { kind: "rollback", cause });
  settleStackMounts(write, { changes: changesOf(write, changed), unchanged, removed });
  const next = finishWrite(
    write,
    history,
    files,
    { cause: `rollback to version ${version.version}`, origin: "rollback" },
    version,
  );
  acceptRollbacks(write.tx, wanted.filter(isUnchanged));
  awaitSteps(write, attempts, EndSteps);
  const objects = [...files, ...wanted.map((one) => ({ kind: "service", name: nameOf(one) }))];
  // An undo has its deploy's place in the order, so a colleague's fix that is still building wins.
  noteCommand(write, {
    kind: "rollback",
    ...(began && { began }),
    version: next,
    objects,
    prunes: true,
  });
  return {
    ...outcome.result(next),
    To: version.version,
    ...(Variables.length > 0 && { Variables }),
  };
}

/** Leaves out a removed secret or config that no service of the version mounts or names in a label. */
function neededFiles({ tx }: StackWrite, version: StackVersion): readonly StackFile[] {
  const isUsed = ({ kind, name }: StackFile, spec: ServiceSpec): boolean =>
    filesOf(spec).some((file) => file.kind === kind && file.name === name) ||
    Object.entries(spec.Labels ?? {})
      .filter(([label]) => label.startsWith("skep."))
      .map(([, value]) => value.replace(/^secret:/, ""))
      .some((named) => name === named || name === `${version.stack}_${named}`);
  return version.files.filter(
    (file) =>
      tx.get(file.kind, file.id as FileId) !== undefined ||
      version.services.some(({ spec }) => isUsed(file, spec)),
  );
}

/**
 * A site's users stay as they are, so that no rollback gives back a password that was taken away.
 * The site of any version counts, because this rollback or a later one may bring it back.
 * An expired certificate does not come back either.
 */
function fileAfter(write: StackWrite, { versions }: StackHistory, file: StackFile): StackFile {
  const { tx } = write;
  const { kind, name } = file;
  const [newest] = kind === "secret" ? tx.by(kind, "name", name) : [];
  if (newest === undefined || newest.id === file.id) return reviveFile(write, file);
  const isUsers =
    sitesWithUsersIn(tx, name).length > 0 ||
    versions.some(({ services }) => services.some(({ spec }) => usersSecretOf(tx, spec) === name));
  const then = tx.get("secret", file.id as FileId);
  const hasExpired = then !== undefined && isOutdatedCertificate(tx, then, write.now);
  if (!isUsers && !hasExpired) return reviveFile(write, file);
  const why = isUsers ? "has a site's users" : "had a certificate that has expired since";
  write.outcome.warn(kind, name, [`the secret ${name} ${why}, so it keeps its newest data`]);
  return reviveFile(write, { ...file, id: newest.id });
}

/** A secret with a new name takes passwords away too, also if the site was removed or open since. */
function withPresentUsers(
  { tx, outcome }: StackWrite,
  { versions }: StackHistory,
  then: StackService,
): StackService {
  const specs = versions.map((version) => specIn(version, nameOf(then)) ?? {});
  const present = specs.findLast((spec) => usersSecretOf(tx, spec) !== undefined) ?? {};
  const [was, is] = [usersSecretOf(tx, then.spec), usersSecretOf(tx, present)];
  if (was === undefined || is === undefined || was === is) return then;
  const users = `secret:${labelOf(present, AUTH_LABEL)}`;
  outcome.warn("service", nameOf(then), [
    `the site keeps the users of ${users}, although that version has those of ${was}`,
  ]);
  const Labels = { ...then.spec.Labels, [AUTH_LABEL.name]: users };
  return { ...then, spec: { ...then.spec, Labels } };
}

function wantedService(write: StackWrite, target: Target, then: StackService): WantedService {
  const { tx, stack } = write;
  const stored = ownObject(tx, "service", stack, nameOf(then));
  const spec = withPresentObjects(tx, target.version, then.spec);
  if (stored === undefined) return { spec, stored, login: then.registryAuth };
  if (modeOf(spec) !== modeOf(stored.spec)) {
    const why = "it had another mode in that version, and a step that still runs needs it";
    const remove = sh`skep service rm ${nameOf(stored)}`;
    refuse("", `${why}. Wait, or remove it first: ${remove}`);
  }
  const scaled = target.scaled.has(nameOf(stored)) ? withReplicasOf(stored.spec, spec) : spec;
  const awaited = target.version.services.flatMap((one) => awaitedBy(one.spec));
  // A job or a migration runs again unless it gets exactly its earlier spec.
  const isCommand = modeOf(spec).endsWith("job") || awaited.includes(nameKey(spec.Name));
  const timed = isCommand ? scaled : withTimeToStart(scaled, stored.spec);
  const withData = withPresentVolumes(timed, stored.spec);
  const back = withForceUpdateOf(stored.spec, withData);
  const ranImage = ranImageIn(tx, stored, then.spec, target.version);
  return { spec: back, stored, login: loginOf(stored, then), ...(ranImage && { ranImage }) };
}

/** A version of the stack has the last of the service's own versions that was written by then. */
function ranImageIn(
  tx: ReadTx,
  service: Service,
  spec: ServiceSpec,
  version: StackVersion,
): string | undefined {
  const index = version.meta.versionIndex || Number.POSITIVE_INFINITY;
  const versions = tx
    .by("specRevision", "service", service.id)
    .filter((one) => isSameTemplate(one.spec, spec))
    .sort((a, b) => a.specVersion - b.specVersion);
  const then = versions.findLast(({ meta }) => meta.versionIndex <= index);
  return then && ranImageOf(service, then.specVersion);
}

/** A deploy's short `--timeout` counts for that deploy alone, and must not stop a rollback's task. */
function withTimeToStart(then: ServiceSpec, present: ServiceSpec): ServiceSpec {
  const [thenMs, presentMs = 0] = [then, present].map((one) => labelOf(one, START_TIMEOUT_LABEL));
  const isShort = thenMs !== undefined && thenMs < Math.min(presentMs, DEFAULT_START_TIMEOUT_MS);
  return isShort ? withTimeOf(present, then) : then;
}

/**
 * Finds networks by their names, because they may have been made anew. A file from outside the
 * stack keeps its newest data: somebody else has renewed that certificate or that password.
 */
function withPresentObjects(tx: ReadTx, version: StackVersion, spec: ServiceSpec): ServiceSpec {
  const named = withNetworks(
    spec,
    (target) => version.networks.find(({ id }) => id === target)?.spec.Name ?? target,
  );
  return withFileIds(resolveNetworks(tx, named), (file) =>
    isOwnFile(version, file) ? file.id : (tx.by(file.kind, "name", file.name)[0]?.id ?? file.id),
  );
}

/** The service's login is the newer one, but it may go only to the repository that it is for. */
function loginOf(stored: Service, then: StackService): Uint8Array | undefined {
  const isSame = repositoryOf(imageOf(stored.spec)) === repositoryOf(imageOf(then.spec));
  return (isSame ? stored.registryAuth : undefined) ?? then.registryAuth;
}

function imageWarnings({ spec, ranImage }: WantedService): readonly string[] {
  const image = imageOf(spec);
  if (ranImage || image.includes("sha256:") || isHostImage(image)) return [];
  return [`${image} had no digest in that version, so each node runs what this name means today`];
}
