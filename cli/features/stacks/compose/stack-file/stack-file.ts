/** Writes a resolved Compose project as a file that `docker stack deploy` takes, for `--dry-run`. */

import { LABELS } from "../../../../../shared/domain/gen/labels.ts";
import {
  isUnknownLabel,
  unknownLabelWarning,
} from "../../../../../shared/domain/labels/unknown-labels.ts";
import { conditionOf, isAwaited } from "../../../../project/convert/lifecycle.ts";
import type { Project } from "../../../../project/read/model.ts";
import { KEPT, type KeptFields, keep } from "./kept-fields.ts";

export interface StackFile {
  readonly file: KeptFields;
  /** The fields that a stack file has no place for, such as `web.privileged`. */
  readonly lacks: readonly string[];
}

export function toStackFile(
  stack: string,
  config: KeptFields & Pick<Project, "services">,
): StackFile {
  const lacks: string[] = [];
  const services = fieldsOf(config["services"]);
  const converted = Object.entries(services).map(([name, given]) => {
    const service = fieldsOf(given);
    const image = service["image"] ?? `${stack}-${name}`;
    const whole = {
      ...service,
      image,
      ports: listOf(service["ports"]).flatMap((port) => portOf(name, fieldsOf(port), lacks)),
      extra_hosts: listOf(service["extra_hosts"]).map((host) => String(host).replace("=", ":")),
      deploy: deployOf(service, services, isAwaited(config, name)),
    };
    lacks.push(...droppedFields(service).map((field) => `${name}.${field}`));
    return [name, keep(whole, KEPT.service, name, lacks)];
  });
  const file: Record<string, unknown> = { services: Object.fromEntries(converted) };
  for (const kind of ["networks", "volumes", "secrets", "configs"] as const) {
    const objects = Object.entries(fieldsOf(config[kind])).map(([name, given]) => {
      const object = fieldsOf(given);
      const at = `${kind}.${name}`;
      for (const source of ["environment", "content"]) {
        if (object[source] !== undefined) lacks.push(`${at}.${source}`);
      }
      return [name, keep(overlay(kind, object), KEPT[kind], at, lacks)];
    });
    if (objects.length > 0) file[kind] = Object.fromEntries(objects);
  }
  return { file, lacks: [...new Set(lacks)] };
}

/** `docker stack deploy` does not print the manager's warnings for a service that it creates. */
export function unknownLabelWarnings(file: KeptFields): readonly string[] {
  const known = Object.values(LABELS);
  return Object.entries(fieldsOf(file["services"])).flatMap(([name, service]) =>
    Object.keys(fieldsOf(fieldsOf(fieldsOf(service)["deploy"])["labels"]))
      .filter((label) => isUnknownLabel(label, known))
      .map((label) => `${name}: ${label}: ${unknownLabelWarning(label, known)}`),
  );
}

/** The driver that Compose has by default reaches one machine only. */
function overlay(kind: string, object: KeptFields): KeptFields {
  if (kind !== "networks" || object["driver"] !== "bridge") return object;
  const { driver, driver_opts, ...others } = object;
  return others;
}

/** The fields that `keep` does not name, and that `docker stack deploy` would not apply. */
function droppedFields(service: KeptFields): readonly string[] {
  const hasMode = (service["network_mode"] ?? "bridge") !== "bridge";
  const others = ["volumes_from", "tmpfs"].filter((field) => service[field] !== undefined);
  return [...(hasMode ? ["network_mode"] : []), ...others];
}

/** Leaves out a port on one address, which the stack file would open to everyone. */
function portOf(name: string, port: KeptFields, lacks: string[]): readonly KeptFields[] {
  const { published, host_ip: address = "0.0.0.0", ...others } = port;
  const number = Number(published ?? 0);
  if (address !== "0.0.0.0") lacks.push(`${name}.ports.host_ip`);
  else if (!Number.isInteger(number)) lacks.push(`${name}.ports.published`);
  else return [number === 0 ? others : { ...others, published: number }];
  return [];
}

function deployOf(service: KeptFields, services: KeptFields, isAwaited: boolean): KeptFields {
  const deploy = fieldsOf(service["deploy"]);
  const resources = fieldsOf(deploy["resources"]);
  const limits = {
    cpus: service["cpus"],
    memory: service["mem_limit"],
    pids: service["pids_limit"],
    ...fieldsOf(resources["limits"]),
  };
  const reservations = {
    memory: service["mem_reservation"],
    ...fieldsOf(resources["reservations"]),
  };
  const after = afterOf(fieldsOf(service["depends_on"]), services);
  const labels = fieldsOf(deploy["labels"]);
  return {
    replicas: service["scale"],
    ...deploy,
    labels: after === "" ? labels : { [LABELS.after.name]: after, ...labels },
    resources: { limits: withText(limits), reservations: withText(reservations) },
    restart_policy: deploy["restart_policy"] ?? restartOf(service["restart"], isAwaited),
  };
}

/** Compose prints numbers where a stack file has text. */
function withText(amounts: KeptFields): KeptFields {
  const { cpus } = amounts;
  return cpus === undefined ? amounts : { ...amounts, cpus: String(cpus) };
}

/** A service whose end others wait for must not start again after it. */
function restartOf(restart: unknown, isAwaited: boolean): KeptFields | undefined {
  const [condition, attempts] = String(restart ?? "").split(":");
  if (condition === "no") return { condition: "none" };
  if (condition === "on-failure") {
    return { condition, max_attempts: attempts === undefined ? undefined : Number(attempts) };
  }
  return restart === undefined && isAwaited ? { condition: "on-failure" } : undefined;
}

/** Without services that no profile has switched on. */
function afterOf(dependencies: KeptFields, services: KeptFields): string {
  return Object.entries(dependencies)
    .filter(([name]) => services[name] !== undefined)
    .map(([name, given]) => `${name}:${conditionOf(fieldsOf(given))}`)
    .join(",");
}

function fieldsOf(value: unknown): KeptFields {
  return typeof value === "object" && value !== null ? (value as KeptFields) : {};
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
