/** Gives a task's member rows its container's host name and short id, and its routed ports. */

import { parseDnsName } from "../../shared/domain/network/values.ts";
import type { Node, SpecRevision, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { expandHostname, type TemplateContext } from "../../shared/domain/specs/expand-spec.ts";
import { TemplateError } from "../../shared/domain/specs/template.ts";
import { shortContainerId } from "../../shared/domain/tasks/task-name.ts";
import { hasRoutes, taskPortsOf } from "../../shared/features/sites/labels.ts";
import { type SpecRevisionId, specRevisionId } from "../../shared/util/ids.ts";
import { publishesIngress } from "../allocator/needs.ts";
import { isUnwanted, type MemberRow, sharedHostnameOf } from "./network-wire.ts";

type Names = Pick<
  MemberRow,
  "hostname" | "hostnameFromNode" | "containerId" | "leaving" | "routedPorts" | "standsIn"
> & { readonly aliases?: string[] };

const UNDESCRIBED = { hostname: "", os: "", architecture: "" };
const ANOTHER = { hostname: "x", os: "x", architecture: "x" };

export class MemberNames {
  /** Only specs that set a host name or have routes. */
  readonly #specs = new Map<SpecRevisionId, ServiceSpec>();

  put(id: SpecRevisionId, revision: SpecRevision | undefined): void {
    const spec = revision?.spec;
    const hasHostname = Boolean(spec?.TaskTemplate?.ContainerSpec?.Hostname);
    if (spec !== undefined && (hasHostname || hasRoutes(spec))) this.#specs.set(id, spec);
    else this.#specs.delete(id);
  }

  /** False if the task's spec is not known. */
  hasOnlyRoutes({ serviceId, specVersion }: Task): boolean {
    const spec = this.#specs.get(specRevisionId(serviceId, specVersion));
    return spec !== undefined && hasRoutes(spec) && !publishesIngress(spec);
  }

  /** The id and `leaving` change when `ready` does, so they cost the agents no further message. */
  of(task: Task, node: Node): Names {
    const { state, container } = task.status;
    const containerId = state === "running" ? shortContainerId(container?.containerId) : undefined;
    const spec = this.#specs.get(specRevisionId(task.serviceId, task.specVersion));
    // Members of a clustered program must reach each other by their host names to become healthy.
    const standsIn = state === "starting" && !isUnwanted(task) && spec && sharedHostnameOf(spec);
    // A kept host name was a container's id once, and resolves like one. Its next task may run
    // while this one's node is down.
    const kept = state === "running" && !isUnwanted(task) && task.hostname;
    return {
      ...(kept && { aliases: [kept] }),
      ...(standsIn && { standsIn: true }),
      ...(spec !== undefined && hostnameOf(spec, task, node)),
      ...(spec !== undefined && hasRoutes(spec) && { routedPorts: [...taskPortsOf(spec)] }),
      ...(containerId !== undefined && { containerId }),
      ...(isUnwanted(task) && { leaving: true }),
    };
  }
}

/** The managers expand the template, so that a node can't choose more of it than the spec says. */
function hostnameOf(spec: ServiceSpec, task: Task, { description }: Node): Names {
  const template = spec.TaskTemplate?.ContainerSpec?.Hostname ?? "";
  if (template === "") return {};
  const service = { id: task.serviceId, name: task.serviceName, labels: spec.Labels ?? {} };
  const on = ({ hostname, os, architecture }: typeof UNDESCRIBED): string => {
    const node = { id: task.nodeId, hostname, os, architecture };
    return expanded(template, { service, node, task });
  };
  const text = on(description ?? UNDESCRIBED);
  const hostname = parseDnsName(text.replace(/\.$/, ""));
  if (hostname === undefined || hostname === "localhost") return {};
  const isFromNode = [UNDESCRIBED, ANOTHER].some((other) => on(other) !== text);
  return { hostname, ...(isFromNode && { hostnameFromNode: true }) };
}

/** Empty if the template fails. The agent then rejects the task, and says why. */
function expanded(template: string, context: TemplateContext): string {
  try {
    return template.includes("{{") ? expandHostname(template, context) : template;
  } catch (error) {
    if (error instanceof TemplateError) return "";
    throw error;
  }
}
