/**
 * Turns a Compose file, as `docker compose config` resolves it, into a file that `docker stack deploy`
 * takes: Compose's own format has gone on since, and Swarm lacks some of it.
 */

import type { StartCondition } from "../../shared/domain/start-condition.ts";
import { isUnknownLabel, unknownLabelWarning } from "../../shared/domain/unknown-labels.ts";
import { LABELS } from "../../shared/gen/labels.ts";
import { KEPT, type KeptFields, keep, type Lost } from "./kept-fields.ts";

export interface StackFile {
  readonly file: KeptFields;
  /** Fields without an effect in a cluster, such as `web.privileged`. */
  readonly ignored: readonly string[];
  /** Why the application would not be the same. */
  readonly refused: readonly string[];
  /** The services whose image `docker compose build` makes, and the image. */
  readonly built: ReadonlyMap<string, string>;
}

const CONDITIONS: Readonly<Record<string, StartCondition>> = {
  service_started: "started",
  service_healthy: "healthy",
  service_completed_successfully: "completed",
};

export function toStackFile(stack: string, config: KeptFields): StackFile {
  const lost: Lost = { ignored: [], refused: [] };
  const built = new Map<string, string>();
  const services = fieldsOf(config["services"]);
  const awaited = completedServices(services);
  const converted = Object.entries(services).map(([name, given]) => {
    const service = fieldsOf(given);
    const image = service["image"] ?? `${stack}-${name}`;
    if (service["build"] !== undefined) built.set(name, String(image));
    const whole = {
      ...service,
      image,
      ports: listOf(service["ports"]).map((port) => portOf(name, fieldsOf(port), lost)),
      extra_hosts: listOf(service["extra_hosts"]).map((host) => String(host).replace("=", ":")),
      deploy: deployOf(service, services, awaited.has(name)),
    };
    refuseModes(name, service, lost);
    return [name, keep(whole, KEPT.service, name, lost)];
  });
  const file: Record<string, unknown> = { services: Object.fromEntries(converted) };
  for (const kind of ["networks", "volumes", "secrets", "configs"] as const) {
    const objects = Object.entries(fieldsOf(config[kind])).map(([name, given]) => {
      const object = fieldsOf(given);
      const at = `${kind}.${name}`;
      for (const source of ["environment", "content"]) {
        if (object[source] !== undefined) lost.refused.push(`${at}.${source}: use file`);
      }
      return [name, keep(overlay(kind, object), KEPT[kind], at, lost)];
    });
    if (objects.length > 0) file[kind] = Object.fromEntries(objects);
  }
  return { file, ...lost, built };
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

/** A container label, so that a new image of the same name replaces the tasks. */
export function withImageIds(file: KeptFields, ids: ReadonlyMap<string, string>): KeptFields {
  const services = Object.entries(fieldsOf(file["services"])).map(([name, given]) => {
    const service = fieldsOf(given);
    const id = ids.get(name);
    const labels = { ...fieldsOf(service["labels"]), "skep.image-id": id };
    return [name, id === undefined ? service : { ...service, labels }];
  });
  return { ...file, services: Object.fromEntries(services) };
}

/** The driver that Compose has by default reaches one machine only. */
function overlay(kind: string, object: KeptFields): KeptFields {
  if (kind !== "networks" || object["driver"] !== "bridge") return object;
  const { driver, driver_opts, ...others } = object;
  return others;
}

function refuseModes(name: string, service: KeptFields, { refused }: Lost): void {
  const mode = service["network_mode"];
  if (mode !== undefined && mode !== "bridge") {
    refused.push(`${name}.network_mode: ${mode}: tasks have networks of their own`);
  }
  if (service["volumes_from"] !== undefined) {
    refused.push(`${name}.volumes_from: name the volume in both services`);
  }
}

function portOf(name: string, port: KeptFields, { refused }: Lost): KeptFields {
  const { published, host_ip: address, ...others } = port;
  if (address !== undefined) {
    // Ignoring it would open the port to everyone.
    const instead = "a cluster publishes on all addresses; see the label skep.publish.address";
    refused.push(`${name}.ports.host_ip: ${address}: ${instead}`);
  }
  if (published === undefined || published === "") return others;
  const number = Number(published);
  if (!Number.isInteger(number)) refused.push(`${name}.ports.published: ${published}: a range`);
  return { ...others, published: number };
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
    .map(([name, given]) => `${name}:${conditionOf(given)}`)
    .join(",");
}

function conditionOf(dependency: unknown): StartCondition {
  return CONDITIONS[String(fieldsOf(dependency)["condition"])] ?? "started";
}

function completedServices(services: KeptFields): ReadonlySet<string> {
  const all = Object.values(services).flatMap((service) =>
    Object.entries(fieldsOf(fieldsOf(service)["depends_on"])),
  );
  return new Set(all.flatMap(([name, one]) => (conditionOf(one) === "completed" ? [name] : [])));
}

function fieldsOf(value: unknown): KeptFields {
  return typeof value === "object" && value !== null ? (value as KeptFields) : {};
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
