/** `skep access hand-over`: gives an existing stack, with its volumes, to the logins that name it. */

import { runOf, stackOrRunsStack } from "../../../../shared/domain/labels/run-label.ts";
import type { OwnedStack } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isVolumeName } from "../../../../shared/domain/volumes/copy-names.ts";
import { isGranted } from "../../../../shared/features/access/grants.ts";
import type { HandOverReport, ServiceNeed } from "../../../../shared/features/access/hand-over.ts";
import { conform, list, object, refuse, show, string } from "../../../../shared/util/document.ts";
import type { AnsweringAction } from "../../../api/action.ts";
import { asking } from "../../../api/ask-leader.ts";
import type { Route } from "../../../api/route.ts";
import { FILE_KINDS } from "../../../control/file-versions.ts";
import { versionsOf } from "../../../store/data-versions.ts";
import { newMeta } from "../../../store/new-meta.ts";
import { stackOfOwner } from "../../../store/owners.ts";
import { refusePreview } from "../../../store/previews.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import { mayBeSame, recordOfVolume } from "../../../store/volume-patterns.ts";
import { bindOwner, vouchedNodes } from "../../../volumes/owner.ts";
import { nameOf } from "../../stacks/members.ts";
import { checkStackName } from "../../stacks/parse-deploy.ts";
import { forgetVersions } from "../../stacks/version-writes.ts";
import { keepingBackups } from "../../volume-backups/blocked.ts";
import { specsInEffect } from "../needs/entry.ts";
import { isNameOfStack, isStackInUse } from "../needs/names.ts";
import { needsOfService } from "../needs/needs.ts";
import { hasOptions, knownVolumes, reachedVolumes, volumesOf } from "../needs/volumes.ts";

type Given = HandOverReport["Given"];
type Stack = Pick<OwnedStack, "id" | "owner">;

const REQUEST = object({ Volumes: list(string) });

export const HAND_OVER_ACTION = "hand-over-stack";

export const HAND_OVER_ROUTE: Route = {
  method: "POST",
  path: "/skep/v1/stacks/:id/hand-over",
  access: "admin",
  handler: asking(HAND_OVER_ACTION),
  about: "Gives an existing stack to the logins that name it (`skep access hand-over`).",
};

export const handOver: AnsweringAction<HandOverReport> = (document) => {
  const { Volumes = [] } = conform(document, REQUEST, "");
  const wrong = Volumes.find((name) => !isVolumeName(name));
  if (wrong !== undefined) refuse("Volumes", `${show(wrong)}: expected the name of a volume`);
  return (tx, _now, { subject: id, newId }) => {
    checkStackName(id);
    refusePreview(tx, id);
    const logins = [...tx.all("access")].filter(({ stacks }) => stacks.includes(id));
    const hasObjects = isStackInUse(tx, id);
    if (!hasObjects && logins.length === 0) {
      refuse("", `stack ${id} not found, and no login names it`, "NOT_FOUND");
    }
    const stack = tx.get("ownedStack", id) ?? { id, meta: newMeta(), owner: newId() };
    if (tx.get("ownedStack", id) === undefined) tx.create("ownedStack", stack);
    if (!hasObjects) forgetVersions(tx, id);
    const Given = keepingBackups(tx, "the hand-over", () => [
      ...giveObjects(tx, stack),
      ...giveVolumes(tx, stack, Volumes, !hasObjects),
    ]);
    const Needs = needsOfStack(tx, stack);
    const needed = [...new Set(Needs.flatMap(({ Grant }) => Grant ?? []))];
    const shared = tx.get("ownedStack", id)?.grants ?? [];
    const Lacks = needed.filter((grant) => !isGranted(shared, grant));
    const Logins = logins
      .filter(({ role }) => role === "deploy")
      .map(({ name, grants }) => ({
        Name: name,
        Lacks: Lacks.filter((grant) => !isGranted(grants, grant)),
      }));
    return { answer: { Given, Needs, Logins, Lacks } };
  };
};

function giveObjects(tx: WriteTx, { id, owner }: Stack): Given {
  return (["network", ...FILE_KINDS, "service"] as const).flatMap((Kind) => {
    const members = [...tx.all(Kind)].filter(
      (one) => stackOrRunsStack(one.spec) === id && one.owner !== owner && !("replacedBy" in one),
    );
    for (const member of members) {
      const isFile = Kind === "secret" || Kind === "config";
      const versions = isFile ? versionsOf(tx, Kind, nameOf(member)) : [member];
      for (const version of versions) tx.update(Kind, { ...version, owner });
    }
    return members.map((member) => ({ Kind, Name: nameOf(member) }));
  });
}

/**
 * @param named the admin's own choice, whoever has them
 * @param takesLeftovers true for the volumes that have the stack's prefix, and that nothing mounts
 */
function giveVolumes(
  tx: WriteTx,
  { id: stack, owner }: Stack,
  named: readonly string[],
  takesLeftovers: boolean,
): Given {
  const specsOf = (isOwn: boolean): readonly ServiceSpec[] =>
    [...tx.all("service")]
      .filter((service) => (service.owner === owner) === isOwn)
      .flatMap((service) => specsInEffect(tx, service));
  const own = specsOf(true).flatMap(volumesOf);
  const others = specsOf(false).flatMap((spec) => reachedVolumes(tx, spec));
  const isFree = (name: string): boolean =>
    !others.some((other) => mayBeSame(other, name)) &&
    [...tx.all("ownedVolume")].every(
      (one) => !mayBeSame(one.id, name) || one.owner === owner || !stackOfOwner(tx, one.owner),
    );
  const leftovers = takesLeftovers ? [...knownVolumes(tx)] : [];
  const found = [
    ...own.map(({ name }) => name),
    ...leftovers.filter((name) => isNameOfStack(tx, stack, name) && !/[/*]/.test(name)),
  ].filter(isFree);
  // A template's volumes have one record.
  const chosen = named.map((name) => {
    const record = recordOfVolume(tx, name);
    return record?.owner === owner ? record.id : name;
  });
  return [...new Set([...found, ...chosen])].sort().flatMap((id) => {
    const before = tx.get("ownedVolume", id);
    if (before?.owner === owner && !chosen.includes(id)) return [];
    const hasOwnOptions = own.some(({ name, mount }) => name === id && hasOptions(mount));
    const keepsOptions = before?.hasOptions === true && !chosen.includes(id);
    const record = { id, owner, ...((hasOwnOptions || keepsOptions) && { hasOptions: true }) };
    if (before === undefined) tx.create("ownedVolume", { ...record, meta: newMeta() });
    else {
      const vouched = before.owner === owner && vouchedNodes(tx, id);
      tx.update("ownedVolume", { ...record, ...vouched, meta: before.meta });
    }
    // An admin who names the stack's own volume means one that a node has refused.
    const home = before?.owner === owner ? undefined : tx.get("volumeHome", id);
    if (home !== undefined) bindOwner(tx, home);
    return { Kind: "volume", Name: id };
  });
}

function needsOfStack(tx: ReadTx, { id: stack, owner }: Stack): readonly ServiceNeed[] {
  const isOwn = (other: string | undefined): boolean => other === owner;
  return [...tx.all("service")]
    .filter((service) => isOwn(service.owner) && runOf(service.spec) === undefined)
    .sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1))
    .flatMap((service) =>
      needsOfService({ tx, spec: service.spec, stack, isOwn }).map(({ field, grant }) => ({
        Service: nameOf(service),
        Field: field,
        ...(grant !== undefined && { Grant: grant }),
      })),
    );
}
