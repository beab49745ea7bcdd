/** Judges the service that a limited caller's write is about to store. */

import { isHostImage } from "../../../../shared/domain/images/host-image.ts";
import { taggedImage } from "../../../../shared/domain/images/image-name.ts";
import { runOf, stackOrRunsStack } from "../../../../shared/domain/labels/run-label.ts";
import { HOOK_LABEL_NAMES } from "../../../../shared/domain/labels/service-labels.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isSameSpec } from "../../../../shared/domain/specs/same-spec.ts";
import { asUpdateOf, imageOf, withReplicasOf } from "../../../../shared/domain/specs/spec-parts.ts";
import {
  keepsImageVolumes,
  originOf as volumeOriginOf,
} from "../../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf, targetOf, withMounts } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { sharesHome, withSharedHome } from "../../../../shared/domain/volumes/shared-home.ts";
import { show } from "../../../../shared/util/document.ts";
import type { ReadTx } from "../../../store/types.ts";
import { recordOfVolume } from "../../../store/volume-patterns.ts";
import { mountAt, withPresentVolumes } from "../../../volumes/lasting-mounts.ts";
import { isPower, requireFillable, sharedVolume, specsInEffect } from "../needs/entry.ts";
import { deny, lackedFor, owns, refuseLacking } from "../needs/lacking.ts";
import { volumesOf } from "../needs/volumes.ts";
import { checkRelabelling, type Guard, ownerOfNew } from "./guard.ts";
import { checkHosts } from "./hosts.ts";
import { checkPreviewService } from "./preview-rules.ts";

/** Returns the service that a one-off run is a copy of, if the cluster has that. */
export function originOf(tx: ReadTx, spec: ServiceSpec): Service | undefined {
  const run = runOf(spec);
  return run && tx.by("service", "name", run.Service)[0];
}

/**
 * Throws PERMISSION_DENIED, or returns the service's owner.
 * @param original the service before the client's write
 */
export function judgeService(
  guard: Guard,
  spec: ServiceSpec,
  original: Service | undefined,
): string | undefined {
  const { tx, rights } = guard;
  const known = original ?? originOf(tx, spec);
  const name = runOf(spec)?.Service ?? spec.Name ?? "";
  if (known && !owns(rights, known.owner)) deny(`${show(name)} is in no stack of ${rights.name}`);
  const owner = known?.owner ?? ownerOfNew(guard, name, stackOrRunsStack(spec));
  if (original?.spec === spec) return owner;
  const asked = original && withStoredDigest(guard, original, withoutKept(guard, original, spec));
  if (asked && keepsSeal(original.spec, asked)) return owner;
  if (original) checkRelabelling(guard, original, spec);
  refuseLacking(rights, lackedFor(tx, rights, spec, owner));
  requireFillable(tx, rights, spec, original?.id);
  if (asked) checkDrop(guard, original, spec, asked);
  if (rights.preview) checkPreviewService(tx, rights.preview, spec, guard.isCheck);
  checkHosts(guard, { spec, owner });
  checkImage(guard, imageOf(spec), owner);
  return owner;
}

/** A scaling, a restart and a deploy of the same file are all that a sealed service allows. */
function keepsSeal(before: ServiceSpec, after: ServiceSpec): boolean {
  const unscaled = withReplicasOf(before, asUpdateOf(before, after));
  return isSameSpec(before, withSharedHome(unscaled, sharesHome(before)));
}

