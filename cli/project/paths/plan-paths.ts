/** Decides how each bind mount of a stack reaches its tasks, and writes that into the specs. */

import type { StackSpec } from "../../../shared/domain/api/stack.ts";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import { PATHS_LABEL, type PathNote } from "../../../shared/domain/volumes/folders.ts";
import { FOLDERS_LABEL } from "../../../shared/domain/volumes/packed-folders.ts";
import { plainPath } from "../../../shared/util/plain-path.ts";
import type { Remark } from "../remark.ts";
import { type Bind, type BindPlacing, bindsOf, mountsOf, type Placing } from "./binds.ts";
import { existingVolume, innerMounts, knownPaths, volumeMount } from "./data-folders.ts";
import { asCopy, asDataFolder, shouldCopy } from "./distant-mounts.ts";
import type { Facts } from "./facts.ts";
import { keptMount } from "./kept-mounts.ts";
import { placeNewMount } from "./new-mounts.ts";
import { configOf, referenceTo, travellingFile } from "./travelling-files.ts";
import { type CopiedSecret, partsOf, secretsIn } from "./travelling-folders.ts";

export interface PlacedPaths {
  readonly spec: StackSpec;
  readonly remarks: readonly Remark[];
}

interface Placed {
  readonly bind: Bind;
  readonly placing: Placing;
}

/** The result counts only if `unread` is empty. Otherwise the facts need those folders. */
export function planPaths(facts: Facts): PlacedPaths & { readonly unread: readonly string[] } {
  const all = placeAll(facts);
  const copies = all.flatMap((one) => copiesOf(facts, one));
  const configs = new Map(copies.map(({ config }) => [config.Name, config]));
  const hidden = all.flatMap((one) => secretsOf(facts, one)).flatMap(({ secret }) => secret ?? []);
  const secrets = new Map(hidden.map((secret) => [secret.Name, secret]));
  const volumes = volumePaths(facts, all);
  const Services = facts.spec.Services.map((service) => {
    const own = all.filter(({ bind }) => bind.service === service);
    if (own.length === 0) return service;
    return withNotes(withLabels(withMounts(facts, service, own, volumes), own), own);
  });
  const volumesOf = ({ Name = "" }: ServiceSpec): Remark["path"] => [
    "services",
    Name.slice(facts.stack.length + 1),
    "volumes",
  ];
  const remarks = all.flatMap(({ bind, placing }): Remark[] => {
    if (!("remark" in placing) || placing.remark === undefined) return [];
    return [{ ...placing.remark, path: [...volumesOf(bind.service), bind.index] }];
  });
  const Configs = [...facts.spec.Configs, ...configs.values()];
  const Secrets = [...facts.spec.Secrets, ...secrets.values()];
  const unread = all.flatMap(({ bind, placing }) => (placing.kind === "unread" ? bind.source : []));
  return {
    spec: { ...facts.spec, Secrets, Configs, Services },
    remarks,
    unread: [...new Set(unread)],
  };
}

function placeAll(facts: Facts): readonly Placed[] {
  const binds = bindsOf(facts);
  const first = binds.map((bind) => {
    const file = travellingFile(facts, bind, binds);
    return { bind, file, kept: keptMount(facts, bind, file) };
  });
  const peers = first.filter(({ file }) => file === undefined);
  const placeNew = (bind: Bind): Placing =>
    (bind.scope === "project" ? existingVolume(facts, bind) : undefined) ??
    asDataFolder(facts, bind, placeNewMount(facts, bind, peers), peers);
  const second = first.map(({ bind, file, kept }): Placed => {
    return { bind, placing: kept ?? (file ? { kind: "config", file } : placeNew(bind)) };
  });
  // Whether a folder can be copied depends on what has become of those inside it.
  const volumes = volumePaths(facts, second);
  return second.map(({ bind, placing }, at) => {
    const isNew = placing.kind === "bind" && first[at]?.kept === undefined;
    const isCopied = isNew && shouldCopy(facts, bind, placing, peers, volumes);
    return { bind, placing: isCopied ? asCopy(facts, bind, placing, peers) : placing };
  });
}

function volumePaths(facts: Facts, all: readonly Placed[]): readonly string[] {
  const placed = all.flatMap(({ placing }) => (placing.kind === "volume" ? placing.path : []));
  return [...new Set([...placed, ...knownPaths(facts)])].sort();
}

