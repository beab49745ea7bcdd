/** Judges the service that a limited caller's write is about to store. */

import { isHostImage } from "../../../../shared/domain/images/host-image.ts";
import { taggedImage } from "../../../../shared/domain/images/image-name.ts";
import { runOf, stackOrRunsStack } from "../../../../shared/domain/labels/run-label.ts";
import { HOOK_LABEL_NAMES } from "../../../../shared/domain/labels/service-labels.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import { type Mount, SERVICE_SPEC, type ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isSameSpec } from "../../../../shared/domain/specs/same-spec.ts";
import { asUpdateOf, imageOf, withReplicasOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { isAtOrIn } from "../../../../shared/domain/volumes/folders.ts";
import { hasLastingMounts, isLasting } from "../../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf, targetOf, withMounts } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { conform, show } from "../../../../shared/util/document.ts";
import type { ReadTx } from "../../../store/types.ts";
import { recordOfVolume } from "../../../store/volume-patterns.ts";
import { asLasting, mountAt, withPresentVolumes } from "../../../volumes/lasting-mounts.ts";
import { isPower, requireFillable, sharedVolume, specsInEffect } from "../needs/entry.ts";
import { deny, lackedFor, owns, refuseLacking, sceneOf } from "../needs/lacking.ts";
import { isClaimable, type NamedVolume, volumesOf } from "../needs/volumes.ts";
import { checkRelabelling, type Guard, ownerOfNew } from "./guard.ts";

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
  const asked = original
    ? withStoredDigest(guard, original, withoutKeptVolumes(guard, original, spec))
    : spec;
  if (original && isOnlyScaled(original.spec, asked)) return owner;
  if (original) checkRelabelling(guard, original, spec);
  refuseLacking(rights, lackedFor(tx, rights, spec, owner));
  requireFillable(tx, rights, spec, original?.id);
  if (original) checkDrop(guard, original, spec, asked);
  if (original) checkCarriedMounts(guard, original, spec);
  checkImage(guard, imageOf(spec), owner);
  return owner;
}

/** A check assumes that a name still means the same image. The deploy is judged with the real one. */
function withStoredDigest({ isCheck }: Guard, original: Service, spec: ServiceSpec): ServiceSpec {
  const Image = imageOf(original.spec);
  const [name = ""] = Image.split("@");
  if (!isCheck || taggedImage(name) !== taggedImage(imageOf(spec))) return spec;
  const ContainerSpec = { ...spec.TaskTemplate?.ContainerSpec, Image };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

/** A restart counts too, and so does a deploy of the same file. */
function isOnlyScaled(before: ServiceSpec, after: ServiceSpec): boolean {
  return isSameSpec(before, withReplicasOf(before, asUpdateOf(before, after)));
}

/**
 * True for a lasting mount that the leader adds in this write, where skepd has seen an anonymous
 * volume. The mount's label proves nothing, because a client can write that too. An adoption has
 * only the client's word, which is enough for a service whose volumes the client may write.
 */
function isAddedBySkep(guard: Guard, original: Service, mount: Mount): boolean {
  const { tx, rights, written, isAdoption } = guard;
  const isIn = (spec: ServiceSpec): boolean =>
    mountAt(mountsOf(spec).filter(isLasting), targetOf(mount)) !== undefined;
  if (!isLasting(mount) || isIn(original.spec)) return false;
  if (isAdoption) {
    const specs = specsInEffect(tx, original);
    return !specs.some((spec) => lackedFor(tx, rights, spec, original.owner).some(isPower));
  }
  const document = written.find(({ Name }) => Name === original.spec.Name);
  return document !== undefined && !isIn(conform(document, SERVICE_SPEC, ""));
}

function isSameMount(a: Mount, b: Mount): boolean {
  return isSameSpec(withMounts({}, [a]), withMounts({}, [b]));
}

/**
 * Leaves out the mounts by which Skep keeps an image's `VOLUME` in a volume that nobody has had.
 * Such a volume holds only what the image has put there, unless it hides a part of another mount.
 */
function withoutKeptVolumes(guard: Guard, original: Service, spec: ServiceSpec): ServiceSpec {
  const { tx, rights, claimed } = guard;
  const scene = sceneOf(tx, rights, spec, original.owner);
  const isKept = (volume: NamedVolume): boolean => {
    const { name, mount } = volume;
    const { Source = "", Target = "" } = mount;
    return (
      isAddedBySkep(guard, original, mount) &&
      isSameMount(mount, asLasting(spec, { Type: "volume", Target }, Source, "image")) &&
      !/[^\w/.-]/.test(name + Target) &&
      !mountsOf(original.spec).some((other) => isAtOrIn(Target, other.Target ?? "")) &&
      (claimed.has(name) || (!recordOfVolume(tx, name) && isClaimable(scene, volume)))
    );
  };
  const kept = volumesOf(spec).flatMap((volume) => (isKept(volume) ? volume.mount : []));
  const others = mountsOf(spec).filter((mount) => !kept.includes(mount));
  return kept.length === 0 ? spec : withMounts(spec, others);
}

/** A failed update goes back in nobody's name, and takes the new spec's lasting mounts along. */
function checkCarriedMounts(guard: Guard, original: Service, spec: ServiceSpec): void {
  const { tx, rights } = guard;
  if (!hasLastingMounts(spec)) return;
  for (const earlier of specsInEffect(tx, original)) {
    const had = mountsOf(withPresentVolumes(earlier, original.spec));
    const gained = mountsOf(withPresentVolumes(earlier, spec)).find(
      (mount) =>
        !had.some((one) => isSameMount(one, mount)) && !isAddedBySkep(guard, original, mount),
    );
    if (gained === undefined) continue;
    refuseLacking(
      rights,
      lackedFor(tx, rights, earlier, original.owner),
      `a rollback would give the old spec the mount at ${show(gained.Target)}. Add it after an update has dropped `,
    );
  }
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
  if (volumes.length === 0) return;
  for (const earlier of specsInEffect(tx, original)) {
    const name = sharedVolume(tx, withPresentVolumes(earlier, spec), volumes);
    if (name === undefined || runsSameCode(earlier, asked)) continue;
    refuseLacking(
      rights,
      lackedFor(tx, rights, earlier, original.owner).filter(isPower),
      `the new tasks would share the volume ${name} with the old ones. Change nothing else until an update has dropped `,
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
  deny(
    `TaskTemplate.ContainerSpec.Image: ${show(image)}: expected an image that ${rights.name} can pull from its registry, or has uploaded with skep up`,
  );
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