/** A check assumes that a name still means the same image. The deploy is judged with the real one. */
function withStoredDigest({ isCheck }: Guard, original: Service, spec: ServiceSpec): ServiceSpec {
  const Image = imageOf(original.spec);
  const [name = ""] = Image.split("@");
  if (!isCheck || taggedImage(name) !== taggedImage(imageOf(spec))) return spec;
  const ContainerSpec = { ...spec.TaskTemplate?.ContainerSpec, Image };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

/**
 * Leaves out the mounts by which this write keeps an image's `VOLUME` in a volume that nobody has
 * had. The client's word for a volume is enough only if the client may write the volumes.
 */
function withoutKept(guard: Guard, original: Service, spec: ServiceSpec): ServiceSpec {
  const { tx, rights, claimed } = guard;
  const lacked = (one: ServiceSpec) => lackedFor(tx, rights, one, original.owner);
  const kept = volumesOf(spec).filter(
    ({ name, mount }) =>
      volumeOriginOf(mount) === "image" &&
      mountAt(mountsOf(original.spec), targetOf(mount)) === undefined &&
      (claimed.has(name) || !recordOfVolume(tx, name)) &&
      lacked(withMounts({ Name: spec.Name ?? "" }, [mount])).length === 0,
  );
  const others = mountsOf(spec).filter((one) => !kept.some(({ mount }) => mount === one));
  return withMounts(spec, others);
}

/**
 * An update may drop what the caller has no grant for. The old tasks run on for a while, and a
 * failed update brings them back. So new code must not share a volume with them, also not a new
 * one that the rollback would carry over.
 * @param asked `spec` without its new lasting mounts
 */
function checkDrop(
  { tx, rights }: Guard,
  original: Service,
  spec: ServiceSpec,
  asked: ServiceSpec,
): void {
  const volumes = volumesOf(spec).map(({ name }) => name);
  // The leader adopts an anonymous volume when the new code writes it, without asking anybody.
  const mayCarryOver = spec.UpdateConfig?.FailureAction === "rollback" && keepsImageVolumes(spec);
  for (const earlier of specsInEffect(tx, original)) {
    const name = sharedVolume(tx, withPresentVolumes(earlier, spec), volumes);
    if ((name === undefined && !mayCarryOver) || runsSameCode(earlier, asked)) continue;
    const harm =
      name === undefined
        ? "a rollback would give the old tasks any anonymous volume that the new ones write"
        : `the new tasks would share the volume ${name} with the old ones`;
    refuseLacking(
      rights,
      lackedFor(tx, rights, earlier, original.owner).filter(isPower),
      `${harm}. Change nothing else until an update has dropped `,
    );
  }
}

function runsSameCode(before: ServiceSpec, after: ServiceSpec): boolean {
  const codeOf = ({ Labels = {}, TaskTemplate }: ServiceSpec): ServiceSpec => {
    const { Mounts, Secrets, Configs, FromLabels, ...container } =
      TaskTemplate?.ContainerSpec ?? {};
    const { CapabilityAdd, Privileges, Sysctls, Ulimits, OomScoreAdj, ...code } = container;
    const hooks = Object.values(HOOK_LABEL_NAMES).map((name) => [name, Labels[name] ?? ""]);
    return { Labels: Object.fromEntries(hooks), TaskTemplate: { ContainerSpec: code } };
  };
  const filesOf = (spec: ServiceSpec): readonly string[] => {
    const { Secrets = [], Configs = [] } = spec.TaskTemplate?.ContainerSpec ?? {};
    return [
      ...mountsOf(spec).map(({ Source, Target, ReadOnly = false, VolumeOptions }) =>
        [Source, Target, ReadOnly, VolumeOptions?.Subpath].join(),
      ),
      ...Secrets.map(({ SecretID, File }) => [SecretID, File?.Name].join()),
      ...Configs.map(({ ConfigID, File }) => [ConfigID, File?.Name].join()),
    ];
  };
  const had = filesOf(before);
  return (
    isSameSpec(codeOf(before), codeOf(after)) && filesOf(after).every((one) => had.includes(one))
  );
}

/** A node would run whatever image it has under that name, also one of another stack. */
function checkImage({ tx, rights, mayRun }: Guard, image: string, owner: string): void {
  if (isHostImage(image) || mayRun(image)) return;
  const services = [...tx.all("service")].filter((service) => service.owner === owner);
  const versions = tx.by("stackVersion", "stack", rights.owners.get(owner) ?? "");
  const known = [
    ...services.flatMap(({ spec, previousSpec = {} }) => [{ spec }, { spec: previousSpec }]),
    ...services.flatMap(({ id }) => tx.by("specRevision", "service", id)),
    ...versions.flatMap((version) => version.services),
  ];
  if (known.some(({ spec }) => imageOf(spec) === image)) return;
  const given = `TaskTemplate.ContainerSpec.Image: ${show(image)}`;
  const pulled = `an image that ${rights.name} can pull from its registry`;
  deny(`${given}: expected ${pulled}, or has uploaded with \`skep up\``);
}

/** A stored login may be an admin's. Nodes must not send it anywhere else than it was meant for. */
export function withoutStoredLogin(service: Service, stored: Service | undefined): Service {
  const { registryAuth, ...rest } = service;
  if (registryAuth === undefined || stored === undefined) return service;
  const repositoryOf = (spec: ServiceSpec = {}): string =>
    imageOf(spec).replace(/(:[^/@]*)?(@.*)?$/, "");
  const meantFor = [
    ...(registryAuth === stored.registryAuth ? [stored.spec] : []),
    ...(registryAuth === stored.previousRegistryAuth ? [stored.previousSpec] : []),
  ].map(repositoryOf);
  return meantFor.length === 0 || meantFor.includes(repositoryOf(service.spec)) ? service : rest;
}
