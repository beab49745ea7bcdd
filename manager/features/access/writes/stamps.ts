/** Gives new objects and volumes their owner, also when an admin writes them. */

import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import type { Config, OwnedVolume, Secret, Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isEngineName, isLasting } from "../../../../shared/domain/volumes/image-volumes.ts";
import { isKept, targetOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { isGranted } from "../../../../shared/features/access/grants.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { refuse } from "../../../../shared/util/document.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import { newMeta } from "../../../store/new-meta.ts";
import { ownerByLabel, ownerOfVolume, stackOfOwner } from "../../../store/owners.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import { mayBeSame, recordOfVolume } from "../../../store/volume-patterns.ts";
import { newClaim } from "../../../volumes/owner.ts";
import { policyOf } from "../../autoscale/policy.ts";
import { signalOf } from "../../autoscale/reporter.ts";
import { stackOf } from "../../stacks/members.ts";
import { reachesNode } from "../needs/entry.ts";
import { owns } from "../needs/lacking.ts";
import { needsOfService } from "../needs/needs.ts";
import { hasOptions, isClaimable, reachedVolumes, volumesOf } from "../needs/volumes.ts";
import { grantsFor, type Rights } from "../rights.ts";

export function withOwner<Of extends { readonly owner?: string }>(
  object: Of,
  owner: string | undefined,
): Of {
  return owner === undefined || owner === object.owner ? object : { ...object, owner };
}

/**
 * Records the service's volumes that are nobody's yet, and returns their names.
 * @param isNew true unless an admin has named them, and so vouches for what nodes have already
 */
export function claimVolumes(
  tx: WriteTx,
  { spec, owner }: Service,
  isNew: boolean,
): readonly string[] {
  const volumes = volumesOf(spec);
  if (volumes.length === 0) return [];
  const stack = stackOfOwner(tx, owner) ?? "";
  const scene = { tx, spec, stack, isOwn: (other: string | undefined) => other === owner };
  return volumes.flatMap((volume) => {
    const { name: id, mount } = volume;
    const record = recordOfVolume(tx, id);
    const options = hasOptions(mount) && { hasOptions: true };
    if (record && options && !record.hasOptions)
      tx.update("ownedVolume", { ...record, ...options });
    if (record || owner === undefined || !isClaimable(scene, volume)) return [];
    const isChecked = isNew && !isEngineName(id) && newClaim();
    tx.create("ownedVolume", { id, meta: newMeta(), owner, ...isChecked, ...options });
    return id;
  });
}

/**
 * Notes the volumes and signals that a login sets up. A rollback may bring them back in nobody's
 * name, so they stay noted until an admin changes the labels of the volumes, or grants the signal.
 * @param rights undefined for an admin
 */
export function withConfined(
  tx: ReadTx,
  rights: Rights | undefined,
  { confined: _, ...service }: Service,
): Service {
  const { spec: old = {}, confined: had = [] } = tx.get("service", service.id) ?? {};
  const [before, after] = [setUpBy(old), setUpBy(service.spec)];
  const isAnew = !isSame(before.labels, after.labels);
  let confined = isAnew ? had.filter((one) => one.startsWith(signalOf(""))) : had;
  if (rights !== undefined) {
    const volumes = after.volumes.filter((name) => {
      const owner = ownerOfVolume(tx, name);
      const isOfOtherOwnStack = owner !== service.owner && owns(rights, owner);
      return (isAnew || !before.volumes.includes(name)) && !isOfOtherOwnStack;
    });
    const signals = after.signals.filter((one) => !before.signals.includes(one));
    const all = new Set([...had, ...volumes, ...signals]);
    confined = [...all].filter(
      (one) => !(after.signals.includes(one) && isGranted(grantsFor(rights, service.owner), one)),
    );
  }
  return confined.length > 0 ? { ...service, confined } : service;
}

function setUpBy(spec: ServiceSpec): Record<"labels" | "volumes" | "signals", readonly string[]> {
  const labels = Object.entries(spec.Labels ?? {}).map((label) => label.join("="));
  return {
    labels: labels.filter((label) => /^skep\.(?:backup|volume=)/.test(label)).sort(),
    volumes: volumesOf(spec).map(({ name }) => name),
    signals: (policyOf(spec)?.queries ?? []).map(({ question }) => signalOf(question.url.host)),
  };
}

/** A team may have taken a name first. Another stack's deploy must not give it that stack's data. */
export function checkNewVersion(tx: ReadTx, file: Secret | Config): void {
  const [stack, label] = [stackOfOwner(tx, file.owner), stackOf(file)];
  if (stack === undefined || label === undefined || label === stack) return;
  const message = `${file.spec.Name} belongs to the stack ${stack}, whose logins could read the new data`;
  refuse("", `${message}: remove it or choose another name`, "ALREADY_EXISTS");
}

/**
 * `store` may have named a volume `staging_data` before an admin deploys `store_staging` with a
 * volume `data`, and a team may follow another one in a stack's name. Neither an external volume
 * nor one with a name of its own is such an accident.
 */
export function checkOwnVolumes(tx: ReadTx, service: Service, before: ServiceSpec = {}): void {
  const had = volumesOf(before).map(({ name }) => name);
  for (const { name, mount } of volumesOf(service.spec)) {
    const declarer = mount.VolumeOptions?.Labels?.[STACK_LABEL];
    if (had.includes(name) || !(isLasting(mount) || name.startsWith(`${declarer}_`))) continue;
    const isIt = ({ id }: OwnedVolume): boolean => mayBeSame(id, name);
    const { owner } = recordOfVolume(tx, name) ?? [...tx.all("ownedVolume")].find(isIt) ?? {};
    if (owner === undefined || owner === service.owner) continue;
    const [stack, own] = [stackOfOwner(tx, owner), stackOfOwner(tx, service.owner)];
    if (stack === undefined && own === undefined) continue;
    const handOver = sh`skep access hand-over ${own ?? ""} --volume ${name}`;
    const why = stack
      ? `the stack ${stack}, whose logins could read its data: choose another name, or declare it external`
      : `an earlier stack: choose another name, or give it to this one with: ${handOver}`;
    refuse("", `the volume ${name} belongs to ${why}`, "ALREADY_EXISTS");
  }
}

/** Tells an admin that a team can read and write a volume which another stack's service gets. */
export function sharingWarnings(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
): readonly string[] {
  const owner = stored === undefined ? ownerByLabel(tx, spec) : stored.owner;
  const had = reachedVolumes(tx, stored?.spec ?? {});
  const names = reachedVolumes(tx, spec).flatMap((name) => {
    if (had.includes(name)) return [];
    if (!name.includes("*")) return name;
    return [...tx.all("ownedVolume")].flatMap(({ id }) => (mayBeSame(id, name) ? id : []));
  });
  return names.flatMap((name) => {
    const its = recordOfVolume(tx, name)?.owner;
    const stack = its === undefined || its === owner ? undefined : stackOfOwner(tx, its);
    return stack
      ? `${spec.Name}: the volume ${name} belongs to the logins of the stack ${stack}`
      : [];
  });
}

/**
 * Tells an admin who gives a team's service access to its node of the mounts that stay without a
 * line in the file. The team has chosen their paths, by a label or by an image's `VOLUME`.
 */
export function carriedWarnings(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
): readonly string[] {
  if (stored?.owner === undefined) return [];
  const had = volumesOf(stored.spec).map(({ name }) => name);
  const carried = volumesOf(spec).filter(
    ({ name, mount }) => (isLasting(mount) || isKept(mount)) && had.includes(name),
  );
  if (carried.length === 0) return [];
  const stack = stackOfOwner(tx, stored.owner) ?? "";
  const accessOf = (one: ServiceSpec): readonly string[] =>
    needsOfService({ tx, spec: one, stack, isOwn: (other) => other === stored.owner })
      .filter(reachesNode)
      .map(({ grant, value }) => grant ?? value);
  const before = accessOf(stored.spec);
  if (accessOf(spec).every((one) => before.includes(one))) return [];
  return carried.map(
    ({ name, mount }) =>
      `${spec.Name}: it gets access to its node, and keeps the volume ${name} at ${targetOf(mount)}, ` +
      `which the logins of the stack ${stack} may have written. Check that it has no code of theirs`,
  );
}
