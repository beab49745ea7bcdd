/** Decides which rules of a service are in force. */
import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import { fullNamesOf, type Label } from "../../../../shared/domain/labels/service-labels.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isHeld } from "../../../../shared/domain/specs/served-spec.ts";
import { isTerminal } from "../../../../shared/domain/task-state.ts";
import {
  ALLOW_LABEL,
  AUTH_LABEL,
  hasRules,
  RATE_LABEL,
  RULE_LABELS,
} from "../../../../shared/features/sites/rule-labels.ts";
import type { EntryRules } from "../../../../shared/features/sites/sites-topic.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { specRevisionId } from "../../../../shared/util/ids.ts";
import { canaryAfter, previousAfter } from "../../../orchestrator/canary.ts";
import { compareSpecs } from "../../../orchestrator/dirty.ts";
import { hasUpdateEnded, historyOf } from "../../../orchestrator/history.ts";
import { holdAfter } from "../../../orchestrator/hold.ts";
import { sitesIn } from "../../../store/sites.ts";
import type { ReadTx } from "../../../store/types.ts";
import { exceptionsOf } from "./exceptions.ts";
import { type NoPasswords, type Passwords, passwordsOf, userDigestsOf } from "./password-file.ts";

/** Holds the spec whose value counts, for each rule in force. */
export function specsInForce(tx: ReadTx, service: Service): ReadonlyMap<Label, ServiceSpec> {
  const outdated = outdatedSpecs(tx, service, service.spec);
  return new Map(
    RULE_LABELS.flatMap((label) => {
      const spec = specWith(tx, service, label, outdated);
      return spec === undefined ? [] : [[label, spec]];
    }),
  );
}

export const isProtected = (tx: ReadTx, service: Service): boolean =>
  specsInForce(tx, service).size > 0;

/**
 * A new rule counts at once, also while its update is held. A rule that an update or a rollback
 * removes stays until the outdated tasks have ended, because those may show what it has protected.
 */
function specWith(
  tx: ReadTx,
  service: Service,
  label: Label,
  outdated: ReadonlyMap<number, ServiceSpec>,
): ServiceSpec | undefined {
  const { id, spec, specVersion, previousSpec } = service;
  if (labelOf(spec, label) !== undefined) return spec;
  const revision = (version: number): ServiceSpec | undefined =>
    tx.get("specRevision", specRevisionId(id, version))?.spec;
  // An automatic rollback leaves no previous spec.
  const before = previousSpec ?? revision(specVersion - 1);
  if (before !== undefined && labelOf(before, label) !== undefined)
    return isHeld(service) || outdated.size > 0 ? before : undefined;
  // Further deploys may have followed the one that removed the rule, before that one was through.
  let after = spec;
  for (let version = specVersion - 1; version >= Math.min(...outdated.keys()); version--) {
    const earlier = revision(version);
    if (earlier !== undefined && labelOf(earlier, label) !== undefined) {
      const wasToEnd = ([own, ran]: readonly [number, ServiceSpec]): boolean =>
        own <= version && compareSpecs(ran, after) === "task";
      return [...outdated].some(wasToEnd) ? earlier : undefined;
    }
    after = earlier ?? after;
  }
  return undefined;
}

/** By version: the specs of the tasks that have not ended, and that `spec` replaces. */
function outdatedSpecs(
  tx: ReadTx,
  service: Service,
  spec: ServiceSpec,
): ReadonlyMap<number, ServiceSpec> {
  const live = tx
    .by("task", "service", service.id)
    .filter(({ status }) => !isTerminal(status.state));
  const versions = new Set(live.map(({ specVersion }) => specVersion));
  if (spec === service.spec) versions.delete(service.specVersion);
  return new Map(
    [...versions].flatMap((version) => {
      const own = tx.get("specRevision", specRevisionId(service.id, version))?.spec;
      return own !== undefined && compareSpecs(own, spec) === "task" ? [[version, own]] : [];
    }),
  );
}

