/** Decides how each bind mount of a stack reaches its tasks, and writes that into the specs. */
import { plainPath } from "../../../../../shared/domain/api-access.ts";
import { PATHS_LABEL, type PathNote } from "../../../../../shared/domain/folders.ts";
import type { ConfigSpec, Mount, ServiceSpec } from "../../../../../shared/domain/spec.ts";
import type { StackSpec } from "../../../../../shared/domain/stack.ts";
import type { Remark } from "../remark.ts";
import { type Bind, type BindPlacing, bindsOf, mountsOf, type Placing } from "./binds.ts";
import type { Facts } from "./facts.ts";
import { keptMount, NODE_CONSTRAINT } from "./kept-mounts.ts";
import { placeNewMount } from "./new-mounts.ts";
import { configOf, referenceTo, travellingFile } from "./travelling-files.ts";

export interface PlacedPaths {
  readonly spec: StackSpec;
  readonly remarks: readonly Remark[];
}

interface Placed {
  readonly bind: Bind;
  readonly placing: Placing;
}

export function planPaths(facts: Facts): PlacedPaths {
  const all = placeAll(facts);
  const configs = new Map<string, ConfigSpec>();
  for (const { bind, placing } of all) {
    if (placing.kind !== "config") continue;
    const config = configOf(facts, bind.source, placing.file);
    configs.set(config.Name ?? "", config);
  }
  const Services = facts.spec.Services.map((service) => {
    const own = all.filter(({ bind }) => bind.service === service);
    return own.length === 0 ? service : withNotes(facts, withMounts(facts, service, own), own);
  });
  const remarks = all.flatMap(({ bind, placing }): Remark[] => {
    if (placing.kind !== "bind" || placing.remark === undefined) return [];
    const name = (bind.service.Name ?? "").slice(facts.stack.length + 1);
    return [{ ...placing.remark, path: ["services", name, "volumes", bind.index] }];
  });
  const Configs = [...facts.spec.Configs, ...configs.values()];
  return { spec: { ...facts.spec, Configs, Services }, remarks };
}

function placeAll(facts: Facts): readonly Placed[] {
  const binds = bindsOf(facts);
  const first = binds.map((bind) => {
    const file = travellingFile(facts, bind, binds);
    return { bind, file, kept: keptMount(facts, bind, file) };
  });
  const peers = first.filter(({ file }) => file === undefined);
  return first.map(({ bind, file, kept }) => ({
    bind,
    placing: kept ?? (file ? { kind: "config", file } : placeNewMount(facts, bind, peers)),
  }));
}

function withMounts(facts: Facts, service: ServiceSpec, own: readonly Placed[]): ServiceSpec {
  const Mounts = mountsOf(service).flatMap((mount, index) => {
    const placing = own.find(({ bind }) => bind.index === index)?.placing;
    if (placing === undefined) return [mount];
    return placing.kind === "bind" ? [mountOf(mount, placing)] : [];
  });
  const files = own.flatMap(({ bind, placing }) => {
    if (placing.kind !== "config") return [];
    return [referenceTo(configOf(facts, bind.source, placing.file), bind, placing.file)];
  });
  const { Mounts: _, ...container } = service.TaskTemplate?.ContainerSpec ?? {};
  // A bind mount hides a config at the same target, and the manager refuses two configs there.
  const targets = files.map(({ File }) => plainPath(File?.Name ?? ""));
  const shown = (container.Configs ?? []).filter(
    ({ File }) => !targets.includes(plainPath(File?.Name ?? "")),
  );
  const ContainerSpec = {
    ...container,
    ...(Mounts.length > 0 && { Mounts }),
    ...(files.length > 0 && { Configs: [...shown, ...files] }),
  };
  return { ...service, TaskTemplate: { ...service.TaskTemplate, ContainerSpec } };
}

function mountOf(given: Mount, { source, isMade }: BindPlacing): Mount {
  const { BindOptions: { CreateMountpoint: _, ...others } = {}, ...mount } = given;
  const BindOptions = { ...others, ...(isMade && { CreateMountpoint: true }) };
  return { ...mount, Source: source, ...(Object.keys(BindOptions).length > 0 && { BindOptions }) };
}

function withNotes(facts: Facts, service: ServiceSpec, own: readonly Placed[]): ServiceSpec {
  const notes = own.flatMap(({ placing }): [string, PathNote][] =>
    placing.kind === "bind" && placing.note ? [[placing.source, placing.note]] : [],
  );
  if (notes.length === 0) return service;
  if (facts.storesLabels) {
    const text = JSON.stringify(Object.fromEntries(notes));
    return { ...service, Labels: { ...service.Labels, [PATHS_LABEL.name]: text } };
  }
  const node = notes.find(([, { Node, Found }]) => Node !== undefined && !Found)?.[1].Node;
  if (node === undefined) return service;
  const { Placement: given } = service.TaskTemplate ?? {};
  const Constraints = [...new Set([...(given?.Constraints ?? []), `${NODE_CONSTRAINT}${node}`])];
  return {
    ...service,
    TaskTemplate: { ...service.TaskTemplate, Placement: { ...given, Constraints } },
  };
}
