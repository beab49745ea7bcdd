/** Says which of a node's volumes a service mounts, whether or not that service has tasks. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node, Service } from "../../../shared/domain/objects.ts";
import { expandSpec } from "../../../shared/domain/specs/expand-spec.ts";
import { TemplateError } from "../../../shared/domain/specs/template.ts";
import { mountsOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import type { MountedVolume } from "../../../shared/domain/volumes/mounters-topic.ts";
import type { ReadTx } from "../../store/types.ts";
import { binds, isAt } from "../../volumes/home.ts";
import { needsHome } from "../../volumes/policy.ts";

/** Stands for every slot in a template, also for those that a scale-down has removed. */
const ANY_SLOT = 987_654_321;

export function mountedAmong(tx: ReadTx, node: Node, names: readonly string[]): MountedVolume[] {
  const mounters = new Map<string, Service[]>(names.map((name) => [name, []]));
  for (const service of tx.all("service")) {
    for (const { Type, Source } of mountsOf(service.spec)) {
      if (Type !== "volume" || !Source) continue;
      const own = Source.includes("{{") ? names.filter(matcherOf(Source, service, node)) : [Source];
      for (const name of own) mounters.get(name)?.push(service);
    }
  }
  return [...mounters].flatMap(([volume, services]) => {
    const service = services[0]?.spec.Name;
    if (service === undefined) return [];
    return { volume, service, isNamesake: isNamesake(tx, node, volume, services) };
  });
}

function matcherOf(Source: string, service: Service, node: Node): (name: string) => boolean {
  const [first, any] = [1, ANY_SLOT].map((slot) => expand(Source, service, node, slot));
  const parts = (any ?? "").split(String(ANY_SLOT));
  return (name) => {
    const slot = /^\d+/.exec(name.slice(parts[0]?.length))?.[0];
    return name === first || (slot !== undefined && name === parts.join(slot));
  };
}

/** Returns an empty name for a faulty template, with which no task has run. */
function expand(Source: string, { id, spec }: Service, node: Node, slot: number): string {
  const { os = "", architecture = "" } = node.description ?? {};
  const context = {
    service: { id, name: spec.Name ?? "", labels: spec.Labels ?? {} },
    node: { id: node.id, hostname: hostnameOf(node), os, architecture },
    task: { id: "", slot },
  };
  try {
    const template = { TaskTemplate: { ContainerSpec: { Mounts: [{ Source }] } } };
    return mountsOf(expandSpec(template, context))[0]?.Source ?? "";
  } catch (error) {
    if (error instanceof TemplateError) return "";
    throw error;
  }
}

function isNamesake(tx: ReadTx, node: Node, name: string, services: readonly Service[]): boolean {
  const home = tx.get("volumeHome", name);
  if (!binds(home) || !home.used) return false;
  if (isAt(home, node.id, (id) => tx.get("node", id))) return home.fault === "replaced";
  // Other services, such as global ones, have a volume of this name on each node.
  return services.every(({ id, spec }) =>
    localVolumesOf(spec, id, 1).every((volume) => volume.name !== name || needsHome(spec, volume)),
  );
}