/**
 * Lists the specs that `spec` replaces, and that tasks have or may yet get. Beside a canary, during
 * a hold and after a failure, a slot gets an earlier spec again, also at the start after a stop.
 */
export function earlierSpecs(
  tx: ReadTx,
  service: Service,
  spec: ServiceSpec,
): readonly ServiceSpec[] {
  const { id, meta } = service;
  const since = hasUpdateEnded(service) ? Infinity : (historyOf(service).at(-1) ?? 0);
  const tasks = tx
    .by("task", "service", id)
    .filter(({ status, specVersion }) => !isTerminal(status.state) || specVersion >= since);
  const ofTasks = [...new Set(tasks.map(({ specVersion }) => specVersion))].flatMap(
    (version) => tx.get("specRevision", specRevisionId(id, version))?.spec ?? [],
  );
  const waits = holdAfter(service, spec, meta.updatedMs) ?? canaryAfter(service, spec);
  const served = waits && previousAfter(service, spec).previousSpec;
  return ofTasks.concat(served ?? []).filter((one) => compareSpecs(one, spec) === "task");
}

/** Returns the full name of the secret that the spec's `skep.http.auth` means. */
export function usersSecretOf(tx: ReadTx, spec: ServiceSpec | undefined): string | undefined {
  const name = spec && labelOf(spec, AUTH_LABEL);
  if (spec === undefined || name === undefined) return undefined;
  return fullNamesOf(spec, name).find((one) => tx.by("secret", "name", one).length > 0) ?? name;
}

/** Lists the sites whose users are in the secret of that name. */
export function sitesWithUsersIn(tx: ReadTx, secret: string): readonly Service[] {
  return sitesIn(tx).filter(
    (site) => usersSecretOf(tx, specsInForce(tx, site).get(AUTH_LABEL)) === secret,
  );
}

/** Only the newest version counts. An older one may have a password that was taken away. */
export function passwordsIn(tx: ReadTx, name: string): Passwords | NoPasswords {
  const [secret] = tx.by("secret", "name", name);
  const create = sh`docker secret create ${name} -`;
  const pipe = `skep http password USER | ${create}`;
  const found = secret ? passwordsOf(secret.data) : { problem: `does not exist: run \`${pipe}\`` };
  return "problem" in found ? { problem: `the secret ${name} ${found.problem}` } : found;
}

/** Returns undefined for an open site. Without a valid secret, nobody may enter. */
export function rulesOf(tx: ReadTx, service: Service): EntryRules | undefined {
  const specs = specsInForce(tx, service);
  const inForce = <Value>(label: Label<Value>): Value | undefined => {
    const spec = specs.get(label);
    return spec && labelOf(spec, label);
  };
  const [allow, rate] = [inForce(ALLOW_LABEL), inForce(RATE_LABEL)];
  const auth = passwordRules(tx, service, specs.get(AUTH_LABEL));
  if (!allow && !rate && !auth) return undefined;
  return { ...(allow && { allow }), ...auth, ...(rate && { rate }) };
}

function passwordRules(
  tx: ReadTx,
  service: Service,
  spec: ServiceSpec | undefined,
): EntryRules | undefined {
  const secret = usersSecretOf(tx, spec);
  if (spec === undefined || secret === undefined) return undefined;
  const passwords = passwordsIn(tx, secret);
  if ("problem" in passwords) return { users: [] };
  const users = userDigestsOf(passwords, service.id);
  return { users, ...exceptionsOf(tx, service, spec, passwords) };
}

/** Includes a service to whose rules a failed update would go back. */
export function protectedSitesIn(tx: ReadTx): readonly Service[] {
  const mayGoBack = (site: Service): boolean =>
    !hasUpdateEnded(site) && hasRules(site.previousSpec ?? {});
  return sitesIn(tx).filter((site) => isProtected(tx, site) || mayGoBack(site));
}
