/** Compares what a spec needs with a caller's grants, and words the refusal. */
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import {
  grantOption,
  isGranted,
  PREVIEW_GRANT_KINDS,
  rootWarning,
  splitGrant,
} from "../../../../shared/features/access/grants.ts";
import { AUTH_LABEL } from "../../../../shared/features/sites/rule-labels.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import type { ReadTx } from "../../../store/types.ts";
import { allGrants, grantsFor, type Rights } from "../rights.ts";
import { labelField } from "./labels.ts";
import { needsOfService } from "./needs.ts";
import type { Need, Scene } from "./rules.ts";

/** A range may have thousands of ports, and an error has little room. */
const MAX_NAMED = 6;
const FOR_TEAMS = "`skep backup schedule --teams`";
const WITHOUT_SECRETS = `Backups that name no secrets need no grant, once an admin has run ${FOR_TEAMS}`;

/** @param field the path that the message begins with */
export function deny(message: string, field?: string): never {
  const reason = field === undefined ? undefined : ({ kind: "bad-field", field } as const);
  throw new ClusterError("PERMISSION_DENIED", message, { reason });
}

export function owns({ owners }: Rights, owner: string | undefined): boolean {
  return owner !== undefined && owners.has(owner);
}

/** For a spec of the caller's own object, whose owner this is. */
export function sceneOf(
  tx: ReadTx,
  rights: Rights,
  spec: ServiceSpec,
  owner: string | undefined,
): Scene {
  const stack = rights.owners.get(owner ?? "") ?? "";
  const hides = (name: string): boolean =>
    !rights.typedNetworks?.includes(name) && !isGranted(allGrants(rights), `network=${name}`);
  return { tx, spec, stack, isOwn: (other) => owns(rights, other), hides };
}

/** @param owner of the object that has the needs, whose stack's grants count too */
export function ungranted(
  rights: Rights,
  needs: readonly Need[],
  owner: string | undefined,
): readonly Need[] {
  const [grants, stack] = [grantsFor(rights, owner), rights.owners.get(owner ?? "")];
  // A preview must name the admin's users (../writes/preview-rules.ts), but may not read them.
  return needs
    .filter(({ field }) => rights.preview === undefined || field !== labelField(AUTH_LABEL.name))
    .filter(({ grant }) => grant === undefined || !isGranted(grants, grant))
    .map((need) => ({ ...need, stack }));
}

export function lackedFor(
  tx: ReadTx,
  rights: Rights,
  spec: ServiceSpec,
  owner: string | undefined,
): readonly Need[] {
  return ungranted(rights, needsOfService(sceneOf(tx, rights, spec, owner)), owner);
}

/**
 * Throws unless the list is empty.
 * @param why says what is refused, if that is not the fields themselves
 */
export function refuseLacking({ name, preview }: Rights, lacking: readonly Need[], why = ""): void {
  if (lacking.length === 0) return;
  const ofAdmin = lacking.filter(({ grant }) => grant === undefined);
  const all = ofAdmin.length > 0 ? ofAdmin : lacking;
  const named = all.slice(0, MAX_NAMED);
  const fields = new Set(named.map(({ field, value }) => `${field}: ${value}`));
  const more = all.length > named.length ? ` and ${all.length - named.length} more` : "";
  const ofLogin =
    ofAdmin.length > 0 ? `no grant covers that, and ${name} is no admin` : remedyFor(name, named);
  const remedy = preview === undefined ? ofLogin : remedyForPreviews(preview.preview.parent, named);
  const field = why === "" ? named[0]?.field : undefined;
  deny(`${why}${[...fields].join(", ")}${more}: ${remedy}`, field);
}

function remedyForPreviews(parent: string, lacking: readonly Need[]): string {
  const grants = [...new Set(lacking.map(({ grant = "" }) => grant))];
  if (!grants.every((grant) => PREVIEW_GRANT_KINDS.includes(splitGrant(grant)[0])))
    return "no preview can have that";
  const enable = `${sh`skep preview enable ${parent}`} ${grants.map(grantOption).join(" ")}`;
  const gift = `An admin gives it to all previews of ${parent} with: ${enable}`;
  return ["a preview has no grant for that", rootWarning(grants) ?? [], gift].flat().join(". ");
}

function remedyFor(login: string, lacking: readonly Need[]): string {
  const grants = [...new Set(lacking.flatMap(({ grant }) => grant ?? []))];
  const [options, stack] = [grants.map(grantOption).join(" "), lacking[0]?.stack];
  const grant = stack && `\`${sh`skep access grant ${stack}`} ${options}\``;
  const toStack = grant ? ` to the stack with ${grant}, or to ${login}` : "";
  const update = `${sh`skep access update ${login}`} ${options}`;
  const notes = [rootWarning(grants), grants.includes("backup=own") && WITHOUT_SECRETS];
  const gift = `An admin gives it${toStack} with: ${update}`;
  const parts = [`${login} has no grant for that`, ...notes.flatMap((note) => note || []), gift];
  return parts.join(". ");
}