function copiesOf(facts: Facts, { bind, placing }: Placed): ReturnType<typeof partsOf> {
  if (placing.kind === "folder") return partsOf(facts, bind, placing.folder);
  if (placing.kind !== "config" || placing.file.isSecret) return [];
  const config = configOf(facts, bind.source, placing.file);
  return [{ config, reference: referenceTo(config, bind, placing.file) }];
}

function secretsOf(facts: Facts, { bind, placing }: Placed): readonly CopiedSecret[] {
  if (placing.kind === "folder") return secretsIn(facts, bind, placing.folder);
  if (placing.kind !== "config" || !placing.file.isSecret) return [];
  const secret = configOf(facts, bind.source, placing.file);
  const { ConfigName: SecretName = "", File = {} } = referenceTo(secret, bind, placing.file);
  return [{ secret, reference: { SecretName, File } }];
}

function withMounts(
  facts: Facts,
  service: ServiceSpec,
  own: readonly Placed[],
  volumes: readonly string[],
): ServiceSpec {
  const Mounts = mountsOf(service).flatMap((mount, index) => {
    const placing = own.find(({ bind }) => bind.index === index)?.placing;
    if (placing === undefined) return [mount];
    if (placing.kind === "volume") return [volumeMount(facts, mount, placing)];
    return placing.kind === "bind" ? [mountOf(mount, placing)] : [];
  });
  const taken = new Set(mountsOf(service).map(({ Target = "" }) => plainPath(Target)));
  // A bind mount shows its node's own files, and must not change for a volume of another service.
  for (const { bind } of own.filter(({ placing }) => placing.kind !== "bind")) {
    for (const inner of innerMounts(facts, bind, volumes)) {
      if (!taken.has(inner.Target ?? "")) Mounts.push(inner);
      taken.add(inner.Target ?? "");
    }
  }
  const files = own.flatMap((one) => copiesOf(facts, one)).map(({ reference }) => reference);
  const secrets = own.flatMap((one) => secretsOf(facts, one)).map(({ reference }) => reference);
  const { Mounts: _, ...container } = service.TaskTemplate?.ContainerSpec ?? {};
  // A bind mount hides a config at the same target, and the manager refuses two configs there.
  const targets = [...files, ...secrets].map(({ File }) => plainPath(File?.Name ?? ""));
  const shown = (container.Configs ?? []).filter(
    ({ File }) => !targets.includes(plainPath(File?.Name ?? "")),
  );
  const ContainerSpec = {
    ...container,
    ...(Mounts.length > 0 && { Mounts }),
    ...((files.length > 0 || shown.length !== (container.Configs ?? []).length) && {
      Configs: [...shown, ...files],
    }),
    ...(secrets.length > 0 && { Secrets: [...(container.Secrets ?? []), ...secrets] }),
  };
  return { ...service, TaskTemplate: { ...service.TaskTemplate, ContainerSpec } };
}

function mountOf(given: Mount, { source, isMade }: BindPlacing): Mount {
  const { BindOptions: { CreateMountpoint: _, ...others } = {}, ...mount } = given;
  const BindOptions = { ...others, ...(isMade && { CreateMountpoint: true }) };
  return { ...mount, Source: source, ...(Object.keys(BindOptions).length > 0 && { BindOptions }) };
}

/** A folder waits for its home under every policy of the cluster, so its volume must too. */
function withLabels(service: ServiceSpec, own: readonly Placed[]): ServiceSpec {
  const waits = own.some(({ placing }) => placing.kind === "volume");
  const copied = own.filter(({ placing }) => placing.kind === "folder");
  if (!waits && copied.length === 0) return service;
  const targets = copied.map(({ bind }) => bind.mount.Target).join(",");
  const Labels = {
    ...(waits && { [LABELS.volume.name]: "home" }),
    ...service.Labels,
    ...(copied.length > 0 && { [FOLDERS_LABEL.name]: targets }),
  };
  return { ...service, Labels };
}

function withNotes(service: ServiceSpec, own: readonly Placed[]): ServiceSpec {
  const notes = own.flatMap(({ placing }): [string, PathNote][] =>
    placing.kind === "bind" && placing.note ? [[placing.source, placing.note]] : [],
  );
  if (notes.length === 0) return service;
  const text = JSON.stringify(Object.fromEntries(notes));
  return { ...service, Labels: { ...service.Labels, [PATHS_LABEL.name]: text } };
}
